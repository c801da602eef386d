package compat

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
)

// updateCommand rewrites all lists.
const updateCommand = "go test ./internal/testkit/compat ./internal/cli -run TestPromised -update"

// A List is a file of compatibility promises, such as flags or JSON fields, with one per line.
type List struct {
	Path string

	// Update makes Check write the current items to the file instead of comparing them with it.
	Update bool
}

// Check compares the list with the items that currently exist. It returns an error that names the
// broken promises and the items that aren't listed yet.
func (l List) Check(current []string) error {
	if l.Update {
		return os.WriteFile(l.Path, []byte(joinSorted(current)+"\n"), 0o644)
	}

	text, err := os.ReadFile(l.Path)
	if err != nil {
		return err
	}
	promised := strings.FieldsFunc(string(text), func(r rune) bool { return r == '\n' || r == '\r' })

	var errs []error
	if broken := without(promised, current); len(broken) > 0 {
		errs = append(errs, fmt.Errorf("%s promises what is gone or has changed. Keep it working or, if users gain, "+
			"put the upgrade step into the changelog and run %s\n%s", l.Path, updateCommand, joinSorted(broken)))
	}
	if unlisted := without(current, promised); len(unlisted) > 0 {
		errs = append(errs, fmt.Errorf("%s lacks what is new. To promise it, run %s\n%s",
			l.Path, updateCommand, joinSorted(unlisted)))
	}
	return errors.Join(errs...)
}

// without returns the items that are not among others.
func without(items, others []string) []string {
	excluded := map[string]bool{}
	for _, item := range others {
		excluded[item] = true
	}
	return slices.DeleteFunc(slices.Clone(items), func(item string) bool { return excluded[item] })
}

// joinSorted returns the distinct items in sorted order, one per line.
func joinSorted(items []string) string {
	return strings.Join(slices.Compact(slices.Sorted(slices.Values(items))), "\n")
}
