package userfile

import (
	"bufio"
	"bytes"
	"fmt"
	"io"

	"github.com/klauspost/compress/gzip"
)

// A command such as `cat server.log*` joins plain and packed (compressed or archived) files into one
// stream. Walk treats each part of such a stream as a file of its own. The readers in this file find
// the boundaries: they return io.EOF where the next part begins, and leave that part unread.

// packedSignatures lists the byte sequences that begin packed data and don't occur in text. Each is
// found by first searching for one of its bytes that is rare in text.
var packedSignatures = []struct {
	pattern   string // see hasPattern
	rareIndex int    // the index of the rare byte in pattern
}{
	{gzipMagic, 0},
	{zstdMagic, 3},
	{xzMagic, 0},
	{zipMagic, 3},
	{lz4Magic, 0},
	{bzip2Pattern, 7},
}

const (
	bzip2Pattern     = "BZh?" + bzip2Magic
	longestSignature = len(bzip2Pattern)
)

// packedStart returns the offset at which packed data first begins, or len(data) if there is none.
func packedStart(data []byte) int {
	first := len(data)
	for _, s := range packedSignatures {
		for start := 0; start+s.rareIndex < first; start++ {
			// Skip to the next start that has the rare byte in the right place.
			skip := bytes.IndexByte(data[start+s.rareIndex:first], s.pattern[s.rareIndex])
			if skip < 0 {
				break
			}
			start += skip
			if hasPattern(data[start:], s.pattern) {
				first = start
			}
		}
	}
	return first
}

// hasPattern reports whether data starts with pattern, in which ? matches any byte.
func hasPattern(data []byte, pattern string) bool {
	if len(data) < len(pattern) {
		return false
	}
	for i := range len(pattern) {
		if pattern[i] != '?' && pattern[i] != data[i] {
			return false
		}
	}
	return true
}

// A textPart reads a plain-text section of a stream made of concatenated files. It stops where
// packed data begins.
type textPart struct {
	in         *bufio.Reader
	knownText  int  // how many of the next bytes are known to be text
	atNextPart bool // the text has ended, and another part follows
}

func (t *textPart) Read(p []byte) (int, error) {
	if t.knownText == 0 {
		if err := t.scanAhead(); err != nil {
			return 0, err
		}
	}
	n, err := t.in.Read(p[:min(len(p), t.knownText)])
	t.knownText -= n
	return n, err
}

// scanAhead searches the buffered input for packed data and sets t.knownText. It returns io.EOF at
// the end of the text.
func (t *textPart) scanAhead() error {
	_, err := t.in.Peek(longestSignature) // fills the buffer
	data, _ := t.in.Peek(t.in.Buffered())
	if len(data) == 0 {
		return err
	}

	t.knownText = packedStart(data)
	if t.knownText == 0 {
		t.atNextPart = true
		return io.EOF
	}

	// Unless the input has ended, the last few bytes may be the beginning of a signature.
	if err == nil {
		t.knownText = min(t.knownText, len(data)-(longestSignature-1))
	}
	return nil
}

// A gzipPart decompresses consecutive gzip members, stopping where data in another recognized
// format begins.
type gzipPart struct {
	in         *bufio.Reader
	member     gzip.Reader
	atNextPart bool // the last member has ended, and another part follows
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

	// The member has ended. Unrecognized binary data after it is probably a damaged member, so it is
	// read as one in order to report the damage.
	if err := skipZeros(g.in); err != nil {
		return n, err
	}
	if head := peekHead(g.in); head[0] == gzipMagic[0] || formatOf(head) == Binary {
		return n, g.nextMember()
	}
	g.atNextPart = true
	return n, io.EOF
}

// skipZeros skips padding. It returns io.EOF if nothing else follows.
func skipZeros(in *bufio.Reader) error {
	for {
		if _, err := in.Peek(1); err != nil {
			return err
		}
		data, _ := in.Peek(in.Buffered())
		rest := bytes.TrimLeft(data, "\x00")
		in.Discard(len(data) - len(rest))
		if len(rest) > 0 {
			return nil
		}
	}
}

// part returns the place of a later part of the stream at p. Parts are numbered from 1.
func (p place) part(number int) place {
	return place{name: fmt.Sprintf("%s (part %d)", p.name, number), depth: p.depth}
}
