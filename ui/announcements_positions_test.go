package ui

import (
	"fmt"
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

// graphsSubject describes what the graphs are about, which decides their layout. It can change during an
// operation, because a deletion may resume, and an earlier operation may have late effects.
func (s *randomStepper) graphsSubject() string {
	if s.showsDeletionQueue() {
		return fmt.Sprintf("deletion, topic %q", s.following.Topic())
	}
	if request := s.shownRequest(); request != nil {
		return fmt.Sprintf("request of kind %v, topic %q", request.Kind, s.following.Topic())
	}
	return fmt.Sprintf("no request, topic %q", s.following.Topic())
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

// checkBoxPositionsInHistory presses the left arrow once for each step of the finished operation, and
// checks the boxes there too. It stops early at a deletion or a second subject, and returns to the present.
func (s *randomStepper) checkBoxPositionsInHistory() {
	for n := s.frame.History.End() - 1; n >= s.operationStart; n-- {
		subjectsSeen := len(s.firstGraphs) // looking back can add one
		if subjectsSeen != 1 || s.showsDeletionQueue() {
			break
		}

		record := s.frame.History.Record(n)
		beginsStep := record.BeginsPhase && !isFromLeadersISRChange(record)
		if beginsStep {
			s.pressKeys("left")
			s.waitFor("an earlier phase", func() bool { return s.frame.Moment() <= n })
			s.checkBoxPositions(s.captureGraphsAtEachSize())
		}
	}

	const returnToPresent = "."
	s.pressKeys(returnToPresent)
	s.waitFor("the present", func() bool { return s.frame.Past == nil })
}

// A stepLayout has everything that the positions of the panes may depend on.
type stepLayout struct {
	width  int
	graphs graph.Need // which states the graphs include, and so how tall they are
}

// checkPanePositions checks that the panes are where they were at earlier steps with the same layout.
func (s *randomStepper) checkPanePositions() {
	if s.frame.Outdated != nil {
		return // the warning about an outdated step covers the lowest rows
	}
	if s.panePositions == nil {
		s.panePositions = map[stepLayout]string{}
	}

	for _, size := range []terminalSize{{120, 36}, {200, 50}} {
		screen := s.textAt(size)
		layout := stepLayout{width: size.w, graphs: graphsFor(s.shownRequest())}
		got := paneCorners(newRuneGrid(screen))

		want, seen := s.panePositions[layout]
		if !seen {
			s.panePositions[layout] = got
		} else if got != want {
			s.violationf("the panes have moved from %s to %s:\n%s", want, got, screen)
		}
	}
}

// paneCorners lists the coordinates of the corners and junctions in the left border of each column of panes.
func paneCorners(grid runeGrid) string {
	corners := ""
	for y, row := range grid {
		for x := 0; x < len(row); x += graphsColumnWidth {
			if strings.ContainsRune("╭├╰", row[x]) {
				corners += fmt.Sprintf("%d,%d ", x, y)
			}
		}
	}
	return corners
}
