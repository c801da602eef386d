package migrate

import (
	"bufio"
	"fmt"
	"io"
	"strings"

	"kstate/internal/jsonout"
	"kstate/model"
)

// WriteJSON writes what `kstate migrate check --json` prints.
func (r *Report) WriteJSON(w io.Writer) error {
	all := *r
	all.Findings = append([]Finding{}, r.Findings...) // [], not null
	return jsonout.NewEncoder(w, jsonout.Indented).Encode(&all)
}

// fewLines is how many findings of one kind get a line each.
const fewLines = 3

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
		writeKind(out, rest[:n], names)
		rest = rest[n:]
	}
	fmt.Fprintf(out, "\nFree ids for the KRaft controllers: %s\n", model.JoinIDs(r.Controllers))
	for i, what := range r.NotChecked {
		fmt.Fprintf(out, "%s %s\n", [...]string{"Not checked:", "            "}[min(i, 1)], what)
	}
	return out.Flush()
}

// writeKind writes the findings of one kind.
func writeKind(out io.Writer, same []Finding, names int) {
	head := fmt.Sprintf("\n%-8s ", same[0].Severity)
	if len(same) <= fewLines {
		for i := range same {
			fmt.Fprintln(out, head+model.Printable(same[i].Text))
			head = "         "
		}
	} else {
		subjects := make([]string, len(same))
		for i := range same {
			subjects[i] = same[i].Subject
		}
		if names == 0 {
			names = len(subjects)
		}
		list := model.Printable(model.FirstOf(subjects, names, ", "))
		fmt.Fprintln(out, head+strings.Replace(same[0].rule.many, "%s", list, 1))
	}
	fmt.Fprintf(out, "         %s\n", same[0].Then)
	if same[0].First != "" && same[0].First != askStatus { // that one is at the top
		fmt.Fprintf(out, "         Fix: %s\n", same[0].First)
	}
}
