package panes

import (
	"slices"
	"strings"

	"kstate/internal/util/shell"
	"kstate/internal/util/text"
	"kstate/model/finding"
	"kstate/ui/internal/canvas"
)

// This file lays out the remedies on a whyPage. A remedy arrives as the lines that "kstate why"
// prints for it, which give its steps, their shell commands and its side effects. Each
// line has three parts, as in "  Fix: start broker 3": a blank margin of signWidth columns, a label
// that may be blank or empty, and the text, which starts at the line's Indent.

// remedyIndent is the column in which a remedy's text begins.
const remedyIndent = len("  Fix: ")

// noSign fills the margin of a row that has no sign for expanding or collapsing.
const noSign = "  "

// dataLossLabel begins the text about a remedy's side effects if it loses records.
const dataLossLabel = "DATA LOSS"

// splitRemedyLine returns the label and the text of one of a remedy's lines.
func splitRemedyLine(l finding.ExplanationLine) (label, content string) {
	return l.Text[signWidth:l.Indent], l.Text[l.Indent:]
}

// addRemedy adds the rows for one remedy, given its lines. An alternative (Remedy.Else) counts as a
// remedy of its own. The page's first fix and a remedy of a single line can't be collapsed.
func (p *whyPage) addRemedy(lines whyLines) {
	remedy := lines[0].Parts.Case
	if remedy == p.firstFix || len(lines) == 1 {
		p.addRemedyInFull(noSign, lines)
		return
	}

	firstRow := len(p.rows)
	if slices.Contains(p.expanded, remedy.ID()) {
		p.addRemedyInFull("▾ ", lines)
	} else {
		p.addWrapped(collapsedRemedy(lines, p.width), remedyIndent)
	}
	p.folds = append(p.folds, fold{key: remedy.ID(), firstRow: firstRow, endRow: len(p.rows)})
}

// addRemedyInFull adds all of a remedy's lines, with the given sign in the margin of the first.
func (p *whyPage) addRemedyInFull(sign string, lines whyLines) {
	for _, l := range lines {
		label, content := splitRemedyLine(l)
		prefix := line{{keyName, sign}, {strong, label}}
		sign = noSign

		part := l.Parts.Remedy[0]
		switch part.Kind {
		case finding.RemedyCommand:
			p.commands = append(p.commands, canvas.Clean(part.Text))
			rows := wrapCommand(l.Parts.Command, p.width-l.Indent)
			p.rows = append(p.rows, canvas.Indented(prefix.Text(), rows)...)

		case finding.RemedySideEffects:
			p.addWrapped(append(prefix, span{bad, content}), l.Indent)

		default:
			// A remedy that only refers to another one has no separate line for its side effects, and states
			// them at the end of this line instead.
			action, _, _ := strings.Cut(content, dataLossLabel)
			sideEffects := content[len(action):]
			p.addWrapped(append(prefix, span{remedyStyle(l.Parts.Case), action}, span{bad, sideEffects}), l.Indent)
		}
	}
}

// remedyStyle returns the style for a remedy's text. It is green only for a tested fix that gives nothing up.
func remedyStyle(r *finding.Remedy) style {
	if r.Tested && !r.Retreat && r.Worst() == finding.Harmless && len(r.SideEffects) == 0 {
		return good
	}
	return plain
}

// collapsedRemedy summarizes a remedy in one line, for the caller to wrap to w columns. The line
// always has the remedy's whole condition and all its side effects. Only a list of steps is shortened.
func collapsedRemedy(lines whyLines, w int) line {
	remedy := lines[0].Parts.Case
	label, firstText := splitRemedyLine(lines[0])

	condition := ""
	if label == "" {
		// This is an alternative to the remedy above, and its first line states the condition.
		condition = firstText + " "
	} else if remedy.If != "" {
		condition = remedy.If + ", "
	}

	sideEffects := sideEffectsText(lines)
	action := remedy.Actions()[0].Do
	stepCount := ""
	if len(remedy.Order) > 1 {
		stepCount = "(" + text.Plural(len(remedy.Order), "step") + ") "

		// Leave room in the first row for the label of the side effects, such as "DATA LOSS".
		sideEffectsLabel, _, _ := strings.Cut(sideEffects, ":")
		room := w - signWidth - canvas.Width(label+condition+stepCount+sideEffectsLabel+": ")
		action = summarizeSteps(remedy.Order, room)
	}

	return line{
		{keyName, "▸ "},
		{strong, label},
		{remedyStyle(remedy), condition + action + " "},
		{faint, stepCount},
		{bad, sideEffects},
	}
}

// sideEffectsText joins the lines of a remedy that state its side effects. Each is followed by a space.
func sideEffectsText(lines whyLines) string {
	joined := ""
	for _, l := range lines {
		if l.Parts.Remedy[0].Kind == finding.RemedySideEffects {
			_, content := splitRemedyLine(l)
			joined += content + " "
		}
	}
	return joined
}

// summarizeSteps joins the steps that change something, and cuts the text after the last word that
// fits in w columns.
func summarizeSteps(steps []finding.Action, w int) string {
	const maxWidth = 80
	w = min(w, maxWidth)

	var changes []string
	for _, step := range steps {
		if step.Kind != finding.ActionLook {
			changes = append(changes, step.Do)
		}
	}
	summary := strings.Join(changes, ", then ")
	if canvas.Width(summary) <= w {
		return summary
	}

	summary = canvas.CutRight(summary, w-canvas.Width(canvas.Ellipsis))
	lastSpace := strings.LastIndex(summary, " ")
	return summary[:lastSpace+1] + canvas.Ellipsis
}

// wrapCommand breaks a command into rows of w columns, with backslashes as in a shell. It never
// breaks an argument, so a row can be too wide for the screen. In that case, a last row names the
// key that copies the command.
func wrapCommand(command shell.Args, w int) []line {
	const continuation = ` \`

	var rows []line
	row := ""
	overflows := false
	for _, arg := range command {
		word := text.Printable(arg.String())
		switch {
		case row == "":
			row = word
		case canvas.Width(row+" "+word+continuation) <= w:
			row += " " + word
		default:
			rows = append(rows, line{{jsonWord, row}, {faint, continuation}})
			row = "  " + word
		}
		if canvas.Width(row+continuation) > w {
			overflows = true
		}
	}
	rows = append(rows, line{{jsonWord, row}})

	if overflows {
		rows = append(rows, line{{keyName, "  y"}, {faint, " copies the whole command"}})
	}
	return rows
}
