package panes

import (
	"testing"

	"kstate/model"
	"kstate/ui/internal/sample"
	"kstate/ui/internal/story"
)

func TestRequestTitle(t *testing.T) {
	moved := []*story.Partition{{TopicPartition: model.TP("orders", 0), Target: []int32{3}}}
	for want, r := range map[string]story.Request{
		"drain broker 1":               {Kind: story.MovesLeaders, IsLeaderChange: true, What: "drain broker 1"},
		"broker 1 was killed":          {Kind: story.BrokerKilled, Brokers: []int32{1}},
		"broker 1 went down":           {Kind: story.BrokerFails, Brokers: []int32{1}},
		"brokers 1 and 2 shut down":    {Kind: story.BrokerShutsDown, Brokers: []int32{1, 2}},
		"broker 1 came up":             {Kind: story.BrokerStarts, Brokers: []int32{1}},
		"broker 1 catching up":         {Kind: story.ChangesISRs, Brokers: []int32{1}},
		"broker 1 falling out of sync": {Kind: story.ChangesISRs, Brokers: []int32{1}, LeavesISRs: true},
		"reassignment of 2 partitions": {Kind: story.Reassigns, PartitionList: story.PartitionList{Count: 2, Partitions: moved}},
		"move orders-0 to broker 3":    {Kind: story.Reassigns, PartitionList: story.PartitionList{Count: 1, Partitions: moved}},
		"manual preferred election":    {Kind: story.Elects, Cause: &model.OperatorElection{Strategy: model.PreferredStrategy}},
	} {
		checkPicture(t, "the title", requestTitle(sample.LabFrame(), &r, nil), want)
	}
}

func TestRequestStages(t *testing.T) {
	for _, c := range []struct {
		kind story.RequestKind
		at   int
		want string
	}{
		{story.BrokerFails, 1, "   ✓ partitions offline ─ ● electing leaders ─ ○ replicas offline"},
		{story.BrokerFails, 2, "   ✓ partitions offline ─ ✓ no leader change ─ ● taking replicas offline"},
		{story.Reassigns, 1, "   ✓ replicas added ─ ● copying logs ─ ○ switched over ─ ○ old replicas removed"},
	} {
		got := requestStages(sample.LabFrame(), &story.Request{Kind: c.kind}, c.at, nil)
		checkPicture(t, "stage "+itoa(c.at), got.Text(), c.want)
	}
}
