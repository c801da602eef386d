package term

import (
	"strings"

	"github.com/charmbracelet/x/ansi"
)

// Progress draws a bar with a text in place of the last one. It leaves the cursor in its line: call EndProgress
// before anything else is printed. Outside a terminal, it prints the text as a line.
func (p *Printer) Progress(done, total int, text string) {
	if p.terminal == nil {
		p.Line(Plain.Of(text))
		return
	}
	const barWidth = 20
	filled := barWidth * done / max(total, 1)
	rest := escaped([]Span{Plain.Of(" " + text)})[0]
	if width := p.terminal.Width; width > 0 { // a line that wraps can't be drawn again
		rest.Text = ansi.Truncate(rest.Text, max(width-barWidth-1, 0), "")
	}
	p.EndProgress()
	p.write(Good.Of(strings.Repeat(p.symbol(symbol{"█", "#"}), filled)), Faint.Of(strings.Repeat(p.symbol(symbol{"░", "."}), barWidth-filled)), rest)
}

// EndProgress removes the bar.
func (p *Printer) EndProgress() {
	if p.terminal != nil {
		p.out.WriteString("\r" + ansi.EraseLineRight)
	}
}
