package ui

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/zk/znodes"
	"kstate/model"
)

// These oracles of TestStepDoesOnlyWhatWasAnnounced read the two rows in which the Step view describes
// the next step in words. Next says what the controller will do, such as "Elect broker 1 for orders-0",
// and Effect says what follows, such as "Writes to ZooKeeper". A step must do nothing that they omit.

// nextRowsPattern matches the two rows. Effect may be missing.
var nextRowsPattern = regexp.MustCompile(`(?m)^ Next ═  ([^│\n]*)[^\n]*\n(?: Effect +([^│\n]*))?`)

// The wordings by which the rows announce something. announcements_planted_test.go guards against
// rewording that would switch off an oracle.
var (
	announcesWrite = regexp.MustCompile(`^Remove znodes|Writes to ZooKeeper|Fails to write to ZooKeeper|` +
		`(Writes|Deletes) \d+ |(leader|leader epoch|ISRs?) in ZooKeeper|NO WAY BACK +Records`)
	announcesISRChange = regexp.MustCompile(`Updates the ISR|Bumps the leader epoch|from \d+ ISRs?`)
	announcesRequests  = regexp.MustCompile(`^(Tell|Ask) |[Nn]otifie[sd]|[Ss]tops replicas|brokers (to|will) delete|Sends `)

	// This captures the leader, the partition, the old and new leader epoch, and the ISR.
	announcesOneElection = regexp.MustCompile(`^Elect broker (\d+) for (\S+) \(.*: leader epoch (\d+) → (\d+), ISR ([\d,]+)\.`)
	// This captures the number of partitions.
	announcesElections = regexp.MustCompile(`^Elect (?:leaders|a leader) for (\d+) partition`)
	// This captures a list such as "1, 2 and 3".
	announcesRecipients = regexp.MustCompile(`[Nn]otifies brokers? (\d+(?:(?:, | and )\d+)*)`)

	// Only a step of a single call may be described by the znode that it writes.
	announcesBareZnode = regexp.MustCompile(`^(Write|Create|Delete) (/|the state|the assignment)`)
)

// nextAndEffectRows returns the text of the two rows on a screen.
func (s *randomStepper) nextAndEffectRows(screen string) (next, effect string) {
	match := nextRowsPattern.FindStringSubmatch(screen)
	if match == nil {
		s.t.Fatalf("the screen has no row Next:\n%s", screen)
	}
	return match[1], match[2]
}

// checkSentences compares the two rows with the effects of a step of the default size.
func (s *randomStepper) checkSentences(step takenStep) {
	screen := step.warnings.screen
	if announcesBareZnode.MatchString(step.announcement) {
		s.violationf("Next says which znode the step writes, but not why:\n%s", screen)
	}

	changed := step.changedPartitions()
	mismatch := cmp.Or(step.writeMismatch(), step.leaderMismatch(changed), step.requestMismatch())
	if mismatch != "" {
		s.violationf("%s:\n%s", mismatch, screen)
	}
}

// changedPartitions returns the partitions whose state znodes the step has created or changed.
func (e *stepEffects) changedPartitions() []model.TopicPartition {
	var partitions []model.TopicPartition
	znodes.Diff(e.before, e.after, func(z model.Znode) {
		if ref := model.ParsePath(z.Path); ref.Kind == model.PartitionStateZnode && !z.Missing {
			partitions = append(partitions, ref.TopicPartition())
		}
	})
	return partitions
}

// writeMismatch describes a change in ZooKeeper that was not announced, or returns "".
func (e *stepEffects) writeMismatch() string {
	mismatch := ""
	znodes.Diff(e.before, e.after, func(z model.Znode) {
		ref := model.ParsePath(z.Path)
		if ref.Topic == "" && ref.Kind != model.ReassignPartitionsZnode {
			return // a broker may have written it
		}

		removesTopic := z.Missing && ref.Kind == model.TopicZnode
		if !announcesWrite.MatchString(e.announcement) {
			mismatch = z.Path + " has changed, but no write was announced"
		} else if removesTopic && !strings.HasPrefix(e.announcement, "Remove znodes for "+ref.Topic) {
			mismatch = z.Path + " is gone, but its removal was not announced"
		}
	})
	return mismatch
}

