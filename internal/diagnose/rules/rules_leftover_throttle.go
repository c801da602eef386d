package rules

import (
	"fmt"
	"slices"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// A reassignment can be throttled, and the throttle stays in the topic's config until somebody removes
// it. If it is forgotten, it slows down every follower that later has to catch up.

var leftoverThrottleRule = Rule{
	Kind:              LeftoverThrottle,
	Severity:          finding.SeverityWarning,
	Needs:             state.Znodes | state.ZooKeeperMode,
	Description:       "a topic's replication is throttled, but it is not being reassigned",
	Summary:           "%d topics are throttled without being reassigned",
	SummaryInProgress: "%d topics will stay throttled until the others have moved",
	CheckTopic:        findLeftoverThrottle,
	RootCauseID:       leftoverThrottleCauseID,
	Explain:           explainLeftoverThrottle,
	Remedies:          []Proposer{onePlanPerFinding((*remedyPlanner).removeLeftoverThrottle)},
}

func findLeftoverThrottle(pass *checkPass, t *model.Topic) {
	if t.Reassigning > 0 || !pass.HasThrottle(t.Name) {
		return
	}

	if pass.awaitsRestOfBatch(t) {
		pass.report(finding.Finding{
			Topic:      t.Name,
			Severity:   finding.SeverityInfo,
			InProgress: true,
			Text:       fmt.Sprintf("%s will stay throttled until the other topics have moved", t.Name),
		})
		return
	}
	pass.reportf(finding.Finding{Topic: t.Name},
		"replication for %s is throttled, although it is not being reassigned", t.Name)
}

// sameBatchWindow bounds the time between the throttles of the topics in one batch of
// reassignments. They are set in a single request.
const sameBatchWindow = 10 * time.Second

// awaitsRestOfBatch reports whether t's throttle is probably just waiting for other reassignments in
// the same batch to finish. It returns true if t was throttled at the same time as a topic that is
// still being reassigned, and t has no under-replicated partitions.
// Kafka: ReassignPartitionsCommand.verifyAssignment removes throttles only after all reassignments
// have finished.
func (pass *checkPass) awaitsRestOfBatch(t *model.Topic) bool {
	for _, p := range t.Partitions() {
		if p.IsUnderReplicated() {
			return false
		}
	}

	throttledAt := pass.topicConfigWrittenAt(t.Name) // in Unix milliseconds
	if throttledAt <= 0 {
		return false // the time is unknown
	}

	// Search the sorted times at which the running reassignments were throttled for one in the window.
	earliest := throttledAt - sameBatchWindow.Milliseconds()
	latest := throttledAt + sameBatchWindow.Milliseconds()
	times := pass.throttleWriteTimes()
	i, _ := slices.BinarySearch(times, earliest)
	return i < len(times) && times[i] <= latest
}

func explainLeftoverThrottle(e *explanationBuilder, f *finding.Finding, cause *finding.Cause) {
	cause.Evidence = []finding.Evidence{e.znodeEvidence(znode.TopicConfigPath(f.Topic))}
}

// leftoverThrottleCauseID returns the ID by which other findings name the throttle in f as their cause.
// It returns "" for a throttle that is just waiting for the rest of its batch, which is never blamed.
func leftoverThrottleCauseID(f *finding.Finding) string {
	if f.InProgress {
		return ""
	}
	return topicThrottleCauseID(f.Topic)
}

// topicThrottleCauseID returns the ID of a topic's replication throttle, for use in Finding.Because.
func topicThrottleCauseID(topic string) string { return "throttle:" + topic }
