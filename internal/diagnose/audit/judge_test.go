package audit

import (
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
)

// startOfBroker3 is a plan of this kind from a cluster on which it is harmless.
func startOfBroker3(t *testing.T, kind model.RemedyKind) rules.Plan {
	c := healthy()
	c.withoutBroker3()
	c.put(model.DeleteTopicPath("t"), "")
	a := auditOf(t, c.Snapshot)
	for _, p := range a.checker.Proposals([]*model.Finding{rules.First(a.Check(), rules.DeletionBlocked)}) {
		if p.Kind() == kind {
			return p.Plan
		}
	}
	t.Fatalf("no plan to %s", kind)
	return rules.Plan{}
}

// The rules propose few plans that do harm, so these rows give the judge plans that were made for another cluster.
func TestTheJudge(t *testing.T) {
	start := startOfBroker3(t, rules.StartBroker)
	startEmpty := startOfBroker3(t, rules.StartEmptyBroker)
	restart := func(id int32) rules.Plan {
		return auditOf(t, healthy().Snapshot).checker.RestartAfter(rules.Plan{}, []int32{id})
	}
	for _, row := range []struct {
		name   string
		change func(*cluster) // of one in which broker 3 is down
		plan   rules.Plan
		want   string // how the evaluation begins
	}{
		{"an empty follower", func(*cluster) {}, startEmpty, "Fix: if broker 3 has lost its disk, start an empty broker"},
		{"an empty leader", func(c *cluster) { c.lead("t", model.NoLeader, 1, "3") }, startEmpty, "an empty replica would lead t-0"},
		{"all at risk is on the copy", func(*cluster) {}, start, "Fix: start broker 3"},
		{"not all at risk is on the copy", func(c *cluster) {
			for i, replicas := range []string{"1", "2", "1,2", "2,1"} {
				c.assign(ascending(i), byte(10+i), `"0":[`+replicas+"]")
				c.put(model.TopicPartitionsPath(ascending(i)), "")
			}
		}, start, "Try: start broker 3; not tested on "},
		{"a topic cannot be read", refuse(model.TopicPath("u")), start, "Try: start broker 3; not tested on all topics"},
		{"the only replica in sync restarts", func(c *cluster) {
			c.lead("u", 2, 1, "2")
			c.Snapshot = c.With(new(config.Broker).With(config.OverrideSource, model.UncleanSetting, "false"))
		}, restart(2), "Try: restart broker 2"},
		{"the same with unknown settings", func(c *cluster) { c.lead("u", 2, 1, "2") }, restart(2),
			"Try: set unclean.leader.election.enable=false for u"},
		{"the next controller damages a topic", func(c *cluster) { c.put(model.TopicPath("u"), "{") }, restart(1),
			"another controller would do harm"},
	} {
		c := healthy()
		c.withoutBroker3()
		row.change(c)
		a := auditOf(t, c.Snapshot)
		a.maxPartitions = 1
		if have := rulingOn(a, row.plan); !strings.HasPrefix(have, row.want) {
			t.Errorf("%s: %q, want %q", row.name, have, row.want)
		}
	}
}

func rulingOn(a *Audit, p rules.Plan) string {
	j := a.newJudge(a.Check())
	defer j.close()
	r := j.evaluate(p)
	if r.err != nil {
		return r.err.Error()
	}
	advice := r.advice()
	return advice.Label() + ": " + advice.Text("")
}

func TestAPlanIsTriedWithItsPrerequisites(t *testing.T) {
	c := &cluster{damaged(rules.SettingStopsBrokers)}
	c.withoutBroker3()
	a := auditOf(t, c.Snapshot)
	j := a.newJudge(a.Check())
	defer j.close()
	r := j.evaluate(startOfBroker3(t, rules.StartBroker))
	if r.err != nil {
		t.Fatal(r.err)
	}
	if f := rules.First(auditOf(t, r.after).Check(), rules.SettingStopsBrokers); f != nil {
		t.Errorf("after the trial: %s", f.Text)
	}
}

// The real safeguards nearly always help, so this test replaces them with one that restarts a broker.
func TestTheJudgeKeepsOnlyASafeguardThatHelps(t *testing.T) {
	usual := safeguards
	t.Cleanup(func() { safeguards = usual })
	start := startOfBroker3(t, rules.StartBroker)
	// Broker 2 refuses the leader epoch of a new state for t-0 until it restarts.
	loseState := func(c *cluster) {
		c.assign("t", 1, `"0":[2]`)
		c.Znodes.Remove(model.TopicPartitionStatePath(model.TP("t", 0)))
	}
	for name, row := range map[string]struct {
		change   func(*cluster) // of one in which broker 3 is down
		restarts int32
		kept     bool
	}{
		"it changes nothing":     {func(*cluster) {}, 2, false},
		"it is forbidden":        {func(c *cluster) { c.put(model.TopicPath("u"), "{") }, 1, false},
		"it revives a partition": {loseState, 2, true},
		"it revives a partition, but another loses records": {func(c *cluster) {
			loseState(c)
			c.assign("u", 2, `"0":[2,1]`)
			c.lead("u", 2, 1, "2")
			c.set("topics/u", model.UncleanSetting, "true")
		}, 2, false},
	} {
		restart := func(c *rules.Checker, p rules.Plan, _ *harm) rules.Plan {
			return c.RestartAfter(p, []int32{row.restarts})
		}
		safeguards = []safeguard{restart}
		c := healthy()
		c.withoutBroker3()
		row.change(c)
		have := rulingOn(auditOf(t, c.Snapshot), start)
		if !strings.Contains(have, "start broker 3") || strings.Contains(have, "restart broker") != row.kept {
			t.Errorf("%s: %s", name, have)
		}
	}
}

func TestAPlanThatFailsOnAnAlternativeIsNotAdvised(t *testing.T) {
	a := auditOf(t, healthy().Snapshot)
	restart := a.checker.RestartAfter(rules.Plan{}, []int32{1})
	j := a.newJudge(a.Check())
	defer j.close()
	// This cluster stands in for another value of a setting. No controller starts in it.
	other := damaged(rules.BrokerIDNotInteger)
	j.sandboxFor(restart).cachedAlternatives = []alternative{{sandbox: newSandbox(whatif.Part{Snapshot: other}, state.ClusterOf(other), nil)}}
	if j.evaluate(restart).err == nil {
		t.Error("the plan is advised")
	}
}
