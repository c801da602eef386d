package rules

import (
	"fmt"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/model"
)

// TopicRecreated is the kind of finding about a topic that came back after its deletion.
const TopicRecreated Kind = "topic-recreated"

var recreatedTopicRules = []Rule{
	{
		Kind: TopicRecreated, Severity: model.SeverityInfo, Needs: state.Znodes | state.States,
		Means: "a topic was deleted and recreated. The dashboard detects this for the last 1000 deletions it has seen; `why topic` also checks ZooKeeper's data",
		Many:  "topics were deleted and recreated",
		Topic: func(r *finder, t *model.Topic) {
			if c, found := r.znodes.RecreatedTopic(t.Name); found {
				r.add(model.Finding{Topic: t.Name}, "%s", c)
			}
		},
		Since: func(_ *knownCluster, f *model.Finding) []string { return []string{model.TopicPath(f.Topic)} },
		Explain: func(e *explainer, f *model.Finding, x *model.Cause) {
			back, _ := e.znodes.RecreatedTopic(f.Topic)
			x.Evidence = []model.Evidence{e.at(model.TopicPath(f.Topic), fmt.Sprintf("created by transaction 0x%x; the earlier topic by 0x%x", back.New.Czxid, back.Old.Czxid), "")}
		},
		Remedies: only(func(adv *adviser, f *model.Finding) Plan {
			plan := byHand("stop its producers and consumers, then delete %s again; with %s, "+
				"any client that requests a topic creates it", f.Topic, config.AutoCreateTopics)
			if on, known := adv.given().Switch(config.AutoCreateTopics); known && !on {
				plan = byHand("find and stop the program that creates it (%s is false), then delete %s again", config.AutoCreateTopics, f.Topic)
			}
			return plan.when("if it wasn't recreated on purpose")
		}),
	},
}
