package debugger

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"kstate/internal/util/userfile"
	"kstate/model/command"
)

// This file keeps the breakpoints in a JSON file, so that they last from one run of kstate to the next.

// PersistTo loads the breakpoints saved in file, if it exists, and arranges for each later Set to save
// the list there.
func (t *Breakpoints) PersistTo(file string) error {
	// Set as many breakpoints as possible, and report the first error.
	saved, err := readBreakpoints(file)
	for i, b := range saved {
		if setErr := t.setSaved(b); setErr != nil {
			err = cmp.Or(err, fmt.Errorf("breakpoint %d: %w", i+1, setErr))
		}
	}
	if err != nil {
		return fmt.Errorf("read the breakpoints in %s: %w", file, err)
	}

	t.file = file
	return nil
}

func (t *Breakpoints) setSaved(b command.Breakpoint) error {
	if err := userfile.CheckValue(b.When); err != nil {
		return err
	}
	return t.Set(command.SetBreakpoint{Breakpoint: b})
}

// readBreakpoints returns the breakpoints saved in file. A missing or empty file has none.
func readBreakpoints(file string) ([]command.Breakpoint, error) {
	text, err := userfile.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil || text == "" {
		return nil, err
	}

	// A field that is misspelt or null would make a breakpoint pause the controller where it shouldn't.
	var saved []command.Breakpoint
	data := []byte(text)
	if err := json.Unmarshal(data, &saved); err != nil {
		return saved, userfile.LocateJSONError(data, err)
	}
	return saved, cmp.Or(
		userfile.CheckUniqueKeys[[]command.Breakpoint](data),
		userfile.CheckNulls(data, nil),
		checkFieldNames(text),
	)
}

// checkFieldNames returns an error if a breakpoint in text has a field that kstate doesn't know.
func checkFieldNames(text string) error {
	in := json.NewDecoder(strings.NewReader(text))
	in.DisallowUnknownFields()
	return in.Decode(new([]command.Breakpoint))
}

// save writes the list to t.file, if there is one. It doesn't hold t.mu while writing, because the
// controller must not wait for the disk.
func (t *Breakpoints) save() error {
	if t.file == "" {
		return nil
	}

	list := append([]command.Breakpoint{}, t.List()...) // not nil, so that an empty list is saved as []
	data, _ := json.MarshalIndent(list, "", "  ")       // can't fail

	mkdirErr := os.MkdirAll(filepath.Dir(t.file), 0o700)
	writeErr := userfile.WriteFile(t.file, append(data, '\n'))
	if err := cmp.Or(mkdirErr, writeErr); err != nil {
		return fmt.Errorf("the breakpoints were changed but not saved: %s: %w", t.file, err)
	}
	return nil
}
