package textfile

import (
	"encoding/binary"
	"strings"
	"testing"
	"unicode/utf16"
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
		"Ctrl-Z":                want + "\x1a",
	} {
		if got, err := Read(strings.NewReader(saved)); err != nil || got != want {
			t.Errorf("%s: %q, %v", name, got, err)
		}
	}
	for why, saved := range map[string]string{
		"not a text file": "\x1f\x8b\x08\x00\x00hush",
		"cut off":         inUTF16(binary.LittleEndian, "\ufeffhush") + "x",
		"too large":       strings.Repeat("hush", maxSize/4+1),
	} {
		if _, err := Read(strings.NewReader(saved)); err == nil || !strings.Contains(err.Error(), why) || strings.Contains(err.Error(), "hush") {
			t.Errorf("%s: %v", why, err)
		}
	}
}
