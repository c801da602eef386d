package migrate

import (
	"strings"

	"kstate/internal/diagnose/rules"
	"kstate/internal/util/term"
	"kstate/model/finding"
)

// This file lays out the findings in the Report of `kstate migrate check`. Throughout, maxNames limits how
// many subjects, such as topics, are listed on a line. Zero means no limit.

// A findingGroup holds findings that have the same kind, effect and fix. It is never empty.
type findingGroup []Finding

// groupFindings splits findings into runs of similar ones.
func groupFindings(findings []Finding) (groups []findingGroup) {
	for len(findings) > 0 {
		n := 1
		for n < len(findings) && findings[n].isSimilarTo(&findings[0]) {
			n++
		}
		groups = append(groups, findings[:n])
		findings = findings[n:]
	}
	return groups
}

func (f *Finding) isSimilarTo(other *Finding) bool {
	return f.Kind == other.Kind && f.Effect == other.Effect && f.Fix == other.Fix
}

// sharesOneLine reports whether g has too many findings to give each a line of its own.
func (g findingGroup) sharesOneLine() bool { return len(g) > rules.ShortListLen }

// isTruncatedAt reports whether maxNames leaves out some of g's subjects.
func (g findingGroup) isTruncatedAt(maxNames int) bool {
	return g.sharesOneLine() && maxNames > 0 && len(g) > maxNames
}

// block lays out g's findings, followed by their common effect and fix.
func (g findingGroup) block(maxNames int) *rules.Block {
	severity := finding.Severity(g[0].Severity)

	var lines []rules.BlockLine
	for _, line := range g.describe(maxNames) {
		lines = append(lines, rules.BlockLine{Severity: severity, Text: term.Strong.Each(line)})
	}
	return &rules.Block{Severity: severity, Lines: lines, Notes: g[0].effectAndFixNotes()}
}

// describe returns the text of each finding, or else one line that lists their subjects, such as
// "Topics have no id: a, b, c and 4 more".
func (g findingGroup) describe(maxNames int) []string {
	var subjects, texts []string
	for i := range g {
		subjects = append(subjects, g[i].Subject)
		texts = append(texts, g[i].Text)
	}
	if !g.sharesOneLine() {
		return texts
	}
	return []string{g[0].rule.textForList(rules.ListSubjects(subjects, maxNames))}
}

// effectAndFixNotes returns f's effect, its fix, and below that any lines that a config file needs.
func (f *Finding) effectAndFixNotes() []rules.BlockNote {
	const fixLabel = "Fix: "
	indent := strings.Repeat(" ", len(fixLabel))

	notes := []rules.BlockNote{{Text: term.Plain.Each(f.Effect)}}
	if f.Fix != "" && f.Fix != checkProgressAdvice { // the head of the report gives that advice
		notes = append(notes, rules.BlockNote{Label: fixLabel, Text: term.Plain.Each(f.Fix)})
	}
	for _, configLine := range f.Lines {
		notes = append(notes, rules.BlockNote{Label: indent, Text: term.Plain.Each(configLine)})
	}
	return notes
}
