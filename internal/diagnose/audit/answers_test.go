package audit

import (
	"bytes"
	"maps"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// ask gives the cluster the answers of brokers that have nothing to report, and returns that of one.
func (c *cluster) ask(id int32) *state.BrokerAnswer {
	if !c.Brokers.Asked() {
		c.Brokers = state.BrokerAnswers{ControllerEpoch: 1, Brokers: map[int32]*state.BrokerAnswer{}}
		for id := int32(1); id <= 3; id++ {
			log := []state.Log{{Bytes: 1000, End: 10}}
			c.Brokers.Brokers[id] = &state.BrokerAnswer{Epoch: 1, Listener: "PLAINTEXT", Address: "a:1", Contact: state.Answered,
				Dirs: []state.LogDir{{Path: "/data", Total: 1e9, Usable: 5e8}}, Logs: map[string][]state.Log{"t": log, "u": slices.Clone(log)}}
		}
	}
	return c.Brokers.Brokers[id]
}

func init() {
	maps.Copy(oldDamage, map[rules.Kind]func(c *cluster){
		rules.BrokerSilent:        func(c *cluster) { c.ask(2).Contact = state.Silent },
		rules.ListenerUnreachable: func(c *cluster) { c.ask(2).Contact = state.Unreachable },
		rules.BrokerMetadataStale: func(c *cluster) { c.ask(2).Stale = []state.ReportedPartition{{Observed: observedT0, Leader: 3}} },
		rules.LeaderNotServing: func(c *cluster) {
			c.ask(1).Refusals = []state.Refusal{{Observed: observedT0, Code: model.ErrNotLeaderOrFollower}}
		},
		rules.HighWatermarkStuck: func(c *cluster) {
			c.ask(1).Stalls = []state.Stall{{Observed: observedT0, HighWatermark: 5, End: 10, Followers: []int32{2}}}
		},
		rules.StateDiffers: func(c *cluster) {
			c.ask(1)
			c.Brokers.Disputes = []state.ReportedPartition{{Observed: observedT0, Leader: 2, Replicas: []int32{1, 2, 3}, ISR: []int32{1, 2, 3}}}
		},
		rules.LogDirOffline: func(c *cluster) {
			c.ask(3).Dirs[0].Failed, c.ask(3).Offline = true, map[string][]int32{"t": {0}}
			c.lead("t", 1, 1, "1,2")
		},
		rules.DiskNearlyFull: func(c *cluster) { c.ask(2).Dirs[0].Usable = 4e7 },
		rules.StrayReplica: func(c *cluster) {
			c.ask(2).Logs["old"], c.ask(2).Strays = []state.Log{{Bytes: 5000, End: state.Unknown, Unserved: true}}, map[string][]int32{"old": {0}}
		},
	})
}

// The znodes may move on after the brokers were asked. What they have said must not be held against the new state.
func TestAnswersThatTheZnodesHaveOvertakenRaiseNothing(t *testing.T) {
	newState := func(c *cluster) { c.Znodes.Edit(model.TopicPartitionStatePath(model.TP("t", 0))).Version++ }
	restart := func(id int32) func(*cluster) {
		return func(c *cluster) { c.Znodes.Edit(model.BrokerIDPath(id)).Czxid++ }
	}
	for kind, change := range map[rules.Kind]func(*cluster){
		rules.BrokerSilent: restart(2), rules.ListenerUnreachable: restart(2), rules.LogDirOffline: restart(3),
		rules.BrokerMetadataStale: newState, rules.LeaderNotServing: newState, rules.HighWatermarkStuck: newState,
		rules.StateDiffers: func(c *cluster) { c.put("/controller_epoch", "2") },
		rules.StrayReplica: func(c *cluster) { c.assign("old", 3, `"0":[2]`) },
	} {
		c := &cluster{damaged(kind)}
		change(c)
		if f := rules.First(auditOf(t, c.Snapshot).Check(), kind); f != nil {
			t.Errorf("%s is still found: %s", kind, f.Text)
		}
	}
}

func TestATreeFileKeepsWhatTheBrokersSay(t *testing.T) {
	for kind := range oldDamage {
		snap := damaged(kind)
		if !snap.Brokers.Asked() {
			continue
		}
		var file bytes.Buffer
		if err := state.Write(&file, snap.File()); err != nil {
			t.Fatal(err)
		}
		read, err := state.ReadSnapshot(&file)
		if err != nil {
			t.Fatal(err)
		}
		if want, have := rules.First(auditOf(t, snap).Check(), kind), rules.First(auditOf(t, read).Check(), kind); have == nil || have.Text != want.Text {
			t.Errorf("%s: %+v, want %q", kind, have, want.Text)
		}
	}
}

func TestNoBrokerIsBlamedIfNoneCanBeReached(t *testing.T) {
	c := healthy()
	for id := int32(1); id <= 3; id++ {
		c.ask(id).Contact = state.Unreachable
	}
	if list := auditOf(t, c.Snapshot).Check(); len(list) > 0 || !strings.HasPrefix(c.Brokers.Unasked(), "brokers 1, 2 and 3 could not be queried") {
		t.Errorf("%+v; %q", list, c.Brokers.Unasked())
	}
	says(t, c.Brokers.Unasked(), "can't reach them", "advertised.listeners")
}

func behindFirewall(c *cluster, id int32) {
	*c.ask(id) = state.BrokerAnswer{Epoch: 1, Address: "a:1", Contact: state.Unreachable, Err: state.TimedOut}
}

func TestConnectTimeoutOfOneBrokerIsAWarning(t *testing.T) {
	c := healthy()
	c.needing("1")
	behindFirewall(c, 2)
	says(t, spoken(t, auditOf(t, c.Snapshot), ""), "warning  broker 2 is hung or behind a firewall", "1. run ss -ltn on broker 2's host")
	if o, err := ifDown(t, c, 3); err == nil && o.Safe {
		t.Errorf("broker 3 may stop: %+v", o)
	}
	e, err := auditOf(t, c.Snapshot).Explain(model.Subject{Kind: model.PartitionSubject, Topic: "u"})
	if err != nil || e.Availability != "unknown" {
		t.Errorf("a partition that it leads: %+v, %v", e, err)
	}
	oldDamage[rules.HighWatermarkStuck](c)
	a := auditOf(t, c.Snapshot)
	list := a.Check()
	a.AddRemedies(list)
	for _, r := range rules.Advice(list) {
		if strings.Contains(r.Do, "stop broker") || strings.Contains(r.Do, "restart") {
			t.Errorf("the advice is to %s", r.Do)
		}
	}
}

func TestConnectTimeoutOfAllBrokersIsNoFinding(t *testing.T) {
	c := healthy()
	for id := int32(1); id <= 3; id++ {
		behindFirewall(c, id)
	}
	c.Brokers.Bootstrapped = true // as through a tunnel
	if list := auditOf(t, c.Snapshot).Check(); len(list) > 0 || c.Brokers.Unasked() == "" {
		t.Errorf("%+v; %q", list, c.Brokers.Unasked())
	}
}

func TestAPartitionIsUnavailableIfItsLeaderDoesNotServe(t *testing.T) {
	for kind, topic := range map[rules.Kind]string{rules.LeaderNotServing: "t", rules.BrokerSilent: "u", rules.ListenerUnreachable: "u"} {
		e, err := auditOf(t, damaged(kind)).Explain(model.Subject{Kind: model.PartitionSubject, Topic: topic})
		if err != nil || !e.Found || e.Availability != "unavailable" {
			t.Errorf("%s: %+v, %v", kind, e, err)
		}
	}
}

func TestATopicIsNotWellIfALeaderIsSilent(t *testing.T) {
	silent := oldDamage[rules.BrokerSilent]
	checkSpoken(t, []spokenCase{
		{name: "its leader", change: silent, why: "topic u", says: []string{"has a leader for every partition, but broker 2 accepts connections but is not responding"}},
		{name: "a follower", change: silent, why: "topic t", never: []string{"is not responding"}},
	})
}

func TestNoBrokerMayStopWhileAnotherIsInTrouble(t *testing.T) {
	for _, kind := range []rules.Kind{rules.BrokerSilent, rules.BrokerMetadataStale, rules.HighWatermarkStuck, rules.StateDiffers} {
		a := auditOf(t, damaged(kind))
		if o, err := (&Result{a, a.Check()}).IfDown(t.Context(), 3); err != nil || o.Safe {
			t.Errorf("%s: %+v, %v", kind, o, err)
		}
	}
}

// With the same leader epoch, the brokers would ignore a new controller, and send their clients to a follower.
func TestAnEditedStateIsNotHandedToBrokersThatWouldIgnoreIt(t *testing.T) {
	c := &cluster{damaged(rules.StateDiffers)}
	c.running(model.LatestIBP, model.LatestIBP)
	e, err := auditOf(t, c.Snapshot).Explain(model.Subject{Kind: model.PartitionSubject, Topic: "t"})
	if err != nil {
		t.Fatal(err)
	}
	if do := e.Causes[0].Resumes[0].Order[1].Command; !strings.Contains(do, " set -v 0 ") || !strings.Contains(do, `"leader":2`) || !strings.Contains(do, `"leader_epoch":1`) {
		t.Errorf("the advice is to %s", do)
	}
}

func TestEachLeaderHasItsOwnMinISR(t *testing.T) {
	c := healthy()
	c.lead("t", 1, 1, "1")
	c.lead("u", 2, 1, "2")
	c.ask(1).Settings, c.ask(2).Settings = map[string]string{config.MinISR: "1"}, map[string]string{config.MinISR: "2"}
	refusing := func(given *config.Broker) (names []string) {
		for _, f := range auditOf(t, c.With(given).WithAnswers(c.Brokers)).Check() {
			if f.Is(rules.UnderMinISR) {
				names = append(names, f.Partition)
			}
		}
		return names
	}
	if have := refusing(config.OfFile("a file", map[string]string{"broker.id": "1"})); !slices.Equal(have, []string{"u-0"}) {
		t.Errorf("the brokers must win over a file: %q", have)
	}
	if have := refusing(new(config.Broker).With(config.OverrideSource, config.MinISR, "1")); have != nil {
		t.Errorf("--override must win over the brokers: %q", have)
	}
}

func TestHowLongAFollowerNeeds(t *testing.T) {
	for name, test := range map[string]struct {
		change func(*cluster)
		want   string
	}{
		"two sizes are no estimate": {func(c *cluster) { c.ask(3).Logs["t"][0].Growth = 30 }, "400 B of 1.0 kB copied, 6 records behind"},
		"a leader that grows as fast as the throttle": {func(c *cluster) {
			c.set("topics/t", "follower.replication.throttled.replicas", "*")
			c.set("brokers/3", "follower.replication.throttled.rate", "10")
			c.ask(1).Logs["t"][0].Growth = 10
		}, "not currently catching up"},
		"throttled": {func(c *cluster) {
			c.set("topics/t", "follower.replication.throttled.replicas", "*")
			c.set("brokers/3", "follower.replication.throttled.rate", "10")
		}, "about 60 s left"},
		"a throttle that is shared with a replica that lacks 100 bytes": {func(c *cluster) {
			c.set("topics/t", "follower.replication.throttled.replicas", "*")
			c.set("topics/u", "follower.replication.throttled.replicas", "*")
			c.set("brokers/3", "follower.replication.throttled.rate", "10")
			c.lead("u", 2, 1, "2,1")
			c.ask(3).Logs["u"][0].Bytes = 900
		}, "about 70 s left"},
	} {
		c := healthy()
		c.lead("t", 1, 1, "1,2")
		c.ask(3).Logs["t"][0] = state.Log{Bytes: 400, End: 4}
		test.change(c)
		if f := rules.First(auditOf(t, c.Snapshot).Check(), rules.UnderReplicated); !strings.HasSuffix(f.Text, test.want) {
			t.Errorf("%s: %s", name, f.Text)
		}
	}
}

func TestADeletionSaysWhatIsLeftOnWhichDisk(t *testing.T) {
	c := healthy()
	c.put("/admin/delete_topics/t", "")
	delete(c.ask(1).Logs, "t")
	a := auditOf(t, c.Snapshot)
	if f := rules.First(a.Check(), rules.DeletionNotBlocked); len(f.OnDisk) != 2 || f.OnDisk[0] != (model.LogOnDisk{Partition: "t-0", Broker: 2, Dir: "/data", Bytes: 1000}) {
		t.Errorf("%+v", f.Reported)
	}
	e, _ := a.Explain(model.Subject{Kind: model.TopicSubject, Topic: "t"})
	if !slices.ContainsFunc(e.Facts, func(x model.Evidence) bool { return x.String() == "queried broker 3: /data still has t-0 (1.0 kB)" }) {
		t.Errorf("%+v", e.Facts)
	}
}

func TestAFindingIsPrintedWithItsOwnSeverity(t *testing.T) {
	c := healthy()
	c.ask(1).Dirs[0].Usable, c.ask(2).Dirs[0].Usable = 1, 4e7
	a := auditOf(t, c.Snapshot)
	var text strings.Builder
	if err := rules.WriteFindings(&text, a.Cluster, a.Check(), 0, rules.Target{}); err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(text.String(), "error    a disk on broker 1") || !strings.Contains(text.String(), "warning  a disk on broker 2") {
		t.Error(text.String())
	}
}

func TestNoFixReliesOnAFrozenController(t *testing.T) {
	c := healthy()
	c.lead("u", 3, 1, "2,3,1")
	c.ask(1).Contact = state.Silent
	a := auditOf(t, c.Snapshot)
	list := a.Check()
	a.AddRemedies(list)
	if f := rules.First(list, rules.LeaderNotPreferred); len(f.Fix) > 0 {
		t.Errorf("%+v", f.Fix)
	}
}

func TestADeletionPointsToAFailedLogDirectory(t *testing.T) {
	c := healthy()
	c.ask(3).Dirs[0].Failed = true
	c.put(model.DeleteTopicPath("t"), "")
	_, text := why(t, c.Snapshot, model.TopicSubject, "t")
	says(t, text, "Deletion of t may be stuck: a log directory on broker 3", "which will block the deletion if it holds a replica", "broker 3's failed log directory")
}

func TestOnlyAnAssignedReplicaIsUnfitByALogThatIsNotServed(t *testing.T) {
	c := healthy()
	c.assign("t", 1, `"0":[1,2]`)
	c.lead("t", 1, 1, "1,2")
	for id, want := range map[int32]bool{2: true, 3: false} {
		c.ask(id).Logs["t"] = []state.Log{{Bytes: 1000, End: state.Unknown, Unserved: true}}
		if fitness := state.ClusterOf(c.Snapshot).ReplicaMayLead(model.TP("t", 0), id); (fitness.Verdict == state.No) != want {
			t.Errorf("broker %d: %+v", id, fitness)
		}
	}
}
