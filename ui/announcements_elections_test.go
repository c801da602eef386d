package ui

import (
	"regexp"
	"strings"

	"kstate/internal/zk/znodes"
	"kstate/model"
)

// This oracle of TestStepDoesOnlyWhatWasAnnounced checks that, after a step, the screen claims no leader
// that ZooKeeper doesn't have, and does not hide that the write of an election was rejected.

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
