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

// The formats that are left when a file is unpacked. Others are packings that kstate can't undo.
const (
	Text          Format = "text" // also an empty file
	Binary        Format = "binary"
	ZooKeeperData Format = "ZooKeeper's data" // a snapshot or a transaction log
	Link          Format = "link"             // or a device, in an archive, which has only its name
)

const (
	gzipFormat   Format = "gzip"
	bzip2Format  Format = "bzip2"
	zstdFormat   Format = "zstd"
	snappyFormat Format = "snappy"
	zipFormat    Format = "zip"
	tarFormat    Format = "tar"
	finderFormat Format = "macOS" // what the Finder and macOS's tar put beside each file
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

var signatures = []struct {
	format Format
	at     int
	magic  string
}{
	{gzipFormat, 0, gzipMagic},
	{bzip2Format, 4, bzip2Magic},
	{bzip2Format, 4, "\x17rE8P\x90"}, // an empty one
	{zstdFormat, 0, zstdMagic},
	{zstdFormat, 0, "\x50\x2a\x4d\x18"}, // pzstd begins with a frame to skip
	{snappyFormat, 0, snappyMagic},
	{zipFormat, 0, zipMagic},
	{zipFormat, 0, zipEndMagic}, // an empty one
	{tarFormat, 257, "ustar\x00"},
	{tarFormat, 257, "ustar  \x00"},
	{ZooKeeperData, 0, "ZKSN\x00"},
	{ZooKeeperData, 0, "ZKLG\x00"},
	{finderFormat, 0, "\x00\x05\x16\x07"},
	{finderFormat, 0, "\x00\x00\x00\x01Bud1"},
	{"xz", 0, xzMagic},
	{"7-Zip", 0, "7z\xbc\xaf\x27\x1c"},
	{"RAR", 0, "Rar!\x1a\x07"},
	{"LZ4", 0, lz4Magic},
}

// headSize is how much of a file decides on its format and its encoding.
const headSize = 512

func formatOf(head []byte) Format {
	for _, s := range signatures {
		if len(head) > s.at && bytes.HasPrefix(head[s.at:], []byte(s.magic)) {
			return s.format
		}
	}
	if isBinary(head[:packedStart(head)]) {
		return Binary
	}
	return Text
}

// isBinary looks for control characters that no text has. Zeros don't count: logrotate's
// copytruncate leaves them at the beginning of a log.
func isBinary(head []byte) bool {
	if wide := wideEncoding(head); wide != nil {
		head, _ = wide.NewDecoder().Bytes(head)
	}
	controls := 0
	for _, b := range head {
		if b > 0 && b < '\a' || b > '\r' && b < ' ' && b != escape && b != endOfFile {
			controls++
		}
	}
	return controls > 2
}

// largestWindow is what zstd itself unpacks without being told to take more memory.
const largestWindow = 128 << 20

// decompressors return the content of a packed stream.
var decompressors = map[Format]func(*bufio.Reader) (io.Reader, error){
	gzipFormat:  newGzipPart,
	bzip2Format: func(r *bufio.Reader) (io.Reader, error) { return bzip2.NewReader(r), nil },
	zstdFormat: func(r *bufio.Reader) (io.Reader, error) { // without goroutines, it needs no Close
		return zstd.NewReader(r, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(largestWindow))
	},
	snappyFormat: func(r *bufio.Reader) (io.Reader, error) {
		_, err := io.CopyN(io.Discard, r, int64(len(snappyMagic))+8) // two versions follow
		return &snappyReader{in: r}, err
	},
}

// A damageError reports that compressed or archived data can't be unpacked any further, usually
// because it is corrupt or truncated.
type damageError struct {
	format Format
	cause  error
}

func (e *damageError) Error() string {
	switch _, ofSystem := errors.AsType[syscall.Errno](e.cause); {
	case ofSystem:
		return e.cause.Error()
	case errors.Is(e.cause, io.ErrUnexpectedEOF), e.cause == io.EOF:
		return fmt.Sprintf("its %s data is cut off", e.format)
	case errors.Is(e.cause, zstd.ErrWindowSizeExceeded), errors.Is(e.cause, zstd.ErrDecoderSizeExceeded):
		return fmt.Sprintf("it takes more than %d MB of memory to decompress: decompress it first, with zstd -d --long=31", largestWindow>>20)
	}
	return fmt.Sprintf("its %s data is damaged", e.format)
}

// damaged blames the outermost packing that has failed.
func damaged(format Format, err error) error {
	if _, outer := errors.AsType[*damageError](err); outer || limit.Passed(err) {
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
	packed bytes.Buffer
	block  []byte
	rest   []byte // of block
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
	if _, err := io.CopyN(&r.packed, r.in, int64(length)); err == io.EOF {
		return io.ErrUnexpectedEOF
	} else if err != nil {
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
