package userfile

import (
	"archive/tar"
	"archive/zip"
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"strings"

	"kstate/internal/util/limit"
)

// This file walks the members of tar and zip archives for Walk. A member can't be opened again on
// its own, so its place has no origin.

var (
	errLink          = errors.New("it is a link whose target is not stored with it")
	errJoinedZips    = errors.New("it is several zip files that were concatenated: give each separately")
	errEncrypted     = fmt.Errorf("it is protected by a password: %w", ErrUnpackFirst)
	errUnknownMethod = fmt.Errorf("it is compressed with a method that kstate does not read: %w", ErrUnpackFirst)
)

// visitLink visits an archive member that has a name but no contents.
func (w *walk) visitLink(at place) error {
	return w.visit(&File{Name: at.name, Format: Link, in: bufio.NewReader(strings.NewReader("")), walk: w})
}

// walkTar walks the members of a tar archive, treating concatenated archives as one.
func (w *walk) walkTar(at place, in *bufio.Reader) error {
	at.origin = nil
	blocks := &noEOFReader{in}
	archive := tar.NewReader(blocks)
	for {
		header, err := archive.Next()
		atEndMarker := err == io.EOF
		if atEndMarker {
			// Reading past the padding also makes a decompressor verify its final checksum.
			err = skipPadding(in)
			if err == io.EOF {
				return nil
			}
		}
		if err != nil {
			return w.reportError(at, damaged(tarFormat, err))
		}
		if err := w.countFile(); err != nil {
			return err
		}

		if atEndMarker {
			if formatOf(peekHead(in)) != tarFormat {
				return w.reportError(at, errMixed)
			}
			archive = tar.NewReader(blocks)
			continue
		}
		if err := w.walkTarMember(at.member(header.Name), header, archive); err != nil {
			return err
		}
	}
}

func (w *walk) walkTarMember(at place, header *tar.Header, content io.Reader) error {
	switch {
	case header.Typeflag == tar.TypeDir, header.Typeflag == tar.TypeXGlobalHeader:
		return nil
	case header.Typeflag != tar.TypeReg && header.Size == 0:
		return w.visitLink(at)
	}
	return w.walkContent(at, &unpackLimiter{in: content, format: tarFormat, walk: w}, nil)
}

// padding may follow an archive: zeros, and the line ending that a transfer may append.
const padding = "\x00\r\n"

// skipPadding returns io.EOF if nothing but padding follows.
func skipPadding(in *bufio.Reader) error {
	for {
		if _, err := in.Peek(1); err != nil {
			return err
		}
		data, _ := in.Peek(in.Buffered())
		rest := bytes.TrimLeft(data, padding)
		in.Discard(len(data) - len(rest))
		if len(rest) > 0 {
			return nil
		}
	}
}

// A noEOFReader converts io.EOF to io.ErrUnexpectedEOF. A tar archive has its own end marker,
// so reaching EOF before the marker means that members may be missing.
type noEOFReader struct{ in io.Reader }

func (r *noEOFReader) Read(p []byte) (int, error) {
	n, err := r.in.Read(p)
	if err != io.EOF {
		return n, err
	}
	if n == 0 {
		return 0, io.ErrUnexpectedEOF
	}
	return n, nil
}

// walkZip walks the members of a zip archive. The archive's directory is at its end, so if seekable
// is nil, walkZip first copies in to a temporary file.
func (w *walk) walkZip(at place, in io.Reader, seekable *io.SectionReader) error {
	at.origin = nil
	if seekable != nil {
		w.packedBytes += seekable.Size() // these reads bypass the inputCounter
	} else {
		temp, err := NewTempFile()
		if err != nil {
			return err
		}
		defer temp.Close()
		if seekable, err = temp.Append(in); err != nil {
			return w.reportError(at, err)
		}
	}

	archive, err := zip.NewReader(seekable, seekable.Size())
	if err != nil {
		return w.reportError(at, damaged(zipFormat, io.ErrUnexpectedEOF))
	}

	for _, f := range archive.File {
		if err := w.countFile(); err != nil {
			return err
		}
		if err := w.walkZipMember(at.member(f.Name), f); err != nil {
			return err
		}
	}

	// As with a tar archive, other data is reported after the members, so that those can still be used.
	if err := checkZipIsAlone(seekable, archive.Comment); err != nil {
		return w.reportError(at, err)
	}
	return nil
}

// checkZipIsAlone returns an error if data holds more than the archive that package zip has found in it.
//
// An archive ends with its directory, an end record and a comment. The end record gives the
// directory's offset within its own archive, so preceding data puts the record later than expected.
func checkZipIsAlone(data *io.SectionReader, comment string) error {
	const (
		searchedBytes    = 65 << 10 // as far from the end as package zip looks for the end record
		endRecordSize    = 22
		dirSizeField     = 12 // an offset in the end record
		dirOffsetField   = 16 // an offset in the end record
		zip64RecordsSize = 76 // these records may lie between the directory and the end record
	)
	tail, err := io.ReadAll(io.NewSectionReader(data, max(0, data.Size()-searchedBytes), searchedBytes))
	if err != nil {
		return err
	}

	record := tail[max(0, bytes.LastIndex(tail, []byte(zipEndMagic))):]
	archiveEnd := endRecordSize + len(comment)
	if len(record) < archiveEnd {
		return nil // the signature is part of the comment
	}
	if len(bytes.Trim(record[archiveEnd:], padding)) > 0 {
		return errMixed
	}

	dirSize := binary.LittleEndian.Uint32(record[dirSizeField:])
	dirOffset := binary.LittleEndian.Uint32(record[dirOffsetField:])
	if dirOffset == math.MaxUint32 { // the real offset is in the Zip64 records
		return nil
	}
	recordOffset := data.Size() - int64(len(record))
	if recordOffset > int64(dirOffset)+int64(dirSize)+zip64RecordsSize {
		return errJoinedZips
	}
	return nil
}

// walkZipMember walks one member of a zip archive. The member need not be a regular file, because
// zip gives data that it read from a pipe the mode of that pipe.
func (w *walk) walkZipMember(at place, f *zip.File) error {
	const encryptedFlag = 1
	switch {
	case f.Mode().IsDir() && f.UncompressedSize64 == 0:
		return nil
	case f.Mode()&fs.ModeSymlink != 0:
		return w.visitLink(at)
	case f.Flags&encryptedFlag != 0:
		return w.reportError(at, errEncrypted)
	}
	if err := limit.CheckUnpacked(int64(f.CompressedSize64), int64(f.UncompressedSize64)); err != nil {
		return err
	}

	in, err := f.Open()
	if errors.Is(err, zip.ErrAlgorithm) {
		return w.reportError(at, errUnknownMethod)
	}
	if err != nil {
		return w.reportError(at, damaged(zipFormat, err))
	}
	defer in.Close()
	return w.walkContent(at, &unpackLimiter{in: in, format: zipFormat, walk: w}, nil)
}
