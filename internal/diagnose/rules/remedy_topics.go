package rules

import (
	"fmt"

	"kstate/model/finding"
	"kstate/model/znode"
)

// This file has the remedies for topics that can't be read, deleted or created.

// repairTopic returns a plan in which the operator rewrites a topic znode that can't be decoded.
func (rp *remedyPlanner) repairTopic(topic string) Plan {
	if rp.hasMalformedTopicID(topic) {
		return rp.restoreTopicID(topic)
	}

	path := znode.TopicPath(topic)
	description := fmt.Sprintf("write %s again with each partition's replicas "+
		"and the topic_id from each replica's partition.metadata file, if there is one", path)
	return rp.writeZnode(description, path, nil) // the operator supplies the data
}

// restoreTopicID returns a plan that writes the topic's original ID back to its znode, because
// brokers won't serve the topic under any other ID.
func (rp *remedyPlanner) restoreTopicID(topic string) Plan {
	path := znode.TopicPath(topic)
	description := fmt.Sprintf(
		"write %s again with its topic_id, which brokers keep in each replica's partition.metadata file", path)
	return rp.writeZnode(description, path, nil) // the operator supplies the data
}

// hasMalformedTopicID reports whether it is the topic_id field that makes a topic's znode unreadable.
func (rp *remedyPlanner) hasMalformedTopicID(topic string) bool {
	znodeErr, found := rp.znodes.ZnodeError(znode.TopicPath(topic))
	return found && znodeErr.Field == "topic_id"
}

// whyTopicUnreadable returns the reason why a topic's znode can't be read, or "" if it can be read or
// there is no such topic.
func (rp *remedyPlanner) whyTopicUnreadable(name string) string {
	if t := rp.view.Topic(name); t != nil {
		return t.Unreadable
	}
	return ""
}

// repairDeleteTopicsACL returns a plan that repairs the ACL on /admin/delete_topics, under which topics are
// marked for deletion.
func (rp *remedyPlanner) repairDeleteTopicsACL() Plan {
	const (
		locked  = znode.DeleteTopicsPath
		example = znode.TopicsPath
	)
	showExample := showACL("read the ACL on "+example, example)

	// The znode whose ACL is set is the locked one itself, not an ancestor.
	copyACL := rp.setACL(fmt.Sprintf("give %s the same ACL as %s", locked, example), locked, locked)
	return sequence(showExample, copyACL, moveController().withTextAppended(" if a deletion is waiting"))
}

// cancelDeletions is a Proposer that cancels the deletion of each finding's topic. It proposes nothing
// if no other controller could take over.
func cancelDeletions(rp *remedyPlanner, findings []*finding.Finding) (proposals []Proposal) {
	if !rp.newControllerCanStart() {
		return nil
	}
	for _, f := range findings {
		proposals = append(proposals, Proposal{Plan: rp.cancelDeletion(f.Topic)})
	}
	return proposals
}

// fixTooFewBrokers returns the plans for an internal topic that can't be created because its replication
// factor exceeds the number of live brokers.
func (rp *remedyPlanner) fixTooFewBrokers(f *finding.Finding) []Plan {
	// If another finding is the cause, the cluster has enough brokers and that finding is the one to fix.
	if f.Because != "" {
		return nil
	}

	addBrokers := manualStartStep(nil, "start more brokers") // the operator chooses their IDs

	live := rp.view.Live()
	setting := internalTopics[f.Topic].factorSetting // such as offsets.topic.replication.factor
	lowerFactor := manualStartStep(live, "set %s=%d in server.properties and restart the brokers", setting, len(live))
	return []Plan{addBrokers, lowerFactor.withLowerRank()}
}
