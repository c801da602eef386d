package cli

import (
	"path/filepath"
	"testing"
)

func absolutePath(t testing.TB, path string) string {
	t.Helper()
	path, err := filepath.Abs(path)
	if err != nil {
		t.Fatal(err)
	}
	return path
}
