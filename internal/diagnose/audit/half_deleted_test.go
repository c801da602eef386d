package audit

import (
	"strings"
	"testing"
	"time"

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
			c.Brokers.Disputes = []state.ReportedPartition{{Observed: observedT0, Missing: true}}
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

func TestHalfDeletedTopicWithTwoBrokersDownIsSavedBeforeEitherStarts(t *testing.T) {
	c := halfDeleted()
	c.withoutLogsOfT()
	c.Apply(model.Znode{Path: model.BrokerIDPath(2), Missing: true})
	c.lead("u", 1, 1, "1")
	c.Brokers.Disputes = []state.ReportedPartition{{Observed: observedT0, Missing: true}}

	a := auditOf(t, c.Snapshot)
	findings := a.Check()
	a.AddRemedies(findings)

	first := rules.Advice(findings)[0].Text("")
	says(t, first, "--cancel --topic t --ask-brokers", "start broker", "save a copy of their logs before you start one")
	says(t, first, "records from t-0 will be lost if the new leader deleted its logs")
	if strings.Count(first, "--cancel") != 1 {
		t.Errorf("the deletion is cancelled more than once: %s", first)
	}
}

func TestIfDownDoubtsTheFailoverBesideAHalfDeletedTopic(t *testing.T) {
	const controller = 1
	for name, test := range map[string]struct {
		change func(*cluster)
		stops  int32
		want   string
	}{
		"the controller":      {inOrder(), controller, "lose records: t-0 if a request to delete t was removed by hand (see kstate audit --ask-brokers)"},
		"the logs are gone":   {(*cluster).withoutLogsOfT, controller, "lose records: t-0"},
		"the logs are there":  {func(c *cluster) { c.ask(2) }, controller, "will keep a leader"},
		"another broker":      {inOrder(), 4, "will keep a leader"},
		"a recreated topic v": {func(c *cluster) { c.assign("v", 3, `"0":[2]`) }, controller, "or if v was removed by hand and recreated"},
	} {
		c := halfDeleted()
		c.putEphemeral(model.BrokerIDPath(4), registration(4))
		c.lead("u", 2, 1, "2,1")
		test.change(c)
		o, err := judged(t, c.Snapshot).IfDown(t.Context(), test.stops)
		if err != nil || !strings.Contains(o.Reason, test.want) || o.Safe != (len(o.Lost) == 0) {
			t.Errorf("%s: %+v, %v", name, o, err)
		}
	}
}

func TestMovingAStuckControllerBesideANewTopicQueriesTheBrokersFirst(t *testing.T) {
	c := healthy()
	oldPendingWork["new topic"](c)
	says(t, auditText(t, c.aged(2*time.Minute)), "DATA LOSS: records from v-0 will be lost if v was removed by hand and recreated",
		"1. query the brokers", "2. move the controller")
	c.ask(1)
	for _, b := range c.Brokers.Brokers {
		delete(b.Logs, "v")
	}
	if text := auditText(t, c.aged(2*time.Minute)); strings.Contains(text, "DATA LOSS") || !strings.Contains(text, "Fix: move the controller") {
		t.Error(text)
	}
}

func TestDashboardRemembersAnUnfinishedDeletion(t *testing.T) {
	for _, wasDeleting := range []bool{true, false} {
		var m Monitor
		c := halfDeleted()
		if wasDeleting {
			c.put(model.DeleteTopicPath("t"), "")
			concernAt(&m, c, 0, rules.UnfinishedDeletion)
			c.Snapshot = c.Fork()
			c.Znodes.Remove(model.DeleteTopicPath("t"))
		}
		c.put(model.ControllerEpochPath, "2")
		c.lead("t", 2, 2, "2")
		x := concernAt(&m, c, time.Minute, rules.UnfinishedDeletion)
		if strings.Contains(x.Text, "broker 3 may still have the records") != wasDeleting {
			t.Errorf("after a deletion: %t: %+v", wasDeleting, x)
		}
		for concern := range m.Try().All {
			for _, fix := range concern.Fix {
				if do := actionsOf(&fix.Remedy); strings.Contains(do, "start [3]") && strings.HasPrefix(do, "save-logs [3]") != wasDeleting {
					t.Errorf("after a deletion: %t: %s", wasDeleting, do)
				}
			}
		}
	}
}
