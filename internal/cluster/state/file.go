package state

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"reflect"
	"strconv"
	"strings"

	"kstate/internal/config"
	"kstate/internal/util/limit"
	"kstate/internal/util/userfile"
	"kstate/model"
)

// The versions of the format of tree files. A file has the lowest one that can hold it.
const (
	firstFormat    = 1
	settingsFormat = 2 // has broker_settings
	answersFormat  = 3 // has broker_answers
	pasteFormat    = 4 // has paste
	symptomsFormat = 5 // has broker_answers.symptoms
	movingFormat   = 6 // has changing, or the offline replicas of a broker that answers while it shuts down
	ignoredFormat  = 7 // has a broker that names another controller
	newestFormat   = ignoredFormat
)

// A File is the content of a tree file, the JSON form of a Snapshot. It is only a storage format,
// and code that analyzes a cluster takes a Snapshot instead.
type File struct {
	Chroot        string // "" for none, else /a/b
	Config        Config
	Brokers       BrokerAnswers
	UnstablePaths UnstablePaths
	DefaultACL    []ACL   // for znodes that have none of their own
	Znodes        []Znode // also those outside the chroot
}

// A Znode is a znode as stored in a tree file.
type Znode struct {
	Path      string // with the chroot
	Data      []byte // nil for null data
	Ephemeral bool   // belongs to a live session
	Version   int32  // data version
	Czxid     int64  // zxid of its creation; a broker's epoch
	ACL       []ACL
	Error     string // the error when reading this znode, such as NoAuth
}

// znodeJSON is the JSON form of an element of a tree file's znodes array.
type znodeJSON struct {
	Path      string  `json:"path"`
	Data      *string `json:"data,omitempty"`
	DataB64   *string `json:"data_b64,omitempty"`
	Ephemeral bool    `json:"ephemeral,omitempty"`
	Version   int32   `json:"version,omitempty"`
	Czxid     int64   `json:"czxid,omitempty"`
	ACL       []ACL   `json:"acl,omitempty"`
	Error     string  `json:"error,omitempty"`
}

func (j *znodeJSON) znode() (Znode, error) {
	z := Znode{Path: j.Path, Ephemeral: j.Ephemeral, Version: j.Version, Czxid: j.Czxid, ACL: j.ACL, Error: j.Error}
	if j.Path == "" {
		return z, errors.New(`field path is missing or empty`)
	}
	if err := model.CheckPath(z.Path); err != nil {
		return z, fmt.Errorf("field path: %w", err)
	}
	switch {
	case j.Data != nil && j.DataB64 != nil:
		return z, errors.New(`it has both data and data_b64: remove one of them`)
	case j.Data != nil:
		z.Data = []byte(*j.Data)
	case j.DataB64 != nil:
		data, err := base64.StdEncoding.DecodeString(*j.DataB64)
		if err != nil {
			return z, fmt.Errorf("field data_b64: %w", err)
		}
		z.Data = data
	}
	return z, nil
}

// ReadSnapshot reads a tree file from r. It ignores unknown fields, accepts znodes in any order and
// adds missing parents with null data.
//
// Its errors name the offending znode and field. It rejects:
//   - an incomplete file or trailing text
//   - an unknown format version
//   - a duplicate or invalid path
//   - a znode with both data and data_b64
//   - an invalid setting
//   - a field of the wrong type
func ReadSnapshot(r io.Reader) (*Snapshot, error) {
	l := loader{dec: userfile.NewJSONDecoder(r), file: &File{Config: DefaultConfig()}, tree: newTreeBuilder()}
	if err := l.root(); err != nil {
		return nil, err
	}
	return l.finish()
}

// Load is like ReadSnapshot but returns a File, whose znodes are sorted by path and include all parents.
func Load(r io.Reader) (*File, error) {
	s, err := ReadSnapshot(r)
	if err != nil {
		return nil, err
	}
	return s.File(), nil
}

// A loader reads a tree file token by token, so that only one znode's JSON is in memory at a time.
type loader struct {
	dec       *json.Decoder
	file      *File // without its znodes
	saved     *config.Saved
	paste     Paste
	tree      *treeBuilder
	count     int    // of the znodes so far
	last      string // the path of the last one
	hasFormat bool
	hasZnodes bool
}

func (l *loader) root() error {
	if tok, err := l.dec.Token(); err != nil {
		return l.broken("", err)
	} else if tok != json.Delim('{') {
		return errors.New("this is not a tree file: it is not a JSON object")
	}
	for l.dec.More() {
		tok, err := l.dec.Token()
		if err != nil {
			return l.broken("", err)
		}
		if err := l.field(tok.(string)); err != nil {
			return err
		}
	}
	if _, err := l.dec.Token(); err != nil {
		return l.broken("", err)
	}
	if _, err := l.dec.Token(); err != io.EOF {
		return fmt.Errorf("there is more text after the end of the JSON object, at byte %d", l.dec.InputOffset())
	}
	return nil
}

