package ui

import (
	"regexp"
	"strings"
	"unicode/utf8"

	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/znode"
)

// These oracles of TestStepDoesOnlyWhatWasAnnounced check that, after a step, the screen claims no leader
// that ZooKeeper doesn't have, and does not hide that the write of an election was rejected.
//
// They read the grid of replicas, which has a row for each partition and a column for each broker:
//
//	├─ By broker ── broker 1 ─────── broker 2 ──────
//	│ orders-0      ● new leader     ◇ former leader
//	│ orders-1      ► next leader    ● leader

const (
	newLeaderCell  = "● new leader"  // the election has been written to ZooKeeper
	nextLeaderCell = "► next leader" // it has yet to be written
	failedCell     = "! failed"
)

var (
	gridHeader       = regexp.MustCompile(`(?m)^├─ By broker .*$`)
	gridColumnTitle  = regexp.MustCompile(`broker (\d+)`)
	gridPartitionRow = regexp.MustCompile(`(?m)^│ (\S+-\d+) [^│]*`) // captures the partition
	pausedStatusRow  = regexp.MustCompile(`(?m)^ PAUSED .*$`)
)

// shownElections is the screen after a step, with what is needed to judge its claims about leaders.
type shownElections struct {
	screen                 string
	rejectedPath           string // the state znode whose write has just been rejected, if any
	endedRequestedElection bool   // if so, the status row reports the result
}

func (s *randomStepper) readElections(rejectedPath string) shownElections {
	isIdle := s.frame.PendingStep == nil
	return shownElections{
		screen:                 s.textAt(roomyTerminal),
		rejectedPath:           rejectedPath,
		endedRequestedElection: isIdle && s.showsRequestedElection(),
	}
}

// showsRequestedElection reports whether the Step view is about a plain election that the operator asked for.
func (s *randomStepper) showsRequestedElection() bool {
	job := s.shownJob()
	if job == nil || job.Cause == nil {
		return false
	}
	if job.IsLeaderChange {
		return false // a plan that moves leaders, in which an election is only one part
	}
	return job.Cause.State() == model.StateManualLeaderBalance
}

// checkElections compares the screen with the znodes in tree.
func (s *randomStepper) checkElections(shown shownElections, tree *znodes.Tree) {
	s.checkNewLeadersAreStored(shown.screen, tree)

	if shown.rejectedPath == "" {
		return
	}
	rejected := znode.ParsePath(shown.rejectedPath).TopicPartition()
	s.checkGridAdmitsRejection(shown.screen, rejected, tree)
	if shown.endedRequestedElection {
		s.checkStatusAdmitsRejection(shown.screen, rejected)
	}
}

// checkNewLeadersAreStored checks that ZooKeeper has no other leader where the grid shows a new one.
func (s *randomStepper) checkNewLeadersAreStored(screen string, tree *znodes.Tree) {
	for _, row := range readReplicaGrid(screen) {
		stored, _ := partitionStateIn(tree, row.partition)
		shownLeader, ok := row.brokerWith(newLeaderCell)
		if ok && stored.Leader != model.NoLeader && stored.Leader != shownLeader {
			s.violationf("the grid has broker %d as the new leader of %s, want %d:\n%s",
				shownLeader, row.partition, stored.Leader, screen)
		}
	}
}

// checkGridAdmitsRejection checks that the grid shows no election for a partition whose write was rejected.
func (s *randomStepper) checkGridAdmitsRejection(screen string, rejected model.TopicPartition, tree *znodes.Tree) {
	stored, _ := partitionStateIn(tree, rejected)
	for _, row := range readReplicaGrid(screen) {
		if row.partition != rejected {
			continue
		}

		// A reassignment elects a leader and then shrinks the ISR. If only that second write is rejected,
		// the grid rightly shows both the new leader and a failed replica.
		shownLeader, hasNewLeader := row.brokerWith(newLeaderCell)
		if hasNewLeader && shownLeader == stored.Leader && row.has(failedCell) {
			continue
		}

		if hasNewLeader || row.has(nextLeaderCell) {
			s.violationf("the grid hides the rejection of %s:\n%s", rejected, screen)
		}
	}
}

func (s *randomStepper) checkStatusAdmitsRejection(screen string, rejected model.TopicPartition) {
	if status := pausedStatusRow.FindString(screen); !strings.Contains(status, "failed for "+rejected.String()) {
		s.violationf("the status row hides the rejection of %s:\n%s", rejected, screen)
	}
}

// A replicaGridRow is one partition's row of the grid.
type replicaGridRow struct {
	partition    model.TopicPartition
	text, header string
}

func readReplicaGrid(screen string) []replicaGridRow {
	header := gridHeader.FindString(screen)
	var rows []replicaGridRow
	for _, match := range gridPartitionRow.FindAllStringSubmatch(screen, -1) {
		tp, _ := model.ParseTopicPartition(match[1])
		rows = append(rows, replicaGridRow{partition: tp, text: match[0], header: header})
	}
	return rows
}

func (r replicaGridRow) has(cell string) bool { return strings.Contains(r.text, cell) }

// brokerWith returns the broker whose column has the given cell. A cell starts right below its column's title.
func (r replicaGridRow) brokerWith(cell string) (broker int32, ok bool) {
	leftOfCell, _, found := strings.Cut(r.text, cell)
	if !found {
		return 0, false
	}
	x := utf8.RuneCountInString(leftOfCell)
	titlesFromX := string([]rune(r.header)[x:])
	title := gridColumnTitle.FindStringSubmatch(titlesFromX)
	return znode.ParseID(title[1])
}
