package ui

import (
	"regexp"
	"strconv"
	"strings"

	"kstate/model"
)

// This part of TestStepDoesOnlyWhatWasAnnounced makes some of the controller's writes fail, and checks
// that the state graphs then count the failures.

// maybeCauseConflict sometimes rewrites a state znode that the next step is about to write, so that the
// controller gets BADVERSION and has to retry. It reports whether it did.
func (s *randomStepper) maybeCauseConflict(announcement string) bool {
	call := s.nextStateWrite()
	isRetry := strings.Contains(announcement, "retry")
	canConflict := call != nil && !isRetry && s.disturbsWrites()
	if !canConflict || !onceIn(s.random, 4) {
		return false
	}

	path := pickOne(s.random, call.Ops).Path
	data, _, _ := s.store().Get(path)
	s.tryCommand(model.WriteZnode{Path: path, Data: data})
	return true
}

// nextStateWrite returns the next step if it writes the states of partitions, or else nil.
func (s *randomStepper) nextStateWrite() *model.Call {
	call, ok := s.frame.At.(*model.Call)
	if !ok || call.Purpose != "update_state" {
		return nil
	}
	return call
}

// disturbsWrites reports whether writes fail at random. They don't while the oracles are being tested.
func (s *randomStepper) disturbsWrites() bool { return s.onStep == nil }

// maybeRejectWrite sometimes makes ZooKeeper reject the next step's write of one state znode. It returns
// the path of that znode, or "".
func (s *randomStepper) maybeRejectWrite() string {
	call := s.nextStateWrite()
	phase := s.narrator().NextPhase()
	changesStates := phase.Election != nil || phase.HasTransitions()
	if call == nil || !changesStates || !s.choosesToRejectWrite() {
		return ""
	}

	path := pickOne(s.random, call.Ops).Path
	s.rejectNextWrite(path)
	return path
}

func (s *randomStepper) choosesToRejectWrite() bool {
	if s.alwaysRejectWrite {
		return true
	}
	return s.disturbsWrites() && onceIn(s.random, 3)
}

// rejectNextWrite makes the controller's next write to path fail with NOAUTH.
func (s *randomStepper) rejectNextWrite(path string) {
	s.tryCommand(model.InjectFault{Fault: model.Fault{
		Match:  model.FaultMatch{At: model.AtOp, Op: model.AnyWrite, Path: model.Pattern(path), Nth: 1},
		Effect: model.FaultEffect{Kind: model.AnswerCode, Code: model.CodeNoAuth},
	}})
}

// checkFailures checks that the graphs show as many failed transitions as the row Last reports, if it does.
func (s *randomStepper) checkFailures(captures []graphCapture) {
	for _, capture := range captures {
		want, ok := failuresInLastRow(capture.text)
		if !ok {
			continue
		}
		if got := failuresOnEdges(capture.text); got != want {
			s.violationf("the graph shows %d failed transitions, want %d:\n%s", got, want, capture.text)
		}
	}
}

var (
	// Last ━  Could not move orders-0@1 to Offline
	oneFailedTransition = regexp.MustCompile(`Last ━  Could not move \S+-\d\S* to `)
	// Last ━  Could not move 6 replicas to Offline
	severalFailedTransitions = regexp.MustCompile(`Last ━  Could not move (\d+) \w+ to `)
	// An edge with six failed transitions has the label ✗6.
	edgeFailureLabel = regexp.MustCompile(`✗(\d+)`)
)

func failuresInLastRow(screen string) (count int, ok bool) {
	if oneFailedTransition.MatchString(screen) {
		return 1, true
	}
	if match := severalFailedTransitions.FindStringSubmatch(screen); match != nil {
		count, _ = strconv.Atoi(match[1])
		return count, true
	}
	return 0, false
}

func failuresOnEdges(screen string) int {
	total := 0
	for _, label := range edgeFailureLabel.FindAllStringSubmatch(screen, -1) {
		n, _ := strconv.Atoi(label[1])
		total += n
	}
	return total
}
