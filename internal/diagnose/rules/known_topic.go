package rules

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file answers questions about a topic's brokers, its ID and its deletion. A deletion is requested
// by creating the znode /admin/delete_topics/<topic>, which is called the topic's marker.

// usualReplicationFactor is the replication factor of most topics, and the default for Kafka's own.
const usualReplicationFactor = 3

// topicHosts returns the sorted IDs of the brokers that have a replica of the topic.
func (c *knownCluster) topicHosts(topic string) []int32 {
	var ids []int32
	for _, p := range c.view.Topic(topic).Partitions() {
		ids = append(ids, p.Assignment.Replicas...)
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// TopicsWithoutID returns the sorted names of the readable topics that have no topic ID. It also
// reports whether any topic does have one.
func (c *knownCluster) TopicsWithoutID() (names []string, othersHaveID bool) {
	for t := range c.view.Topics() {
		if t.Unreadable != "" {
			continue // whether it has an ID is unknown
		}
		if t.ID.IsZero() {
			names = append(names, t.Name)
		} else {
			othersHaveID = true
		}
	}
	return names, othersHaveID
}

// deletionTask returns the entry for the topic's deletion in the controller's pending work.
func (c *knownCluster) deletionTask(topic string) state.Task {
	return c.znodes.Backlog().Task(state.TaskID{Kind: state.DeleteTopic, Topic: topic})
}

// MarkerHasChildren reports whether the topic's marker has child znodes. Kafka doesn't delete them, so
// it can't remove the marker.
func (c *knownCluster) MarkerHasChildren(topic string) bool {
	return c.countChildren(znode.DeleteTopicPath(topic)) > 0
}

// describeMarkerDenial describes how the ACL on /admin/delete_topics keeps the brokers from creating or deleting
// markers, or returns "" if it doesn't. The denial isn't certain if it depends on the brokers' identity,
// which is unknown.
func (c *knownCluster) describeMarkerDenial() (description string, certain bool) {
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
		description = fmt.Sprintf("the brokers have no permission to write to %s, so %s",
			znode.DeleteTopicsPath, consequence)
	} else {
		owners := text.Printable(strings.Join(access.Owners, ", "))
		description = fmt.Sprintf("only %s may write to %s; unless the brokers authenticate as that identity, %s",
			owners, znode.DeleteTopicsPath, consequence)
	}
	return description, access.Sure
}

// markerEvidence returns evidence that cites the topic's marker or, if there is none, says what that means.
func (c *knownCluster) markerEvidence(topic string) finding.Evidence {
	const ifExists = "the deletion request"

	var ifMissing string
	switch {
	case c.view.IsQueued(topic): // in the controller's topicsToBeDeleted
		ifMissing = "the request is gone, but the controller will still delete the topic"
	case !c.deleteEnabled():
		ifMissing = "if there was a request, the controller has removed it"
	default:
		ifMissing = "no deletion is pending"
	}
	return c.citeZnode(znode.DeleteTopicPath(topic), ifExists, ifMissing)
}
