package admin

import (
	"slices"

	"kstate/internal/config/throttle"
	"kstate/internal/util/text"
	"kstate/model/znode"
)

// This file removes a throttle at the operator's request. A throttle has two parts: the throttled replicas in each
// topic's config, and the rate in each broker's config. All topics share the rates, so these are removed only once no
// topic has a throttled replica left.

// RemoveThrottle prepares an operation that removes the throttle of a topic, or of all topics if topic is empty.
func (a *Administrator) RemoveThrottle(topic string) (*Operation, error) {
	return a.Prepare(func(p *Planner) (*Plan, error) { return p.RemoveThrottle(topic) })
}

// RemoveThrottle plans to remove the throttle of a topic, or of all topics if topic is empty. Partitions that are
// being reassigned stay throttled.
func (p *Planner) RemoveThrottle(topic string) (*Plan, error) {
	d := p.newDraft("remove the throttle of all topics", topic)
	topics := d.children(znode.TopicsPath)
	isForAllTopics := topic == ""
	if !isForAllTopics {
		d.plan.What = "remove the throttle of topic " + topic
		topics = []string{topic}
		d.readExistingTopic(topic)
	}
	if d.refused() {
		return d.finish()
	}

	configs := d.readAllConfigs()
	running := d.surveyMoves()
	d.checkConfigsUsable(configs, topicConfigPaths(topics))
	topicEdits := configs.RemoveTopics(topics, running)

	// Refuse if running reassignments need all that there is to remove.
	isOutOfScope := func(name string) bool { return !isForAllTopics && name != topic }
	stillThrottled := slices.DeleteFunc(configs.ThrottledAfter(topicEdits), isOutOfScope)
	if len(topicEdits) == 0 && len(stillThrottled) > 0 {
		const checkName = "a throttle is left over"
		d.refuse(checkName, "the throttle of %s belongs to running reassignments. "+
			"To speed them up, pass a higher rate to --throttle", text.FirstOf(stillThrottled, maxListed, ", "))
	}

	// A command for one topic leaves the brokers alone if that topic has nothing to remove.
	var brokerEdits []throttle.Edit
	if isForAllTopics || len(topicEdits) > 0 {
		brokerEdits = d.rateRemovals(configs, topicEdits)
	}

	if !d.refused() {
		d.planThrottleRemoval(configs, slices.Concat(topicEdits, brokerEdits), stillThrottled)
	}
	return d.finish()
}

// planThrottleRemoval plans and describes the edits that remove a throttle.
func (d *draft) planThrottleRemoval(configs *configZnodes, edits []throttle.Edit, stillThrottled []string) {
	if len(edits) == 0 {
		d.plan.Nothing = "there is no throttle to remove"
		return
	}

	d.planEdits(configs, edits)
	d.describeThrottleRemoval(configs, edits, stillThrottled)
	for _, edit := range edits {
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
