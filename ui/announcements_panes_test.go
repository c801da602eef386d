package ui

import (
	"regexp"
	"strings"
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
	original := terminalSize{s.w, s.h}
	s.resize(size.w, size.h)
	text := s.text()
	s.resize(original.w, original.h)
	return text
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

// secondColumn returns the non-empty rows of the second column, without its side borders.
func secondColumn(screen string) string {
	const (
		leftBorder  = graphsColumnWidth
		rightBorder = leftBorder + graphsColumnWidth - 1
	)
	var b strings.Builder
	for _, row := range newRuneGrid(screen) {
		if len(row) <= rightBorder+1 {
			continue // a row above or below the columns
		}
		if text := strings.TrimRight(string(row[leftBorder+1:rightBorder]), " "); text != "" {
			b.WriteString(text + "\n")
		}
	}
	return b.String()
}
