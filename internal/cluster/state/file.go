package state

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"reflect"
	"slices"
	"strings"

	"kstate/model"
)

// Format is the version of the tree file format that Load reads and Write writes.
const Format = 1

// File is the content of a tree file.
type File struct {
	Chroot     string // "" for none, else /a/b
	Config     Config
	DefaultACL []ACL   // for znodes that have none of their own
	Znodes     []Znode // sorted by path, without duplicates, with all parents

	// Outside is how many Znodes have nothing to do with the Chroot: they are neither on
	// its path nor below it. A survey ignores them, but a ZooKeeper server that loads the
	// file has them.
	Outside int
}

// Znode is a znode in a tree file.
type Znode struct {
	Path      string // with the chroot
	Data      []byte // nil for null data
	Ephemeral bool   // belongs to a live session
	Version   int32  // data version
	Czxid     int64  // zxid of its creation; a broker's epoch
	ACL       []ACL
	Error     string // the error when reading this znode, such as NoAuth
	Implied   bool   // a parent that is missing in the file
}

// ACL is an entry of an access control list. Perms has some of the letters cdrwa.
type ACL struct {
	Scheme string `json:"scheme"`
	ID     string `json:"id"`
	Perms  string `json:"perms"`
}

// znodeJSON is an element of znodes in a file.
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

// Load reads a tree file. Its errors name the znode and the field.
//
// It ignores unknown fields, accepts znodes in any order, and adds missing parents with
// null data (Implied). Znodes outside the chroot are kept, and counted in Outside. These
// are errors: an incomplete file, text after its end, another format version, a path that
// occurs twice or that ZooKeeper would refuse, a znode with both data and data_b64, and a
// field of the wrong type.
func Load(r io.Reader) (*File, error) {
	l := loader{dec: json.NewDecoder(r), file: &File{Config: DefaultConfig()}}
	if err := l.root(); err != nil {
		return nil, err
	}
	if err := l.finish(); err != nil {
		return nil, err
	}
	return l.file, nil
}

// loader reads the file token by token, so that the text of only one znode is in memory.
type loader struct {
	dec       *json.Decoder
	file      *File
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

// field reads one field of the top level.
func (l *loader) field(name string) error {
	switch name {
	case "format":
		var format json.Number
		if err := l.dec.Decode(&format); err != nil {
			return l.broken("field format: ", err)
		}
		if format != "1" {
			return fmt.Errorf("the file has format %s, but this kstate reads format %d", format, Format)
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
		if isTorn(err) {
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
		l.file.Znodes = append(l.file.Znodes, z)
	}
	_, err = l.dec.Token()
	return l.broken("field znodes: ", err)
}

// entry describes the current znode for an error, even if it has no path yet.
func (l *loader) entry(path string) string {
	if path != "" {
		return fmt.Sprintf("znode %q (entry %d)", path, len(l.file.Znodes)+1)
	}
	return fmt.Sprintf("znode entry %d", len(l.file.Znodes)+1)
}

func isTorn(err error) bool { return errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) }

// typeError explains a type error without naming Go types.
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

// broken adds to an error of the JSON decoder where the file is broken. It returns nil for
// nil.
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
	n := len(l.file.Znodes)
	if n == 0 {
		return fmt.Errorf("%sthe file is incomplete: it ends before its first znode", where)
	}
	return fmt.Errorf("%sthe file is incomplete: it ends after znode %d, %s; export it again", where, n, l.file.Znodes[n-1].Path)
}

// finish checks what needs the whole file, because its fields may come in any order. Then
// it sorts the znodes.
func (l *loader) finish() error {
	f := l.file
	if !l.hasFormat {
		return fmt.Errorf("this is not a tree file: the field format is missing. kstate export writes tree files, with format %d", Format)
	}
	if !l.hasZnodes {
		return errors.New("the field znodes is missing")
	}
	chroot, err := cleanChroot(f.Chroot)
	if err != nil {
		return fmt.Errorf("field chroot %q: %w", chroot, err)
	}
	f.Chroot = chroot
	f.Config.Release = Infer(f.Data()).Release.Since(f.Config.Release.Oldest)
	return f.arrange()
}

// Data yields the paths and the data of the znodes below the chroot.
func (f *File) Data() iter.Seq2[string, []byte] {
	return func(yield func(string, []byte) bool) {
		for i := range f.Znodes {
			if path, ok := model.StripChroot(f.Chroot, f.Znodes[i].Path); ok && !yield(path, f.Znodes[i].Data) {
				return
			}
		}
	}
}

func cleanChroot(chroot string) (string, error) {
	if chroot == "" || chroot == "/" {
		return "", nil
	}
	chroot = strings.TrimSuffix(chroot, "/")
	return chroot, model.CheckPath(chroot)
}

// arrange sorts the znodes, adds the missing parents, and counts the znodes outside the
// chroot.
func (f *File) arrange() error {
	byPath := func(a, b Znode) int { return strings.Compare(a.Path, b.Path) }
	if !slices.IsSortedFunc(f.Znodes, byPath) {
		slices.SortStableFunc(f.Znodes, byPath)
	}
	for i := 1; i < len(f.Znodes); i++ {
		if f.Znodes[i].Path == f.Znodes[i-1].Path {
			return fmt.Errorf("znode %q is in the file twice", f.Znodes[i].Path)
		}
	}
	implied := f.impliedParents()
	slices.SortFunc(implied, byPath)
	f.Znodes = merged(f.Znodes, implied)
	for i := range f.Znodes {
		if !onTheWay(f.Chroot, f.Znodes[i].Path) {
			f.Outside++
		}
	}
	return nil
}

// merged merges two sorted lists that have no path in common.
func merged(a, b []Znode) []Znode {
	if len(b) == 0 {
		return a
	}
	out := make([]Znode, 0, len(a)+len(b))
	for _, z := range b {
		n, _ := slices.BinarySearchFunc(a, z.Path, func(z Znode, path string) int { return strings.Compare(z.Path, path) })
		out = append(append(out, a[:n]...), z)
		a = a[n:]
	}
	return append(out, a...)
}

// impliedParents finds the parents that are missing in the file. Siblings usually follow
// each other, so remembering the last parent saves most of the searches.
func (f *File) impliedParents() []Znode {
	var implied []Znode
	seen := map[string]bool{}
	last := ""
	for i := range f.Znodes {
		path := model.ParentPath(f.Znodes[i].Path)
		for ; path != "" && path != last && !seen[path] && !f.has(path); path = model.ParentPath(path) {
			seen[path] = true
			implied = append(implied, Znode{Path: path, Implied: true})
		}
		if parent := model.ParentPath(f.Znodes[i].Path); parent != "" {
			last = parent
		}
	}
	return implied
}

func (f *File) has(path string) bool {
	_, ok := slices.BinarySearchFunc(f.Znodes, path, func(z Znode, path string) int { return strings.Compare(z.Path, path) })
	return ok
}

// onTheWay reports whether the path is the chroot, or above or below it.
func onTheWay(chroot, path string) bool {
	if _, ok := model.StripChroot(chroot, path); ok {
		return true
	}
	_, above := model.StripChroot(path, chroot)
	return above || path == "/"
}
