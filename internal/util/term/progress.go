package term

import (
	"strings"

	"github.com/charmbracelet/x/ansi"

	"kstate/internal/util/text"
)

const (
	maxBarWidth = 20
	// A bar shrinks in steps of barWidthStep columns, so that it doesn't change whenever the count
	// beside it gains a digit.
	barWidthStep = 5
)

// drawBar replaces the current line of a terminal with a progress bar and text, and leaves the
// cursor on that line. The bar gets the room that the text leaves. If total is 0, there is no bar.
func (p *Printer) drawBar(done, total int, label string) {
	label = text.Printable(label)
	barWidth := maxBarWidth
	if p.terminal.Width > 0 {
		// Leave the last column free, because a line that has wrapped can't be redrawn.
		lineWidth := p.terminal.Width - 1
		label = ansi.Truncate(label, lineWidth, "")
		room := lineWidth - ansi.StringWidth(label) - len(" ")
		barWidth = min(barWidth, room/barWidthStep*barWidthStep)
	}

	p.eraseBar()
	if total > 0 && barWidth > 0 {
		filledWidth := barWidth * done / total
		filled := strings.Repeat(p.symbol(symbol{"█", "#"}), filledWidth)
		empty := strings.Repeat(p.symbol(symbol{"░", "."}), barWidth-filledWidth)
		p.write(Good.Of(filled), Faint.Of(empty), Plain.Of(" "))
	}
	p.write(Plain.Of(label))
}

func (p *Printer) eraseBar() { p.out.WriteString("\r" + ansi.EraseLineRight) }
