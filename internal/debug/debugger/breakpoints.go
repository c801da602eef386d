package debugger

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	"kstate/engine"
	"kstate/internal/diagnose/rules"
	"kstate/internal/query"
	"kstate/model/command"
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

// A breakpoint is a command.Breakpoint with its compiled condition.
type breakpoint struct {
	command.Breakpoint
	condition func(query.Record) bool
	onFinding bool // the condition applies to findings rather than records
}

var engineMethods = sync.OnceValue(engine.Methods)

// Methods returns the names of the controller methods on which a breakpoint can be set, or nil
// after RefuseMethods. See frame.Frame.Methods.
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

// Set adds, replaces or removes a breakpoint. A new breakpoint replaces any existing one with the
// same condition. Set returns an error if the condition is invalid or the list can't be saved.
func (t *Breakpoints) Set(c command.SetBreakpoint) error {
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
func (t *Breakpoints) update(c command.SetBreakpoint, condition func(query.Record) bool) {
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

// List returns a copy of the breakpoints.
func (t *Breakpoints) List() []command.Breakpoint {
	t.mu.Lock()
	defer t.mu.Unlock()

	var list []command.Breakpoint
	for _, b := range t.list {
		list = append(list, b.Breakpoint)
	}
	return list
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
