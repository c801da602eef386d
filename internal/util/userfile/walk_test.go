package userfile

// Read and Walk look inside compressed files and archives, which may be nested or concatenated. The
// tests build such data with helpers: gzipped(tarred("x", "a")) is a .tar.gz whose file x holds "a".

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kstate/internal/util/limit"
)

func gzipped(text string) string {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	io.WriteString(w, text)
	w.Close()
	return b.String()
}

// tarred returns a tar archive. Its arguments alternate between file names and contents.
func tarred(files ...string) string {
	var b bytes.Buffer
	w := tar.NewWriter(&b)
	for pair := range slices.Chunk(files, 2) {
		name, text := pair[0], pair[1]
		w.WriteHeader(&tar.Header{Name: name, Size: int64(len(text))})
		io.WriteString(w, text)
	}
	w.Close()
	return b.String()
}

func zipped(name, text string) string {
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	f, _ := w.Create(name)
	io.WriteString(f, text)
	w.Close()
	return b.String()
}

func tarredSymlink(name, target string) string {
	var b bytes.Buffer
	w := tar.NewWriter(&b)
	w.WriteHeader(&tar.Header{Name: name, Typeflag: tar.TypeSymlink, Linkname: target})
	w.Close()
	return b.String()
}

func zippedWithMode(name, text string, mode fs.FileMode) string {
	header := &zip.FileHeader{Name: name}
	header.SetMode(mode)

	var b bytes.Buffer
	w := zip.NewWriter(&b)
	f, _ := w.CreateHeader(header)
	io.WriteString(f, text)
	w.Close()
	return b.String()
}

// zstdPrefix, followed by one more byte, is a zstd frame that holds that byte.
const zstdPrefix = "\x28\xb5\x2f\xfd\x20\x01\x09\x00\x00"

// streamOf returns a source named "in".
func streamOf(data string) Source { return Stream("in", strings.NewReader(data)) }

func TestReadUnpacksSingleText(t *testing.T) {
	tests := map[string]string{
		"gzip":                    gzipped("a"),
		"zstd":                    zstdPrefix + "a",
		"nested":                  gzipped(tarred("x.zip", zipped("y.gz", gzipped("\ufeffa")))),
		"tar with macOS metadata": tarred("._x", "\x00\x05\x16\x07more", "x", "a"),
	}
	for name, data := range tests {
		if got, err := Read(streamOf(data), limit.SmallFile); got != "a" || err != nil {
			t.Errorf(`%s: got %q, %v; want "a"`, name, got, err)
		}
	}
}

func TestReadExplainsWhatItCannotUnpack(t *testing.T) {
	tooDeep := "a"
	for range limit.Nesting.Max + 1 {
		tooDeep = gzipped(tooDeep)
	}
	longGzip := gzipped(strings.Repeat("abcdefg\n", 1000))

	tests := []struct{ name, data, wantErr string }{
		{"two files", tarred("x", "a", "y", "b"), "several files (x, y)"},
		{"nested too deeply", tooDeep, "8 levels"},
		{"truncated gzip", longGzip[:len(longGzip)-10], "gzip data is cut off"},
		{"truncated zip", zipped("x", "a")[:40], "zip data is cut off"},
		{"text, gzip", "a\n" + longGzip, "joins plain and compressed files"},
		{"xz", "\xfd7zXZ\x00\x00", "compressed with xz"},
		{"ZooKeeper's data directory", tarred("myid", "1", "snapshot.0", "ZKSN\x00\x00\x00\x02"), "--zookeeper-data"},
	}
	for _, tt := range tests {
		if _, err := Read(streamOf(tt.data), limit.SmallFile); err == nil || !strings.Contains(err.Error(), tt.wantErr) {
			t.Errorf("%s: got error %v, want one that contains %q", tt.name, err, tt.wantErr)
		}
	}
}

