package panes

import (
	"regexp"
	"slices"
	"strings"

	"kstate/model"
	"kstate/ui/internal/canvas"
)

// remedyIndent is where the words of a remedy begin.
const remedyIndent = len("  Fix: ")

// addRemedy takes the lines of one case of a remedy. The first fix is always open.
func (p *whyPage) addRemedy(lines whyLines) {
	r := lines[0].Parts.Case
	first := len(p.rows)
	switch {
	case r == p.firstFix || len(lines) == 1:
		p.addSteps("  ", lines)
		return
	case slices.Contains(p.opened, r.ID()):
		p.addSteps("▾ ", lines)
	default:
		p.wrap(closedRemedy(lines, p.width), remedyIndent)
	}
	p.folds = append(p.folds, fold{r.ID(), first, len(p.rows)})
}

func (p *whyPage) addSteps(sign string, lines whyLines) {
	for _, l := range lines {
		lead := line{{keyName, sign}, {strong, l.Text[signWidth:l.Indent]}}
		text := l.Text[l.Indent:]
		switch part := l.Parts.Remedy[0]; part.Kind {
		case model.RemedyCommand:
			p.commands = append(p.commands, canvas.Clean(part.Text))
			p.rows = append(p.rows, canvas.Indented(lead.Text(), commandRows(text, p.width-l.Indent))...)
		case model.RemedyPrice:
			p.wrap(append(lead, span{bad, text}), l.Indent)
		default:
			does, _, _ := strings.Cut(text, "DATA LOSS") // a remedy that only refers to another has its price in its words
			p.wrap(append(lead, span{remedyStyle(l.Parts.Case), does}, span{bad, text[len(does):]}), l.Indent)
		}
		sign = "  "
	}
}

// remedyStyle is green only for a tested fix that gives nothing up.
func remedyStyle(r *model.Remedy) style {
	if r.Tested && !r.Retreat && r.Worst() == model.Harmless && r.Price == "" {
		return good
	}
	return plain
}

// closedRemedy has the whole condition and the whole price. Only a list of steps is cut to fit w columns.
func closedRemedy(lines whyLines, w int) line {
	head := lines[0]
	r := head.Parts.Case
	label := head.Text[signWidth:head.Indent]
	condition := ""
	if label == "" { // a further case of the remedy above
		condition = head.Text[head.Indent:] + " "
	} else if r.If != "" {
		condition = r.If + ", "
	}
	price := ""
	for _, x := range lines {
		if x.Parts.Remedy[0].Kind == model.RemedyPrice {
			price += x.Text[x.Indent:] + " "
		}
	}
	does := r.Actions()[0].Do
	count := ""
	if len(r.Order) > 1 {
		count = "(" + model.Plural(len(r.Order), "step") + ") "
		priceLabel, _, _ := strings.Cut(price, ":") // it stays in the first row
		does = stepsInBrief(r.Order, w-signWidth-canvas.Width(label+condition+count+priceLabel+": "))
	}
	return line{{keyName, "▸ "}, {strong, label}, {remedyStyle(r), condition + does + " "}, {faint, count}, {bad, price}}
}

// stepsInBrief names the steps that change something, in as many words as fit.
func stepsInBrief(steps []model.Action, w int) string {
	const longest = 80
	w = min(w, longest)
	var changes []string
	for _, step := range steps {
		if step.Kind != model.ActionLook {
			changes = append(changes, step.Do)
		}
	}
	text := strings.Join(changes, ", then ")
	if canvas.Width(text) <= w {
		return text
	}
	text = canvas.CutRight(text, w-1)
	return text[:strings.LastIndex(text, " ")+1] + canvas.Ellipsis
}

// shellWord matches a word with the spaces that it has in quotes.
var shellWord = regexp.MustCompile(`(?:'[^']*'|"(?:\\.|[^"\\])*"|\\.|\S)+`)

// commandRows breaks a command as one would in a shell. A word that is wider than w stays in one row.
func commandRows(command string, w int) (rows []line) {
	const continued = ` \`
	row := ""
	isCut := false
	for _, word := range shellWord.FindAllString(command, -1) {
		switch {
		case row == "":
			row = word
		case canvas.Width(row+" "+word+continued) <= w:
			row += " " + word
		default:
			rows = append(rows, line{{jsonWord, row}, {faint, continued}})
			row = "  " + word
		}
		isCut = isCut || canvas.Width(row+continued) > w
	}
	rows = append(rows, line{{jsonWord, row}})
	if isCut {
		rows = append(rows, line{{keyName, "  y"}, {faint, " copies the whole command"}})
	}
	return rows
}
