package debugger

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"kstate/engine"
	"kstate/internal/diagnose/rules"
	"kstate/internal/query"
	"kstate/internal/util/userfile"
	"kstate/model"
)

// Breakpoints is a list of breakpoints shared by a controller and its UI. A breakpoint's condition,
// such as "state=OfflinePartition", applies either to records (the controller's inputs and steps) or
// to findings (the problems that kstate diagnoses).
//
// The zero value is an empty list. It is safe for concurrent use.
type Breakpoints struct {
	mu     sync.Mutex
	list   []breakpoint
	lastID int

	file     string // where the list is saved; empty if it isn't
	noStacks bool   // see RefuseMethods
}

// A breakpoint is a model.Breakpoint with its compiled condition.
type breakpoint struct {
	model.Breakpoint
	condition func(query.Record) bool
	onFinding bool // the condition applies to findings rather than records
}

var engineMethods = sync.OnceValue(engine.Methods)

// Methods returns the names of the controller methods on which a breakpoint can be set, or nil
// after RefuseMethods. See model.Frame.Methods.
func (t *Breakpoints) Methods() []string {
	if t.noStacks {
		return nil
	}
	return engineMethods()
}

// RefuseMethods disables method breakpoints, for use with a recording that has no call stacks. It
// must be called before the list is shared. If a method breakpoint is already enabled, it returns
// an error that names the breakpoint and wraps query.ErrNoStacks.
func (t *Breakpoints) RefuseMethods() error {
	t.noStacks = true
	for _, b := range t.List() {
		if _, err := t.compile(b.When); err != nil && !b.Off {
			return fmt.Errorf("%s: %w", b, err)
		}
	}
	return nil
}

// compile parses a breakpoint condition into a predicate. Unlike the log filter, it knows the valid
// method names and finding kinds.
func (t *Breakpoints) compile(condition string) (func(query.Record) bool, error) {
	fields := query.RecordsWith(t.Methods())
	fields.Find("finding").Values = rules.Kinds()
	return fields.Compile(condition)
}

// findingField matches a condition that tests the field "finding".
var findingField = regexp.MustCompile(`(?i)(^|[\s(!])finding\s*[:=~!]`)

// PersistTo loads the breakpoints saved in file, if it exists, and arranges for each later Set to save
// the list there.
func (t *Breakpoints) PersistTo(file string) error {
	// Set as many breakpoints as possible, and report the first error.
	saved, err := readBreakpoints(file)
	for _, b := range saved {
		setErr := t.Set(model.SetBreakpoint{Breakpoint: b})
		err = cmp.Or(err, setErr)
	}
	if err != nil {
		return fmt.Errorf("read the breakpoints in %s: %w", file, err)
	}

	t.file = file
	return nil
}

// readBreakpoints returns the breakpoints saved in file. A missing or empty file has none.
func readBreakpoints(file string) ([]model.Breakpoint, error) {
	data, err := userfile.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil || data == "" {
		return nil, err
	}

	var saved []model.Breakpoint
	err = json.Unmarshal([]byte(data), &saved)
	return saved, err
}

// Set adds, replaces or removes a breakpoint. A new breakpoint replaces any existing one with the
// same condition. Set returns an error if the condition is invalid or the list can't be saved.
func (t *Breakpoints) Set(c model.SetBreakpoint) error {
	condition, err := t.compile(c.When)
	isInvalid := err != nil || strings.TrimSpace(c.When) == ""
	removesByID := c.Remove && c.ID != 0
	if isInvalid && !removesByID {
		return cmp.Or(err, errors.New("a breakpoint needs a condition, such as state=OfflinePartition"))
	}

	t.update(c, condition)
	return t.save()
}

// update applies c to the list in memory.
func (t *Breakpoints) update(c model.SetBreakpoint, condition func(query.Record) bool) {
	t.mu.Lock()
	defer t.mu.Unlock()

	// A command without an ID identifies the breakpoint by its condition.
	hasID := c.ID != 0
	i := slices.IndexFunc(t.list, func(listed breakpoint) bool {
		return listed.ID == c.ID || (!hasID && listed.When == c.When)
	})
	found := i >= 0

	b := breakpoint{Breakpoint: c.Breakpoint, condition: condition, onFinding: findingField.MatchString(c.When)}
	switch {
	case found && c.Remove:
		t.list = slices.Delete(t.list, i, i+1)
	case found:
		b.ID = t.list[i].ID
		t.list[i] = b
	case !hasID:
		t.lastID++
		b.ID = t.lastID
		t.list = append(t.list, b)
	}
}

// save writes the list to t.file, if there is one. It doesn't hold t.mu while writing, because the
// controller must not wait for the disk.
func (t *Breakpoints) save() error {
	if t.file == "" {
		return nil
	}

	list := append([]model.Breakpoint{}, t.List()...) // not nil, so that an empty list is saved as []
	data, _ := json.MarshalIndent(list, "", "  ")     // can't fail

	mkdirErr := os.MkdirAll(filepath.Dir(t.file), 0o700)
	writeErr := userfile.WriteFile(t.file, append(data, '\n'))
	if err := cmp.Or(mkdirErr, writeErr); err != nil {
		return fmt.Errorf("the breakpoints were changed but not saved: %s: %w", t.file, err)
	}
	return nil
}

// List returns a copy of the breakpoints.
func (t *Breakpoints) List() []model.Breakpoint {
	t.mu.Lock()
	defer t.mu.Unlock()

	var list []model.Breakpoint
	for _, b := range t.list {
		list = append(list, b.Breakpoint)
	}
	return list
}

// OnFindings reports whether any enabled breakpoint stops on findings.
func (t *Breakpoints) OnFindings() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.ContainsFunc(t.list, func(b breakpoint) bool { return b.onFinding && b.Stops() })
}

// matches reports whether b is enabled and its condition applies to r and is true.
func (b *breakpoint) matches(r query.Record) bool {
	isFinding := r.Finding != nil
	return !b.Off && b.onFinding == isFinding && b.condition(r)
}

// Hit checks a new record or finding against the breakpoints and increments the hit count of each
// match. It returns a description of the first breakpoint that stops at r, or "" if none does. It
// also returns a message for each log-only breakpoint that fired.
func (t *Breakpoints) Hit(r query.Record) (stop string, logged []string) {
	t.mu.Lock()
	defer t.mu.Unlock()

	for i := range t.list {
		b := &t.list[i]
		if !b.matches(r) {
			continue
		}

		b.Hits++
		switch {
		case b.Hits < b.Count:
			// The breakpoint takes effect only from a later hit.
		case b.LogOnly:
			logged = append(logged, fmt.Sprintf("breakpoint %d, hit %d: %s", b.ID, b.Hits, r.Text()))
		case stop == "":
			stop = b.String()
		}
	}
	return stop, logged
}

// Match returns a description of the first breakpoint that would stop at the past record r, or ""
// if there is none. Unlike Hit, it neither checks nor updates hit counts.
func (t *Breakpoints) Match(r query.Record) (stop string) {
	t.mu.Lock()
	defer t.mu.Unlock()

	for i := range t.list {
		if b := &t.list[i]; b.Stops() && b.matches(r) {
			return b.String()
		}
	}
	return ""
}

// disarm disables every breakpoint that can stop the controller and reports whether there were any.
func (t *Breakpoints) disarm() (changed bool) {
	t.mu.Lock()
	defer t.mu.Unlock()

	for i := range t.list {
		if b := &t.list[i]; b.Stops() {
			b.Off = true
			changed = true
		}
	}
	return changed
}
