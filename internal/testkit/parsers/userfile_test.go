package parsers

import (
	"encoding/json"
	"io"
	"reflect"
	"strings"
	"testing"
	"testing/iotest"
	"unicode/utf8"

	"kstate/internal/util/limit"
	"kstate/internal/util/userfile"
)

// These targets fuzz package userfile, which unpacks and decodes the files that users give to kstate.

// Unpacking a compressed file or an archive must not panic, or yield a name outside the archive.
func FuzzPackings(f *testing.F) {
	gz := gzipped("a\r\nb")
	escaping := map[string]string{"../a.gz": gz}
	f.Add(gz)
	f.Add("a" + gz + "b")                      // gzip data in the middle of text
	f.Add(tarred(escaping) + tarred(escaping)) // concatenated archives
	f.Add(zipped(escaping))
	f.Add("\x28\xb5\x2f\xfd\x20\x01\x09\x00\x00a") // Zstandard
	f.Add("BZh91AY&SY")                            // the start of a bzip2 file
	f.Add("\x82SNAPPY\x00\x00\x00\x00\x01\x00\x00\x00\x01\x00\x00\x00\x03\x01\x00a")

	f.Fuzz(func(t *testing.T, data string) {
		userfile.Walk(stream(data), func(file *userfile.File) error {
			// The source is named "file", so every name must begin with that.
			outermost, _, _ := strings.Cut(file.Name, "/")
			if outermost != "file" || strings.Contains(file.Name, "/../") {
				t.Errorf("%q is outside its archive", file.Name)
			}

			if file.Err == nil {
				io.CopyN(io.Discard, file, 1<<20)
			}
			return nil
		})
	})
}

// Decoded text must be valid UTF-8 without carriage returns, escapes or NULs. It must not depend on how
// the input is split into reads.
func FuzzText(f *testing.F) {
	f.Add("\ufeffa\r\r\n\x1b[1mb\xe4\x1b]0;c\a\x00") // a BOM, terminal escapes and an invalid byte
	f.Add("\xff\xfea\x00\r\x00")                     // UTF-16
	f.Add("\x00\x00\xfe\xff\x00\x00\x00a")           // UTF-32

	f.Fuzz(func(t *testing.T, data string) {
		text, err := userfile.Read(stream(data), limit.SmallFile)
		if err != nil {
			return
		}
		if !utf8.ValidString(text) {
			t.Errorf("got %q, want valid UTF-8", text)
		}
		if strings.ContainsAny(text, "\r\x1b\x00") {
			t.Errorf("got %q, want no carriage return, escape or NUL", text)
		}

		byteByByte := userfile.Stream("file", iotest.OneByteReader(strings.NewReader(data)))
		if got, err := userfile.Read(byteByByte, limit.SmallFile); got != text {
			t.Errorf("reading byte by byte: got %q (error %v), want %q", got, err, text)
		}
	})
}

// kstate's JSON decoder must agree with the standard one, unless the input exceeds a limit.
func FuzzJSON(f *testing.F) {
	f.Add(`{"a":["\"[",{}]} 1`)

	f.Fuzz(func(t *testing.T, text string) {
		var got, want any
		err := userfile.NewJSONDecoder(strings.NewReader(text)).Decode(&got)
		if limit.Exceeded(err) {
			return
		}

		json.NewDecoder(strings.NewReader(text)).Decode(&want) // on invalid input, the values must still match
		if !reflect.DeepEqual(got, want) {
			t.Errorf("decoding %q: got %v, want %v", text, got, want)
		}
	})
}
