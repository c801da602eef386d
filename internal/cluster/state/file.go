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

// The versions of the tree file format. A file is written with the lowest version that can hold its content.
const (
	firstFormat           = 1
	settingsFormat        = 2 // adds broker_settings
	answersFormat         = 3 // adds broker_answers
	pasteFormat           = 4 // adds paste
	symptomsFormat        = 5 // adds broker_answers.symptoms
	changingFormat        = 6 // adds changing, foreign brokers, and the offline replicas of a broker in shutdown
	otherControllerFormat = 7 // adds brokers that disagree with ZooKeeper about the controller
	newestFormat          = otherControllerFormat
)

// A File is the content of a tree file, the JSON form of a Snapshot. It is only a storage format,
// and code that analyzes a cluster takes a Snapshot instead.
type File struct {
	Chroot        string // such as /a/b, or "" for none
	Config        Config
	Brokers       BrokerAnswers
	UnstablePaths UnstablePaths
	DefaultACL    []ACL   // applies to the znodes that have no ACL of their own
	Znodes        []Znode // includes the znodes outside the chroot
}

// A Znode is a znode as stored in a tree file.
type Znode struct {
	Path      string // includes the chroot
	Data      []byte // nil for null data
	Ephemeral bool   // belongs to a live session
	Version   int32  // data version
	Czxid     int64  // the zxid that created it; for a broker's registration, this is the broker epoch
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

// znode validates j and converts it to a Znode.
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
	l := loader{
		dec:  userfile.NewJSONDecoder(r),
		file: &File{Config: DefaultConfig()},
		tree: newTreeBuilder(),
	}
	if err := l.readObject(); err != nil {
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
	dec *json.Decoder

	// The content read so far. finish combines these parts into a snapshot.
	file     *File         // everything except the parts below
	settings *config.Saved // the field broker_settings
	paste    Paste         // the field paste
	tree     *treeBuilder  // the znodes

	// The position in the array of znodes, for error messages.
	znodeCount int
	lastPath   string

	// Whether the required fields were found.
	hasFormat bool
	hasZnodes bool
}

// readObject reads the file's top-level object, and checks that nothing follows it.
func (l *loader) readObject() error {
	opening, err := l.dec.Token()
	if err != nil {
		return l.decodeError("", err)
	}
	if opening != json.Delim('{') {
		return errors.New("this is not a tree file: it is not a JSON object")
	}

	for l.dec.More() {
		name, err := l.dec.Token()
		if err != nil {
			return l.decodeError("", err)
		}
		if err := l.readField(name.(string)); err != nil {
			return err
		}
	}

	if _, err := l.dec.Token(); err != nil { // the closing brace
		return l.decodeError("", err)
	}
	if _, err := l.dec.Token(); err != io.EOF {
		return fmt.Errorf("there is more text after the end of the JSON object, at byte %d", l.dec.InputOffset())
	}
	return nil
}

// readField reads the value of the named top-level field.
func (l *loader) readField(name string) error {
	switch name {
	case "format":
		return l.readFormat()
	case "chroot":
		return l.decodeField(name, &l.file.Chroot)
	case "config":
		var c configJSON
		if err := l.decodeField(name, &c); err != nil {
			return err
		}
		l.file.Config = c.config()
		return nil
	case "broker_settings":
		return l.decodeField(name, &l.settings)
	case "broker_answers":
		return l.decodeField(name, &l.file.Brokers)
	case "changing":
		return l.decodeField(name, &l.file.UnstablePaths)
	case "paste":
		return l.decodeField(name, &l.paste)
	case "default_acl":
		return l.decodeField(name, &l.file.DefaultACL)
	case "znodes":
		l.hasZnodes = true
		return l.readZnodes()
	default:
		var skipped json.RawMessage
		return l.decodeField(name, &skipped)
	}
}

// decodeField decodes the value of the named top-level field into target.
func (l *loader) decodeField(name string, target any) error {
	return l.decodeError("field "+name+": ", l.dec.Decode(target))
}

// readFormat reads the format version, which may be a number or a string, and checks that it is supported.
func (l *loader) readFormat() error {
	var format json.RawMessage
	if err := l.decodeField("format", &format); err != nil {
		return err
	}

	version, err := strconv.Atoi(strings.Trim(string(format), `"`))
	if err != nil || version < firstFormat || version > newestFormat {
		return fmt.Errorf("the file has format %.40s, but this kstate reads format %d to %d",
			format, firstFormat, newestFormat)
	}
	l.hasFormat = true
	return nil
}

// readZnodes reads the array of znodes into l.tree.
func (l *loader) readZnodes() error {
	opening, err := l.dec.Token()
	if err != nil {
		return l.decodeError("field znodes: ", err)
	}
	if opening != json.Delim('[') {
		return errors.New("field znodes must be an array")
	}

	for l.dec.More() {
		z, err := l.decodeZnode()
		if err != nil {
			return err
		}
		if err := cmp.Or(CheckLimits(z.Path, z.Data), limit.Znodes.Check(int64(l.znodeCount+1))); err != nil {
			return err
		}
		if err := l.tree.add(&z); err != nil {
			return err
		}
		l.znodeCount++
		l.lastPath = z.Path
	}

	_, err = l.dec.Token() // the closing bracket
	return l.decodeError("field znodes: ", err)
}

// decodeZnode decodes and validates the next element of the array of znodes.
func (l *loader) decodeZnode() (Znode, error) {
	var j znodeJSON
	err := l.dec.Decode(&j)
	if isTruncated(err) || limit.Passed(err) {
		// The file is too short or too large, which is not the fault of this znode.
		return Znode{}, l.decodeError("", err)
	}
	if err != nil {
		return Znode{}, fmt.Errorf("%s: %w", l.describeZnode(j.Path), typeError(err))
	}

	z, err := j.znode()
	if err != nil {
		return Znode{}, fmt.Errorf("%s: %w", l.describeZnode(j.Path), err)
	}
	return z, nil
}

// describeZnode identifies the current znode in an error message. path may be empty.
func (l *loader) describeZnode(path string) string {
	if path != "" {
		return fmt.Sprintf("znode %q (entry %d)", path, l.znodeCount+1)
	}
	return fmt.Sprintf("znode entry %d", l.znodeCount+1)
}

// isTruncated reports whether err means that the file ended too early.
func isTruncated(err error) bool {
	return errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF)
}

