package jute

import (
	"bytes"
	"errors"
	"hash/adler32"
	"io"
	"testing"
	"testing/iotest"
)

// null is the length -1, which encodes a null buffer, string or list.
const null = "\xff\xff\xff\xff"

func TestSliceAndStreamDecodeSameValues(t *testing.T) {
	data := []byte("\x00\x00\x00\x07" + // the number 7
		"\x01" + // true
		null + // a null buffer
		"\x00\x00\x00\x00" + // an empty buffer
		"\x00\x00\x00\x02/a" + // a string
		null) // a null ACL
	stream := NewStreamDecoder(iotest.OneByteReader(bytes.NewReader(data)))

	for name, d := range map[string]*Decoder{"slice": NewDecoder(data), "stream": stream} {
		if got := d.Int32(); got != 7 {
			t.Errorf("%s: Int32 = %d, want 7", name, got)
		}
		if !d.Bool() {
			t.Errorf("%s: Bool = false, want true", name)
		}
		if got := d.Buffer(); got != nil {
			t.Errorf("%s: first Buffer = %#v, want nil", name, got)
		}
		if got := d.Buffer(); got == nil {
			t.Errorf("%s: second Buffer = nil, want an empty slice", name)
		}
		if got := d.Text(); got != "/a" {
			t.Errorf("%s: Text = %q, want /a", name, got)
		}
		if got := d.ACL(); got != nil {
			t.Errorf("%s: ACL = %#v, want nil", name, got)
		}
		if err := d.Err(); err != nil {
			t.Errorf("%s: error at byte %d: %v", name, d.Offset(), err)
		}
	}

	if got, want := stream.Checksum(), adler32.Checksum(data); got != want {
		t.Errorf("Checksum = %#x, want %#x", got, want)
	}
	if n := stream.Available(8); n != 0 || stream.Err() != nil {
		t.Errorf("Available at the end = %d with error %v, want 0 and no error", n, stream.Err())
	}
}

// After an error, a decoder keeps that error and returns zero values.
func TestFirstErrorIsSticky(t *testing.T) {
	tests := []struct {
		name    string
		decoder *Decoder
		read    func(*Decoder)
		wantErr error
	}{
		{
			name:    "short slice",
			decoder: NewDecoder([]byte{0, 0}),
			read:    func(d *Decoder) { d.Int32() },
			wantErr: ErrLength,
		},
		{
			name:    "short stream",
			decoder: NewStreamDecoder(bytes.NewReader([]byte{0, 0})),
			read:    func(d *Decoder) { d.Int32() },
			wantErr: io.ErrUnexpectedEOF,
		},
		{
			name:    "null text",
			decoder: NewDecoder([]byte(null + null)),
			read:    func(d *Decoder) { d.NonNullText() },
			wantErr: ErrLength,
		},
		{
			name:    "list of two with room for one",
			decoder: NewDecoder([]byte("\x00\x00\x00\x02" + null)),
			read:    func(d *Decoder) { d.Count(4) },
			wantErr: ErrLength,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			d := tt.decoder
			tt.read(d)
			d.Fail(errors.New("later"))

			if got := d.Int32(); got != 0 {
				t.Errorf("Int32 = %d, want 0", got)
			}
			if got := d.Rest(); got != nil {
				t.Errorf("Rest = %#v, want nil", got)
			}
			if err := d.Err(); err != tt.wantErr {
				t.Errorf("Err = %v, want %v", err, tt.wantErr)
			}
		})
	}
}
