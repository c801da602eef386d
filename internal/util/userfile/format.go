package userfile

import (
	"bufio"
	"bytes"
	"errors"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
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

// headSize is how many bytes at the start of a file determine its format.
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

	// A short text may be followed by a packed file, which deserves errMixed rather than errNotText.
	if isBinary(head[:packedStart(head)]) {
		return Binary
	}
	return Text
}

// errMixed is the error for a stream such as the output of `cat server.log server.log.1.gz`.
var errMixed = errors.New("it joins plain and compressed files: give each separately")

// packedStart returns the offset at which compressed data begins in text, or len(text) if there is none.
func packedStart(text []byte) int {
	for _, magic := range []string{gzipMagic, bzip2Magic, zstdMagic, zipMagic, xzMagic, lz4Magic} {
		text, _, _ = bytes.Cut(text, []byte(magic))
	}
	return len(text)
}

// isBinary reports whether head has several control characters that don't occur in text. Zeros
// don't count, because logrotate's copytruncate leaves them at the beginning of a log.
func isBinary(head []byte) bool {
	head, _, _ = transform.Bytes(unicode.BOMOverride(transform.Nop), head)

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