// typeError rewrites a JSON type error so that it doesn't mention Go types. Other errors are
// returned unchanged.
func typeError(err error) error {
	bad, ok := errors.AsType[*json.UnmarshalTypeError](err)
	if !ok {
		return err
	}
	if bad.Field == "" {
		return fmt.Errorf("it is a JSON %s, but must be an object", bad.Value)
	}
	return fmt.Errorf("field %s is a JSON %s, but must be %s", bad.Field, bad.Value, describeJSONKind(bad.Type.Kind()))
}

// describeJSONKind describes the JSON values that can be decoded into a Go value of kind k.
func describeJSONKind(k reflect.Kind) string {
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

// decodeError annotates a JSON decoding error with its location in the file. prefix is either empty
// or names a field, as in "field znodes: ". The result is nil if err is nil.
func (l *loader) decodeError(prefix string, err error) error {
	if err == nil {
		return nil
	}

	if isTruncated(err) {
		if l.znodeCount == 0 {
			return fmt.Errorf("%sthe file is incomplete: it ends before its first znode", prefix)
		}
		return fmt.Errorf("%sthe file is incomplete: it ends after znode %d, %s; export it again",
			prefix, l.znodeCount, l.lastPath)
	}
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
		return fmt.Errorf("%sinvalid JSON at byte %d: %w", prefix, syntax.Offset, err)
	}
	return fmt.Errorf("%s%w", prefix, typeError(err))
}

// finish validates the file as a whole and returns its snapshot. These checks must come last
// because the fields may appear in any order.
func (l *loader) finish() (*Snapshot, error) {
	if !l.hasFormat {
		return nil, fmt.Errorf("this is not a tree file: the field format is missing. kstate export writes tree files, with format %d to %d",
			firstFormat, newestFormat)
	}
	if !l.hasZnodes {
		return nil, errors.New("the field znodes is missing")
	}

	chroot, err := cleanChroot(l.file.Chroot)
	if err != nil {
		return nil, fmt.Errorf("field chroot %q: %w", chroot, err)
	}
	settings, err := l.settings.Broker(treeFileSource)
	if err != nil {
		return nil, fmt.Errorf("field broker_settings: %w", err)
	}
	if err := l.file.Brokers.validate(); err != nil {
		return nil, fmt.Errorf("field broker_answers: %w", err)
	}

	l.file.Chroot = chroot
	l.file.Config = l.file.Config.With(settings)
	l.file.Config.Paste = l.paste
	return l.tree.snapshot(l.file), nil
}

// cleanChroot removes a trailing slash from chroot and checks that the result is a valid path or empty.
func cleanChroot(chroot string) (string, error) {
	if chroot == "" || chroot == "/" {
		return "", nil
	}
	chroot = strings.TrimSuffix(chroot, "/")
	return chroot, model.CheckPath(chroot)
}
