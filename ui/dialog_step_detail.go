package ui

import (
	"cmp"
	"slices"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/dump"
	"kstate/ui/internal/narration"
	"kstate/ui/internal/panes"
)

// stepDetail is the dialog that shows a step's call stack, requests and znode writes in full. The
// stepping keys still work while it is open.
type stepDetail struct {
	pages
	position uint64 // of the frame that is shown
	tallest  int    // so that the height does not change with each step
}

func newStepDetail(*dashboard) dialog {
	return &stepDetail{pages: pages{indent: canvas.OwnIndent, width: detailWidth}}
}

// follow shows a newer frame.
func (s *stepDetail) follow(d *dashboard) {
	narrator := d.narrator()
	f := d.frame
	step := narrator.Step()
	if s.position != f.Position {
		s.scroll.Y = 0
	}
	s.position = f.Position
	s.name = step.Source.When.Of("Last step", "Next step")
	s.rows = nil
	s.lines = []line{{cmp.Or(narrator.LastSentence(), span{faint, "None: the controller is between events."})}}
	if step.Source.When == narration.DoIt {
		s.lines = []line{{narrator.NextSentence(narration.DoIt, detailWidth)}, {{faint, heldText(f) + "."}}}
	}
	if loss := narrator.Loss(); loss != "" && step.Source.When == narration.DoIt {
		s.lines = append(s.lines, line{{alarm, narration.NoReturn}, {bad, " " + loss + "."}})
	}
	if narrator.RisksTransactions() {
		s.lines = append(s.lines, line{{bad, narration.TransactionRisk}})
	}
	if step.Total > 0 && (!narrator.StepsWholePhases() || !step.Records[0].IsEffect()) {
		s.section("Starts with", dump.StepLines(step.Records[0].Step, nil, &d.payloads))
	}
	if step.Origin != nil {
		s.section(panes.StackTitle, panes.StackLines(*step.Origin, step, detailWidth))
	}
	s.section("Requests", slices.Concat(requestLines(step), panes.SenderLines(step, detailWidth), panes.NoteLines(step.SendsNote(f), detailWidth)))
	s.section("Znodes, before and after", znodeChangeLines(step, &d.payloads))
	s.section("In order", orderLines(step))
}

func (s *stepDetail) section(title string, lines []line) {
	if lines != nil {
		s.lines = slices.Concat(s.lines, []line{nil, {{heading, title}}}, lines)
	}
}

func heldText(f *model.Frame) string {
	switch {
	case f.Run == model.Waiting:
		return "Waiting for the result"
	case f.StopReason != "":
		return "Not taken yet: " + f.StopReason
	}
	return "Not taken yet"
}

func requestLines(step *narration.ShownStep) (lines []line) {
	const entries = 20 // of each request
	for i := range step.Sends {
		x := &step.Sends[i]
		lines = append(lines, line{{plain, " "}, narration.RequestName(x), {plain, " to " + model.JoinIDs(x.Brokers)}})
		for _, send := range x.Requests {
			l := line{{faint, "   broker " + itoa(send.Broker) + ", " + model.Plural(send.Request.Size(), "partition") + ":"}}
			for n := range min(entries, send.Request.Size()) {
				l = append(l, span{plain, "  " + panes.EntryText(send.Request, n)})
			}
			if send.Request.Size() > entries {
				l = append(l, span{faint, "  " + canvas.Ellipsis})
			}
			lines = append(lines, l)
		}
	}
	return lines
}

func znodeChangeLines(step *narration.ShownStep, p *dump.Payloads) (lines []line) {
	for _, write := range step.Writes {
		block := changeLines([]model.ZnodeChange{write.ZnodeChange}, p)
		if write.Failure != model.CodeOK {
			block = []line{{block[0][0], {warn, "  refused: " + write.Failure.String()}}}
		}
		if write.Times > 1 {
			block[0] = append(block[0], span{faint, "; " + itoa(write.Times) + " writes"})
		}
		if write.Inferred {
			block[0] = append(block[0], span{faint, step.Source.When.Of("; inferred", "; expected")})
		}
		lines = append(lines, canvas.Indented(" ", block)...)
	}
	if step.Unlisted > 0 {
		lines = append(lines, line{{faint, " and " + model.Plural(step.Unlisted, "more write")}})
	}
	return lines
}

func orderLines(step *narration.ShownStep) (lines []line) {
	for _, r := range step.Records {
		lines = append(lines, line{{dump.StepStyle(r.Step), " " + r.Step.String()}})
	}
	if step.Total > len(step.Records) {
		lines = append(lines, line{{faint, " and more, which will appear in the log (v) once taken"}})
	}
	return lines
}

func (s *stepDetail) size(d *dashboard) (w, h int) {
	w, h = s.pages.size(d)
	s.tallest = max(s.tallest, h)
	return w, s.tallest
}

func (s *stepDetail) press(d *dashboard, k tea.KeyPressMsg) outcome {
	if k.String() == "enter" && d.listsElection() {
		return outcome{open: newChoices(d)}
	}
	b := d.bindingOf(k)
	if b == nil || (b.group != runGroup && b.group != pastGroup) {
		return s.pages.press(d, k)
	}
	b.try(d)
	return outcome{}
}

func (s *stepDetail) keys(d *dashboard) []key.Help {
	keys := []key.Help{{Key: "← →", Desc: "step"}}
	if d.listsElection() {
		keys = append(keys, key.Help{Key: "enter", Desc: "partitions"})
	}
	return append(keys, s.pages.keys(d)...)
}
