package jute

import (
	"bytes"
	"errors"
	"hash/adler32"
	"io"
	"testing"
	"testing/iotest"
)

const null = "\xff\xff\xff\xff"

func TestSlicesAndStreamsGiveTheSameValues(t *testing.T) {
	data := []byte("\x00\x00\x00\x07\x01" + null + "\x00\x00\x00\x00" + "\x00\x00\x00\x02/a" + null)
	stream := NewStreamDecoder(iotest.OneByteReader(bytes.NewReader(data)))
	for _, d := range []*Decoder{NewDecoder(data), stream} {
		if d.Int32() != 7 || !d.Bool() || d.Buffer() != nil || d.Buffer() == nil || d.Text() != "/a" || d.ACL() != nil || d.Err() != nil {
			t.Errorf("wrong value before byte %d: %v", d.Offset(), d.Err())
		}
	}
	if stream.Checksum() != adler32.Checksum(data) {
		t.Error("the checksum is not that of the data")
	}
	if n := stream.Available(8); n != 0 || stream.Err() != nil {
		t.Errorf("at the end, %d bytes are available: %v", n, stream.Err())
	}
}

func TestTheFirstErrorStays(t *testing.T) {
	for name, c := range map[string]struct {
		d    *Decoder
		read func(*Decoder)
		want error
	}{
		"short slice":  {NewDecoder([]byte{0, 0}), func(d *Decoder) { d.Int32() }, ErrLength},
		"short stream": {NewStreamDecoder(bytes.NewReader([]byte{0, 0})), func(d *Decoder) { d.Int32() }, io.ErrUnexpectedEOF},
		"null text":    {NewDecoder([]byte(null + null)), func(d *Decoder) { d.NonNullText() }, ErrLength},
		"long list":    {NewDecoder([]byte("\x00\x00\x00\x02" + null)), func(d *Decoder) { d.Count(4) }, ErrLength},
	} {
		c.read(c.d)
		c.d.Fail(errors.New("later"))
		if c.d.Int32() != 0 || c.d.Rest() != nil || c.d.Err() != c.want {
			t.Errorf("%s: the error is %v, want %v", name, c.d.Err(), c.want)
		}
	}
}
