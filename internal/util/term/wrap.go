package term

import (
	"slices"
	"strings"

	"github.com/charmbracelet/x/ansi"
)

// wrap prints a lead, which is not broken, and a text. Further rows are indented. Both are escaped already.
// The wrappers of Lip Gloss have no hanging indent, and would break a command.
func (p *Printer) wrap(lead, text []Span, indent int) {
	w := wrapper{p: p, row: slices.Clone(lead), used: widthOf(lead)}
	if p.terminal == nil || p.terminal.Width == 0 {
		w.row = append(w.row, text...)
		w.end()
		return
	}
	w.width = p.terminal.Width
	w.indent = min(indent, w.width-min(leastRoom, w.width/2+1))
	for _, word := range keepCommands(wordsOf(text), w.width-w.indent) {
		w.add(word)
	}
	w.end()
}

// leastRoom is the fewest columns that a text is wrapped into. With less, the indent gives way.
const leastRoom = 24

// A word is a run of text that wrapping avoids breaking, together with the spaces before it. Its
// parts may have different styles.
type word struct {
	gap   Span
	parts []Span
}

// isPath tells that it names a file or a znode. That is copied too, so it is not broken either.
func (w word) isPath() bool {
	return len(w.parts) == 1 && strings.HasPrefix(w.parts[0].Text, "/") && !strings.Contains(strings.TrimRight(w.parts[0].Text, ","), ",")
}

func (w word) isCommand() bool { return w.parts[0].Style == Command }

func wordsOf(text []Span) (out []word) {
	var gap Span
	open, afterCommand := false, false // open: the last word may go on
	for _, s := range text {
		if s.Style == Command {
			out, gap, open, afterCommand = append(out, word{parts: []Span{s}}), Span{}, false, true
			continue
		}
		if afterCommand { // the end of its row separates it well enough
			s.Text = strings.TrimLeft(s.Text, ";,. ")
			afterCommand = s.Text == ""
		}
		for rest := s.Text; rest != ""; {
			if trimmed := strings.TrimLeft(rest, " "); trimmed != rest {
				gap, open, rest = s.Style.Of(gap.Text+rest[:len(rest)-len(trimmed)]), false, trimmed
				continue
			}
			part, _, _ := strings.Cut(rest, " ")
			if !open {
				out, gap = append(out, word{gap: gap}), Span{}
			}
			last := &out[len(out)-1]
			last.parts, open, rest = append(last.parts, s.Style.Of(part)), true, rest[len(part):]
		}
	}
	return out
}

// keepCommands joins the words of a command that stands within a sentence, so that no row ends in the
// middle of it. Where it ends is not known, so a word too many may be joined, but none beyond room.
func keepCommands(words []word, room int) (out []word) {
	const arguments = 3 // as in kstate why topic orders
	left := 0           // words that may still belong to the command
	for _, x := range words {
		text := x.parts[len(x.parts)-1].Text
		isFlag := strings.HasPrefix(text, "--")
		if last := len(out) - 1; (left > 1 || left == 1 && isFlag) && !x.isCommand() && widthOf(out[last].parts)+len(x.gap.Text)+widthOf(x.parts) <= room {
			out[last].parts = slices.Concat(out[last].parts, []Span{x.gap}, x.parts)
		} else {
			out, left = append(out, x), 0
		}
		switch {
		case x.isCommand() || strings.ContainsAny(text[len(text)-1:], ".,;:)"):
			left = 0
		case strings.TrimPrefix(text, "(") == "kstate":
			left = arguments + 1
		case left > 0 && isFlag:
			left = 2 // its value
		case left > 0:
			left--
		}
	}
	return out
}

// A wrapper lays out words on successive lines of a fixed width.
type wrapper struct {
	p             *Printer
	width, indent int
	row           []Span
	used          int  // columns
	begun         bool // the row has more than its lead or indent
	closed        bool // it has a command, and takes nothing else
}

func (w *wrapper) add(x word) {
	needs := widthOf(x.parts)
	fits := w.used+len(x.gap.Text)+needs <= w.width
	switch {
	case x.isCommand() && !w.begun && !w.closed:
	case w.closed, x.isCommand(), !fits && (w.begun || w.used > w.indent) && (w.indent+needs <= w.width || x.isPath()):
		w.next()
	case !fits && w.used+len(x.gap.Text) >= w.width:
		w.next()
	default:
		w.put(x.gap)
	}
	if w.closed = x.isCommand(); w.closed || x.isPath() {
		w.put(x.parts[0])
		w.begun = true
		return
	}
	for _, part := range x.parts {
		w.breakUp(part)
	}
}

// breakUp puts a part of a word. If it is longer than the row, it is broken, best after a comma.
func (w *wrapper) breakUp(part Span) {
	for w.used+ansi.StringWidth(part.Text) > w.width {
		head := ansi.Truncate(part.Text, max(0, w.width-w.used), "")
		if comma := strings.LastIndexByte(head, ','); comma > 0 {
			head = head[:comma+1]
		}
		if head == "" && w.used <= w.indent {
			break // not even one character fits
		}
		w.put(part.Style.Of(head))
		w.next()
		part.Text = part.Text[len(head):]
	}
	w.put(part)
	w.begun = true
}

func (w *wrapper) put(s Span) {
	w.used += ansi.StringWidth(s.Text)
	if last := len(w.row) - 1; last >= 0 && w.row[last].Style == s.Style {
		w.row[last].Text += s.Text
	} else if s.Text != "" {
		w.row = append(w.row, s)
	}
}

func (w *wrapper) next() {
	w.end()
	w.row, w.used, w.begun, w.closed = []Span{Plain.Of(strings.Repeat(" ", w.indent))}, w.indent, false, false
}

// end prints the row without the spaces at its end.
func (w *wrapper) end() {
	for last := len(w.row) - 1; last >= 0; last-- {
		if w.row[last].Text = strings.TrimRight(w.row[last].Text, " "); w.row[last].Text != "" {
			break
		}
	}
	w.p.write(w.row...)
	w.p.out.WriteByte('\n')
}
