package userfile

import (
	"encoding/binary"
	"strings"
	"testing"
	"unicode/utf16"

	"kstate/internal/util/limit"
)

func encodeUTF16(order binary.AppendByteOrder, text string) string {
	var data []byte
	for _, unit := range utf16.Encode([]rune(text)) {
		data = order.AppendUint16(data, unit)
	}
	return string(data)
}

// Editors, terminals and transfers change how a text is stored. Decode must undo those changes.
func TestDecodeNormalizesText(t *testing.T) {
	const want = "a=päss\nb=2\n"
	windows := strings.ReplaceAll(want, "\n", "\r\n")
	tests := map[string]string{
		"clean":                want,
		"CRLF":                 windows,
		"CR":                   strings.ReplaceAll(want, "\n", "\r"),
		"byte order mark":      "\ufeff" + windows,
		"two files with BOMs":  "\ufeffa=päss\n\ufeffb=2\n",
		"ISO 8859-1":           "a=p\xe4ss\nb=2\n",
		"UTF-16":               encodeUTF16(binary.LittleEndian, "\ufeff"+windows),
		"UTF-16, big-endian":   encodeUTF16(binary.BigEndian, "\ufeff"+want),
		"UTF-16 without a BOM": encodeUTF16(binary.LittleEndian, want),
		"converted twice":      strings.ReplaceAll(want, "\n", "\r\r\n"),
		"terminal escapes":     "\x1b]0;title\a\x1b[01;31m\x1b[Ka\x1b(B\x1b[m=päss\nb=2\x1b[0m\n",
		"Ctrl-Z":               want + "\x1a",
	}
	for name, saved := range tests {
		if got, err := Decode([]byte(saved)); err != nil || got != want {
			t.Errorf("%s: got %q, %v; want %q", name, got, err, want)
		}
	}
}

// The file may hold a password, so the error must not quote it.
func TestDecodeRejectsBadDataWithoutQuotingIt(t *testing.T) {
	const secret = "hush"
	tests := []struct{ data, wantErr string }{
		{"a\x00\x00" + secret, "not a text file"},
		{encodeUTF16(binary.LittleEndian, "\ufeff"+secret) + "x", "cut off"},
		{strings.Repeat(secret, int(limit.SmallFile.Max)/len(secret)+1), "too large"},
	}
	for _, tt := range tests {
		_, err := Decode([]byte(tt.data))
		if err == nil || !strings.Contains(err.Error(), tt.wantErr) {
			t.Errorf("Decode(%.40q): got error %v, want one that contains %q", tt.data, err, tt.wantErr)
		} else if strings.Contains(err.Error(), secret) {
			t.Errorf("the error quotes the data: %v", err)
		}
	}
}

// plainRun must agree with isPlain for every byte value, at many positions in a plain text.
func TestPlainRunEndsAtFirstOtherByte(t *testing.T) {
	for value := range 256 {
		for position := range 40 {
			text := []byte("some words\tand\nmore of them, in two lines, to the end")
			text[position] = byte(value)

			want := len(text)
			if !isPlain(byte(value)) {
				want = position
			}
			if got := plainRun(text); got != want {
				t.Fatalf("plainRun(%q) = %d, want %d", text, got, want)
			}
		}
	}
}
