package state

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"

	"kstate/internal/config"
	"kstate/internal/util/limit"
	"kstate/internal/util/userfile"
	"kstate/model"
)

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

	undecoded string // see Snapshot.Undecoded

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
		if l.undecoded == "" && bytes.Contains(z.Data, []byte("\ufffd")) {
			l.undecoded = z.Path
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
	if userfile.IsJSONCutOff(err) || limit.Exceeded(err) {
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

	snap := l.tree.snapshot(l.file)
	snap.Undecoded = l.undecoded
	return snap, nil
}

// cleanChroot removes a trailing slash from chroot and checks that the result is a valid path or empty.
func cleanChroot(chroot string) (string, error) {
	if chroot == "" || chroot == "/" {
		return "", nil
	}
	chroot = strings.TrimSuffix(chroot, "/")
	return chroot, model.CheckPath(chroot)
}
