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

// Breakpoints is a list of breakpoints shared by a controller and its UI. The zero value is an
// empty list. It is safe for concurrent use.
type Breakpoints struct {
	mu     sync.Mutex
	list   []breakpoint
	lastID int
	file   string // where the list is kept; empty if nowhere

	noStacks bool // see RefuseMethods
}

type breakpoint struct {
	model.Breakpoint
	matches   func(query.Record) bool
	onFinding bool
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

var namesFinding = regexp.MustCompile(`(?i)(^|[\s(!])finding\s*[:=~!]`)

// Keep loads the breakpoints saved in file, if it exists, and arranges for each later Set to save
// the list there.
func (t *Breakpoints) Keep(file string) error {
	var saved []model.Breakpoint
	data, err := userfile.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		err = nil
	} else if err == nil && data != "" {
		err = json.Unmarshal([]byte(data), &saved)
	}
	for _, b := range saved {
		err = cmp.Or(err, t.Set(model.SetBreakpoint{Breakpoint: b}))
	}
	if err != nil {
		return fmt.Errorf("read the breakpoints in %s: %w", file, err)
	}
	t.file = file
	return nil
}

// Set adds, replaces or removes a breakpoint. A new breakpoint replaces any existing one with the
// same condition. Set returns an error if the condition is invalid or the list can't be saved.
func (t *Breakpoints) Set(c model.SetBreakpoint) error {
	matches, err := t.compile(c.When)
	isInvalid := err != nil || strings.TrimSpace(c.When) == ""
	removesListed := c.Remove && c.ID != 0
	if isInvalid && !removesListed {
		return cmp.Or(err, errors.New("a breakpoint needs a condition, such as state=OfflinePartition"))
	}
	t.mu.Lock()
	b := breakpoint{c.Breakpoint, matches, namesFinding.MatchString(c.When)}
	switch i := slices.IndexFunc(t.list, func(x breakpoint) bool { return x.ID == c.ID || c.ID == 0 && x.When == c.When }); {
	case i >= 0 && c.Remove:
		t.list = slices.Delete(t.list, i, i+1)
	case i >= 0:
		b.ID = t.list[i].ID
		t.list[i] = b
	case c.ID == 0:
		t.lastID++
		b.ID = t.lastID
		t.list = append(t.list, b)
	}
	t.mu.Unlock() // the controller must not wait for the disk
	return t.save()
}

func (t *Breakpoints) save() error {
	if t.file == "" {
		return nil
	}
	data, _ := json.MarshalIndent(append([]model.Breakpoint{}, t.List()...), "", "  ") // can't fail
	if err := cmp.Or(os.MkdirAll(filepath.Dir(t.file), 0o700), userfile.WriteFile(t.file, append(data, '\n'))); err != nil {
		return fmt.Errorf("the breakpoints were changed but not saved: %s: %w", t.file, err)
	}
	return nil
}

func (t *Breakpoints) each(visit func(*breakpoint)) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for i := range t.list {
		visit(&t.list[i])
	}
}

// List returns a copy of the breakpoints.
func (t *Breakpoints) List() (list []model.Breakpoint) {
	t.each(func(b *breakpoint) { list = append(list, b.Breakpoint) })
	return list
}

// OnFindings reports whether any enabled breakpoint stops on findings.
func (t *Breakpoints) OnFindings() (any bool) {
	t.each(func(b *breakpoint) { any = any || b.onFinding && b.Stops() })
	return any
}

func (b *breakpoint) fits(r query.Record) bool {
	return !b.Off && b.onFinding == (r.Finding != nil) && b.matches(r)
}

// Hit checks a new record or finding against the breakpoints and increments the hit count of each
// match. It returns a description of the first breakpoint that stops at r, or "" if none does. It
// also returns a message for each log-only breakpoint that fired.
func (t *Breakpoints) Hit(r query.Record) (stop string, logged []string) {
	t.each(func(b *breakpoint) {
		if !b.fits(r) {
			return
		}
		switch b.Hits++; {
		case b.Hits < b.Count:
		case b.LogOnly:
			logged = append(logged, fmt.Sprintf("breakpoint %d, hit %d: %s", b.ID, b.Hits, r.Text()))
		case stop == "":
			stop = b.String()
		}
	})
	return stop, logged
}

// Match returns a description of the first breakpoint that would stop at the past record r, or ""
// if there is none. Unlike Hit, it neither checks nor updates hit counts.
func (t *Breakpoints) Match(r query.Record) (stop string) {
	t.each(func(b *breakpoint) {
		if stop == "" && b.Stops() && b.fits(r) {
			stop = b.String()
		}
	})
	return stop
}

// disarm disables every breakpoint that can stop the controller and reports whether there were any.
func (t *Breakpoints) disarm() (any bool) {
	t.each(func(b *breakpoint) {
		if b.Stops() {
			b.Off, any = true, true
		}
	})
	return any
}
