package ui

import (
	"fmt"
	"strings"

	"kstate/model"
)

// This file folds the last resorts of an explanation, so that its cure and its evidence stay on the screen.

// foldFrom is the length from which a remedy is long: three rows of a small terminal.
const foldFrom = 3 * 80

// mayFold tells that a remedy loses data, or takes several steps to give something up in a special case.
func mayFold(r *model.Remedy) bool {
	return r.Worst() >= model.LosesRecords || r.Retreat && r.If != "" && len(r.Order) > 1
}

// withRetreatsFolded has one line for each long case of a remedy that may be folded.
func withRetreatsFolded(lines []model.ExplanationLine) (out []model.ExplanationLine) {
	for len(lines) > 0 {
		r := caseOf(&lines[0])
		end, length := 1, len(lines[0].Text)
		for r != nil && end < len(lines) && caseOf(&lines[end]) == r {
			length += len(lines[end].Text)
			end++
		}
		if r != nil && mayFold(r) && end > 1 && length > foldFrom {
			out = append(out, foldedCase(lines[0]))
		} else {
			out = append(out, lines[:end]...)
		}
		lines = lines[end:]
	}
	return out
}

// caseOf is nil for a line that is no part of a remedy.
func caseOf(l *model.ExplanationLine) *model.Remedy {
	if l.Parts == nil {
		return nil
	}
	return l.Parts.Case
}

// foldedCase turns the first line of a case into one for all of it. That line has its condition, or else its price.
func foldedCase(l model.ExplanationLine) model.ExplanationLine {
	r := l.Parts.Case
	steps := r.Actions()
	title := strings.TrimSuffix(l.Text[l.Indent:], ":")
	if l.Parts.Remedy[0].Kind == model.RemedyPrice {
		title = model.Printable(steps[len(steps)-1].Do)
	}
	part := model.RemedyPart{Kind: model.RemedyWords, Text: fmt.Sprintf("%s: %s (enter)", title, model.Plural(len(steps), "step"))}
	if r.Worst() >= model.LosesRecords {
		part = model.RemedyPart{Kind: model.RemedyPrice, Text: fmt.Sprintf("%s: DATA LOSS, %s (enter)", title, model.Plural(len(steps), "step"))}
	}
	l.Text = l.Text[:l.Indent] + part.Text
	l.Parts = &model.LineParts{Remedy: []model.RemedyPart{part}, Case: r}
	return l
}

// nothingFolds is empty if the explanation on the screen has a remedy to fold.
func nothingFolds(d *dashboard) string {
	if e := d.why.explanation(d.frame); e != nil {
		if lines := d.why.withFlags(e, d.frame).Lines(causesShown); len(withRetreatsFolded(lines)) < len(lines) {
			return ""
		}
	}
	return "no remedy is folded here"
}

func foldLabel(d *dashboard) string {
	if d.why.unfolded {
		return "fold"
	}
	return "all steps"
}

func (d *dashboard) toggleFolds() { d.why.unfolded = !d.why.unfolded }
