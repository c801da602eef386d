package audit

import (
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
)

func firstAdvice(t *testing.T, c *cluster) *model.Remedy {
	t.Helper()
	a := auditOf(t, c.Snapshot)
	list := a.Check()
	a.AddRemedies(list)
	return &rules.Advice(list)[0]
}

func withUnservedLog(c *cluster) {
	oldDamage[rules.LeaderNotServing](c)
	c.ask(1).Logs["t"] = []state.Log{{Bytes: 1000, End: state.Unknown, Unserved: true}}
}

// namingController lets these brokers name broker 3 in place of broker 1.
func namingController(ids ...int32) func(*cluster) {
	return func(c *cluster) {
		for _, id := range ids {
			c.ask(id).OtherController = new(int32(3))
		}
	}
}

func lackingPartition(c *cluster) {
	c.ask(1)
	c.Brokers.Disputes = []state.ReportedPartition{{Observed: observedT0, Missing: true, Leader: model.NoLeader, Epoch: state.Unknown}}
}

func TestTheFirstStepForASymptomNamesItsCausesAndTheirLog(t *testing.T) {
	const connection = "the network connection, TLS, authentication or a missing ClusterAction ACL"
	for name, test := range map[string]struct {
		change        func(*cluster)
		causes, where string
	}{
		"a follower fetches nothing":        {oldDamage[rules.FollowerNotFetching], connection, "broker 3's server.log"},
		"one of its logs stands still":      {oldDamage[rules.LogNotReplicating], "or a changed topic id", "broker 3's server.log"},
		"it stays out of the ISR":           {oldDamage[rules.ISRNotExpanding], connection, "broker 2's server.log"},
		"it is in the ISR, and stands":      {oldDamage[rules.HighWatermarkStuck], connection, "broker 2's server.log"},
		"a broker has old metadata":         {oldDamage[rules.BrokerMetadataStale], connection, "broker 1's controller.log and state-change.log"},
		"it names another controller":       {namingController(2), connection, "broker 1's controller.log and state-change.log"},
		"all name another controller":       {namingController(1, 2, 3), "a higher controller epoch", "broker 1's controller.log and state-change.log"},
		"all lack a partition":              {lackingPartition, "a higher controller epoch", "broker 1's controller.log and state-change.log"},
		"a broker is silent":                {oldDamage[rules.BrokerSilent], "a stalled disk", "broker 2's server.log"},
		"it takes no connection":            {oldDamage[rules.ListenerUnreachable], "check broker 2's process", "server.log"},
		"it rejects kstate":                 {func(c *cluster) { c.ask(2).Contact = state.Rejected }, "the certificate", "broker 2's server.log"},
		"a log directory has failed":        {oldDamage[rules.LogDirOffline], "full disk, its permissions, or too many open files", "broker 3's server.log"},
		"a leader refuses":                  {oldDamage[rules.LeaderNotServing], "a changed topic id", "broker 1's state-change.log"},
		"it has a log that it cannot serve": {withUnservedLog, "a changed topic id", "broker 1's state-change.log"},
	} {
		c := healthy()
		c.needing("1")
		test.change(c)
		r := firstAdvice(t, c)
		first := r.Order[0]
		if !strings.Contains(first.Do, test.causes) || !strings.Contains(first.Do, test.where) || first.Kind != model.ActionLook {
			t.Errorf("%s: the first step is to %s", name, first.Do)
		}
		line := first.CommandLine(" --zookeeper zk")
		if !strings.HasPrefix(line, "kstate replay ") || !strings.HasSuffix(line, ".log*") || r.Tested || r.Command == line {
			t.Errorf("%s: %q in %+v", name, line, r)
		}
	}
}

func TestNoLogIsMovedBeforeTheTopicIDsAreCompared(t *testing.T) {
	restore := []string{"If all replicas agree on a different topic id", "write /brokers/topics/t again", "kstate controller move"}
	compare := "compare the topic id in ZooKeeper, " + model.Uuid{1, 1}.String() + ", with t-0/partition.metadata on brokers 1, 2 and 3"
	c := healthy()
	withUnservedLog(c)
	says(t, auditText(t, c.Snapshot), slices.Concat([]string{"or the topic id in ZooKeeper has changed", compare, "move /data/t-0"}, restore)...)
	says(t, auditText(t, damaged(rules.LeaderNotServing)), slices.Concat([]string{compare, "restart broker 1 if the ids are the same"}, restore)...)

	c = &cluster{damaged(rules.LeaderNotServing)}
	c.put(model.TopicPath("t"), `{"version":1,"partitions":{"0":[1,2,3]}}`)
	c.Znodes.Remove(model.TopicPath("u"))
	if text := auditText(t, c.Snapshot); strings.Contains(text, "topic id") {
		t.Errorf("these topics have no ids:\n%s", text)
	}
}

func losingGround(c *cluster) {
	oldDamage[rules.FollowerNotFetching](c)
	c.ask(3).Logs["u"][0].Growth = 200
}

