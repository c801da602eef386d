package audit

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
)

func (c *cluster) withoutBroker3() {
	c.Znodes.Remove(model.BrokerIDPath(3))
	c.lead("t", 1, 1, "1,2")
	c.lead("u", 2, 1, "2,1")
}

// standingStill keeps broker 3 behind broker 2.
func standingStill(kind state.StallKind) func(*cluster) {
	return func(c *cluster) {
		c.lead("u", 2, 1, "2,1")
		c.symptoms().StalledFollowers = []state.StalledFollower{{Observed: state.Observed{Topic: "u"}, Follower: 3, Kind: kind}}
	}
}

func init() {
	maps.Copy(oldDamage, map[rules.Kind]func(c *cluster){
		rules.FollowerNotFetching: standingStill(state.FetchesNothing),
		rules.LogNotReplicating:   standingStill(state.FetchesOthers),
		rules.ISRNotExpanding:     standingStill(state.CaughtUp),
		rules.TopicOnlyOnBrokers:  func(c *cluster) { c.symptoms().MissingTopics = []string{"newer"} },
		rules.ZooKeeperRolledBack: func(c *cluster) {
			c.ask(1)
			c.Znodes.Remove(model.BrokerIDPath(2))
			c.Brokers.Disputes = []state.ReportedPartition{{Observed: state.Observed{Topic: "u"}, Leader: 3, Epoch: 7, Replicas: []int32{2, 3, 1}, ISR: []int32{3, 1}}}
		},
		rules.ZombieBroker: func(c *cluster) {
			c.withoutBroker3()
			c.symptoms().Zombies = []state.Zombie{{Broker: 3, Address: "a:3", Leads: map[string][]int32{"t": {0}}}}
		},
		rules.LeaderStartedEmpty: func(c *cluster) {
			c.withoutBroker3()
			c.symptoms().EmptyStarts = []state.Observed{observedT0}
		},
		rules.OffsetBeyondLogEnd: func(c *cluster) {
			c.withoutBroker3()
			c.put(model.TopicPartitionStatePath(model.TP("t", 0)), `{"controller_epoch":1,"leader":1,"version":1,"leader_epoch":1,"isr":[1,2]}`)
			c.symptoms().Overruns = []state.Overrun{{Observed: observedT0, Group: "billing", Committed: 500, End: 10}}
		},
		rules.HangingTransaction: func(c *cluster) {
			c.symptoms().Hanging = []state.Transaction{{Observed: observedT0, Producer: 42, Start: 4}}
		},
	})
}

func TestTheAdviceForSymptoms(t *testing.T) {
	for kind, want := range map[rules.Kind]struct{ first, never string }{
		rules.FollowerNotFetching: {"repair-network [3 2]", "wait"},
		rules.ISRNotExpanding:     {"repair-network [2 1]", "wait"},
		rules.LogNotReplicating:   {"kstate elect run --leader 1 --topic u", "wait"},
		rules.ZombieBroker:        {"stop [3]; repair-network [3]; start [3]", "is down"},
		rules.LeaderStartedEmpty:  {"save-logs [3]; start [3]", "no data loss"},
		rules.OffsetBeyondLogEnd:  {"save-logs [3]; ", "no data loss"},
		rules.ZooKeeperRolledBack: {`"leader_epoch":8`, "is offline|move the controller|start broker"},
		rules.TopicOnlyOnBrokers:  {"create /brokers/topics/newer/partitions/0/state <NEW_VALUE>; kstate controller move; restart [1 2 3]", "Fix:"},
		rules.HangingTransaction:  {"abort --topic t --partition 0 --start-offset 4", "no data loss"},
	} {
		a := auditOf(t, damaged(kind))
		list := a.Check()
		a.AddRemedies(list)
		var text strings.Builder
		if err := rules.WriteFindings(&text, a.Cluster, list, 0, rules.Target{}); err != nil {
			t.Fatal(err)
		}
		t.Log(&text)
		if first := actionsOf(&rules.Advice(list)[0]); !strings.Contains(first, want.first) || regexp.MustCompile(want.never).MatchString(text.String()) {
			t.Errorf("%s: the first advice is %s; want %+v", kind, first, want)
		}
		if fix := rules.First(list, kind).Fix; len(fix) == 0 || slices.ContainsFunc(fix, func(r model.Remedy) bool { return r.Tested }) {
			t.Errorf("%s: %+v", kind, fix)
		}
	}
}

// Broker 3 was elected uncleanly, and went down before the others had followed it.
func TestAReplicaWithoutALeaderStillHasItsLog(t *testing.T) {
	c := healthy()
	c.withoutBroker3()
	l := model.LeaderAndIsr{Leader: model.NoLeader, LeaderEpoch: 3, ISR: []int32{3}, Recovery: model.Recovering}
	c.put(model.TopicPartitionStatePath(model.TP("t", 0)), string(model.EncodePartitionState(model.LeaderIsrAndControllerEpoch{LeaderAndIsr: l, ControllerEpoch: 1})))
	const save = "1. save a copy of the logs for t-0 on brokers 1 and 2"
	says(t, auditText(t, c.Snapshot), save, "2. start broker 3", "has lost its disk", save, "unclean election for t-0", "remedy above")
}

func TestLongerLogsAreSavedBeforeALeaderBeginsToLead(t *testing.T) {
	c := healthy()
	c.Brokers = answers(map[int32]map[string][]state.Log{1: {"t": {{End: 10}}}, 2: {"t": {{End: 10}}}, 3: {"t": {{End: 30}}}})
	c.Brokers.Brokers[1].Refusals = []state.Refusal{{Observed: observedT0, Code: model.ErrFencedLeaderEpoch}}
	says(t, auditText(t, c.Snapshot), "1. save a copy of the logs for t-0 on broker 3", "restart brokers")
}
