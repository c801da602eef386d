package audit

import (
	"maps"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
)

func init() {
	missed := func(c *cluster) {
		missingAReturn(c)
		c.Snapshot = c.aged(10 * time.Second)
	}
	maps.Copy(oldDamage, map[rules.Kind]func(c *cluster){
		rules.ControllerNotReacting: missed,
		rules.BrokerReturnMissed:    missed,
		rules.ControllerZnodeEdited: writingController(8, 1),
	})
}

// missingAReturn registers broker 2 after the controller has written the state that makes it the leader of u.
func missingAReturn(c *cluster) {
	c.Config.Inferred.Release = model.Release{}.Since(model.IBP_2_8_IV0)
	for _, topic := range []string{"t", "u"} {
		c.Znodes.Edit(model.TopicPartitionStatePath(model.TP(topic, 0))).Mzxid = 10
	}
	c.Znodes.Edit(model.BrokerIDPath(2)).Czxid = 20
}

// writingController sets the owner and the version of /controller. The session of broker 1, which it names, is 7.
func writingController(owner int64, version int32) func(*cluster) {
	return func(c *cluster) {
		c.Znodes.Edit(model.BrokerIDPath(1)).Owner = 7
		role := c.Znodes.Edit(model.ControllerPath)
		role.Owner, role.Version = owner, version
	}
}

func TestAMissedReturnNeedsEveryCondition(t *testing.T) {
	stateOf := func(topic string) string { return model.TopicPartitionStatePath(model.TP(topic, 0)) }
	before22 := model.Release{}.Until(model.IBP_2_1_IV2)
	for name, x := range map[string]struct {
		change func(*cluster)
		found  bool
	}{
		"all hold":                        {func(*cluster) {}, true},
		"another state was written since": {func(c *cluster) { c.Znodes.Edit(stateOf("t")).Mzxid = 21 }, false},
		"the controller is newer":         {func(c *cluster) { c.Znodes.Edit(model.ControllerPath).Czxid = 21 }, false},
		"it registered during a failover": {func(c *cluster) { c.Znodes.Edit(model.ControllerPath).Czxid = 15 }, false},
		"the release is unknown":          {func(c *cluster) { c.Config.Inferred.Release = model.Release{} }, true},
		"the release is too old":          {func(c *cluster) { c.Config.Inferred.Release = before22 }, false},
		"the topic is being deleted":      {func(c *cluster) { c.put(model.DeleteTopicPath("u"), "") }, false},
		"the leader is not assigned":      {func(c *cluster) { c.assign("u", 2, `"0":[3,1]`) }, false},
		"a newer controller wrote it":     {func(c *cluster) { c.lead("u", 2, 5, "2,3,1") }, false},
		"it only follows":                 {func(c *cluster) { c.lead("u", 3, 1, "2,3,1") }, false},
	} {
		c := healthy()
		missingAReturn(c)
		x.change(c)
		list := judged(t, c.aged(10*time.Second)).Findings
		if found := rules.First(list, rules.BrokerReturnMissed) != nil; found != x.found {
			t.Errorf("%s: found is %t", name, found)
		}
	}
}

func TestAMissedReturnGivesNoAllClear(t *testing.T) {
	c := healthy()
	missingAReturn(c)
	for _, age := range []time.Duration{time.Second, 10 * time.Second, time.Hour} {
		if mayStop(t, judged(t, c.aged(age)), 3) {
			t.Errorf("broker 3 may stop after %v", age)
		}
	}
	says(t, auditText(t, c.aged(10*time.Second)), "may have stopped working", "not serving u-0", "Fix: move the controller")
	says(t, auditText(t, c.aged(time.Hour)), "has stopped working", "not serving u-0", "Fix: move the controller")
}

func TestAYoungReturnOrEditNeedsAnotherLook(t *testing.T) {
	for _, change := range []func(*cluster){missingAReturn, writingController(8, 1)} {
		c := healthy()
		change(c)
		for age, want := range map[time.Duration]bool{time.Second: true, 4 * time.Second: false} {
			if got := state.ClusterOf(c.aged(age)).Backlog().HasNewSuspicion(); got != want {
				t.Errorf("after %v: %t", age, got)
			}
		}
	}
}

