package contexts

import (
	"os"
	"path/filepath"
	"testing"
)

// A kstate that is killed during an update leaves its lock file behind.
func TestUpdateIgnoresStaleLockFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "contexts.json")
	if err := os.WriteFile(path+".lock", nil, 0o600); err != nil {
		t.Fatal(err)
	}

	if err := File(path).Update(func(Set) error { return nil }); err != nil {
		t.Errorf("Update: got error %v, want none", err)
	}
}
