package audit

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// brokerReports summarizes each broker's responses for model.Attention.Brokers. It returns nil if
// the brokers weren't queried.
func brokerReports(c *state.Cluster, stopped []int32) map[int32]model.BrokerReport {
	if !c.BrokerAnswers().Asked() {
		return nil
	}
	reports := map[int32]model.BrokerReport{}
	for id := range c.BrokerAnswers().Brokers {
		b := c.Answer(id)
		if b == nil {
			continue
		}
		r := model.BrokerReport{Answers: string(b.Contact), Unfit: c.MayLead(id).Objection(), UnfitFor: map[model.TopicPartition]string{}}
		switch {
		case c.IsStale(id):
			r.Answers = "stale"
		case b.Contact == state.Answered:
			r.Answers = "yes"
		}
		for _, d := range b.Dirs {
			r.Disks = append(r.Disks, model.Disk{Failed: d.Failed, Total: d.Total, Usable: d.Usable})
		}
		r.Stopped = slices.Contains(stopped, id)
		reports[id] = r
	}
	for r, why := range c.UnfitReplicas() {
		reports[r.Broker].UnfitFor[r.TopicPartition] = why
	}
	return reports
}

// topicSizes returns the known topic sizes for model.Attention.Sizes, or nil if the brokers weren't queried.
func topicSizes(c *state.Cluster) map[string]model.TopicSize {
	if !c.BrokerAnswers().Asked() {
		return nil
	}
	sizes := map[string]model.TopicSize{}
	for t := range c.View().Topics() {
		if size, known := c.TopicSize(t.Name); known {
			sizes[t.Name] = size
		}
	}
	return sizes
}

// flappingReplicas returns the replicas of online partitions that are flapping or are on a flapping
// broker, for model.Attention.Flapping.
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

// gaps describes what information the brokers didn't provide and why, for model.Attention.Gaps.
func gaps(a state.BrokerAnswers) []string {
	if why := a.Unasked(); why != "" {
		return append(a.NotKnown(), why)
	}
	return a.NotKnown()
}