func TestAnEditedControllerIsJudgedByItsOwnerAndVersion(t *testing.T) {
	const certain, possible = "error    there is no working controller", "warning  there may be no working controller"
	move, none := "Fix: move the controller", []string{"working controller"}
	createdByHand := func(c *cluster) {
		writingController(8, 0)(c)
		c.Znodes.Edit(model.ControllerPath).Czxid = 5
	}
	checkSpoken(t, []spokenCase{
		{name: "another id", change: writingController(8, 1), says: []string{certain, move}},
		{name: "created by hand", change: createdByHand, says: []string{certain, move}},
		{name: "changed back", change: writingController(7, 2), says: []string{possible, move}},
		{name: "the same id again", change: writingController(7, 1), never: none},
		{name: "its broker has registered since", change: writingController(8, 0), never: none},
		{name: "an id that nobody has", says: []string{"not registered", "controller move"}, change: func(c *cluster) {
			c.putEphemeral(model.ControllerPath, string(model.EncodeController(2, 77, 1, -1)))
			writingController(8, 1)(c)
		}},
		{name: "why", change: writingController(8, 1), why: "controller", says: []string{"no working controller", move}},
	})
}

// stallBroker3 keeps broker 3 out of the ISRs of brokers 1 and 2, although it has all their records.
func stallBroker3(c *cluster) {
	c.lead("t", 1, 1, "1,2")
	c.lead("u", 2, 1, "2,1")
	for _, topic := range []string{"t", "u"} {
		seen := state.StalledFollower{Observed: state.Observed{Topic: topic}, Follower: 3, Kind: state.CaughtUp}
		c.symptoms().StalledFollowers = append(c.symptoms().StalledFollowers, seen)
	}
}

func TestAFollowerThatStallsUnderSeveralLeadersIsOneCause(t *testing.T) {
	growing := func(c *cluster) {
		stallBroker3(c)
		c.ask(3).Logs["u"][0].Growth = 100
	}
	checkSpoken(t, []spokenCase{
		{name: "idle logs", change: stallBroker3, never: []string{"is not adding"},
			says: []string{"broker 3 is not rejoining the ISRs led by brokers 1 and 2", "move the controller"}},
		{name: "it fetches", change: growing, says: []string{"broker 2 is not adding broker 3"}},
	})
}

func TestWhatTheLabHasBrokenIsOneCause(t *testing.T) {
	for _, behavior := range []model.Behavior{model.Lagging, model.Silent} {
		c := healthy()
		stallBroker3(c)
		f := &model.Frame{Mode: model.LabMode, Now: 1 + model.SilentAfter, View: state.ClusterOf(c.Snapshot).View()}
		f.Controller = model.ControllerStatus{Self: true, ID: 1, Epoch: 1}
		f.Brokers = []model.BrokerStatus{{ID: 3, BrokenBy: []model.Command{model.SetBehavior{Broker: 3, Behavior: behavior}}}}
		if behavior == model.Silent {
			f.Channels = []model.Channel{{Broker: 3, Depth: 1, HeadSince: 1}}
		}
		var m Monitor
		home := m.Check(c.Snapshot, f).Concerns
		if len(home) != 1 || home[0].Kind != string(rules.LabFailure) || len(home[0].Effects) == 0 {
			t.Errorf("%v:\n%s", behavior, concernsText(home))
		}
	}
}

func TestStaleMetadataBecomesAnErrorAlthoughTheZnodesKeepChanging(t *testing.T) {
	c := healthy()
	oldDamage[rules.BrokerMetadataStale](c)
	var m Monitor
	for _, at := range []time.Duration{0, 20 * time.Second, 31 * time.Second} {
		snap := c.aged(0)
		snap.Znodes.Edit(model.TopicPartitionStatePath(model.TP("t", 0))).Mtime += at.Milliseconds()
		homeAt(&m, snap, at)
		want := model.SeverityWarning
		if at > rules.BusyFor {
			want = model.SeverityError
		}
		if first := m.last.Concerns[0]; first.Kind != string(rules.BrokerMetadataStale) || first.Severity != want {
			t.Errorf("after %v: %s: %s", at, first.Severity, first.Text)
		}
	}
	if mayStop(t, judged(t, c.aged(time.Second)), 3) {
		t.Error("broker 3 may stop while broker 2 is behind")
	}
}
