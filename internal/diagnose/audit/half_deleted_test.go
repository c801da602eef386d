package audit

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// halfDeleted is a cluster in which the deletion of t has lost its marker while it waited for broker 3.
func halfDeleted() *cluster {
	c := healthy()
	c.needing("1")
	c.withoutBroker3()
	c.lead("t", model.NoLeader, 1, "2")
	return c
}

func (c *cluster) withoutLogsOfT() {
	delete(c.ask(1).Logs, "t")
	delete(c.ask(2).Logs, "t")
}

func TestHalfDeletedTopicGetsAdviceThatKeepsTheLastCopy(t *testing.T) {
	allowUnclean := func(c *cluster) { c.set("topics/t", model.UncleanSetting, "true") }
	for name, test := range map[string]struct {
		change func(*cluster)
		first  []string
		risky  bool // a bare start or move
	}{
		"brokers were not queried": {inOrder(), []string{"query the brokers", "--ask-brokers"}, true},
		"the logs are gone":        {(*cluster).withoutLogsOfT, []string{"--cancel --topic t --ask-brokers", "start broker 3"}, true},
		"broker 3 was last in sync": {func(c *cluster) {
			c.lead("t", model.NoLeader, 1, "3")
			c.withoutLogsOfT()
			c.Brokers.Disputes = []state.Belief{{Observed: observedT0, Missing: true}}
		}, []string{"--cancel", "start broker 3"}, true},
		"unclean election is enabled": {inOrder((*cluster).withoutLogsOfT, allowUnclean), []string{model.UncleanSetting, "--cancel", "start broker 3"}, true},
		"the logs are there":          {func(c *cluster) { c.ask(2) }, []string{"controller move"}, false},
	} {
		t.Run(name, func(t *testing.T) {
			c := halfDeleted()
			test.change(c)
			a := auditOf(t, c.Snapshot)
			findings := a.Check()
			a.AddRemedies(findings)
			advice := rules.Advice(findings)
			says(t, advice[0].Text(""), test.first...)
			if advice[0].Harm != model.Harmless {
				t.Errorf("the first remedy does harm: %s", advice[0].Text(""))
			}
			for _, r := range advice {
				isBare := r.Kind == rules.StartBroker || r.Kind == rules.MoveController
				if isBare && (r.Harm >= model.LosesRecords) != test.risky {
					t.Errorf("the price is wrong: %s", r.Text(""))
				}
			}
		})
	}
}
