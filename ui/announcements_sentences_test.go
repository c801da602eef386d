package ui

import (
	"cmp"
	"errors"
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

// checkSentences compares the two rows with the effects of a step of the default size.
func (s *randomStepper) checkSentences(step takenStep) {
	screen := step.warnings.screen
	if announcesBareZnode.MatchString(step.announcement) {
		s.violationf("Next says which znode the step writes, but not why:\n%s", screen)
	}

	changed := step.changedPartitions()
	mismatch := cmp.Or(step.writeMismatch(), step.leaderMismatch(changed), step.requestMismatch())
	if mismatch != nil {
		s.violationf("%v:\n%s", mismatch, screen)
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

// writeMismatch returns an error if a change in ZooKeeper was not announced.
func (e *stepEffects) writeMismatch() error {
	var mismatch error
	znodes.Diff(e.before, e.after, func(z model.Znode) {
		ref := model.ParsePath(z.Path)
		if ref.Topic == "" && ref.Kind != model.ReassignPartitionsZnode {
			return // a broker may have written it
		}

		removesTopic := z.Missing && ref.Kind == model.TopicZnode
		if !announcesWrite.MatchString(e.announcement) {
			mismatch = fmt.Errorf("%s has changed, but no write was announced", z.Path)
		} else if removesTopic && !strings.HasPrefix(e.announcement, "Remove znodes for "+ref.Topic) {
			mismatch = fmt.Errorf("%s is gone, but its removal was not announced", z.Path)
		}
	})
	return mismatch
}

// leaderMismatch returns an error if the leaders of the changed partitions differ from the announcement.
func (e *stepEffects) leaderMismatch(changed []model.TopicPartition) error {
	promisesElection := strings.HasPrefix(e.announcement, "Elect ")
	warnsOfLoss := strings.Contains(e.announcement, "NO WAY BACK")

	wasUnclean := false
	for _, tp := range changed {
		before, existed := partitionStateIn(e.before, tp)
		after, _ := partitionStateIn(e.after, tp)
		hasLeader := after.Leader != model.NoLeader
		leaderChanged := after.Leader != before.Leader
		hasNewLeader := hasLeader && (leaderChanged || !existed)

		if hasNewLeader && !promisesElection {
			return fmt.Errorf("%s has a new leader, but no election was announced", tp)
		}
		if leaderChanged && announcesISRChange.MatchString(e.announcement) {
			return fmt.Errorf("%s has lost its leader, but only an ISR change was announced", tp)
		}
		if existed && hasLeader && !slices.Contains(before.ISR, after.Leader) {
			wasUnclean = true
		}
	}
	if wasUnclean && !warnsOfLoss {
		return errors.New("an election was unclean, but there was no warning")
	}

	if e.writeDisturbed {
		return nil // the step may have done less than was announced
	}
	if promisesElection && warnsOfLoss && !wasUnclean {
		return errors.New("there was a warning, but no election was unclean")
	}
	return e.electionMismatch(changed)
}

// electionMismatch returns an error if the numbers in an announced election differ from ZooKeeper.
func (e *stepEffects) electionMismatch(changed []model.TopicPartition) error {
	if match := announcesElections.FindStringSubmatch(e.announcement); match != nil {
		if wantCount := match[1]; itoa(len(changed)) != wantCount {
			return fmt.Errorf("the election changed the states of %v, want %s partitions", changed, wantCount)
		}
	}

	match := announcesOneElection.FindStringSubmatch(e.announcement)
	if match == nil {
		return nil
	}
	want := announcedElection{leader: match[1], partition: match[2], oldEpoch: match[3], newEpoch: match[4], isr: match[5]}

	tp, _ := model.ParseTopicPartition(want.partition)
	before, _ := partitionStateIn(e.before, tp)
	after, _ := partitionStateIn(e.after, tp)
	got := announcedElection{
		leader:    itoa(after.Leader),
		partition: tp.String(),
		oldEpoch:  itoa(before.LeaderEpoch),
		newEpoch:  itoa(after.LeaderEpoch),
		isr:       model.JoinIDs(after.ISR),
	}
	if got != want {
		return fmt.Errorf("the election wrote %+v, want %+v", got, want)
	}
	if len(changed) != 1 {
		return fmt.Errorf("the election changed %v, want only %s", changed, tp)
	}
	return nil
}

// requestMismatch returns an error if the step's requests to brokers differ from the announcement.
func (e *stepEffects) requestMismatch() error {
	var recipients []int32
	for _, send := range e.sent {
		isAnnounced := announcesRequests.MatchString(e.announcement)
		if deletesReplicas(send.Request) { // this must be the step's headline
			isAnnounced = strings.HasPrefix(e.announcement, "Ask ")
		}
		if !isAnnounced {
			return fmt.Errorf("a request was not announced: %s", send)
		}
		recipients = append(recipients, send.Broker)
	}
	slices.Sort(recipients)
	recipients = slices.Compact(recipients)

	match := announcesRecipients.FindStringSubmatch(e.announcement)
	if match == nil || e.writeDisturbed {
		return nil
	}
	var want []int32
	for _, digits := range digitsRegexp.FindAllString(match[1], -1) {
		id, _ := strconv.Atoi(digits)
		want = append(want, int32(id))
	}
	if !slices.Equal(recipients, want) {
		return fmt.Errorf("requests went to brokers %v, want %v", recipients, want)
	}
	return nil
}
