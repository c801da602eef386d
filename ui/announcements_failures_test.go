package ui

import (
	"regexp"
	"strconv"
	"strings"

	"kstate/model"
	"kstate/model/command"
)

// This part of TestStepDoesOnlyWhatWasAnnounced makes some of the controller's writes to state znodes
// fail, and checks that the Step view then reports the failures. The view's row Last describes the step
// that was just taken, and its state graphs have an edge for each kind of transition.

// A writeSabotage is how the test has made one of a step's writes fail. It is zero if the test has not.
type writeSabotage struct {
	conflicts    bool   // a write gets BADVERSION, and the controller has to retry
	rejectedPath string // the write to this znode gets NOAUTH
}

func (w writeSabotage) happened() bool { return w != writeSabotage{} }

// maybeSabotageWrite sometimes arranges for one write of the next step to fail. The sentences are the
// screen's description of that step.
func (s *randomStepper) maybeSabotageWrite(sentences string) writeSabotage {
	call, ok := s.frame.PendingStep.(*model.Call)
	if !ok || call.Purpose != "update_state" {
		return writeSabotage{}
	}

	isRetry := strings.Contains(sentences, "retry") // as in "Take 4 replicas offline, retrying the write"
	mayConflict := !isRetry && !s.alwaysRejectWrite
	if mayConflict && onceIn(s.random, 4) {
		s.bumpVersion(pickOne(s.random, call.Ops).Path)
		return writeSabotage{conflicts: true}
	}

	phase := s.narrator().NextPhase()
	mayReject := phase.Election != nil || phase.HasTransitions()
	if mayReject && (s.alwaysRejectWrite || onceIn(s.random, 3)) {
		path := pickOne(s.random, call.Ops).Path
		s.rejectNextWrite(path)
		return writeSabotage{rejectedPath: path}
	}
	return writeSabotage{}
}

// bumpVersion rewrites a znode with the data that it already has.
func (s *randomStepper) bumpVersion(path string) {
	data, _, _ := s.store().Get(path)
	s.tryCommand(command.WriteZnode{Path: path, Data: data})
}

// rejectNextWrite makes the controller's next write to path fail with NOAUTH.
func (s *randomStepper) rejectNextWrite(path string) {
	s.tryCommand(command.InjectFault{Fault: command.Fault{
		Match:  command.FaultMatch{At: command.AtOp, Op: command.AnyWrite, Path: command.Pattern(path), Nth: 1},
		Effect: command.FaultEffect{Kind: command.AnswerCode, Code: model.CodeNoAuth},
	}})
}

// checkConflictIsReported checks the current screen if step was an election whose write got BADVERSION.
func (s *randomStepper) checkConflictIsReported(step takenStep) {
	_, wasElection := parseSingleElection(step.announced.sentences)
	if wasElection && step.sabotage.conflicts {
		checkContains(s.t, "after a conflict", s.text(), "Could not write", "on retry")
	}
}

// checkFailures checks that the graphs show as many failed transitions as the row Last reports, if it does.
func (s *randomStepper) checkFailures(captures []graphCapture) {
	for _, capture := range captures {
		want, ok := lastFailuresToShow(capture)
		if !ok {
			continue
		}

		// The next step's failures may be labelled too. Those without an edge share one place with the last step's.
		got := failuresOnEdges(capture.text)
		if got != want && got != want+capture.nextFailures {
			s.violationf("the graph shows %d failed transitions, want %d:\n%s", got, want, capture.text)
		}
	}
}

var (
	// Last ━  Could not move orders-0@1 to Offline
	oneFailedTransition = regexp.MustCompile(`Last ━  Could not move (\S+)-\d\S* to `)
	// Last ━  Could not move 6 replicas to Offline
	severalFailedTransitions = regexp.MustCompile(`Last ━  Could not move (\d+) \w+ to `)
	// Either of those, but not for partitions.
	failedReplicas = regexp.MustCompile(`Last ━  Could not move (\S+@\d+|\d+ replicas) to `)
	// An edge with six failed transitions has the label ✗6.
	edgeFailureLabel = regexp.MustCompile(`✗(\d+)`)
)

// lastFailuresToShow returns how many of the failed transitions in the row Last belong in the graphs. It
// returns false if the row reports none.
func lastFailuresToShow(capture graphCapture) (count int, ok bool) {
	if failedReplicas.MatchString(capture.text) && !capture.hasReplicas {
		return 0, true
	}

	if match := oneFailedTransition.FindStringSubmatch(capture.text); match != nil {
		showsOtherTopic := capture.topic != "" && capture.topic != match[1]
		if showsOtherTopic {
			return 0, true
		}
		return 1, true
	}
	if match := severalFailedTransitions.FindStringSubmatch(capture.text); match != nil {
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
