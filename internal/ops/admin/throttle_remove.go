package admin

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/config/throttle"
	"kstate/internal/util/text"
	"kstate/model/znode"
)

// This file removes a throttle at the operator's request. A throttle has two parts: the throttled replicas in each
// topic's config, and the rate in each broker's config. All topics share the rates, so these are removed only once no
// topic has a throttled replica left.

// RemoveThrottle prepares an operation that removes the throttle of a topic, or of everyTopic.
func (a *Administrator) RemoveThrottle(topic string) (*Operation, error) {
	return a.Prepare(func(p *Planner) (*Plan, error) { return p.RemoveThrottle(topic) })
}

// RemoveThrottle plans to remove the throttle of a topic, or of everyTopic. Partitions that are being reassigned
// stay throttled.
func (p *Planner) RemoveThrottle(topic string) (*Plan, error) {
	d := p.newDraft(throttleRemovalTitle(topic), topic)
	allTopics := d.children(znode.TopicsPath)
	d.checkScopeExists(topic)
	if d.refused() {
		return d.finish()
	}

	configs := d.readAllConfigs()
	running, cluster := d.surveyMoves()
	var removal throttleRemoval
	if topic == everyTopic {
		removal = d.removalFromAllTopics(configs, allTopics, running)
	} else {
		removal = d.removalFromTopic(configs, topic, running)
	}
	d.planThrottleRemoval(cluster, configs, removal)
	return d.finish()
}

func throttleRemovalTitle(topic string) string {
	if topic == everyTopic {
		return "remove the throttle of all topics"
	}
	return "remove the throttle of topic " + topic
}

// A throttleRemoval says what can be removed of the throttles that the operator has named, and what must stay.
type throttleRemoval struct {
	edits          []throttle.Edit
	stillThrottled []string // the topics in which running reassignments keep their throttle
}

// removalFromAllTopics returns the removal for the whole cluster. It includes rates that no topic uses any more.
func (d *draft) removalFromAllTopics(configs *configZnodes, topics []string, running throttle.Moves) throttleRemoval {
	d.checkConfigsUsable(configs, topicConfigPaths(topics))
	topicEdits := configs.RemoveTopics(topics, running)
	return throttleRemoval{
		edits:          slices.Concat(topicEdits, d.rateRemovals(configs, topicEdits)),
		stillThrottled: configs.ThrottledAfter(topicEdits),
	}
}

// removalFromTopic returns the removal for one topic. It leaves the rates alone if that topic has nothing to remove.
func (d *draft) removalFromTopic(configs *configZnodes, topic string, running throttle.Moves) throttleRemoval {
	topics := []string{topic}
	d.checkConfigsUsable(configs, topicConfigPaths(topics))
	topicEdits := configs.RemoveTopics(topics, running)

	var removal throttleRemoval
	if len(topicEdits) > 0 {
		removal.edits = slices.Concat(topicEdits, d.rateRemovals(configs, topicEdits))
	}
	if slices.Contains(configs.ThrottledAfter(topicEdits), topic) {
		removal.stillThrottled = topics
	}
	return removal
}

// planThrottleRemoval plans and describes a removal. It refuses the plan if there is a throttle, but running
// reassignments still need all of it.
func (d *draft) planThrottleRemoval(cluster *state.Cluster, configs *configZnodes, removal throttleRemoval) {
	if len(removal.edits) == 0 && len(removal.stillThrottled) > 0 {
		const checkName = "a throttle is left over"
		d.refuse(checkName, "the throttle of %s belongs to running reassignments. "+
			"To speed them up, pass a higher rate to --throttle", text.FirstOf(removal.stillThrottled, maxListed, ", "))
	}
	if d.refused() {
		return
	}
	if len(removal.edits) == 0 {
		d.plan.Nothing = "there is no throttle to remove"
		return
	}

	d.planEdits(cluster, configs, removal.edits)
	d.describeThrottleRemoval(configs, removal.edits, removal.stillThrottled)
	for _, edit := range removal.edits {
		if edit.IsForTopic() {
			d.plan.Topics = append(d.plan.Topics, edit.Name)
		}
	}
}

// rateRemovals returns the edits that remove the brokers' rates, or nil if a topic may still need the rates after
// topicEdits.
func (d *draft) rateRemovals(configs *configZnodes, topicEdits []throttle.Edit) []throttle.Edit {
	edits := configs.RemoveRates(topicEdits)
	if path := configs.firstUnusableTopicPath(); path != "" && len(edits) > 0 {
		d.addNote("the brokers' rates will stay, because %s cannot be read and may need them", path)
		return nil
	}
	return edits
}
