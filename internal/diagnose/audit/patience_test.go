package audit

import (
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// textsAfter30Seconds returns the audit's text when all znodes are 29 and 31 seconds old.
func (c *cluster) textsAfter30Seconds(t *testing.T) (before, after string) {
	return auditText(t, c.aged(29*time.Second)), auditText(t, c.aged(31*time.Second))
}

func (c *cluster) withDeadLeader() { c.Znodes.Remove(model.BrokerIDPath(2)) }

func TestTakeoverGetsOnlyTheAdviceToWait(t *testing.T) {
	c := healthy()
	c.needing("1")
	c.withDeadLeader()

	before, after := c.textsAfter30Seconds(t)
	says(t, before, "error", "u-0 is offline", "wait a few seconds", "has not finished taking over")
	neverSays(t, before, "move the controller", "start broker")
	says(t, after, "move the controller")

	_, err := judged(t, c.aged(29*time.Second)).IfDown(t.Context(), 3)
	if err == nil || !strings.Contains(err.Error(), "has not finished taking over") {
		t.Errorf("check --if-down gives %v, want it to name the takeover", err)
	}
}

func TestTakeoverDoesNotDelayARepair(t *testing.T) {
	c := healthy()
	c.withDeadLeader()
	c.lead("t", model.NoLeader, 9, "1")

	says(t, auditText(t, c.aged(time.Second)), model.ControllerEpochPath, "move the controller")
}

func TestTakeoverThatCannotSucceedGetsNoTime(t *testing.T) {
	c := healthy()
	c.withDeadLeader()
	c.put(model.PreferredReplicaElectionPath, `{"partitions":7}`)

	neverSays(t, auditText(t, c.aged(time.Second)), "wait a few seconds")
}

func TestHalfDeletedTopicGetsNoClaimWhileAnElectionIsAwaited(t *testing.T) {
	c := halfDeleted()

	before, after := c.textsAfter30Seconds(t)
	says(t, before, "t-0 is offline", "wait a few seconds")
	neverSays(t, before, "by hand", "DATA LOSS", "start broker 3")
	says(t, after, "removed by hand")

	young := judged(t, c.aged(29*time.Second))
	for _, id := range young.Cluster.View().Live() {
		if outage, err := young.IfDown(t.Context(), id); err == nil {
			t.Errorf("broker %d: got the verdict %q, want none", id, outage.Reason)
		}
	}
}

func TestDashboardThatSawTheDeletionKeepsItsWarningDuringAnElection(t *testing.T) {
	var m Monitor
	c := halfDeleted()
	c.put(model.DeleteTopicPath("t"), "")
	homeAt(&m, c.aged(0), 0)

	c.Znodes.Remove(model.DeleteTopicPath("t"))
	says(t, homeAt(&m, c.aged(0), time.Second), "removed by hand")
}

func TestBrokersGetTimeToApplyANewState(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*cluster)
		later  string // the advice after 30 seconds
	}{
		"all brokers still have the old leader": {later: "move the controller", change: func(c *cluster) {
			c.ask(1)
			c.put(model.TopicPartitionStatePath(model.TP("t", 0)), `{"controller_epoch":1,"leader":1,"version":1,"leader_epoch":1,"isr":[1,2,3]}`)
			old := state.ReportedPartition{Observed: observedT0, Leader: model.NoLeader, Epoch: 0, ISR: []int32{1, 2, 3}, Replicas: []int32{1, 2, 3}}
			c.Brokers.Disputes = []state.ReportedPartition{old}
		}},
		"all brokers still name the old controller": {later: "find the cause", change: func(c *cluster) {
			for id := int32(1); id <= 3; id++ {
				c.ask(id).OtherController = new(int32(2))
			}
		}},
		"the new leader is not serving yet": {later: "restart broker 1", change: oldDamage[rules.LeaderNotServing]},
	} {
		t.Run(name, func(t *testing.T) {
			cluster := healthy()
			c.change(cluster)

			before, after := cluster.textsAfter30Seconds(t)
			says(t, before, "wait 30 seconds")
			neverSays(t, before, "move the controller", "restart broker")
			says(t, after, c.later)
		})
	}
}

func TestLongerLogOfAFormerLeaderIsNoLastCopy(t *testing.T) {
	for name, c := range map[string]struct {
		leaderEnd int64
		age       time.Duration
		saves     bool
	}{
		"the leader was just elected": {leaderEnd: 9, age: time.Second},
		"it still refuses":            {leaderEnd: 9, age: time.Minute, saves: true},
		"it is empty":                 {leaderEnd: 0, age: time.Second, saves: true},
	} {
		cluster := healthy()
		oldDamage[rules.LeaderNotServing](cluster)
		cluster.ask(1).Logs["t"][0].End = c.leaderEnd
		cluster.withoutBroker3()

		text := auditText(t, cluster.aged(c.age))
		if saves := strings.Contains(text, "save a copy of the logs"); saves != c.saves {
			t.Errorf("%s: advises saving logs: %t, want %t:\n%s", name, saves, c.saves, text)
		}
	}
}
