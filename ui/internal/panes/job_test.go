package panes

import (
	"testing"

	"kstate/internal/testkit/sample"
	"kstate/model"
	"kstate/ui/internal/story"
)

// A story.Job is all the controller's work that results from one trigger, such as a broker failure.

func TestJobTitle(t *testing.T) {
	broker1 := []int32{1}
	moved := []*story.Partition{{TopicPartition: model.TP("orders", 0), Target: []int32{3}}}
	tests := []struct {
		job  story.Job
		want string
	}{
		{story.Job{Kind: story.MovesLeaders, IsLeaderChange: true, What: "drain broker 1"}, "drain broker 1"},
		{story.Job{Kind: story.BrokerKilled, Brokers: broker1}, "broker 1 was killed"},
		{story.Job{Kind: story.BrokerFails, Brokers: broker1}, "broker 1 went down"},
		{story.Job{Kind: story.BrokerShutsDown, Brokers: []int32{1, 2}}, "brokers 1 and 2 shut down"},
		{story.Job{Kind: story.BrokerStarts, Brokers: broker1}, "broker 1 came up"},
		{story.Job{Kind: story.ChangesISRs, Brokers: broker1}, "broker 1 catching up"},
		{story.Job{Kind: story.ChangesISRs, Brokers: broker1, LeavesISRs: true}, "broker 1 falling out of sync"},
		{
			story.Job{Kind: story.Reassigns, PartitionList: story.PartitionList{Count: 2, Partitions: moved}},
			"reassignment of 2 partitions",
		},
		{
			story.Job{Kind: story.Reassigns, PartitionList: story.PartitionList{Count: 1, Partitions: moved}},
			"move orders-0 to broker 3",
		},
		{
			story.Job{Kind: story.Elects, Cause: &model.OperatorElection{Strategy: model.PreferredStrategy}},
			"manual preferred election",
		},
	}
	for _, tt := range tests {
		if got := jobTitle(sample.LabFrame(), &tt.job, nil); got != tt.want {
			t.Errorf("jobTitle() = %q, want %q", got, tt.want)
		}
	}
}

func TestJobStages(t *testing.T) {
	tests := []struct {
		name    string
		kind    story.JobKind
		current int // the index of the stage in progress
		want    string
	}{
		{
			name:    "broker failure during its election",
			kind:    story.BrokerFails,
			current: 1,
			want:    "   ✓ partitions offline ─ ● electing leaders ─ ○ replicas offline",
		},
		{
			name:    "broker failure that needed no election",
			kind:    story.BrokerFails,
			current: 2,
			want:    "   ✓ partitions offline ─ ✓ no leader change ─ ● taking replicas offline",
		},
		{
			name:    "reassignment",
			kind:    story.Reassigns,
			current: 1,
			want:    "   ✓ replicas added ─ ● copying logs ─ ○ switched over ─ ○ old replicas removed",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got := jobStages(sample.LabFrame(), &story.Job{Kind: tt.kind}, tt.current, nil)
			checkScreen(t, got.Text(), tt.want)
		})
	}
}