func TestWalkLeavesNoTempFiles(t *testing.T) {
	temp := t.TempDir()
	t.Setenv("TMPDIR", temp)
	t.Setenv("TMP", temp) // for Windows

	// The archived names point outside their archives, and the link forms a loop. Walk must follow neither.
	dir := t.TempDir()
	archive := filepath.Join(dir, "a.tgz")
	os.WriteFile(archive, []byte(gzipped(tarred("../../b.zip", zipped("/c", "text\x00\x00")))), 0o600)
	os.Symlink(dir, filepath.Join(dir, "loop"))

	var kept []Source
	err := Walk(Path(dir), func(f *File) error {
		source, err := f.Keep()
		kept = append(kept, source)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	if want := archive + "/b.zip/c"; len(kept) != 1 || kept[0].Name != want {
		t.Fatalf("got files %v, want only %s", kept, want)
	}

	// A kept file can be read repeatedly after the walk.
	for range 2 {
		if got, err := ReadAsSaved(kept[0]); string(got) != "text\x00\x00" {
			t.Errorf(`ReadAsSaved = %q, %v; want "text" and two zeros`, got, err)
		}
	}

	RemoveTempFiles()
	if left, _ := os.ReadDir(temp); len(left) > 0 {
		t.Errorf("got temporary files %v, want none", left)
	}
}

// The archive only claims to hold 3 GiB, so the limit must apply before any unpacking.
func TestReadRejectsZipBomb(t *testing.T) {
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	w.CreateRaw(&zip.FileHeader{Name: "x", Method: zip.Deflate, UncompressedSize64: 3 << 30})
	w.Close()

	if _, err := Read(streamOf(b.String()), limit.Tree); !limit.Exceeded(err) {
		t.Errorf("got error %v, want an exceeded limit", err)
	}
}

// The manual states this limit, but encoding/json enforces it.
func TestJSONDecoderRejectsDeepNesting(t *testing.T) {
	decodeNested := func(depth int) error {
		text := strings.Repeat("[", depth) + strings.Repeat("]", depth)
		return NewJSONDecoder(strings.NewReader(text)).Decode(new(any))
	}
	deepest := int(limit.JSONDepth.Max)

	if err := decodeNested(deepest); err != nil {
		t.Errorf("at the limit: got error %v, want none", err)
	}
	if err := decodeNested(deepest + 1); !limit.Exceeded(err) {
		t.Errorf("past the limit: got error %v, want an exceeded limit", err)
	}
}

func TestUnpackRejectsUnsupportedCompression(t *testing.T) {
	content, err := streamOf(xzMagic + "more").Unpack()

	if content != nil || !errors.Is(err, ErrUnpackFirst) {
		t.Errorf("got %v, %v; want nil, ErrUnpackFirst", content, err)
	}
}

// Walk must either deliver all of its input or report why it can't.
func TestWalkSkipsNothingSilently(t *testing.T) {
	tarX := tarred("x", "a")
	tarY := tarred("y", "b")
	const zstdWithHugeWindow = "\x28\xb5\x2f\xfd\x00\xa8\x09\x00\x00b"
	const mixedError = "<it joins plain and compressed files>"
	const linkError = "in/x=<it is a link whose target is not stored with it>"

	tests := []struct {
		name string
		data string
		want string // describeFile of each file, separated by "; "
	}{
		// Compressed data.
		{"two gzip members", gzipped("a") + gzipped("b"), "in=ab"},
		{"gzip, text", gzipped("a") + "b", "in=a" + mixedError},
		{"gzip, line ending", gzipped("a") + "\r\n", "in=a"},
		{"padded gzip", gzipped("a") + "\x00\x00", "in=a"},
		{"damaged second gzip member", gzipped("a") + "\x1e" + gzipped("b")[1:], "in=a<its gzip data is damaged>"},
		{"zstd --long", zstdWithHugeWindow, "in=<it takes more than 128 MB of memory to decompress>"},

		// Tar archives.
		{"two tars", tarX + tarY, "in/x=a; in/y=b"},
		{"two gzipped tars", gzipped(tarX) + gzipped(tarY), "in/x=a; in/y=b"},
		{"tar, text", tarX + "b", "in/x=a; in=" + mixedError},
		{"tar without its end", tarX[:1024], "in/x=a; in=<its tar data is cut off>"},
		{"link in a tar", tarredSymlink("x", "/y"), linkError},

		// Zip archives.
		{"link in a zip", zippedWithMode("x", "a", fs.ModeSymlink), linkError},
		{"zip made from a pipe", zippedWithMode("x", "a", fs.ModeNamedPipe), "in/x=a"},
		{"zip, text", zipped("x", "a") + "b", "in/x=a; in=" + mixedError},
		{"zip, line ending", zipped("x", "a") + "\r\n", "in/x=a"},
		{"two zips", zipped("x", "a") + zipped("y", "b"), "in/x=a; in=<it is several zip files that were concatenated>"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var files []string
			err := Walk(streamOf(tt.data), func(f *File) error {
				files = append(files, describeFile(f))
				return nil
			})

			if got := strings.Join(files, "; "); err != nil || got != tt.want {
				t.Errorf("got %.200q, %v; want %.200q", got, err, tt.want)
			}
		})
	}
}

// describeFile reads f and returns "name=text". It appends the first clause of any error, in <>.
func describeFile(f *File) string {
	var text []byte
	err := f.NotText()
	if err == nil {
		text, err = io.ReadAll(f)
	}

	description := f.Name + "=" + string(text)
	if err != nil {
		clauses := strings.FieldsFunc(err.Error(), func(r rune) bool { return r == ',' || r == ':' })
		description += "<" + clauses[0] + ">"
	}
	return description
}
