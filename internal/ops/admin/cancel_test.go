package admin

import (
	"strings"
	"testing"

	"kstate/internal/cluster/state"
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
