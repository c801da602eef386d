package admin

import (
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/model"
)

func TestHalfDeletedTopicDecidesMoveAndCancellation(t *testing.T) {
	const leaderless = `{"controller_epoch":7,"leader":-1,"version":1,"leader_epoch":3,"isr":[2]}`
	const stateOfT1 = "/brokers/topics/t/partitions/1/state"
	tree := world("/brokers/ids/3", absent, stateOfT0, leaderless, stateOfT1, leaderless)
	withLogs := func(logs ...state.Log) *state.Snapshot {
		return answering(tree, func(a *state.BrokerAnswers) {
			for _, b := range a.Brokers {
				b.Logs["t"] = logs
			}
		})
	}
	for name, c := range map[string]struct {
		snap       *state.Snapshot
		riskOfMove model.Risk
		repairs    bool
	}{
		"brokers were not queried": {tree.Snapshot(), model.MayLoseData, false},
		"they have the logs":       {withLogs(state.Log{Partition: 0}, state.Log{Partition: 1}), model.NoDataLoss, false},
		"the logs are gone":        {withLogs(), model.MayLoseData, true},
	} {
		snap := withUnclean(c.snap, "false")
		if move, err := prepared(t, snap, (*Planner).MoveController); err != nil || move.Risk != c.riskOfMove {
			t.Errorf("%s: the move is %+v, %v", name, move, err)
		}
		cancel, err := prepared(t, snap, func(p *Planner) (*Plan, error) { return p.CancelDeletion("t") })
		if err != nil {
			t.Fatal(err)
		}
		repairs := false
		for _, w := range cancel.Writes {
			repairs = repairs || (w.Op.Path == stateOfT1 && strings.Contains(string(w.Op.Data), `"isr":[3]`))
		}
		if repairs != c.repairs || (cancel.Refused() == "") != c.repairs {
			t.Errorf("%s: the cancellation is %v", name, cancel.Text(0))
		}
	}
}

func TestCancellationWarnsIfSeveralReplicasAreDown(t *testing.T) {
	const leaderless = `{"controller_epoch":7,"leader":-1,"version":1,"leader_epoch":3,"isr":[2]}`
	deleting := []string{"/admin/delete_topics/t", "", "/brokers/ids/3", absent, stateOfT0, leaderless, "/brokers/topics/t/partitions/1/state", leaderless}
	for _, twoAreDown := range []bool{false, true} {
		changes := deleting
		if twoAreDown {
			changes = append(changes, "/brokers/ids/2", absent)
		}
		cancel, err := prepared(t, withUnclean(world(changes...).Snapshot(), "false"), func(p *Planner) (*Plan, error) { return p.CancelDeletion("t") })
		if err != nil {
			t.Fatal(err)
		}
		warnings := strings.Join(cancel.Warnings, "\n")
		doubts := strings.Contains(warnings, "any of brokers 2 and 3 may have deleted its logs for t")
		if doubts != twoAreDown || !strings.Contains(warnings, "after the surviving broker went down are gone") {
			t.Errorf("two are down: %t:\n%s", twoAreDown, warnings)
		}
	}
}

func TestMoveBesideARecreatedTopicMayLoseData(t *testing.T) {
	tree := world(stateOfT0, absent, "/brokers/topics/t/partitions/1/state", absent)
	move, err := prepared(t, withUnclean(tree.Snapshot(), "false"), (*Planner).MoveController)
	if err != nil || move.Risk != model.MayLoseData || !strings.Contains(move.Warnings[0], "if t was removed by hand and recreated") {
		t.Errorf("%+v, %v", move, err)
	}
}

func TestMoveWarnsOfTheBalancer(t *testing.T) {
	for setting, want := range map[string]string{
		"":      "the balancer will move up to 1 leader to the preferred replicas, unless auto.leader.rebalance.enable is false",
		"true":  "the balancer will move up to 1 leader to the preferred replicas\n",
		"false": "The failover won't change any leaders",
	} {
		snap := world().Snapshot()
		if setting != "" {
			snap = snap.With(new(config.Broker).With(config.OverrideSource, config.AutoRebalance, setting))
		}
		move, err := prepared(t, snap, (*Planner).MoveController)
		if err != nil {
			t.Fatal(err)
		}
		if text := move.Outcome + strings.Join(move.Warnings, "\n") + "\n"; !strings.Contains(text, want) {
			t.Errorf("%q: %s", setting, text)
		}
	}
}
