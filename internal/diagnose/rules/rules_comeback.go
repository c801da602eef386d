package rules

import (
	"fmt"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/model"
)

// TopicRecreated is the kind of finding about a topic that came back after its deletion.
const TopicRecreated Kind = "topic-recreated"

var comebackRules = []Rule{
	{
		Kind: TopicRecreated, Severity: model.SeverityInfo, Needs: state.Znodes | state.States,
		Means: "a topic was deleted and created again. The dashboard knows that of the last 1000 deletions that it has seen, and `why topic` also from ZooKeeper's data",
		Many:  "topics were deleted and created again",
		Topic: func(r *finder, t *model.Topic) {
			if c, found := r.znodes.Comeback(t.Name); found {
				r.add(model.Finding{Topic: t.Name}, "%s", c)
			}
		},
		Since: func(_ *knownCluster, f *model.Finding) []string { return []string{model.TopicPath(f.Topic)} },
		Explain: func(e *explainer, f *model.Finding, x *model.Cause) {
			back, _ := e.znodes.Comeback(f.Topic)
			x.Evidence = []model.Evidence{e.at(model.TopicPath(f.Topic), fmt.Sprintf("created by transaction 0x%x; the earlier topic by 0x%x", back.New.Czxid, back.Old.Czxid), "")}
		},
		Remedies: only(func(adv *adviser, f *model.Finding) Plan {
			plan := byHand("stop its producers and consumers, and delete %s again: with %s, a client that asks for a topic creates it", f.Topic, config.AutoCreateTopics)
			if on, known := adv.given().Switch(config.AutoCreateTopics); known && !on {
				plan = byHand("find the program that does (%s is false), stop that, and delete %s again", config.AutoCreateTopics, f.Topic)
			}
			return plan.when("if nobody meant to create it")
		}),
	},
}
