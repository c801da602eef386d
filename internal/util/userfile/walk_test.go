package userfile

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

// tarred takes names and contents in turn.
func tarred(files ...string) string {
	var b bytes.Buffer
	w := tar.NewWriter(&b)
	for f := range slices.Chunk(files, 2) {
		w.WriteHeader(&tar.Header{Name: f[0], Size: int64(len(f[1]))})
		io.WriteString(w, f[1])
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

func stream(data string) Source { return Stream("in", strings.NewReader(data)) }

func TestOneTextInAnyPacking(t *testing.T) {
	for name, data := range map[string]string{
		"gzip":          gzipped("a"),
		"zstd":          "\x28\xb5\x2f\xfd\x20\x01\x09\x00\x00a",
		"nested":        gzipped(tarred("x.zip", zipped("y.gz", gzipped("\ufeffa")))),
		"made on macOS": tarred("._x", "\x00\x05\x16\x07more", "x", "a"),
	} {
		if got, err := Read(stream(data), limit.SmallFile); got != "a" || err != nil {
			t.Errorf("%s: %q, %v", name, got, err)
		}
	}
	deep, long := "a", gzipped(strings.Repeat("abcdefg\n", 1000))
	for range limit.Nesting.Max + 1 {
		deep = gzipped(deep)
	}
	for why, data := range map[string]string{
		"several files (x, y)": tarred("x", "a", "y", "b"),
		"8 levels":             deep,
		"gzip data is cut off": long[:len(long)-10],
		"zip data is cut off":  zipped("x", "a")[:40],
		"compressed with xz":   "\xfd7zXZ\x00\x00",
		"--zookeeper-data":     tarred("myid", "1", "snapshot.0", "ZKSN\x00\x00\x00\x02"),
	} {
		if _, err := Read(stream(data), limit.SmallFile); err == nil || !strings.Contains(err.Error(), why) {
			t.Errorf("%s: %v", why, err)
		}
	}
}

func TestAWalkLeavesNothingOnDisk(t *testing.T) {
	dir, temp := t.TempDir(), t.TempDir()
	t.Setenv("TMPDIR", temp)
	t.Setenv("TMP", temp) // for Windows
	os.WriteFile(filepath.Join(dir, "a.tgz"), []byte(gzipped(tarred("../../b.zip", zipped("/c", "text\x00\x00")))), 0o600)
	os.Symlink(dir, filepath.Join(dir, "loop"))
	var kept []Source
	err := Walk(Path(dir), func(f *File) error {
		s, err := f.Keep()
		kept = append(kept, s)
		return err
	})
	if err != nil || len(kept) != 1 || kept[0].Name != filepath.Join(dir, "a.tgz")+"/b.zip/c" {
		t.Fatalf("%v, %v", kept, err)
	}
	for range 2 {
		if text, err := Read(kept[0], limit.SmallFile); text != "text" {
			t.Errorf("%q, %v", text, err)
		}
	}
	RemoveTempFiles()
	if left, _ := os.ReadDir(temp); len(left) > 0 {
		t.Errorf("left: %v", left)
	}
}

func TestABombIsRefusedBeforeItIsUnpacked(t *testing.T) {
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	w.CreateRaw(&zip.FileHeader{Name: "x", Method: zip.Deflate, UncompressedSize64: 3 << 30})
	w.Close()
	if _, err := Read(stream(b.String()), limit.Tree); !limit.Exceeded(err) {
		t.Error(err)
	}
	if err := NewJSONDecoder(strings.NewReader(strings.Repeat(`{"[":`, 1001))).Decode(new(any)); !limit.Exceeded(err) {
		t.Error(err)
	}
}

func TestAPackingThatCannotBeUndoneIsNotUnpacked(t *testing.T) {
	if c, err := stream(xzMagic + "more").Unpack(); c != nil || !errors.Is(err, ErrUnpackFirst) {
		t.Error(c, err)
	}
}

func TestNoPartOfAFileIsPassedOver(t *testing.T) {
	withMode := func(mode fs.FileMode) string {
		var b bytes.Buffer
		w, h := zip.NewWriter(&b), &zip.FileHeader{Name: "x"}
		h.SetMode(mode)
		f, _ := w.CreateHeader(h)
		io.WriteString(f, "a")
		w.Close()
		return b.String()
	}
	var linked bytes.Buffer
	w := tar.NewWriter(&linked)
	w.WriteHeader(&tar.Header{Name: "x", Typeflag: tar.TypeSymlink, Linkname: "/y"})
	w.Close()
	const zstdOfB = "\x28\xb5\x2f\xfd\x20\x01\x09\x00\x00b"
	x, y, long := tarred("x", "a"), tarred("y", "b"), strings.Repeat("a", 32<<10-1)
	for name, c := range map[string]struct{ data, want string }{
		"text, gzip, text":    {"a" + gzipped("b") + gzipped("c") + "d", "in=a in (part 2)=bc in (part 3)=d"},
		"at a buffer's end":   {long + gzipped("b"), "in=" + long + " in (part 2)=b"},
		"text, zstd":          {"a" + zstdOfB, "in=a in (part 2)=b"},
		"text, xz":            {"a" + xzMagic, "in=a in (part 2)=it is compressed with xz"},
		"padded gzip":         {gzipped("a") + "\x00\x00", "in=a"},
		"a damaged member":    {gzipped("a") + "\x1e" + gzipped("b")[1:], "in=aits gzip data is damaged"},
		"zstd --long":         {"\x28\xb5\x2f\xfd\x00\xa8\x09\x00\x00b", "in=it takes more than 128 MB of memory to decompress"},
		"two tars":            {x + y, "in/x=a in/y=b"},
		"two packed tars":     {gzipped(x) + gzipped(y), "in/x=a in/y=b"},
		"tar, text":           {x + "b", "in/x=a in (part 2)=b"},
		"tar without its end": {x[:1024], "in/x=a in=its tar data is cut off"},
		"a link in a tar":     {linked.String(), "in/x=it is a link whose target is not stored with it"},
		"a link in a zip":     {withMode(fs.ModeSymlink), "in/x=it is a link whose target is not stored with it"},
		"zip from a pipe":     {withMode(fs.ModeNamedPipe), "in/x=a"},
		"two zips":            {zipped("x", "a") + zipped("y", "b"), "in=it is several zip files that were concatenated"},
	} {
		var found []string
		err := Walk(stream(c.data), func(f *File) error {
			var text []byte
			err := f.NotText()
			if err == nil {
				text, err = io.ReadAll(f)
			}
			if err != nil {
				text = append(text, strings.FieldsFunc(err.Error(), func(r rune) bool { return r == ',' || r == ':' })[0]...)
			}
			found = append(found, f.Name+"="+string(text))
			return nil
		})
		if got := strings.Join(found, " "); err != nil || got != c.want {
			t.Errorf("%s: %.200q, %v", name, got, err)
		}
	}
}