func TestAFollowerThatCopiesAndFallsBehindIsCalledSlow(t *testing.T) {
	c := healthy()
	losingGround(c)
	a := auditOf(t, c.Snapshot)
	list := a.Check()
	a.AddRemedies(list)
	if f := rules.First(list, rules.FollowerNotFetching); f == nil || !strings.Contains(f.Text, "broker 3 is fetching too slowly from broker 2") {
		t.Errorf("found %v", f)
	}
	if first := rules.Advice(list)[0].Do; strings.Contains(first, "TLS") || strings.Contains(first, "restart") {
		t.Errorf("the advice is to %s", first)
	}
}

func TestSlowFollowerOfTwoLeadersGetsOneFinding(t *testing.T) {
	for _, kind := range []state.StallKind{state.FetchesNothing, state.FetchesOthers} {
		c := healthy()
		c.needing("1")
		losingGround(c)
		c.lead("t", 1, 1, "1,2")
		c.symptoms().StalledFollowers = append(c.symptoms().StalledFollowers, state.StalledFollower{Observed: observedT0, Follower: 3, Kind: kind})
		var texts []string
		for _, f := range auditOf(t, c.Snapshot).Check() {
			if f.Is(rules.FollowerNotFetching, rules.LogNotReplicating) {
				texts = append(texts, f.Text)
			}
		}
		if len(texts) != 1 || !strings.HasPrefix(texts[0], "broker 3 is fetching too slowly from brokers 1 and 2") {
			t.Errorf("%s: %q", kind, texts)
		}
		if o, err := ifDown(t, c, 1); err != nil || o.Safe {
			t.Errorf("%s: one of its leaders may stop: %+v, %v", kind, o, err)
		}
	}
}

func TestStalledFollowerOfTwoLeadersGetsOneFinding(t *testing.T) {
	c := healthy()
	c.needing("1")
	oldDamage[rules.FollowerNotFetching](c)
	c.lead("t", 1, 1, "1,2")
	c.symptoms().StalledFollowers = append(c.symptoms().StalledFollowers, state.StalledFollower{Observed: observedT0, Follower: 3, Kind: state.FetchesNothing})
	says(t, spoken(t, auditOf(t, c.Snapshot), ""), "broker 3 is fetching from brokers 1 and 2 too slowly or not at all", "the leaders, brokers 1 and 2", "move only the damaged logs")
}

func TestStallSaysHowLongWritesWait(t *testing.T) {
	c := &cluster{damaged(rules.HighWatermarkStuck)}
	c.ask(1).Stalls[0].Seconds = 3
	says(t, rules.First(auditOf(t, c.Snapshot).Check(), rules.HighWatermarkStuck).Text, "have been waiting for at least 3 s", " behind")
}

// A look may catch a slow follower in a burst, between two, or with only some of its logs moving.
func TestEveryLookAtASlowFollowerNamesSlownessFirst(t *testing.T) {
	behind := func(growth int64) func(*cluster) {
		return func(c *cluster) {
			c.lead("t", 1, 1, "1,2")
			c.ask(3).Logs["t"][0] = state.Log{Bytes: 400, End: 4, Growth: growth}
		}
	}
	for name, change := range map[string]func(*cluster){
		"it seems to gain":    behind(300),
		"it does not":         behind(0),
		"all its logs stand":  oldDamage[rules.FollowerNotFetching],
		"it loses ground":     losingGround,
		"one of them stands":  oldDamage[rules.LogNotReplicating],
		"it is still in sync": oldDamage[rules.HighWatermarkStuck],
	} {
		c := healthy()
		c.needing("1")
		change(c)
		a := auditOf(t, c.Snapshot)
		list := a.Check()
		a.AddRemedies(list)
		advice := rules.Advice(list)
		if first := advice[0].Order[0]; first.Kind != model.ActionLook || !strings.Contains(first.Do, "a slow link, disk or broker") {
			t.Errorf("%s: the first step is to %s", name, first.Do)
		}
		for _, r := range advice {
			if strings.Contains(r.Do, "restart") && !strings.Contains(r.Do, "only if its server.log shows") {
				t.Errorf("%s: %s", name, r.Do)
			}
		}
	}
}

func TestAFollowerThatIsOutOfActionGetsNoRemedyForItsConnection(t *testing.T) {
	c := healthy()
	oldDamage[rules.HighWatermarkStuck](c)
	c.ask(2).Contact = state.Silent
	a := auditOf(t, c.Snapshot)
	list := a.Check()
	a.AddRemedies(list)
	for _, r := range rules.Advice(list) {
		if strings.Contains(r.Do, "ACL") {
			t.Errorf("%s", r.Do)
		}
	}
}

func TestWhyAPartitionListsItsFollowersStandstill(t *testing.T) {
	c := healthy()
	oldDamage[rules.FollowerNotFetching](c)
	about := rules.About(auditOf(t, c.Snapshot).Check(), model.PartitionAsSubject(model.TP("u", 0)))
	if rules.First(about, rules.FollowerNotFetching) == nil {
		t.Errorf("%+v", about)
	}
}
