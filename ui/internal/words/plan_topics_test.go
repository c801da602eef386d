package words

import (
	"slices"
	"testing"

	"kstate/model"
)

// planOfLeaders moves the leaders of all partitions of orders but the first.
func planOfLeaders(partitions int32) *model.Plan {
	p := &model.Plan{Leaders: &model.LeaderPlan{}}
	p.Expect = []string{"no data is copied", "orders-1: leader 1 -> 2", model.ExpectRest + "more"}
	for n := range partitions {
		change := model.LeaderChange{TopicPartition: model.TP("orders", n), OldLeader: 1, Leader: 2}
		p.Leaders.Changes = append(p.Leaders.Changes, change)
	}
	p.Leaders.Changes[0].Leader = 1
	return p
}

func TestExpectedByTopicSumsUpManyPartitions(t *testing.T) {
	want := []string{"no data is copied", "orders: 10 new leaders, 1 unchanged"}
	if got := ExpectedByTopic(planOfLeaders(11)); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestExpectedByTopicHidesNoLossAndNoShortList(t *testing.T) {
	risky := planOfLeaders(11)
	risky.Risk = model.MayLoseData
	unclean := planOfLeaders(11)
	unclean.Leaders.Changes[10].Unclean = true
	for name, p := range map[string]*model.Plan{"risky": risky, "unclean": unclean, "short": planOfLeaders(10), "no leaders": {}} {
		if got := ExpectedByTopic(p); got != nil {
			t.Errorf("%s: %q", name, got)
		}
	}
}
