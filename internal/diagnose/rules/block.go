package rules

import (
	"cmp"
	"fmt"
	"io"

	"kstate/model"
)

// FewLines is how many findings of a kind get a line each. More of them share one.
const FewLines = 3

// NameSubjects lists the subjects of findings that share a line. names is how many it names (0: all).
func NameSubjects(subjects []string, names int) string {
	return model.Printable(model.FirstOf(subjects, cmp.Or(names, len(subjects)), ", "))
}

// Block is findings that belong together, as audit and migrate check print them. Its texts must be
// printable already.
type Block struct {
	Severity string
	Cause    string   // what the lines follow from; may be empty
	Lines    []string // the findings
	Notes    []string // what they mean, and what to do
}

// Print writes the block. Every finding without a cause begins with the severity, so that grep finds it.
func (b *Block) Print(w io.Writer) {
	const indent = "         "
	head := fmt.Sprintf("%-*s", len(indent), b.Severity)
	if b.Cause != "" {
		fmt.Fprintln(w, head+b.Cause)
		head = indent + "  "
	}
	for _, line := range b.Lines {
		fmt.Fprintln(w, head+line)
	}
	for _, note := range b.Notes {
		fmt.Fprintln(w, indent+note)
	}
}
