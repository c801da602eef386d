package whatif

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// These tests check which effects a simulation reports. The comments on type Difference explain each of them.
// leaderAndISR, in clusters_test.go, returns a cluster whose only partition, t-0, has the given leader and ISR.
// Its replicas are on brokers 3, 1 and 2. Broker 3 is down, and broker 1 is the controller.

func TestCompareReportsEachKindOfEffect(t *testing.T) {
	create := func(path string) model.Change { return model.Change{Do: "create", Path: path} }
	removeLogsOnBroker2 := model.Change{Do: "remove_logs", Broker: 2, Path: model.TopicPath("t")}
	tests := []struct {
		name  string
		snap  *state.Snapshot
		steps []model.Change
		want  string // the fields of the Difference that are set
	}{
		{
			name:  "ISR shrinks, and min.insync.replicas is unknown",
			snap:  leaderAndISR(1, "1,2"),
			steps: []model.Change{brokerDown(2)},
			want:  "Unsure",
		},
		{
			name:  "ISR shrinks below min.insync.replicas",
			snap:  withSetting(leaderAndISR(1, "1,2"), "min.insync.replicas", "2"),
			steps: []model.Change{brokerDown(2)},
			want:  "Refusing",
		},
		{
			name:  "new leader doesn't respond",
			snap:  withResponses(leaderAndISR(1, "1,2"), broker2IsSilent),
			steps: []model.Change{brokerDown(1)},
			want:  "Offline Rejecting",
		},
		{
			name:  "malformed broker ID stops the next controller",
			snap:  leaderAndISR(1, "1,2"),
			steps: []model.Change{create("/brokers/ids/one"), controllerFailover},
			want:  "NoController",
		},
		{
			name:  "deletion begins",
			snap:  leaderAndISR(1, "1,2"),
			steps: []model.Change{create(model.DeleteTopicPath("t"))},
			want:  "Erased Offline",
		},
		{
			name:  "failover recreates a lost state znode",
			snap:  clusterWithLostState(),
			steps: []model.Change{controllerFailover},
			want:  "Guessed Rejecting",
		},
		{
			name:  "failover recreates a lost state znode, and the brokers restart",
			snap:  clusterWithLostState(),
			steps: []model.Change{controllerFailover, brokerDown(2), brokerUp(2), brokerDown(1), brokerUp(1)},
			want:  "Guessed Online Stranded",
		},
		{
			name:  "only in-sync replica loses its disk",
			snap:  leaderAndISR(2, "2"),
			steps: []model.Change{brokerDown(2), loseDisk(2), brokerUp(2)},
			want:  "Lost",
		},
		{
			name:  "only in-sync replica loses its logs of the topic",
			snap:  leaderAndISR(2, "2"),
			steps: []model.Change{brokerDown(2), removeLogsOnBroker2, brokerUp(2)},
			want:  "Lost",
		},
		{
			name:  "replica that left the ISR is elected uncleanly",
			snap:  withSetting(leaderAndISR(1, "1,2"), model.UncleanSetting, "true"),
			steps: []model.Change{brokerDown(2), brokerDown(1), brokerUp(2)},
			want:  "Lost Unsure",
		},
		{
			name:  "failover doesn't help a replica in a failed directory",
			snap:  withResponses(leaderAndISR(model.NoLeader, "2"), broker2HasFailedDir),
			steps: []model.Change{controllerFailover},
			want:  "",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := effectsOf(simulate(t, tt.snap, tt.steps...)); got != tt.want {
				t.Errorf("got the effects %q, want %q", got, tt.want)
			}
		})
	}
}

// A Copy must report the loss from an unclean election even for a topic that it doesn't contain.
func TestOmittedPartitionCanLoseRecords(t *testing.T) {
	tests := []struct {
		name     string
		snap     *state.Snapshot
		wantLoss bool
	}{
		{name: "its follower is out of sync", snap: leaderAndISR(1, "1"), wantLoss: true},
		{name: "its follower can't be elected", snap: withResponses(leaderAndISR(1, "1"), broker2HasFailedDir)},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			whole := withSetting(tt.snap, model.UncleanSetting, "true")
			whole = withZnode(whole, model.TopicPath("t"), `{"version":2,"partitions":{"0":[1,2]}}`)
			withoutTopics := whole.OnlyTopics(func(string) bool { return false })
			c, err := Adopt(withoutTopics, state.ClusterOf(whole))
			if err != nil {
				t.Fatal(err)
			}
			defer c.Close()

			mustChange(t, c, brokerDown(1))

			if lost := c.Lost(); (lost != nil) != tt.wantLoss {
				t.Errorf("got losses in %v, want a loss: %t", lost, tt.wantLoss)
			}
		})
	}
}
