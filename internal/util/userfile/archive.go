package userfile

import (
	"archive/tar"
	"archive/zip"
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"strings"

	"kstate/internal/util/limit"
)

var errLink = errors.New("it is a link whose target is not stored with it")

func (w *walk) visitLink(at place) error {
	return w.visit(&File{Name: at.name, Format: Link, in: bufio.NewReader(strings.NewReader("")), walk: w})
}

// walkTar reads archives that were joined as one. more is true if something else follows.
func (w *walk) walkTar(at place, in *bufio.Reader) (more bool, err error) {
	at.origin = nil
	blocks := &noEOFReader{in}
	for archive := tar.NewReader(blocks); ; {
		h, err := archive.Next()
		if err == io.EOF {
			if err = skipZeros(in); err == io.EOF { // that has also checked the sum at the end of a packing
				return false, nil
			}
		}
		if err != nil {
			return false, w.reportError(at, damaged(tarFormat, err))
		}
		if err := w.countFile(); err != nil {
			return false, err
		}
		switch {
		case h == nil:
			if head, _ := in.Peek(headSize); formatOf(head) != tarFormat {
				return true, nil
			}
			archive = tar.NewReader(blocks)
		case h.Typeflag == tar.TypeDir, h.Typeflag == tar.TypeXGlobalHeader:
		case h.Typeflag != tar.TypeReg && h.Size == 0:
			err = w.visitLink(at.member(h.Name))
		default:
			err = w.walkContent(at.member(h.Name), &unpackedReader{archive, tarFormat, w}, nil)
		}
		if err != nil {
			return false, err
		}
	}
}

// A noEOFReader converts io.EOF to io.ErrUnexpectedEOF. A tar archive has its own end marker,
// so reaching EOF before the marker means that members may be missing.
type noEOFReader struct{ in io.Reader }

func (r *noEOFReader) Read(p []byte) (int, error) {
	n, err := r.in.Read(p)
	if err == io.EOF && n == 0 {
		return 0, io.ErrUnexpectedEOF
	} else if err == io.EOF {
		return n, nil
	}
	return n, err
}

// walkZip needs the list at the end of the archive, so a stream goes to disk first.
func (w *walk) walkZip(at place, in io.Reader, whole *io.SectionReader) error {
	at.origin = nil
	if whole == nil {
		temp, err := NewTempFile()
		if err != nil {
			return err
		}
		defer temp.Close()
		if whole, err = temp.Append(in); err != nil {
			return w.reportError(at, err)
		}
	} else {
		w.packedBytes += whole.Size()
	}
	archive, err := zip.NewReader(whole, whole.Size())
	if err != nil {
		return w.reportError(at, damaged(zipFormat, io.ErrUnexpectedEOF))
	}
	if areJoinedZips(whole, archive.Comment) {
		return w.reportError(at, errors.New("it is several zip files that were concatenated: give each separately"))
	}
	for _, f := range archive.File {
		if err := w.countFile(); err != nil {
			return err
		}
		if err := w.walkZipMember(at.member(f.Name), f); err != nil {
			return err
		}
	}
	return nil
}

// areJoinedZips compares where the list of the last zip says that it ends with where it does.
func areJoinedZips(whole *io.SectionReader, comment string) bool {
	const zip64Records = 76
	var end [22]byte
	at := whole.Size() - int64(len(end)+len(comment))
	if _, err := whole.ReadAt(end[:], at); err != nil || !hasPattern(end[:], zipEndMagic) {
		return false
	}
	size, offset := binary.LittleEndian.Uint32(end[12:]), binary.LittleEndian.Uint32(end[16:])
	return offset != math.MaxUint32 && at > int64(offset)+int64(size)+zip64Records
}

// walkZipMember reads a member of any mode: one that zip has got from a pipe has that of the pipe.
func (w *walk) walkZipMember(at place, f *zip.File) error {
	const encrypted = 1
	switch {
	case f.Mode().IsDir() && f.UncompressedSize64 == 0:
		return nil
	case f.Mode()&fs.ModeSymlink != 0:
		return w.visitLink(at)
	case f.Flags&encrypted != 0:
		return w.reportError(at, fmt.Errorf("it is protected by a password: %w", ErrUnpackFirst))
	}
	if err := limit.CheckUnpacked(int64(f.CompressedSize64), int64(f.UncompressedSize64)); err != nil {
		return err
	}
	in, err := f.Open()
	if errors.Is(err, zip.ErrAlgorithm) {
		return w.reportError(at, fmt.Errorf("it is compressed with a method that kstate does not read: %w", ErrUnpackFirst))
	} else if err != nil {
		return w.reportError(at, damaged(zipFormat, err))
	}
	defer in.Close()
	return w.walkContent(at, &unpackedReader{in, zipFormat, w}, nil)
}
