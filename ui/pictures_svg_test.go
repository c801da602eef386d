package ui

import (
	"cmp"
	"fmt"
	"html"
	"slices"
	"strings"
	"time"

	"kstate/ui/internal/canvas"
)

// This file converts screens to SVG, for the pictures in the documentation (see pictures_test.go).

// The size of a terminal cell, in pixels.
const (
	cellWidth  = 9
	cellHeight = 18
)

const (
	svgBackground = "#15171c"
	svgForeground = "#d8dae0"
)

// Parameters of the terminal's escape sequence for styles (SGR).
const (
	sgrBold    = "1"
	sgrReverse = "7"
	sgrWhite   = "231" // an alarm's background color, which is reversed to become that of its text
	sgrShade   = "237" // the background of a node in the flat graphs
)

// svgColors maps SGR parameters to text colors.
var svgColors = map[string]string{
	"2":   "#868b96", // faint
	"31":  "#ff6b6b", // red
	"32":  "#7ecb83", // green
	"33":  "#e5c76b", // yellow
	"35":  "#d694f0", // magenta
	"36":  "#63c9d8", // cyan
	"124": "#af0000", // dark red
	"248": "#a8a8a8", // light grey
}

// A screenshot is a copy of a screen, with its styles.
type screenshot struct {
	w, h     int
	cells    []canvas.Cell // row by row
	theme    *canvas.Theme
	text     string
	duration time.Duration // how long an animation shows it
}

func takeScreenshot(s *screen, duration time.Duration) screenshot {
	text := s.text() // draws the canvas
	return screenshot{w: s.w, h: s.h, cells: cellsOf(&s.canvas), theme: s.canvas.Theme, text: text, duration: duration}
}

func totalDuration(shots []screenshot) time.Duration {
	var total time.Duration
	for _, shot := range shots {
		total += shot.duration
	}
	return total
}

// renderSVG draws screenshots of one size below each other, like a strip of film, in an image that has
// room for one. If there are several, an animation moves the strip.
func renderSVG(shots []screenshot) string {
	width := (shots[0].w + 2) * cellWidth // with a margin
	height := (shots[0].h + 1) * cellHeight

	var b strings.Builder
	fmt.Fprintf(&b, `<svg xmlns="http://www.w3.org/2000/svg" width="%d" height="%d" viewBox="0 0 %[1]d %[2]d" font-family="'DejaVu Sans Mono',Menlo,Consolas,monospace" font-size="15">`+"\n", width, height)
	if len(shots) > 1 {
		b.WriteString(svgAnimation(shots, height))
	}
	fmt.Fprintf(&b, `<rect width="100%%" height="100%%" rx="6" fill="%s"/><g id="film">`+"\n", svgBackground)

	// To keep the file small, define each distinct row once and refer to it by ID.
	var definitions strings.Builder
	rowIDs := map[string]int{}
	for i, shot := range shots {
		for y := range shot.h {
			row := svgRow(shot.theme, shot.cells[y*shot.w:(y+1)*shot.w])
			id, defined := rowIDs[row]
			if !defined {
				id = len(rowIDs)
				rowIDs[row] = id
				fmt.Fprintf(&definitions, `<g id="r%d">%s</g>`+"\n", id, row)
			}
			fmt.Fprintf(&b, `<use href="#r%d" y="%d"/>`, id, i*height+y*cellHeight+cellHeight/2)
		}
		b.WriteByte('\n')
	}
	return b.String() + "</g><defs>\n" + definitions.String() + "</defs></svg>\n"
}

// svgAnimation returns a style sheet that moves the strip up by height for each screenshot.
func svgAnimation(shots []screenshot, height int) string {
	total := totalDuration(shots)

	var b strings.Builder
	fmt.Fprintf(&b, "<style>#film{animation:film %.1fs step-end infinite}@keyframes film{", total.Seconds())
	var elapsed time.Duration
	for i, shot := range shots {
		fmt.Fprintf(&b, "%.2f%%{transform:translateY(-%dpx)}", 100*elapsed.Seconds()/total.Seconds(), i*height)
		elapsed += shot.duration
	}
	b.WriteString("}</style>\n")
	return b.String()
}

// svgRow draws one row, as runs of cells that look alike.
func svgRow(theme *canvas.Theme, row []canvas.Cell) string {
	var b strings.Builder
	for start := 0; start < len(row); {
		sequence := theme[row[start].Style]
		text := ""
		end := start
		for end < len(row) && theme[row[end].Style] == sequence {
			text += row[end].Text
			end++
		}

		x := (start + 1) * cellWidth
		writeSVGRun(&b, text, sequence, x, (end-start)*cellWidth)
		start = end
	}
	return b.String()
}

// writeSVGRun draws text in the style of an escape sequence. It stretches the text to the given
// width, so that columns line up in any font.
func writeSVGRun(b *strings.Builder, text, sequence string, x, width int) {
	parameters := strings.Split(strings.Trim(sequence, "\x1b[m"), ";")
	color := svgForeground
	for _, parameter := range parameters {
		color = cmp.Or(svgColors[parameter], color)
	}
	if slices.Contains(parameters, sgrReverse) {
		fmt.Fprintf(b, `<rect x="%d" width="%d" height="%d" fill="%s"/>`, x, width, cellHeight, color)
		color = svgBackground
	}
	if slices.Contains(parameters, sgrShade) {
		fmt.Fprintf(b, `<rect x="%d" width="%d" height="%d" fill="#33363d"/>`, x, width, cellHeight)
	}
	if slices.Contains(parameters, sgrWhite) {
		color = "#ffffff"
	}
	weight := ""
	if slices.Contains(parameters, sgrBold) {
		weight = ` font-weight="bold"`
	}

	// Some viewers drop leading spaces, so indent by position instead.
	trimmed := strings.TrimLeft(text, " ")
	if trimmed == "" {
		return
	}
	indent := (len(text) - len(trimmed)) * cellWidth
	escaped := strings.ReplaceAll(html.EscapeString(trimmed), " ", "\u00a0")
	fmt.Fprintf(b, `<text x="%d" y="14" textLength="%d" fill="%s"%s>%s</text>`, x+indent, width-indent, color, weight, escaped)
}
