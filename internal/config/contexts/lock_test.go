package contexts

import (
	"os"
	"path/filepath"
	"testing"
)

func TestAKilledUpdateDoesNotBlockTheNext(t *testing.T) {
	path := filepath.Join(t.TempDir(), "contexts.json")
	if err := os.WriteFile(path+".lock", nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := File(path).Update(func(Set) error { return nil }); err != nil {
		t.Error(err)
	}
}
