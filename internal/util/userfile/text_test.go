package userfile

import (
	"encoding/binary"
	"io"
	"slices"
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

// Editors, terminals and transfers change how a text is stored. Read must undo those changes.
func TestReadNormalizesText(t *testing.T) {
	const want = "a=päss\nb=2\n"
	windows := strings.ReplaceAll(want, "\n", "\r\n")
	tests := map[string]string{
		"clean":               want,
		"CRLF":                windows,
		"CR":                  strings.ReplaceAll(want, "\n", "\r"),
		"byte order mark":     "\ufeff" + windows,
		"two files with BOMs": "\ufeffa=päss\n\ufeffb=2\n",
		"UTF-16":              encodeUTF16(binary.LittleEndian, "\ufeff"+windows),
		"UTF-16, big-endian":  encodeUTF16(binary.BigEndian, "\ufeff"+want),
		"converted twice":     strings.ReplaceAll(want, "\n", "\r\r\n"),
		"terminal escapes":    "\x1b]0;title\a\x1b[01;31m\x1b[Ka\x1b(B\x1b[m=päss\nb=2\x1b[0m\n",
		"unended escape":      "a=päss\n\x1b]b=2\n",
		"unended escape, CR":  "a=\x1b_päss\rb=2\x1b[0m\r",
		"escape before LF":    "a=päss\x1b\nb=2\x1b[\n",
		"Ctrl-Z":              want + "\x1a",
	}
	for name, saved := range tests {
		if got, err := Read(streamOf(saved), limit.SmallFile); err != nil || got != want {
			t.Errorf("%s: got %q, %v; want %q", name, got, err, want)
		}
	}
}

// The file may hold a password, so the error must not quote it.
func TestReadRejectsBadDataWithoutQuotingIt(t *testing.T) {
	const secret = "hush"
	tests := []struct{ data, wantErr string }{
		{"\x01\x02\x03" + secret, "not a text file"},
		{"a\x00\x00" + secret, "NUL bytes"},
		{encodeUTF16(binary.LittleEndian, secret), "save it as UTF-8"},
		{"\xff\xfe\x00\x00a\x00\x00\x00", "save it as UTF-8"}, // UTF-32
		{strings.Repeat(secret, int(limit.SmallFile.Max)/len(secret)+1), "too large"},
	}
	for _, tt := range tests {
		_, err := Read(streamOf(tt.data), limit.SmallFile)
		if err == nil || !strings.Contains(err.Error(), tt.wantErr) {
			t.Errorf("Read(%.40q): got error %v, want one that contains %q", tt.data, err, tt.wantErr)
		} else if strings.Contains(err.Error(), secret) {
			t.Errorf("the error quotes the data: %v", err)
		}
	}
}

// A line that one tool appends to another tool's UTF-16 must not vanish.
func TestReadRejectsASCIIAfterUTF16(t *testing.T) {
	const setting = "KAFKA_BROKER_ID=1"
	appendedTexts := []string{setting, "\nmin.insync.replicas=2\n", setting + " # Jürgen\n", strings.Repeat("b=2\n", 5000)}

	for _, order := range []binary.AppendByteOrder{binary.LittleEndian, binary.BigEndian} {
		for _, start := range []string{"a=1\r\n", "a=1", "# 生产环境"} {
			for _, appended := range appendedTexts {
				_, err := Read(streamOf(encodeUTF16(order, "\ufeff"+start)+appended), limit.SmallFile)

				if err != errAppended {
					t.Errorf("%v, %q and then %.20q: got the error %v, want %v", order, start, appended, err, errAppended)
				}
			}
		}
	}
}

func TestReadAcceptsUTF16ThatEndsInOtherScripts(t *testing.T) {
	endings := []string{
		"❯",
		"# ════════════",
		"生产环境配置文件如下",
		"a=1 # 这个主题的最小同步副本数不能小于二，否则在代理宕机时会丢失数据",
		"# 本番ではこのせっていをかえないでください",
	}
	for _, want := range endings {
		got, err := Read(streamOf(encodeUTF16(binary.LittleEndian, "\ufeff"+want)), limit.SmallFile)

		if err != nil || got != want {
			t.Errorf("got %q, %v; want %q", got, err, want)
		}
	}
}

func TestReadReplacesBytesThatAreNotUTF8(t *testing.T) {
	got, err := Read(streamOf("# J\xfcrgen\na=ä\n"), limit.SmallFile)

	if want := "# J\ufffdrgen\na=ä\n"; err != nil || got != want {
		t.Errorf("got %q, %v; want %q", got, err, want)
	}
	if CheckValue(got) == nil || CheckValue("a=ä") != nil {
		t.Error("want CheckValue to reject only the text with the replaced byte")
	}
}

func TestReadAcceptsAnyLastCharacter(t *testing.T) {
	tests := map[string]string{
		"a=\ufffd": "a=\ufffd",
		"密码":       "密码",
		encodeUTF16(binary.BigEndian, "\ufeffa=€"): "a=€",

		encodeUTF16(binary.LittleEndian, "\ufeff# 生产环境配置文件"): "# 生产环境配置文件",
		encodeUTF16(binary.LittleEndian, "\ufeff本番環境の設定"):    "本番環境の設定",
	}
	for saved, want := range tests {
		if got, err := Read(streamOf(saved), limit.SmallFile); err != nil || got != want {
			t.Errorf("Read(%q) = %q, %v; want %q", saved, got, err, want)
		}
	}
}

func TestDecodeLatin1NamesAppendedCompressedData(t *testing.T) {
	if _, err := DecodeLatin1([]byte("a=1\n" + gzipped("b=2\n"))); err != errMixed {
		t.Errorf("got error %v, want errMixed", err)
	}
}

func TestDecodeLatin1ObeysByteOrderMark(t *testing.T) {
	const want = "a=päss\n"
	for _, saved := range []string{"a=p\xe4ss\r\n", "\ufeff" + want, encodeUTF16(binary.BigEndian, "\ufeff"+want)} {
		if got, err := DecodeLatin1([]byte(saved)); err != nil || got != want {
			t.Errorf("DecodeLatin1(%q) = %q, %v; want %q", saved, got, err, want)
		}
	}
}

// A long line is cleaned up in pieces. The result must not depend on where they are cut.
func TestLongLineIsCutSafely(t *testing.T) {
	const saved, want = "€\x1b[01;31m\ufeff😀\r\r\nb", "€\ufeff😀\nb"
	for length := longLineBytes - len(saved); length <= longLineBytes; length++ {
		start := strings.Repeat("a", length)

		got, err := Decode([]byte(start + saved))

		if err != nil || got != start+want {
			t.Errorf("after %d bytes: got %q, %v; want %q", length, strings.TrimLeft(got, "a"), err, want)
		}
	}
}

// A log is still worth reading if a crash or a client has put other bytes into it.
func TestLinesKeepGoingAfterFlaws(t *testing.T) {
	log := strings.Repeat("\x00", 10_000) + "one\r\nt\xe4o\nth\x00\x00ree\xc3"
	want := []string{"one", "t\ufffdo", "three\ufffd"}

	got, err := readLines(log)

	if err != io.EOF || !slices.Equal(got, want) {
		t.Errorf("got %q, %v; want %q", got, err, want)
	}
}

// A log tolerates other bytes, but must not skip a whole compressed file as if it were some of them.
func TestLinesEndAtCompressedData(t *testing.T) {
	packedFiles := map[string]string{
		"gzip":  gzipped("b\n"),
		"zip":   zipped("x", "b\n"),
		"zstd":  zstdPrefix + "b",
		"bzip2": "BZh9" + bzip2Magic + "\xf1\x80",
		"xz":    xzMagic,
	}
	for name, packed := range packedFiles {
		// In the longer log, the signature spans two buffers.
		for _, lineCount := range []int{1, 16<<10 - 1} {
			got, err := readLines(strings.Repeat("a\n", lineCount) + packed)

			if err != errMixed || len(got) != lineCount {
				t.Errorf("%s: got %d lines and error %v; want %d and errMixed", name, len(got), err, lineCount)
			}
		}
	}
}

// readLines returns the lines of a log, and the error that ends them.
func readLines(log string) (all []string, err error) {
	err = Walk(streamOf(log), func(f *File) error {
		lines := f.Lines(100)
		for {
			line, err := lines.Next()
			if err != nil {
				return err
			}
			all = append(all, string(line))
		}
	})
	return all, err
}

func TestTrimValueKeepsLastByteOfMisreadCharacter(t *testing.T) {
	tests := map[string]string{
		" SSL\t":       "SSL",
		"SSL\u00a0":    "SSL",
		"voilÃ\u00a0 ": "voilÃ\u00a0", // "voilà"
		" Ã\u0085":     "Ã\u0085",     // "Å"
	}
	for value, want := range tests {
		if got := TrimValue(value); got != want {
			t.Errorf("TrimValue(%q) = %q, want %q", value, got, want)
		}
	}
}
