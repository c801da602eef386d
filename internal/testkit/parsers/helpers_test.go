package parsers

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kstate/internal/util/userfile"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// stream returns a source named "file" that yields the text.
func stream(text string) userfile.Source { return userfile.Stream("file", strings.NewReader(text)) }

// writeTempFile writes the text to a new file and returns its path.
func writeTempFile(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// readFixture returns the unpacked contents of each file in a directory or archive, by base name. The
// path is relative to the root of the repository.
func readFixture(f *testing.F, path string) map[string]string {
	f.Helper()
	contents := map[string]string{}
	err := userfile.Walk(userfile.Path("../../../"+path), func(file *userfile.File) error {
		contents[filepath.Base(file.Name)] = string(must(io.ReadAll(file)))
		return nil
	})
	if err != nil {
		f.Fatal(err)
	}
	return contents
}

// firstLines truncates a seed to n lines, so that the fuzzer can try its mutations quickly.
func firstLines(text string, n int) string {
	lines := strings.SplitAfter(text, "\n")
	return strings.Join(lines[:min(n, len(lines))], "")
}

func gzipped(text string) string {
	var buf bytes.Buffer
	w := gzip.NewWriter(&buf)
	io.WriteString(w, text)
	w.Close()
	return buf.String()
}

// zipped returns a ZIP archive. The argument maps file names to contents.
func zipped(files map[string]string) string {
	var buf bytes.Buffer
	w := zip.NewWriter(&buf)
	for name, text := range files {
		file := must(w.CreateHeader(&zip.FileHeader{Name: name}))
		io.WriteString(file, text)
	}
	w.Close()
	return buf.String()
}

// tarred returns a tar archive. The argument maps file names to contents.
func tarred(files map[string]string) string {
	var buf bytes.Buffer
	w := tar.NewWriter(&buf)
	for name, text := range files {
		w.WriteHeader(&tar.Header{Name: name, Size: int64(len(text))})
		io.WriteString(w, text)
	}
	w.Close()
	return buf.String()
}
