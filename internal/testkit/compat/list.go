package compat

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"
)

// updateCommand adds to all lists what is new.
const updateCommand = "go test ./internal/testkit/compat ./internal/cli -run TestPromised -update"

// List is a file of promises.
type List struct {
	Path string
	// Update adds new lines to the file. It never removes one.
	Update bool
	// Today returns the lines that would keep a promise today, besides itself. It may be nil.
	Today func(promise string) []string
}

// Check compares the list with what holds today. The error names the promises that are broken, and the
// facts that the list lacks.
func (l List) Check(facts []string) error {
	text, err := os.ReadFile(l.Path)
	if err != nil && !(l.Update && errors.Is(err, fs.ErrNotExist)) {
		return err
	}
	promised := strings.FieldsFunc(string(text), func(r rune) bool { return r == '\n' || r == '\r' })
	holds, listed := set(facts), set(promised)
	broken := slices.DeleteFunc(slices.Clone(promised), func(line string) bool {
		return holds[line] || l.Today != nil && slices.ContainsFunc(l.Today(line), func(other string) bool { return holds[other] })
	})
	added := sorted(slices.DeleteFunc(slices.Clone(facts), func(line string) bool { return listed[line] }))
	var errs []error
	if len(broken) > 0 {
		errs = append(errs, fmt.Errorf("%s promises what is gone or has changed; keep it working (docs/compatibility.md):\n%s", l.Path, strings.Join(broken, "\n")))
	}
	switch {
	case len(added) == 0:
	case l.Update:
		errs = append(errs, os.WriteFile(l.Path, []byte(strings.Join(sorted(append(promised, added...)), "\n")+"\n"), 0o644))
	default:
		errs = append(errs, fmt.Errorf("%s lacks what is new. If it is to be kept for ever, run %s\n%s", l.Path, updateCommand, strings.Join(added, "\n")))
	}
	return errors.Join(errs...)
}

func set(lines []string) map[string]bool {
	out := map[string]bool{}
	for _, line := range lines {
		out[line] = true
	}
	return out
}

func sorted(lines []string) []string { return slices.Compact(slices.Sorted(slices.Values(lines))) }
