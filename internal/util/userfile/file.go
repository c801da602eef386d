package userfile

import (
	"bufio"
	"fmt"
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

// Begins reports whether the unread part of the file starts with text.
func (f *File) Begins(text string) bool {
	if f.Err != nil {
		return false
	}
	head, _ := f.in.Peek(len(text)) // the next read returns any error again
	return string(head) == text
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
