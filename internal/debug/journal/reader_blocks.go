package journal

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"io"

	"github.com/klauspost/compress/gzip"

	"kstate/internal/util/limit"
	"kstate/internal/util/userfile"
)

const fileBufferBytes = 64 << 10

// A blockReader reads one file of a recording, a block at a time. A block is normally a gzip member,
// whose checksum is verified before any of its lines are used. If somebody has decompressed the
// file, each line counts as a block.
type blockReader struct {
	in        countingReader
	fileBytes int64
	isPlain   bool // the file is not compressed

	blocksRead        int
	decompressedBytes int64 // the total so far, to detect a decompression bomb
}

func newBlockReader(f *userfile.Content) *blockReader {
	buffered := bufio.NewReaderSize(f, fileBufferBytes)
	return &blockReader{
		in:        countingReader{Reader: buffered},
		fileBytes: f.Size(),
		isPlain:   startsWithJSON(buffered),
	}
}

func startsWithJSON(in *bufio.Reader) bool {
	first, _ := in.Peek(1)
	return string(first) == "{"
}

func (b *blockReader) atEOF() bool {
	_, err := b.in.Peek(1)
	return err == io.EOF
}

// readBlock reads the text of the next block into out.
func (b *blockReader) readBlock(out *bytes.Buffer) error {
	var err error
	if b.isPlain {
		err = b.readPlainLine(out)
	} else {
		err = b.readGzipMember(out)
	}
	if err != nil {
		return err
	}

	b.blocksRead++
	return nil
}

func (b *blockReader) readPlainLine(out *bytes.Buffer) error {
	for {
		part, err := b.in.ReadSlice('\n')
		b.in.offset += int64(len(part))
		out.Write(part)

		if err == io.EOF && json.Valid(out.Bytes()) {
			return nil // the line is complete, but an editor has dropped the final newline
		}
		if err != bufio.ErrBufferFull {
			return err
		}

		// The line is longer than the buffer, so read on unless it exceeds the limit.
		if err := limit.Line.Check(int64(out.Len())); err != nil {
			return err
		}
	}
}

func (b *blockReader) readGzipMember(out *bytes.Buffer) error {
	member, err := gzip.NewReader(&b.in)
	if err != nil {
		return err
	}
	member.Multistream(false)

	// Read one byte past the limit, so that an oversized block can be recognized.
	size, err := out.ReadFrom(io.LimitReader(member, limit.Line.Max+1))
	b.decompressedBytes += size
	return cmp.Or(err, limit.Line.Check(size), limit.CheckUnpacked(b.in.offset, b.decompressedBytes))
}

// A countingReader is a buffered reader that counts the bytes consumed by Read and ReadByte.
type countingReader struct {
	*bufio.Reader
	offset int64
}

func (c *countingReader) Read(p []byte) (int, error) {
	n, err := c.Reader.Read(p)
	c.offset += int64(n)
	return n, err
}

// ReadByte implements io.ByteReader, which keeps gzip from reading past the end of a block.
func (c *countingReader) ReadByte() (byte, error) {
	b, err := c.Reader.ReadByte()
	if err == nil {
		c.offset++
	}
	return b, err
}

// readHeader reads the header from the first line of a recording's file. If the line is a JSON
// object but not a journal header, the returned Format is 0.
func readHeader(file io.Reader) (Header, error) {
	buffered := bufio.NewReader(file)
	var text io.Reader = buffered
	if !startsWithJSON(buffered) {
		decompressed, err := gzip.NewReader(buffered)
		if err != nil {
			return Header{}, err
		}
		defer decompressed.Close()
		text = decompressed
	}

	line, err := bufio.NewReader(io.LimitReader(text, limit.SmallFile.Max)).ReadBytes('\n')
	if err != nil {
		return Header{}, err
	}

	var header Header
	err = json.Unmarshal(bytes.TrimSpace(line), &header)
	return header, err
}
