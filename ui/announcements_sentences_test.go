package ui

import (
	"slices"
	"strings"

	"kstate/internal/util/text"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/znode"
)

// These oracles of TestStepDoesOnlyWhatWasAnnounced check that a step does nothing that the Step view's
// two sentences about it have omitted. For example:
//
//	Next ═  Elect broker 1 for orders-0 (strategy: offline): leader epoch 0 → 1, ISR 1,2.
//	Effect  Writes to ZooKeeper and notifies brokers 1, 2 and 4.
//
// A takenStep (announcements_step_test.go) has these sentences, the znodes before and after the step, and
// the requests that it sent. The phrases to look for are listed in announcements_phrases_test.go.

// checkSentences compares the sentences with what a step through one phase did.
func (s *randomStepper) checkSentences(step takenStep) {
	s.checkWritesAreAnnounced(step)
	s.checkLeaderChangesAreAnnounced(step)
	s.checkRequestsAreAnnounced(step)

	// If the test has made a write fail, the step may have done less than was announced.
	if !step.sabotage.happened() {
		s.checkElectionWarningWasTrue(step)
		s.checkElectionCount(step)
		s.checkElectionDetails(step)
		s.checkRecipients(step)
	}
}

func (s *randomStepper) checkWritesAreAnnounced(step takenStep) {
	sentences, screen := step.announced.sentences, step.announced.screen
	if bareZnodePhrases.MatchString(sentences) {
		s.violationf("Next says which znode the step writes, but not why:\n%s", screen)
	}

	znodes.Diff(step.before, step.after, func(z model.Znode) {
		ref := znode.ParsePath(z.Path)
		if ref.Topic == "" && ref.Kind != znode.ReassignPartitionsKind {
			return // a broker may have written it
		}

		if !writePhrases.MatchString(sentences) {
			s.violationf("%s has changed, but no write was announced:\n%s", z.Path, screen)
		}
		removesTopic := z.Missing && ref.Kind == znode.TopicKind
		if removesTopic && !strings.HasPrefix(sentences, "Remove znodes for "+ref.Topic) {
			s.violationf("%s is gone, but its removal was not announced:\n%s", z.Path, screen)
		}
	})
}

func (s *randomStepper) checkLeaderChangesAreAnnounced(step takenStep) {
	sentences, screen := step.announced.sentences, step.announced.screen
	for _, change := range step.stateChanges() {
		if change.electsLeader() && !strings.HasPrefix(sentences, "Elect ") {
			s.violationf("%s has a new leader, but no election was announced:\n%s", change.partition, screen)
		}
		if change.after.Leader != change.before.Leader && isrChangePhrases.MatchString(sentences) {
			s.violationf("%s has lost its leader, but only an ISR change was announced:\n%s", change.partition, screen)
		}
		if change.isUnclean() && !strings.Contains(sentences, "NO WAY BACK") {
			s.violationf("an election was unclean, but there was no warning:\n%s", screen)
		}
	}
}

func (s *randomStepper) checkRequestsAreAnnounced(step takenStep) {
	sentences, screen := step.announced.sentences, step.announced.screen
	for _, send := range step.sent {
		if !requestPhrases.MatchString(sentences) {
			s.violationf("a request was not announced: %s:\n%s", send, screen)
		}
		if deletesReplicas(send.Request) && !strings.HasPrefix(sentences, "Ask ") {
			s.violationf("a StopReplica request that deletes was not the headline: %s:\n%s", send, screen)
		}
	}
}

func (s *randomStepper) checkElectionWarningWasTrue(step takenStep) {
	sentences := step.announced.sentences
	warnedOfElection := strings.HasPrefix(sentences, "Elect ") && strings.Contains(sentences, "NO WAY BACK")
	if warnedOfElection && !slices.ContainsFunc(step.stateChanges(), stateZnodeChange.isUnclean) {
		s.violationf("there was a warning, but no election was unclean:\n%s", step.announced.screen)
	}
}

func (s *randomStepper) checkElectionCount(step takenStep) {
	want, ok := parseElectionCount(step.announced.sentences)
	if got := len(step.stateChanges()); ok && got != want {
		s.violationf("the election changed the states of %d partitions, want %d:\n%s", got, want, step.announced.screen)
	}
}

func (s *randomStepper) checkElectionDetails(step takenStep) {
	want, ok := parseSingleElection(step.announced.sentences)
	if !ok {
		return
	}

	var got []announcedElection
	for _, change := range step.stateChanges() {
		got = append(got, announcedElection{
			leader:    text.Itoa(change.after.Leader),
			partition: change.partition.String(),
			oldEpoch:  text.Itoa(change.before.LeaderEpoch),
			newEpoch:  text.Itoa(change.after.LeaderEpoch),
			isr:       model.JoinIDs(change.after.ISR),
		})
	}
	if len(got) != 1 || got[0] != want {
		s.violationf("the election wrote %+v, want only %+v:\n%s", got, want, step.announced.screen)
	}
}

func (s *randomStepper) checkRecipients(step takenStep) {
	want := parseRecipients(step.announced.sentences)
	if len(want) == 0 {
		return
	}

	var got []int32
	for _, send := range step.sent {
		got = append(got, send.Broker)
	}
	slices.Sort(got)
	got = slices.Compact(got)
	if !slices.Equal(got, want) {
		s.violationf("requests went to brokers %v, want %v:\n%s", got, want, step.announced.screen)
	}
}

// A stateZnodeChange is the creation of a partition's state znode, or a change to it.
type stateZnodeChange struct {
	partition     model.TopicPartition
	isCreation    bool
	before, after model.LeaderAndIsr
}

func (e *stepEffects) stateChanges() []stateZnodeChange {
	var changes []stateZnodeChange
	znodes.Diff(e.before, e.after, func(z model.Znode) {
		ref := znode.ParsePath(z.Path)
		if ref.Kind != znode.PartitionStateKind || z.Missing {
			return
		}
		tp := ref.TopicPartition()
		before, existed := partitionStateIn(e.before, tp)
		after, _ := partitionStateIn(e.after, tp)
		changes = append(changes, stateZnodeChange{partition: tp, isCreation: !existed, before: before, after: after})
	})
	return changes
}

func (c stateZnodeChange) electsLeader() bool {
	return c.after.Leader != model.NoLeader && (c.isCreation || c.after.Leader != c.before.Leader)
}

func (c stateZnodeChange) isUnclean() bool {
	return c.after.Leader != model.NoLeader && !c.isCreation && !slices.Contains(c.before.ISR, c.after.Leader)
}
