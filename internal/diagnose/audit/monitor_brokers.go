package audit

import (
	"math"
	"slices"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/leaders"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file computes the fields about brokers and their logs in finding.Attention, the result that a
// Monitor gives to the dashboard.

// brokerReports summarizes each broker's responses for finding.Attention.Brokers. It returns nil if
// the brokers weren't queried.
func brokerReports(c *state.Cluster, stopped []int32) map[int32]finding.BrokerReport {
	if !c.BrokerAnswers().Asked() {
		return nil
	}

	reports := map[int32]finding.BrokerReport{}
	for id := range c.BrokerAnswers().Brokers {
		answer := c.Answer(id)
		if answer == nil {
			continue // the broker has stopped or restarted since it was queried
		}

		report := finding.BrokerReport{
			Answers:  string(answer.Contact),
			Stopped:  slices.Contains(stopped, id),
			Unfit:    c.MayLead(id).Objection(),
			UnfitFor: map[model.TopicPartition]string{},
		}
		switch {
		case c.IsStale(id):
			report.Answers = "stale"
		case answer.DeniesAll():
			report.Answers = "denied"
		case answer.Contact == state.Answered:
			report.Answers = "yes"
		}
		for _, dir := range answer.Dirs {
			report.Disks = append(report.Disks, finding.Disk{Failed: dir.Failed, Total: dir.Total, Usable: dir.Usable})
		}
		reports[id] = report
	}

	// A broker that can lead in general may still be unable to lead particular partitions.
	for replica, why := range c.UnfitReplicas() {
		reports[replica.Broker].UnfitFor[replica.TopicPartition] = why
	}
	return reports
}

// topicSizes returns the known topic sizes for finding.Attention.Sizes, or nil if the brokers weren't queried.
func topicSizes(c *state.Cluster) map[string]finding.TopicSize {
	if !c.BrokerAnswers().Asked() {
		return nil
	}

	sizes := map[string]finding.TopicSize{}
	for t := range c.View().Topics() {
		if size, known := c.TopicSize(t.Name); known {
			sizes[t.Name] = size
		}
	}
	return sizes
}

// flappingReplicas returns the replicas of online partitions that are flapping or are on a flapping
// broker, for finding.Attention.Flapping.
func flappingReplicas(c *state.Cluster) map[model.Replica]bool {
	flaps := c.Flaps()
	if len(flaps.Registrations)+len(flaps.ISRExits) == 0 {
		return nil
	}

	flapping := map[model.Replica]bool{}
	for t := range c.View().Topics() {
		for n, p := range t.Partitions() {
			for _, id := range p.Assignment.Replicas {
				r := model.Replica{TopicPartition: model.TP(t.Name, n), Broker: id}
				if p.IsOnline() && flaps.Registrations[id]+flaps.ISRExits[r] > 0 {
					flapping[r] = true
				}
			}
		}
	}
	return flapping
}

// describeGaps describes what information the brokers didn't provide and why, for finding.Attention.Gaps.
func describeGaps(answers state.BrokerAnswers) []string {
	if why := answers.Unasked(); why != "" {
		return append(answers.NotKnown(), why)
	}
	return answers.NotKnown()
}

// drainedBrokers returns the brokers that kstate has drained and not yet restored, for
// finding.Attention.Drained. A drain moves leadership off a broker by reordering replicas, and saves
// the previous order. The saved order may be nil.
func drainedBrokers(snap *state.Snapshot, v *model.View, order *command.SavedOrder) map[int32]finding.Drain {
	drains := leaders.Drains(v, order)
	if drains == nil {
		return nil
	}
	soleInSync := countSoleInSync(v)
	unelected := leaders.AwaitingElection(v)
	restoreFirst := leaders.ToRestore(v, order)

	drained := map[int32]finding.Drain{}
	for _, drain := range drains {
		// The drain rewrote its topics' znodes, so the oldest of those tells when it began.
		sinceMillis := int64(math.MaxInt64)
		for _, topic := range drain.Topics {
			sinceMillis = min(sinceMillis, snap.Znodes.Znode(znode.TopicPath(topic)).Stat.Mtime)
		}

		laterChange := ""
		if drain.Order != restoreFirst {
			laterChange = restoreFirst.What
		}

		// The drains are listed newest first, and a broker's newest drain is the one to show.
		for _, id := range drain.Brokers {
			if _, seen := drained[id]; !seen {
				drained[id] = finding.Drain{
					Since:       time.UnixMilli(sinceMillis),
					Sole:        soleInSync[id],
					Unelected:   unelected[id],
					Unreordered: drain.Unreordered[id],
					Later:       laterChange,
				}
			}
		}
	}
	return drained
}

// countSoleInSync counts, for each broker, the partitions that it leads with no follower in sync.
// It skips topics that are queued for deletion.
func countSoleInSync(v *model.View) map[int32]int {
	counts := map[int32]int{}
	for t := range v.Topics() {
		for _, p := range t.Partitions() {
			if p.IsOnline() && len(p.ISR()) == 1 && !v.IsQueued(t.Name) {
				counts[p.Leader()]++
			}
		}
	}
	return counts
}
