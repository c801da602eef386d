package ui

import (
	"fmt"
	"image"
	"slices"
	"strings"

	"kstate/ui/internal/graph"
)

// These oracles of TestStepDoesOnlyWhatWasAnnounced check that the Step view holds still while the
// operator steps through an operation, such as a broker's death or a topic's deletion. Neither the boxes
// of its state graphs nor its panes may move. Each oracle remembers the positions that it saw first.

// resetBoxPositions marks the start of an operation, whose boxes may be in new positions.
func (s *randomStepper) resetBoxPositions() {
	s.operationStart = s.frame.History.End()
	s.firstGraphs = map[string][]graphCapture{}
}

// graphsSubject describes what the graphs are about, such as `deletion, topic "orders"`. That decides their
// layout. It can change during an operation, because a deletion may resume, and an earlier operation may
// have late effects.
func (s *randomStepper) graphsSubject() string {
	if s.showsDeletionQueue() {
		return fmt.Sprintf("deletion, topic %q", s.index.Topic())
	}
	if job := s.shownJob(); job != nil {
		return fmt.Sprintf("request of kind %v, topic %q", job.Kind, s.index.Topic())
	}
	return fmt.Sprintf("no request, topic %q", s.index.Topic())
}

// checkBoxPositions checks that the boxes are where they were when the operation first showed the same subject.
func (s *randomStepper) checkBoxPositions(captures []graphCapture) {
	subject := s.graphsSubject()
	first, seen := s.firstGraphs[subject]
	if !seen {
		s.firstGraphs[subject] = captures
		return
	}

	for i := range first {
		if !slices.Equal(captures[i].boxCorners, first[i].boxCorners) {
			s.violationf("%s: the boxes have moved from:\n%s\nto:\n%s", subject, first[i].text, captures[i].text)
		}
	}
}

// checkBoxPositionsInHistory goes back through the steps of the finished operation, checks the boxes
// there too, and returns to the present.
func (s *randomStepper) checkBoxPositionsInHistory() {
	for _, start := range slices.Backward(s.stepStartsInOperation()) {
		if !s.operationHasOneLayout() { // looking back can reveal a second one
			break
		}
		s.pressKeys(keyStepBack)
		s.waitFor("an earlier phase", func() bool { return s.frame.NextRecord() <= start })
		s.checkBoxPositions(s.captureGraphsAtEachSize())
	}

	s.pressKeys(keyPresent)
	s.waitFor("the present", func() bool { return s.frame.Past == nil })
}

// stepStartsInOperation returns the index in the history of the first record of each of the operation's steps.
func (s *randomStepper) stepStartsInOperation() []int {
	var starts []int
	for n := s.operationStart; n < s.frame.History.End(); n++ {
		record := s.frame.History.Record(n)
		// Stepping doesn't pause for the ISR changes that leaders report, so they start no step.
		if record.BeginsPhase && !isFromLeadersISRChange(record) {
			starts = append(starts, n)
		}
	}
	return starts
}

// operationHasOneLayout reports whether the graphs have had just one subject during the operation. The
// deletion queue doesn't qualify, because a deletion can span several operations.
func (s *randomStepper) operationHasOneLayout() bool {
	return len(s.firstGraphs) == 1 && !s.showsDeletionQueue()
}

// A stepLayout has everything that the positions of the panes may depend on.
type stepLayout struct {
	width  int
	graphs graph.Need // which states the graphs include, and so how tall they are
}

// checkPanePositions checks that the panes are where they were at earlier steps with the same layout.
func (s *randomStepper) checkPanePositions() {
	if s.frame.Pause.Outdated != nil {
		return // the warning about an outdated step covers the lowest rows
	}
	if s.panePositions == nil {
		s.panePositions = map[stepLayout]string{}
	}

	for _, size := range []terminalSize{{120, 36}, {200, 50}} {
		screen := s.textAt(size)
		layout := stepLayout{width: size.w, graphs: graphsFor(s.shownJob())}
		got := fmt.Sprint(paneCorners(newRuneGrid(screen), graphsColumnWidth(drawingFor(size.w, size.h))))

		want, seen := s.panePositions[layout]
		if !seen {
			s.panePositions[layout] = got
		} else if got != want {
			s.violationf("the panes have moved from %s to %s:\n%s", want, got, screen)
		}
	}
}

// paneCorners lists the coordinates of the corners and junctions in the left border of each column of panes.
func paneCorners(grid runeGrid, columnWidth int) []image.Point {
	var corners []image.Point
	for y, row := range grid {
		for x := 0; x < len(row); x += columnWidth {
			if strings.ContainsRune("╭├╰", row[x]) {
				corners = append(corners, image.Pt(x, y))
			}
		}
	}
	return corners
}
