package userfile

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"testing"

	"kstate/internal/util/progress"
)

func TestReadingLargeFileReportsProgress(t *testing.T) {
	data := bytes.Repeat([]byte("a line\n"), smallFile/2)
	dir := t.TempDir()
	path := filepath.Join(dir, "large.log")
	if err := os.WriteFile(path, data, 0o600); err != nil {
		t.Fatal(err)
	}
	board := &progress.Board{}
	ctx := progress.With(t.Context(), board)

	// readAndCheck reads about half of the file and checks what the board shows.
	readAndCheck := func(r io.Reader, wantTotal int) error {
		const size = 2 * smallFile
		_, err := io.CopyN(io.Discard, r, size)

		got, _ := board.Current()
		if got.What != "reading "+path || got.Done < size || got.Total != wantTotal {
			t.Errorf("got status %+v, want reading %s with at least %d of %d done", got, path, size, wantTotal)
		}
		return err
	}

	// A file in a directory has a known size.
	if err := Walk(Path(dir).Counted(ctx), func(f *File) error { return readAndCheck(f, len(data)) }); err != nil {
		t.Fatal(err)
	}

	// A stream doesn't.
	stream := Stream(path, bytes.NewReader(data))
	if err := Walk(stream.Counted(ctx), func(f *File) error { return readAndCheck(f, 0) }); err != nil {
		t.Fatal(err)
	}

	// A source from Beside reports to the same board.
	beside, _ := Path(dir).Counted(ctx).Beside(path)
	content, err := beside.Unpack()
	if err != nil {
		t.Fatal(err)
	}
	if err := readAndCheck(content, len(data)); err != nil {
		t.Error(err)
	}
	content.Close()

	if status, busy := board.Current(); busy {
		t.Errorf("after closing: the board still shows %+v", status)
	}
}
