package rules

import (
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file has the remedies for topics that can't be deleted, created or read.

// openMarkers returns a plan that repairs the ACL on /admin/delete_topics, which holds the deletion markers.
func (adv *adviser) openMarkers() Plan {
	topics := znode.TopicsPath
	markers := znode.DeleteTopicsPath
	return then(
		showACL("read the ACL on "+topics, topics),
		adv.setACL("give "+markers+" the same ACL as "+topics, markers, markers),
		moveController().withTextAppended(" if a deletion is waiting"),
	)
}

// fixTooFewBrokers returns the plans for an internal topic that can't be created because its replication
// factor exceeds the number of live brokers.
func (adv *adviser) fixTooFewBrokers(f *finding.Finding) []Plan {
	// If the finding has a cause, the cluster has enough brokers and that cause is the thing to fix.
	if f.Because != "" {
		return nil
	}

	live := adv.view.Live()
	factorSetting := internalTopics[f.Topic].factor
	lowerFactor := startByHand(live, "set %s=%d in server.properties and restart the brokers", factorSetting, len(live))
	return []Plan{startByHand(nil, "start more brokers"), lowerFactor.asRetreat()}
}

// cancelDeletions is a Proposer that cancels the deletion of each finding's topic. It proposes nothing
// if no other controller could take over.
func cancelDeletions(adv *adviser, findings []*finding.Finding) (proposals []Proposal) {
	if !adv.hasSuccessor() {
		return nil
	}
	for _, f := range findings {
		proposals = append(proposals, Proposal{Plan: adv.cancelDeletion(f.Topic)})
	}
	return proposals
}

// unreadableTopic returns the reason why a topic's znode can't be read, or "" if it can be read or
// there is no such topic.
func (adv *adviser) unreadableTopic(name string) string {
	if t := adv.view.Topic(name); t != nil {
		return t.Unreadable
	}
	return ""
}

func (adv *adviser) hasMalformedID(topic string) bool {
	bad, _ := adv.znodes.ZnodeError(znode.TopicPath(topic))
	return bad.Field == "topic_id"
}

// idOnDisk tells the operator where to find a topic's original ID.
const idOnDisk = "each replica's partition.metadata file"

// restoreTopicID returns a plan that writes the topic's original ID back to its znode, because
// brokers won't serve the topic under any other ID.
func (adv *adviser) restoreTopicID(topic string) Plan {
	path := znode.TopicPath(topic)
	return adv.write("write "+path+" again with its topic_id, which brokers keep in "+idOnDisk, path, nil)
}

// repairTopic returns a plan in which the operator rewrites a topic znode that can't be decoded.
func (adv *adviser) repairTopic(topic string) Plan {
	if adv.hasMalformedID(topic) {
		return adv.restoreTopicID(topic)
	}

	path := znode.TopicPath(topic)
	words := "write " + path + " again with each partition's replicas and the topic_id from " + idOnDisk +
		", if there is one"
	return adv.write(words, path, nil)
}