// leaderMismatch describes how the leaders of the changed partitions differ from the announcement, or returns "".
func (e *stepEffects) leaderMismatch(changed []model.TopicPartition) string {
	announcedElection := strings.HasPrefix(e.announcement, "Elect ")
	announcedLoss := strings.Contains(e.announcement, "NO WAY BACK")

	wasUnclean := false
	for _, tp := range changed {
		before, existed := partitionStateIn(e.before, tp)
		after, _ := partitionStateIn(e.after, tp)
		hasLeader := after.Leader != model.NoLeader
		leaderChanged := after.Leader != before.Leader

		if hasLeader && (leaderChanged || !existed) && !announcedElection {
			return tp.String() + " has a new leader, but no election was announced"
		}
		if leaderChanged && announcesISRChange.MatchString(e.announcement) {
			return tp.String() + " has lost its leader, but only an ISR change was announced"
		}
		if existed && hasLeader && !slices.Contains(before.ISR, after.Leader) {
			wasUnclean = true
		}
	}
	if wasUnclean && !announcedLoss {
		return "an election was unclean, but there was no warning"
	}

	if e.writeDisturbed {
		return "" // the step may have done less than was announced
	}
	if announcedElection && announcedLoss && !wasUnclean {
		return "there was a warning, but no election was unclean"
	}
	return e.electionMismatch(changed)
}

// electionMismatch describes how the numbers in an announced election differ from ZooKeeper, or returns "".
func (e *stepEffects) electionMismatch(changed []model.TopicPartition) string {
	if match := announcesElections.FindStringSubmatch(e.announcement); match != nil && match[1] != itoa(len(changed)) {
		return fmt.Sprintf("the election changed the states of %v, want %s partitions", changed, match[1])
	}

	match := announcesOneElection.FindStringSubmatch(e.announcement)
	if match == nil {
		return ""
	}
	tp, _ := model.ParseTopicPartition(match[2])
	before, _ := partitionStateIn(e.before, tp)
	after, _ := partitionStateIn(e.after, tp)
	got := []string{
		itoa(after.Leader), tp.String(),
		itoa(before.LeaderEpoch), itoa(after.LeaderEpoch),
		model.JoinIDs(after.ISR),
	}
	want := match[1:]
	if !slices.Equal(got, want) || len(changed) != 1 {
		return fmt.Sprintf("the election wrote %v and changed %v, want %v and only that partition", got, changed, want)
	}
	return ""
}

// requestMismatch describes how the step's requests to brokers differ from the announcement, or returns "".
func (e *stepEffects) requestMismatch() string {
	var recipients []int32
	for _, send := range e.sent {
		isAnnounced := announcesRequests.MatchString(e.announcement)
		if deletesReplicas(send.Request) { // this must be the step's headline
			isAnnounced = strings.HasPrefix(e.announcement, "Ask ")
		}
		if !isAnnounced {
			return "a request was not announced: " + send.String()
		}
		recipients = append(recipients, send.Broker)
	}
	slices.Sort(recipients)
	recipients = slices.Compact(recipients)

	match := announcesRecipients.FindStringSubmatch(e.announcement)
	if match == nil || e.writeDisturbed {
		return ""
	}
	var want []int32
	for _, digits := range digitsRegexp.FindAllString(match[1], -1) {
		id, _ := strconv.Atoi(digits)
		want = append(want, int32(id))
	}
	if !slices.Equal(recipients, want) {
		return fmt.Sprintf("requests went to brokers %v, want %v", recipients, want)
	}
	return ""
}
