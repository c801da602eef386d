package migrate

import (
	"bufio"
	"fmt"
	"io"
	"strings"

	"kstate/internal/diagnose/rules"
	"kstate/internal/jsonout"
	"kstate/model"
)

// WriteJSON writes what `kstate migrate check --json` prints.
func (r *Report) WriteJSON(w io.Writer) error {
	all := *r
	all.Findings = append([]Finding{}, r.Findings...) // [], not null
	return jsonout.NewEncoder(w, jsonout.Indented).Encode(&all)
}

// WriteText writes the report for people, worst first. names is how many subjects are named on a
// line (0: all).
func (r *Report) WriteText(w io.Writer, names int) error {
	out := bufio.NewWriter(w)
	for _, o := range outcomes {
		if o.outcome == r.Outcome && !r.Begun {
			fmt.Fprintln(out, o.text)
		}
	}
	if r.Begun {
		fmt.Fprintln(out, "A migration has begun already, and is perhaps finished.\n"+askStatus+"\n\nThis is what a new migration would run into now:")
	}
	for rest := r.Findings; len(rest) > 0; {
		n := 1
		for n < len(rest) && rest[n].Kind == rest[0].Kind {
			n++
		}
		fmt.Fprintln(out)
		blockOf(rest[:n], names).Print(out)
		rest = rest[n:]
	}
	fmt.Fprintf(out, "\nFree ids for the KRaft controllers: %s\n", model.JoinIDs(r.Controllers))
	for i, what := range r.NotChecked {
		fmt.Fprintf(out, "%s %s\n", [...]string{"Not checked:", "            "}[min(i, 1)], what)
	}
	return out.Flush()
}

// blockOf words the findings of one kind.
func blockOf(same []Finding, names int) *rules.Block {
	first := &same[0]
	b := &rules.Block{Severity: string(first.Severity), Notes: []string{first.Then}}
	var subjects []string
	for i := range same {
		subjects = append(subjects, same[i].Subject)
		b.Lines = append(b.Lines, model.Printable(same[i].Text))
	}
	if len(same) > rules.FewLines {
		b.Lines = []string{strings.Replace(first.rule.many, "%s", rules.NameSubjects(subjects, names), 1)}
	}
	if first.First != "" && first.First != askStatus { // that one is at the top
		b.Notes = append(b.Notes, "Fix: "+first.First)
	}
	return b
}
