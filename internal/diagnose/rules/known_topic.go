package rules

import (
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file answers questions about a topic's hosts, its ID and its deletion request.

// topicHosts returns the sorted IDs of the brokers that have a replica of the topic.
func (c *knownCluster) topicHosts(topic string) []int32 {
	var ids []int32
	for _, p := range c.view.Topic(topic).Partitions() {
		ids = append(ids, p.Assignment.Replicas...)
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// deletionTask returns the entry for the topic's deletion in the controller's pending work.
func (c *knownCluster) deletionTask(topic string) state.Task {
	return c.znodes.Backlog().Task(state.TaskID{Kind: state.DeleteTopic, Topic: topic})
}

// MarkerHasChildren reports whether the topic's deletion request znode (its marker) has children.
// Kafka doesn't delete them, so it can't remove the request.
func (c *knownCluster) MarkerHasChildren(topic string) bool {
	return c.countChildren(znode.DeleteTopicPath(topic)) > 0
}

// markerAccess describes the operations that the ACL on /admin/delete_topics denies to the brokers,
// or returns "" if it denies none. The boolean result reports whether the denial is certain. It is
// false if access depends on the brokers' identity, which is unknown.
func (c *knownCluster) markerAccess() (description string, certain bool) {
	access := c.znodes.MarkerAccess()

	var consequence string
	switch {
	case access.NoCreate && access.NoDelete:
		consequence = "they cannot request or finish a topic deletion"
	case access.NoCreate:
		consequence = "they cannot request a topic deletion"
	case access.NoDelete:
		consequence = "the controller cannot finish a topic deletion"
	default:
		return "", false
	}

	if access.Sure {
		return "the brokers have no permission to write to " + znode.DeleteTopicsPath + ", so " + consequence, true
	}
	owners := text.Printable(strings.Join(access.Owners, ", "))
	description = "only " + owners + " may write to " + znode.DeleteTopicsPath +
		"; unless the brokers authenticate as that identity, " + consequence
	return description, false
}

// markerEvidence returns evidence showing whether the topic has a deletion request.
func (c *knownCluster) markerEvidence(topic string) finding.Evidence {
	ifMissing := "no deletion is pending"
	if c.view.IsQueued(topic) {
		ifMissing = "the request is gone, but the controller will still delete the topic"
	} else if !c.deleteEnabled() {
		ifMissing = "if there was a request, the controller has removed it"
	}
	return c.citeZnode(znode.DeleteTopicPath(topic), "the deletion request", ifMissing)
}

// TopicsWithoutID returns the sorted names of the readable topics that have no topic ID. It also
// reports whether any topic does have one.
func (c *knownCluster) TopicsWithoutID() (names []string, othersHaveID bool) {
	for t := range c.view.Topics() {
		if t.Unreadable != "" {
			continue
		}
		if t.ID.IsZero() {
			names = append(names, t.Name)
		} else {
			othersHaveID = true
		}
	}
	return names, othersHaveID
}
