package textfile

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// maxSize is far more than any file of settings or certificates has. It ends the reading of a
// device or a log that was named by mistake.
const maxSize = 16 << 20

// Read returns the text in UTF-8, with LF at the end of each line.
func Read(r io.Reader) (string, error) {
	data, err := readAll(r)
	if err != nil {
		return "", err
	}
	return Decode(data)
}

// ReadFile is Read for a file. The error does not repeat its name.
func ReadFile(name string) (string, error) {
	data, err := ReadBytes(name)
	if err != nil {
		return "", err
	}
	return Decode(data)
}

// ReadBytes reads a small file that need not be text. The error does not repeat its name.
func ReadBytes(name string) (data []byte, err error) {
	f, err := os.Open(name)
	if err == nil {
		defer f.Close()
		data, err = readAll(f)
	}
	if e, ok := errors.AsType[*fs.PathError](err); ok {
		return nil, e.Err
	}
	return data, err
}

func readAll(r io.Reader) ([]byte, error) {
	data, err := io.ReadAll(io.LimitReader(r, maxSize+1))
	if len(data) > maxSize {
		return nil, fmt.Errorf("it is too large: more than %d MB", maxSize>>20)
	}
	return data, err
}

var lineEnds = strings.NewReplacer("\r\n", "\n", "\r", "\n", "\ufeff", "") // joined files have marks in the middle

// Decode is Read for the content of a file.
func Decode(data []byte) (string, error) {
	var text string
	switch order := utf16Order(data); {
	case order != nil && len(data)%2 == 1:
		return "", errors.New("it is in UTF-16, but cut off or mixed with another encoding: save it as UTF-8")
	case order != nil:
		units := make([]uint16, len(data)/2)
		for i := range units {
			units[i] = order.Uint16(data[2*i:])
		}
		text = string(utf16.Decode(units))
	case utf8.Valid(data):
		text = string(data)
	default:
		text = fromLatin1(bytes.TrimPrefix(data, []byte("\ufeff")))
	}
	text = strings.TrimRight(text, "\x00\x1a") // padding, and the end-of-file mark of DOS
	if strings.ContainsRune(text, 0) {
		return "", errors.New("it is not a text file in UTF-8 or UTF-16")
	}
	return lineEnds.Replace(text), nil
}

// utf16Order goes by the byte order mark, or else by the zero in the first character. It is nil for
// other encodings.
func utf16Order(data []byte) binary.ByteOrder {
	switch {
	case len(data) < 2:
		return nil
	case data[0] == 0xff && data[1] == 0xfe, data[0] != 0 && data[1] == 0:
		return binary.LittleEndian
	case data[0] == 0xfe && data[1] == 0xff, data[0] == 0 && data[1] != 0:
		return binary.BigEndian
	}
	return nil
}

func fromLatin1(data []byte) string {
	runes := make([]rune, len(data))
	for i, b := range data {
		runes[i] = rune(b)
	}
	return string(runes)
}

// Latin1 encodes a text in ISO 8859-1; ok is false if it has other characters.
func Latin1(text string) (data []byte, ok bool) {
	for _, r := range text {
		if r > 0xff {
			return nil, false
		}
		data = append(data, byte(r))
	}
	return data, true
}
