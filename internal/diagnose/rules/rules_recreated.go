package rules

import (
	"fmt"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// TopicRecreated is the kind of finding about a topic that came back after its deletion.
const TopicRecreated Kind = "topic-recreated"

var recreatedTopicRules = []Rule{topicRecreatedRule}

var topicRecreatedRule = Rule{
	Kind:     TopicRecreated,
	Severity: finding.SeverityInfo,
	Needs:    state.Znodes | state.States,
	Description: "a topic was deleted and recreated. " +
		"The dashboard detects this for the last 1000 deletions it has seen; " +
		"`why topic` also checks ZooKeeper's data",
	Summary:    "%d topics were deleted and recreated",
	CheckTopic: findTopicRecreated,
	DatedBy: func(_ *knownCluster, f *finding.Finding) []string {
		return []string{znode.TopicPath(f.Topic)}
	},
	Explain:  explainTopicRecreated,
	Remedies: []Proposer{onePlanPerFinding(fixTopicRecreated)},
}

// findTopicRecreated reports t if it has replaced an earlier topic of the same name. The text is
// "orders was deleted and recreated", followed by any topic IDs that are known.
func findTopicRecreated(pass *checkPass, t *model.Topic) {
	if recreation, found := pass.znodes.RecreatedTopic(t.Name); found {
		pass.reportf(finding.Finding{Topic: t.Name}, "%s", recreation)
	}
}

// explainTopicRecreated cites the ZooKeeper transactions that created the new and the old topic.
func explainTopicRecreated(e *explanationBuilder, f *finding.Finding, cause *finding.Cause) {
	recreation, _ := e.znodes.RecreatedTopic(f.Topic)
	transactions := fmt.Sprintf("created by transaction 0x%x; the earlier topic by 0x%x",
		recreation.New.Czxid, recreation.Old.Czxid)
	cause.Evidence = []finding.Evidence{e.citeZnode(znode.TopicPath(f.Topic), transactions, "")}
}

// fixTopicRecreated advises stopping whatever recreates the topic. It assumes that this is a client
// triggering automatic topic creation, unless that is known to be disabled.
func fixTopicRecreated(rp *remedyPlanner, f *finding.Finding) Plan {
	const condition = "if it wasn't recreated on purpose"

	autoCreateEnabled, known := rp.brokerConfigs().Switch(config.AutoCreateTopics)
	if known && !autoCreateEnabled {
		return manualStep("find and stop the program that creates it (%s is false), then delete %s again",
			config.AutoCreateTopics, f.Topic).withCondition(condition)
	}
	return manualStep("stop its producers and consumers, then delete %s again; "+
		"with %s, any client that requests a topic creates it",
		f.Topic, config.AutoCreateTopics).withCondition(condition)
}
