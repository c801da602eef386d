package term

import (
	"strings"

	"github.com/charmbracelet/x/ansi"
)

// drawBar draws a bar with a text in place of the last one, on a terminal. It leaves the cursor in its line. The bar
// gets the room that the text leaves, and there is none without a total.
func (p *Printer) drawBar(done, total int, text string) {
	const widestBar, barStep = 20, 5 // in steps, so that it stays as it is while a count gets longer
	rest, bar := escaped([]Span{Plain.Of(text)})[0], widestBar
	if width := p.terminal.Width; width > 0 { // a line that wraps can't be drawn again
		rest.Text = ansi.Truncate(rest.Text, width-1, "")
		bar = min(bar, (width-2-ansi.StringWidth(rest.Text))/barStep*barStep)
	}
	p.eraseBar()
	if total > 0 && bar > 0 {
		filled := bar * done / total
		p.write(Good.Of(strings.Repeat(p.symbol(symbol{"█", "#"}), filled)), Faint.Of(strings.Repeat(p.symbol(symbol{"░", "."}), bar-filled)), Plain.Of(" "))
	}
	p.write(rest)
}

func (p *Printer) eraseBar() { p.out.WriteString("\r" + ansi.EraseLineRight) }
