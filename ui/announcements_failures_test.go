package ui

import (
	"cmp"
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

var (
	// The row Last gives the number of failed transitions, or names the partition or replica if there is one.
	lastRowFailures = regexp.MustCompile(`Last ━  Could not move (?:(\d+) \w+|\S+-\d\S*) to `)
	edgeFailures    = regexp.MustCompile(`✗(\d+)`)
)

// checkFailures checks that the graphs show as many failed transitions as the row Last reports.
func (s *randomStepper) checkFailures(captures []graphCapture) {
	for _, capture := range captures {
		match := lastRowFailures.FindStringSubmatch(capture.text)
		if match == nil {
			continue
		}
		want := cmp.Or(match[1], "1")

		got := 0
		for _, label := range edgeFailures.FindAllStringSubmatch(capture.text, -1) {
			n, _ := strconv.Atoi(label[1])
			got += n
		}
		if itoa(got) != want {
			s.violationf("the graph shows %d failed transitions, want %s:\n%s", got, want, capture.text)
		}
	}
}
