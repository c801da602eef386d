package panes

import (
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/narration"
)

// DrawStepReason draws why the controller takes a step. The paragraphs are those of the Why view, of
// which the last is about the step itself. Its heading is left out, because the rows below the panes
// already say what the step does.
func DrawStepReason(a area, step *narration.ShownStep, paragraphs []narration.Paragraph) {
	const title = "Why"
	if len(paragraphs) == 0 {
		a.Pane(title, false, "").Put(0, 0, faint, "no step to explain")
		return
	}
	a = a.Pane(title, false, whichStep(step))

	var lines []line
	for i, paragraph := range paragraphs {
		if i < len(paragraphs)-1 {
			lines = append(lines, canvas.Wrap(line{paragraph.Heading}, a.W-canvas.Margin, 0)...)
		}
		for _, text := range paragraph.Texts {
			lines = append(lines, canvas.WrapText(plain, text, a.W-canvas.Margin, 0)...)
		}
	}
	a.PutLines(lines)
}
