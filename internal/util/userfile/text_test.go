package userfile

import (
	"encoding/binary"
	"strings"
	"testing"
	"unicode/utf16"

	"kstate/internal/util/limit"
)

func inUTF16(order binary.AppendByteOrder, text string) string {
	var data []byte
	for _, unit := range utf16.Encode([]rune(text)) {
		data = order.AppendUint16(data, unit)
	}
	return string(data)
}

func TestAFileIsReadHoweverItWasSaved(t *testing.T) {
	const want = "a=päss\nb=2\n"
	windows := strings.ReplaceAll(want, "\n", "\r\n")
	for name, saved := range map[string]string{
		"clean":                 want,
		"CRLF":                  windows,
		"CR":                    strings.ReplaceAll(want, "\n", "\r"),
		"a mark":                "\ufeff" + windows,
		"two files with marks":  "\ufeffa=päss\n\ufeffb=2\n",
		"ISO 8859-1":            "a=p\xe4ss\nb=2\n",
		"UTF-16":                inUTF16(binary.LittleEndian, "\ufeff"+windows),
		"UTF-16, big-endian":    inUTF16(binary.BigEndian, "\ufeff"+want),
		"UTF-16 without a mark": inUTF16(binary.LittleEndian, want),
		"converted twice":       strings.ReplaceAll(want, "\n", "\r\r\n"),
		"colours":               "\x1b]0;title\a\x1b[01;31m\x1b[Ka\x1b(B\x1b[m=päss\nb=2\x1b[0m\n",
		"Ctrl-Z":                want + "\x1a",
	} {
		if got, err := Decode([]byte(saved)); err != nil || got != want {
			t.Errorf("%s: %q, %v", name, got, err)
		}
	}
	for why, saved := range map[string]string{
		"not a text file": "a\x00\x00hush",
		"cut off":         inUTF16(binary.LittleEndian, "\ufeffhush") + "x",
		"too large":       strings.Repeat("hush", int(limit.SmallFile.Max)/4+1),
	} {
		if _, err := Decode([]byte(saved)); err == nil || !strings.Contains(err.Error(), why) || strings.Contains(err.Error(), "hush") {
			t.Errorf("%s: %v", why, err)
		}
	}
}

func TestARunOfPlainCharactersEndsAtTheFirstOther(t *testing.T) {
	for b := range 256 {
		for at := range 40 {
			text := []byte("some words\tand\nmore of them, in two lines, to the end")
			want := len(text)
			if text[at] = byte(b); !isPlain(byte(b)) {
				want = at
			}
			if got := plainRun(text); got != want {
				t.Fatalf("%q: %d, want %d", text, got, want)
			}
		}
	}
}
