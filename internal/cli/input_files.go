package cli

import (
	"fmt"
	"io"
	"slices"

	"kstate/internal/cluster/source"
	"kstate/internal/util/limit"
	"kstate/internal/util/userfile"
)

// This file opens the files that flags and arguments name.

// inputFile returns the named file, whose reading shows up as progress. The name - stands for
// standard input.
func (inv *invocation) inputFile(name string) userfile.Source {
	if name != "-" {
		return userfile.Path(name).Counted(inv.ctx)
	}

	// The status line would overwrite pasted text, or the password prompt of an ssh that feeds the pipe.
	inv.workingTask.End()
	return userfile.Stream("standard input", inv.console.in).Counted(inv.ctx)
}

// inputFiles returns the named files, sorted and without duplicates.
func (inv *invocation) inputFiles(names []string) (files []userfile.Source) {
	for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
		files = append(files, inv.inputFile(name))
	}
	return files
}

// parseFileInFlag parses the file that a flag names, such as a reassignment plan.
func parseFileInFlag[T any](inv *invocation, f *flagHandle[string], parse func(io.Reader) (T, error)) (T, error) {
	name := inv.get(f)
	out, err := userfile.Parse(inv.inputFile(name), limit.Plan, parse)
	if err != nil {
		err = source.Tag(errBadFile, fmt.Errorf("--%s %s: %w", f.Name(), name, err))
	}
	return out, err
}