// field reads the value of the named top-level field.
func (l *loader) field(name string) error {
	switch name {
	case "format":
		var format json.RawMessage
		if err := l.dec.Decode(&format); err != nil {
			return l.broken("field format: ", err)
		}
		if n, err := strconv.Atoi(strings.Trim(string(format), `"`)); err != nil || n < firstFormat || n > newestFormat {
			return fmt.Errorf("the file has format %.40s, but this kstate reads format %d to %d", format, firstFormat, newestFormat)
		}
		l.hasFormat = true
	case "chroot":
		return l.broken("field chroot: ", l.dec.Decode(&l.file.Chroot))
	case "config":
		var c configJSON
		if err := l.dec.Decode(&c); err != nil {
			return l.broken("field config: ", err)
		}
		l.file.Config = c.config()
	case "broker_settings":
		return l.broken("field broker_settings: ", l.dec.Decode(&l.saved))
	case "broker_answers":
		return l.broken("field broker_answers: ", l.dec.Decode(&l.file.Brokers))
	case "changing":
		return l.broken("field changing: ", l.dec.Decode(&l.file.UnstablePaths))
	case "paste":
		return l.broken("field paste: ", l.dec.Decode(&l.paste))
	case "default_acl":
		return l.broken("field default_acl: ", l.dec.Decode(&l.file.DefaultACL))
	case "znodes":
		l.hasZnodes = true
		return l.znodes()
	default:
		var skipped json.RawMessage
		return l.broken("field "+name+": ", l.dec.Decode(&skipped))
	}
	return nil
}

func (l *loader) znodes() error {
	tok, err := l.dec.Token()
	if err != nil {
		return l.broken("field znodes: ", err)
	}
	if tok != json.Delim('[') {
		return errors.New("field znodes must be an array")
	}
	for l.dec.More() {
		var j znodeJSON
		err := l.dec.Decode(&j)
		if isTorn(err) || limit.Passed(err) {
			return l.broken("", err)
		}
		var z Znode
		if err == nil {
			z, err = j.znode()
		} else {
			err = typeError(err)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", l.entry(j.Path), err)
		}
		if err := cmp.Or(CheckLimits(z.Path, z.Data), limit.Znodes.Check(int64(l.count+1))); err != nil {
			return err
		}
		if err := l.tree.add(&z); err != nil {
			return err
		}
		l.count, l.last = l.count+1, z.Path
	}
	_, err = l.dec.Token()
	return l.broken("field znodes: ", err)
}

// entry identifies the current znode in an error message. path may be empty.
func (l *loader) entry(path string) string {
	if path != "" {
		return fmt.Sprintf("znode %q (entry %d)", path, l.count+1)
	}
	return fmt.Sprintf("znode entry %d", l.count+1)
}

func isTorn(err error) bool { return errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) }

// typeError rewrites a JSON type error so that it doesn't mention Go types. Other errors are
// returned unchanged.
func typeError(err error) error {
	if bad, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		if bad.Field == "" {
			return fmt.Errorf("it is a JSON %s, but must be an object", bad.Value)
		}
		return fmt.Errorf("field %s is a JSON %s, but must be %s", bad.Field, bad.Value, wanted(bad.Type.Kind()))
	}
	return err
}

func wanted(k reflect.Kind) string {
	switch k {
	case reflect.String:
		return "a string"
	case reflect.Bool:
		return "true or false"
	case reflect.Int32:
		return "a 32-bit integer"
	case reflect.Int64:
		return "a 64-bit integer"
	case reflect.Slice:
		return "an array"
	}
	return "an object"
}

// broken annotates a JSON decoding error with its location in the file. It returns nil if err is nil.
func (l *loader) broken(where string, err error) error {
	if err == nil {
		return nil
	}
	if !isTorn(err) {
		if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
			return fmt.Errorf("%sinvalid JSON at byte %d: %w", where, syntax.Offset, err)
		}
		return fmt.Errorf("%s%w", where, typeError(err))
	}
	if l.count == 0 {
		return fmt.Errorf("%sthe file is incomplete: it ends before its first znode", where)
	}
	return fmt.Errorf("%sthe file is incomplete: it ends after znode %d, %s; export it again", where, l.count, l.last)
}

// finish validates the file as a whole and returns its snapshot. These checks must come last
// because the fields may appear in any order.
func (l *loader) finish() (*Snapshot, error) {
	if !l.hasFormat {
		return nil, fmt.Errorf("this is not a tree file: the field format is missing. kstate export writes tree files, with format %d to %d", firstFormat, newestFormat)
	}
	if !l.hasZnodes {
		return nil, errors.New("the field znodes is missing")
	}
	chroot, err := cleanChroot(l.file.Chroot)
	if err != nil {
		return nil, fmt.Errorf("field chroot %q: %w", chroot, err)
	}
	given, err := l.saved.Broker(treeFileSource)
	if err != nil {
		return nil, fmt.Errorf("field broker_settings: %w", err)
	}
	if err := l.file.Brokers.check(); err != nil {
		return nil, fmt.Errorf("field broker_answers: %w", err)
	}
	l.file.Chroot, l.file.Config = chroot, l.file.Config.With(given)
	l.file.Config.Paste = l.paste
	return l.tree.snapshot(l.file), nil
}

func cleanChroot(chroot string) (string, error) {
	if chroot == "" || chroot == "/" {
		return "", nil
	}
	chroot = strings.TrimSuffix(chroot, "/")
	return chroot, model.CheckPath(chroot)
}
