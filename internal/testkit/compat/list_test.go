package compat

import (
	"errors"
	"io/fs"
	"path/filepath"
	"strings"
	"testing"
)

func TestChangeFailsUntilListIsUpdated(t *testing.T) {
	tests := []struct {
		name     string
		items    []string
		wantItem string
	}{
		{name: "added", items: []string{"kept", "old", "new"}, wantItem: "new"},
		{name: "removed", items: []string{"kept"}, wantItem: "old"},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "list")
			readOnly := List{Path: path}
			updating := List{Path: path, Update: true}
			if err := updating.Check([]string{"kept", "old"}); err != nil {
				t.Fatal(err)
			}

			// The error ends with the command that updates the list, followed by the item.
			wantSuffix := "-update\n" + test.wantItem
			if err := readOnly.Check(test.items); err == nil || !strings.HasSuffix(err.Error(), wantSuffix) {
				t.Errorf("before the update: got error %v, want one ending in %q", err, wantSuffix)
			}

			if err := updating.Check(test.items); err != nil {
				t.Errorf("updating the list: %v", err)
			}
			if err := readOnly.Check(test.items); err != nil {
				t.Errorf("after the update: %v", err)
			}
		})
	}
}

// If a missing list counted as empty, deleting the file would release all of its promises.
func TestMissingListIsAnError(t *testing.T) {
	list := List{Path: filepath.Join(t.TempDir(), "missing")}

	err := list.Check(nil)

	if !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("got error %v, want %v", err, fs.ErrNotExist)
	}
}
