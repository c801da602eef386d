package compat

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"
)

// updateCommand adds the new items to all lists.
const updateCommand = "go test ./internal/testkit/compat ./internal/cli -run TestPromised -update"

// A List is a file of compatibility promises, such as exported names or flags, with one per line.
type List struct {
	Path string

	// Update makes Check add new items to the file, and create it if necessary. Nothing is removed.
	Update bool

	// Equivalents returns other items that would also keep a promise, such as the same declaration after
	// its type was renamed behind an alias. It may be nil.
	Equivalents func(promise string) []string
}

// Check compares the list with the items that currently exist. It returns an error that names the
// broken promises and, unless l.Update is set, the items that aren't listed yet.
func (l List) Check(current []string) error {
	promised, err := l.read()
	if err != nil {
		return err
	}
	return errors.Join(l.checkPromisesAreKept(promised, current), l.checkItemsAreListed(promised, current))
}

func (l List) read() ([]string, error) {
	text, err := os.ReadFile(l.Path)
	if l.Update && errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return strings.FieldsFunc(string(text), func(r rune) bool { return r == '\n' || r == '\r' }), nil
}

func (l List) checkPromisesAreKept(promised, current []string) error {
	exists := toSet(current)
	var broken []string
	for _, promise := range promised {
		kept := exists[promise]
		if !kept && l.Equivalents != nil {
			kept = slices.ContainsFunc(l.Equivalents(promise), func(item string) bool { return exists[item] })
		}
		if !kept {
			broken = append(broken, promise)
		}
	}

	if len(broken) == 0 {
		return nil
	}
	return fmt.Errorf("%s promises what is gone or has changed; keep it working (docs/compatibility.md):\n%s",
		l.Path, strings.Join(broken, "\n"))
}

// checkItemsAreListed reports the items that the list lacks, or adds them to it if l.Update is set.
func (l List) checkItemsAreListed(promised, current []string) error {
	listed := toSet(promised)
	unlisted := slices.DeleteFunc(slices.Clone(current), func(item string) bool { return listed[item] })
	if len(unlisted) == 0 {
		return nil
	}

	if l.Update {
		text := joinSorted(slices.Concat(promised, unlisted)) + "\n"
		return os.WriteFile(l.Path, []byte(text), 0o644)
	}
	return fmt.Errorf("%s lacks what is new. If it is to be kept for ever, run %s\n%s",
		l.Path, updateCommand, joinSorted(unlisted))
}

func toSet(items []string) map[string]bool {
	set := map[string]bool{}
	for _, item := range items {
		set[item] = true
	}
	return set
}

// joinSorted returns the distinct items in sorted order, one per line.
func joinSorted(items []string) string {
	return strings.Join(slices.Compact(slices.Sorted(slices.Values(items))), "\n")
}
