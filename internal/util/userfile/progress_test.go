package userfile

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"testing"

	"kstate/internal/util/progress"
)

func TestALargeFileShowsHowFarItIsRead(t *testing.T) {
	data, dir := bytes.Repeat([]byte("a line\n"), smallFile/2), t.TempDir()
	name := filepath.Join(dir, "large.log")
	if err := os.WriteFile(name, data, 0o600); err != nil {
		t.Fatal(err)
	}
	board := &progress.Board{}
	ctx := progress.With(t.Context(), board)
	halfway := func(r io.Reader, total int) error {
		_, err := io.CopyN(io.Discard, r, 2*smallFile)
		if s, _ := board.Current(); s.What != "reading "+name || s.Done < 2*smallFile || s.Total != total {
			t.Errorf("%+v", s)
		}
		return err
	}
	for total, source := range map[int]Source{len(data): Path(dir), 0: Stream(name, bytes.NewReader(data))} {
		if err := Walk(source.Counted(ctx), func(f *File) error { return halfway(f, total) }); err != nil {
			t.Fatal(err)
		}
	}
	beside, _ := Path(dir).Counted(ctx).Beside(name)
	content, err := beside.Unpack()
	if err == nil {
		err = halfway(content, len(data))
		content.Close()
	}
	if s, busy := board.Current(); busy || err != nil {
		t.Errorf("afterwards: %+v, %v", s, err)
	}
}
