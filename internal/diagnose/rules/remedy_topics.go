package rules

import (
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file has the remedies for topics that can't be deleted, created or read.

// openMarkers returns a plan that repairs the ACL on /admin/delete_topics, which holds the deletion markers.
func (rp *remedyPlanner) openMarkers() Plan {
	topics := znode.TopicsPath
	markers := znode.DeleteTopicsPath
	return sequence(
		showACL("read the ACL on "+topics, topics),
		rp.setACL("give "+markers+" the same ACL as "+topics, markers, markers),
		moveController().withTextAppended(" if a deletion is waiting"),
	)
}

// fixTooFewBrokers returns the plans for an internal topic that can't be created because its replication
// factor exceeds the number of live brokers.
func (rp *remedyPlanner) fixTooFewBrokers(f *finding.Finding) []Plan {
	// If the finding has a cause, the cluster has enough brokers and that cause is the thing to fix.
	if f.Because != "" {
		return nil
	}

	live := rp.view.Live()
	factorSetting := internalTopics[f.Topic].factorSetting
	lowerFactor := manualStartStep(live, "set %s=%d in server.properties and restart the brokers", factorSetting, len(live))
	return []Plan{manualStartStep(nil, "start more brokers"), lowerFactor.withLowerRank()}
}

// cancelDeletions is a Proposer that cancels the deletion of each finding's topic. It proposes nothing
// if no other controller could take over.
func cancelDeletions(rp *remedyPlanner, findings []*finding.Finding) (proposals []Proposal) {
	if !rp.hasSuccessor() {
		return nil
	}
	for _, f := range findings {
		proposals = append(proposals, Proposal{Plan: rp.cancelDeletion(f.Topic)})
	}
	return proposals
}

// unreadableTopic returns the reason why a topic's znode can't be read, or "" if it can be read or
// there is no such topic.
func (rp *remedyPlanner) unreadableTopic(name string) string {
	if t := rp.view.Topic(name); t != nil {
		return t.Unreadable
	}
	return ""
}

func (rp *remedyPlanner) hasMalformedID(topic string) bool {
	bad, _ := rp.znodes.ZnodeError(znode.TopicPath(topic))
	return bad.Field == "topic_id"
}

// idOnDisk tells the operator where to find a topic's original ID.
const idOnDisk = "each replica's partition.metadata file"

// restoreTopicID returns a plan that writes the topic's original ID back to its znode, because
// brokers won't serve the topic under any other ID.
func (rp *remedyPlanner) restoreTopicID(topic string) Plan {
	path := znode.TopicPath(topic)
	return rp.write("write "+path+" again with its topic_id, which brokers keep in "+idOnDisk, path, nil)
}

// repairTopic returns a plan in which the operator rewrites a topic znode that can't be decoded.
func (rp *remedyPlanner) repairTopic(topic string) Plan {
	if rp.hasMalformedID(topic) {
		return rp.restoreTopicID(topic)
	}

	path := znode.TopicPath(topic)
	words := "write " + path + " again with each partition's replicas and the topic_id from " + idOnDisk +
		", if there is one"
	return rp.write(words, path, nil)
}
