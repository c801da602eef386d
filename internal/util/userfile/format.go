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

	"github.com/klauspost/compress/snappy"
	"github.com/klauspost/compress/zstd"

	"kstate/internal/util/limit"
)

// A Format is a file's type, as detected from its first bytes.
type Format string

// These are the formats of an unpacked file. If a File has another format, it is compressed or
// archived in a way that kstate can't read.
const (
	Text          Format = "text" // also an empty file
	Binary        Format = "binary"
	ZooKeeperData Format = "ZooKeeper's data" // a snapshot or a transaction log
	Link          Format = "link"             // a link or device in an archive, which has only a name
)

const (
	gzipFormat        Format = "gzip"
	bzip2Format       Format = "bzip2"
	zstdFormat        Format = "zstd"
	snappyFormat      Format = "snappy"
	zipFormat         Format = "zip"
	tarFormat         Format = "tar"
	macMetadataFormat Format = "macOS" // metadata files that the Finder and macOS's tar add
)

const (
	gzipMagic   = "\x1f\x8b\x08"
	bzip2Magic  = "1AY&SY"
	zstdMagic   = "\x28\xb5\x2f\xfd"
	snappyMagic = "\x82SNAPPY\x00"
	zipMagic    = "PK\x03\x04"
	zipEndMagic = "PK\x05\x06"
	xzMagic     = "\xfd7zXZ\x00"
	lz4Magic    = "\x04\x22\x4d\x18"
)

// signatures identifies each format by the magic bytes at an offset, which is usually 0.
var signatures = []struct {
	format Format
	offset int
	magic  string
}{
	{format: gzipFormat, magic: gzipMagic},
	{format: bzip2Format, offset: 4, magic: bzip2Magic},
	{format: bzip2Format, offset: 4, magic: "\x17rE8P\x90"}, // an empty file
	{format: zstdFormat, magic: zstdMagic},
	{format: zstdFormat, magic: "\x50\x2a\x4d\x18"}, // pzstd starts with a skippable frame
	{format: snappyFormat, magic: snappyMagic},
	{format: zipFormat, magic: zipMagic},
	{format: zipFormat, magic: zipEndMagic}, // an empty archive
	{format: tarFormat, offset: 257, magic: "ustar\x00"},
	{format: tarFormat, offset: 257, magic: "ustar  \x00"},
	{format: ZooKeeperData, magic: "ZKSN\x00"},
	{format: ZooKeeperData, magic: "ZKLG\x00"},
	{format: macMetadataFormat, magic: "\x00\x05\x16\x07"},     // AppleDouble
	{format: macMetadataFormat, magic: "\x00\x00\x00\x01Bud1"}, // .DS_Store
	{format: "xz", magic: xzMagic},
	{format: "7-Zip", magic: "7z\xbc\xaf\x27\x1c"},
	{format: "RAR", magic: "Rar!\x1a\x07"},
	{format: "LZ4", magic: lz4Magic},
}

// headSize is how many bytes at the start of a file determine its format and encoding.
const headSize = 512

// peekHead returns up to headSize bytes without consuming them. It ignores errors, because a walk's
// readers return them again on the next read (see stickyReader).
func peekHead(in *bufio.Reader) []byte {
	head, _ := in.Peek(headSize)
	return head
}

// formatOf returns the format of the file that starts with head.
func formatOf(head []byte) Format {
	for _, s := range signatures {
		if len(head) > s.offset && bytes.HasPrefix(head[s.offset:], []byte(s.magic)) {
			return s.format
		}
	}

	// A short text may be followed by a packed file, which must not make it look binary.
	if isBinary(head[:packedStart(head)]) {
		return Binary
	}
	return Text
}

// isBinary reports whether head has several control characters that don't occur in text. Zeros
// don't count, because logrotate's copytruncate leaves them at the beginning of a log.
func isBinary(head []byte) bool {
	if wide := wideEncoding(head); wide != nil {
		head, _ = wide.NewDecoder().Bytes(head)
	}

	const tolerated = 2
	controls := 0
	for _, b := range head {
		occursInText := b == 0 || ('\a' <= b && b <= '\r') || b == escape || b == dosEOF
		if b < ' ' && !occursInText {
			controls++
		}
	}
	return controls > tolerated
}

// decompressors holds, for each compressed format, a function that returns the decompressed stream.
var decompressors = map[Format]func(*bufio.Reader) (io.Reader, error){
	gzipFormat:   newGzipPart,
	bzip2Format:  func(r *bufio.Reader) (io.Reader, error) { return bzip2.NewReader(r), nil },
	zstdFormat:   newZstdReader,
	snappyFormat: newSnappyReader,
}

// maxZstdWindow is the largest window that the zstd command accepts by default.
const maxZstdWindow = 128 << 20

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
	case isSystemError:
		return e.cause.Error()
	case errors.Is(e.cause, io.ErrUnexpectedEOF), e.cause == io.EOF:
		return fmt.Sprintf("its %s data is cut off", e.format)
	case errors.Is(e.cause, zstd.ErrWindowSizeExceeded), errors.Is(e.cause, zstd.ErrDecoderSizeExceeded):
		return fmt.Sprintf("it takes more than %d MB of memory to decompress: decompress it first, with zstd -d --long=31", maxZstdWindow>>20)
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
