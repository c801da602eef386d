package panes

import (
	"strings"
	"testing"

	"kstate/model"
	"kstate/ui/internal/story"
)

// failoverOf elects broker 2 for n partitions.
func failoverOf(n int) *story.Election {
	e := &story.Election{Strategy: model.OfflineStrategy}
	verdict := model.Verdict{Strategy: e.Strategy, Leader: 2, New: &model.LeaderAndIsr{Leader: 2, LeaderEpoch: 1},
		Candidates: []model.Candidate{{Broker: 1}, {Broker: 2, Registered: true, InISR: true}, {Broker: 3, Registered: true}}}
	for i := range int32(n) {
		e.Worst = append(e.Worst, story.Choice{Elect: &model.Elect{TopicPartition: model.TP("orders", i), Verdict: verdict}, Effect: model.ChangesLeader})
	}
	e.Tally[model.ChangesLeader] = n
	e.Selected = e.Worst[0]
	return e
}

func TestElectionShowsThePartitionsThatFitAndCountsTheRest(t *testing.T) {
	for _, c := range []struct {
		partitions, rows, shown int
		last                    string
	}{
		{3, 12, 3, "broker 3 up but not in sync"},
		{3, 8, 3, "broker 1 down ► broker 2 wins broker 3 not in sync"},
		{3, 7, 2, "and 1 more: 1 gets a new leader"},
		{40, 12, 4, "and 36 more: 36 get a new leader"},
		{40, 4, 1, "broker 3 up but not in sync"},
	} {
		lines := electionLines(&model.Frame{Mode: model.ObserveMode}, failoverOf(c.partitions), 80, c.rows)
		text := ""
		for _, l := range lines {
			text += "\n" + strings.Join(strings.Fields(l.Text()), " ")
		}
		showsEach := strings.Count(text, "orders-") == c.shown && strings.Count(text, "► broker 2") == c.shown
		if len(lines) > c.rows || !showsEach || !strings.HasSuffix(text, c.last) {
			t.Errorf("%+v:%s", c, text)
		}
	}
}
