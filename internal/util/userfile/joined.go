package userfile

import (
	"bufio"
	"bytes"
	"fmt"
	"io"

	"github.com/klauspost/compress/gzip"
)

// cat joins files of any packing, as in cat server.log*. Each part is walked as a file of its own.

// packedMarks begin a packing, and are in no text. Each is found by one byte that texts hardly have.
var packedMarks = []struct {
	shape string // ? is any byte
	rare  int    // an index in shape
}{
	{gzipMagic, 0}, {zstdMagic, 3}, {xzMagic, 0}, {zipMagic, 3}, {lz4Magic, 0}, {"BZh?" + bzip2Magic, 7},
}

// longestMark is that of bzip2.
const longestMark = 10

// packedStart is where the first packing begins, or the length of the data.
func packedStart(data []byte) int {
	first := len(data)
	for _, m := range packedMarks {
		for from := 0; from+m.rare < first; from++ {
			n := bytes.IndexByte(data[from+m.rare:first], m.shape[m.rare])
			if n < 0 {
				break
			}
			if from += n; hasPattern(data[from:], m.shape) {
				first = from
			}
		}
	}
	return first
}

func hasPattern(data []byte, shape string) bool {
	for i := range len(shape) {
		if i == len(data) || shape[i] != '?' && shape[i] != data[i] {
			return false
		}
	}
	return true
}

// A textPart reads a plain-text section of a stream made of concatenated files. It stops where
// compressed data begins.
type textPart struct {
	in         *bufio.Reader
	clear      int // so many bytes are known to be text
	atNextPart bool
}

func (t *textPart) Read(p []byte) (int, error) {
	if t.clear == 0 {
		_, err := t.in.Peek(longestMark)
		data, _ := t.in.Peek(t.in.Buffered())
		if len(data) == 0 {
			return 0, err
		}
		if t.clear = packedStart(data); t.clear == 0 {
			t.atNextPart = true
			return 0, io.EOF
		}
		if err == nil { // a mark may go on in what has not come yet
			t.clear = min(t.clear, len(data)-longestMark+1)
		}
	}
	n, err := t.in.Read(p[:min(len(p), t.clear)])
	t.clear -= n
	return n, err
}

// A gzipPart decompresses consecutive gzip members, stopping where data in another recognized
// format begins.
type gzipPart struct {
	in         *bufio.Reader
	member     gzip.Reader
	atNextPart bool
}

func newGzipPart(in *bufio.Reader) (io.Reader, error) {
	g := &gzipPart{in: in}
	return g, g.nextMember()
}

func (g *gzipPart) nextMember() error {
	err := g.member.Reset(g.in)
	g.member.Multistream(false)
	return err
}

func (g *gzipPart) Read(p []byte) (int, error) {
	n, err := g.member.Read(p)
	if err != io.EOF {
		return n, err
	}
	if err := skipZeros(g.in); err != nil {
		return n, err
	}
	if head, _ := g.in.Peek(headSize); head[0] == gzipMagic[0] || formatOf(head) == Binary { // or a damaged member
		return n, g.nextMember()
	}
	g.atNextPart = true
	return n, io.EOF
}

// skipZeros skips padding. The error is io.EOF if nothing else follows.
func skipZeros(in *bufio.Reader) error {
	for {
		if _, err := in.Peek(1); err != nil {
			return err
		}
		data, _ := in.Peek(in.Buffered())
		rest := bytes.TrimLeft(data, "\x00")
		if in.Discard(len(data) - len(rest)); len(rest) > 0 {
			return nil
		}
	}
}

// part is the place of the file with this number among those that were joined.
func (p place) part(number int) place {
	return place{name: fmt.Sprintf("%s (part %d)", p.name, number), depth: p.depth}
}
