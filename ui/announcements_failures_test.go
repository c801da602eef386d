package ui

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"

	"kstate/internal/zk/znodes"
	"kstate/model"
)

// This part of TestStepDoesOnlyWhatWasAnnounced makes some of the controller's writes fail. Its oracles
// check that the Step view then shows the failure, and claims no leader that ZooKeeper doesn't have.

// maybeCauseConflict sometimes rewrites a state znode that the next step is about to write, so that the
// controller gets BADVERSION and has to retry. It reports whether it did.
func (s *randomStepper) maybeCauseConflict(announcement string) bool {
	call := s.nextStateWrite()
	isRetry := strings.Contains(announcement, "retry")
	if call == nil || isRetry || !s.disturbsWrites() || s.random.IntN(4) > 0 {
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
	if call == nil || (phase.Election == nil && !phase.HasTransitions()) {
		return ""
	}
	reject := s.alwaysRejectWrite || (s.disturbsWrites() && s.random.IntN(3) == 0)
	if !reject {
		return ""
	}

	path := pickOne(s.random, call.Ops).Path
	s.rejectNextWrite(path)
	return path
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

// shownElections is what the screen says about leaders after a step.
type shownElections struct {
	screen       string
	rejectedPath string // the state znode whose write has just been rejected, or ""
	isResult     bool   // the step has ended an election that the operator asked for
}

func (s *randomStepper) readElections(rejectedPath string) shownElections {
	request := s.shownRequest()
	isOperatorsElection := request != nil && request.Cause != nil && !request.IsLeaderChange &&
		request.Cause.State() == model.StateManualLeaderBalance
	return shownElections{
		screen:       s.textAt(roomyTerminal),
		rejectedPath: rejectedPath,
		isResult:     isOperatorsElection && s.frame.At == nil,
	}
}

// checkElections compares the grid of replicas and the status row with ZooKeeper.
func (s *randomStepper) checkElections(shown shownElections, tree *znodes.Tree) {
	for _, claim := range gridLeaderClaims(shown.screen) {
		tp := claim.partition
		state, _ := partitionStateIn(tree, tp)
		isLeader := itoa(state.Leader) == claim.broker
		wasRejected := model.TopicPartitionStatePath(tp) == shown.rejectedPath

		// A reassignment elects a leader and then shrinks the ISR. If only that second write is rejected,
		// the grid rightly shows both the new leader and a failed replica.
		failedAfterElection := claim.isElected && isLeader && gridShowsFailure(shown.screen, tp)

		switch {
		case wasRejected && !failedAfterElection:
			s.violationf("the grid hides the rejection of %s:\n%s", tp, shown.screen)
		case claim.isElected && !isLeader && state.Leader != model.NoLeader:
			s.violationf("the grid has broker %s as the new leader of %s, want %d:\n%s",
				claim.broker, tp, state.Leader, shown.screen)
		}
	}

	if shown.rejectedPath != "" && shown.isResult {
		tp := model.ParsePath(shown.rejectedPath).TopicPartition()
		if !strings.Contains(pausedStatusRow.FindString(shown.screen), "failed for "+tp.String()) {
			s.violationf("the status row hides the rejection of %s:\n%s", tp, shown.screen)
		}
	}
}

// The grid has a row for each partition and a column for each broker:
//
//	├─ By broker ── broker 1 ─────── broker 2 ──────
//	│ orders-0      ● new leader     ◇ former leader
//	│ orders-1      ► next leader    ● leader
var (
	gridHeader      = regexp.MustCompile(`(?m)^├─ By broker .*$`)
	gridColumnTitle = regexp.MustCompile(`broker (\d+)`)
	gridLeaderCell  = regexp.MustCompile(`(?m)^│ (\S+-\d+) [^│]*?(● new|► next) leader`)
	pausedStatusRow = regexp.MustCompile(`(?m)^ PAUSED .*$`)
)

// A leaderClaim is a cell of the grid that shows a broker as a partition's new or next leader.
type leaderClaim struct {
	partition model.TopicPartition
	broker    string
	isElected bool // new, rather than next
}

func gridLeaderClaims(screen string) []leaderClaim {
	header := []rune(gridHeader.FindString(screen))
	var claims []leaderClaim
	for _, match := range gridLeaderCell.FindAllStringSubmatch(screen, -1) {
		rowThroughCell, partition, marker := match[0], match[1], match[2]
		tp, _ := model.ParseTopicPartition(partition)
		column := len([]rune(rowThroughCell)) - len([]rune(marker+" leader"))
		broker := gridColumnTitle.FindStringSubmatch(string(header[column:]))[1]
		claims = append(claims, leaderClaim{partition: tp, broker: broker, isElected: marker == "● new"})
	}
	return claims
}

// gridShowsFailure reports whether the grid marks a replica of tp as failed.
func gridShowsFailure(screen string, tp model.TopicPartition) bool {
	return regexp.MustCompile(`(?m)^│ ` + regexp.QuoteMeta(tp.String()) + ` [^│]*! failed`).MatchString(screen)
}
