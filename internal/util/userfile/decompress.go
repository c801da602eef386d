package userfile

import (
	"bufio"
	"bytes"
	"compress/bzip2"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"syscall"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/snappy"
	"github.com/klauspost/compress/zstd"

	"kstate/internal/util/limit"
)

// This file has the decompressors and their errors.

// decompressors holds, for each compressed format, a function that returns the decompressed stream.
var decompressors = map[Format]func(*bufio.Reader) (io.Reader, error){
	gzipFormat:   newGzipReader,
	bzip2Format:  func(r *bufio.Reader) (io.Reader, error) { return bzip2.NewReader(r), nil },
	zstdFormat:   newZstdReader,
	snappyFormat: newSnappyReader,
}

// A gzipReader decompresses consecutive gzip members. Unlike gzip.Reader, it accepts the zeros with
// which macOS's tar pads its output to a pipe.
type gzipReader struct {
	in     *bufio.Reader
	member gzip.Reader
}

func newGzipReader(in *bufio.Reader) (io.Reader, error) {
	g := &gzipReader{in: in}
	return g, g.nextMember()
}

func (g *gzipReader) nextMember() error {
	err := g.member.Reset(g.in)
	g.member.Multistream(false)
	return err
}

func (g *gzipReader) Read(p []byte) (int, error) {
	n, err := g.member.Read(p)
	if err != io.EOF {
		return n, err
	}
	if err := skipPadding(g.in); err != nil {
		return n, err
	}

	// Unrecognized binary data is probably a damaged member, so read it as one to report the damage.
	if head := peekHead(g.in); head[0] == gzipMagic[0] || formatOf(head) == Binary {
		return n, g.nextMember()
	}
	return n, errMixed
}

// maxZstdWindow is the largest window that the zstd command accepts by default.
const maxZstdWindow = 128 << 20

const zstdWindowTooLarge = "it takes more than %d MB of memory to decompress: decompress it first, with zstd -d --long=31"

// newZstdReader returns a decoder that starts no goroutines and therefore needn't be closed.
func newZstdReader(r *bufio.Reader) (io.Reader, error) {
	return zstd.NewReader(r, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(maxZstdWindow))
}

// A damageError reports that compressed or archived data can't be unpacked any further, usually
// because it is corrupt or truncated.
type damageError struct {
	format Format
	cause  error
}

func (e *damageError) Error() string {
	_, isSystemError := errors.AsType[syscall.Errno](e.cause)
	switch {
	case isSystemError, e.cause == errMixed:
		return e.cause.Error()
	case errors.Is(e.cause, io.ErrUnexpectedEOF), e.cause == io.EOF:
		return fmt.Sprintf("its %s data is cut off", e.format)
	case errors.Is(e.cause, zstd.ErrWindowSizeExceeded), errors.Is(e.cause, zstd.ErrDecoderSizeExceeded):
		return fmt.Sprintf(zstdWindowTooLarge, maxZstdWindow>>20)
	}
	return fmt.Sprintf("its %s data is damaged", e.format)
}

// damaged converts err to a damageError for format. It returns err unchanged if a limit was exceeded
// or an enclosing format has already failed, so the outermost damage is the one that is reported.
func damaged(format Format, err error) error {
	if _, isDamage := errors.AsType[*damageError](err); isDamage || limit.Exceeded(err) {
		return err
	}
	return &damageError{format, withoutPath(err)}
}

// largestSnappyBlock is far more than the 32 kB that snappy-java writes.
const largestSnappyBlock = 16 << 20

// A snappyReader decompresses a snappy-java stream, in which each block is a length followed by raw
// Snappy data.
type snappyReader struct {
	in     io.Reader
	packed bytes.Buffer // the current block before decompression
	block  []byte       // the current block after decompression
	rest   []byte       // the unread part of block
}

// newSnappyReader skips the stream's header and returns a reader for its blocks.
func newSnappyReader(r *bufio.Reader) (io.Reader, error) {
	const headerSize = len(snappyMagic) + 4 + 4 // two version numbers follow the magic bytes
	_, err := io.CopyN(io.Discard, r, int64(headerSize))
	return &snappyReader{in: r}, err
}

func (r *snappyReader) Read(out []byte) (int, error) {
	for len(r.rest) == 0 {
		if err := r.nextBlock(); err != nil {
			return 0, err
		}
	}
	n := copy(out, r.rest)
	r.rest = r.rest[n:]
	return n, nil
}

func (r *snappyReader) nextBlock() error {
	var length uint32
	if err := binary.Read(r.in, binary.BigEndian, &length); err != nil {
		return err
	}
	if length > largestSnappyBlock {
		return fmt.Errorf("a block cannot have %d bytes", length)
	}

	r.packed.Reset()
	_, err := io.CopyN(&r.packed, r.in, int64(length))
	if err == io.EOF {
		return io.ErrUnexpectedEOF
	}
	if err != nil {
		return err
	}

	size, err := snappy.DecodedLen(r.packed.Bytes())
	if err != nil {
		return err
	}
	if size > largestSnappyBlock {
		return fmt.Errorf("a block cannot hold %d bytes", size)
	}
	r.block, err = snappy.Decode(r.block[:cap(r.block)], r.packed.Bytes())
	r.rest = r.block
	return err
}
