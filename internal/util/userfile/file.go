package userfile

import (
	"bufio"
	"bytes"
	"fmt"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// A File is a file found by [Walk]. Reading it returns the unpacked contents, which are available
// only until the visit function returns.
type File struct {
	Name   string // within an archive, a name such as logs.tar.gz/broker-1/server.log
	Format Format
	Err    error // why this file, or the rest of this directory or archive, can't be read

	in     *bufio.Reader // nil if Err is set
	packed bool          // the file came out of an archive or was decompressed
	origin *Source       // opens the file again; nil if that isn't possible
	walk   *walk
}

func (f *File) Read(p []byte) (int, error) { return f.in.Read(p) }

// Begins reports whether the unread part of the file starts with text, in any encoding that a byte
// order mark can select.
func (f *File) Begins(text string) bool {
	if f.Err != nil {
		return false
	}
	head, _, _ := transform.Bytes(unicode.BOMOverride(transform.Nop), peekHead(f.in))
	return bytes.HasPrefix(head, []byte(text))
}

// AsUTF8 returns f without its byte order mark, converted to UTF-8 if the mark asks for that.
// Reading the result consumes f.
func (f *File) AsUTF8() *File {
	decoded := *f
	decoded.in = bufio.NewReader(transform.NewReader(f.in, unicode.BOMOverride(transform.Nop)))
	decoded.origin = nil
	return &decoded
}

// Unreadable returns an error explaining why the file's contents can't be read, or nil if they can.
func (f *File) Unreadable() error {
	switch {
	case f.Err != nil:
		return f.Err
	case f.Format == Text, f.Format == Binary, f.Format == ZooKeeperData:
		return nil
	case f.Format == Link:
		return errLink
	}
	return fmt.Errorf("it is compressed with %s, which kstate does not read: %w", f.Format, ErrUnpackFirst)
}

// NotText returns an error explaining why the file can't be read as text, or nil if it can.
func (f *File) NotText() error {
	switch f.Format {
	case Binary:
		return errNotText
	case ZooKeeperData:
		return ErrZooKeeperData
	}
	return f.Unreadable()
}
