package ui

import (
	"fmt"
	"regexp"
	"strings"

	"kstate/ui/internal/graph"
)

// For TestStepDoesOnlyWhatWasAnnounced, this file reads two panes of the Step view. Writes lists the
// znodes that the next step will change, and Sends lists its requests to brokers:
//
//	set /brokers/topics/orders/partitions/0/state
//	  leader 3 → 1  isr [3,1,2] → [1,2]
//
//	LeaderAndIsr to 1,2
//
// It also checks that the panes do not move between steps.

// announcedPanes is the content of Writes and Sends before a step.
type announcedPanes struct {
	text     string
	znodes   map[string]string // the rows that list the changed fields, by path
	requests map[delivery]int  // the listed requests, with how many of that kind the broker had received so far
}

var (
	writeRow = regexp.MustCompile(`(?m)^ (?:set|create|delete) (/\S+)\n((?:  .*\n)*)`)
	sendRow  = regexp.MustCompile(`(?m)^ (LeaderAndIsr|UpdateMetadata|StopReplica delete=\w+) to ([\d,]+)`)
)

// roomyTerminal is so large that no pane of the Step view is cut.
var roomyTerminal = terminalSize{200, 140}

// textAt returns the screen's text at another size.
func (s *randomStepper) textAt(size terminalSize) string {
	defer s.resize(s.w, s.h)
	s.resize(size.w, size.h)
	return s.text()
}

// readPanes checks the positions of the panes, and returns their content.
func (s *randomStepper) readPanes() announcedPanes {
	s.checkPanePositions()
	panes := announcedPanes{
		text:     secondColumn(s.textAt(roomyTerminal)),
		znodes:   map[string]string{},
		requests: map[delivery]int{},
	}

	for _, match := range writeRow.FindAllStringSubmatch(panes.text, -1) {
		path, fields := match[1], match[2]
		willFail := strings.Contains(fields, "no such znode") || strings.Contains(fields, "refused")
		if !willFail {
			panes.znodes[path] = fields
		}
	}
	for _, match := range sendRow.FindAllStringSubmatch(panes.text, -1) {
		brokers, _ := parseBrokerIDs(match[2])
		for _, id := range brokers {
			d := delivery{request: match[1], broker: id}
			panes.requests[d] = s.received.count(d)
		}
	}
	return panes
}

// secondColumn returns the non-empty rows of the Step view's second column, which has Writes and Sends.
func secondColumn(screen string) string {
	const left, right = graphsColumnWidth + 1, 2*graphsColumnWidth - 1 // inside the borders
	var b strings.Builder
	for _, row := range newRuneGrid(screen) {
		if len(row) <= 2*graphsColumnWidth {
			continue
		}
		if text := string(row[left:right]); strings.TrimSpace(text) != "" {
			b.WriteString(strings.TrimRight(text, " ") + "\n")
		}
	}
	return b.String()
}

// A stepLayout has everything that the positions of the panes may depend on.
type stepLayout struct {
	width  int
	graphs graph.Need
}

// checkPanePositions checks that the panes are where they were at earlier steps with the same layout.
func (s *randomStepper) checkPanePositions() {
	if s.panePositions == nil {
		s.panePositions = map[stepLayout]string{}
	}
	for _, size := range []terminalSize{{120, 36}, {200, 50}} {
		screen := s.textAt(size)
		if s.frame.Outdated != nil {
			continue // the warning about an outdated step covers the lowest rows
		}

		layout := stepLayout{width: size.w, graphs: graphsFor(s.shownRequest())}
		got := paneCorners(newRuneGrid(screen))
		if s.panePositions[layout] == "" {
			s.panePositions[layout] = got
		}
		if want := s.panePositions[layout]; got != want {
			s.violationf("the panes have moved from %s to %s:\n%s", want, got, screen)
		}
	}
}

// paneCorners lists the coordinates of the corners and junctions in the left border of each column.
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
