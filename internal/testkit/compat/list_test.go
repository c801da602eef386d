package compat

import (
	"path/filepath"
	"strings"
	"testing"
)

func TestWhatIsNewHasToBeListed(t *testing.T) {
	path := filepath.Join(t.TempDir(), "list")
	if err := (List{Path: path, Update: true}).Check([]string{"old"}); err != nil {
		t.Fatal(err)
	}
	facts := []string{"old", "added"}
	if err := (List{Path: path}).Check(facts); err == nil || !strings.HasSuffix(err.Error(), "-update\nadded") {
		t.Errorf("before the update: %v", err)
	}
	for _, update := range []bool{true, false} {
		if err := (List{Path: path, Update: update}).Check(facts); err != nil {
			t.Errorf("with update %v: %v", update, err)
		}
	}
}
