package whatif

import (
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// threeOfFourBrokers has t-0 on brokers 1 and 2, of which 1 leads. Broker 3 is empty, and broker 4 is down.
func threeOfFourBrokers() *state.Snapshot {
	snap := state.NewSnapshot("")
	put := func(path string, data []byte, owner int64) {
		snap.Apply(model.Znode{Path: path, Data: data, Stat: model.Stat{Czxid: 1, EphemeralOwner: owner}})
	}
	for _, path := range model.PersistentPaths() {
		put(path, nil, 0)
	}
	for id := int32(1); id <= 3; id++ {
		broker := &model.Broker{Endpoints: []model.Endpoint{{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "a", Port: id}}}
		put(model.BrokerIDPath(id), model.EncodeBroker(broker, 5, -1, 0), int64(id))
	}
	put(model.ControllerPath, model.EncodeController(2, 1, 1, -1), 1)
	put(model.ControllerEpochPath, []byte("1"), 0)
	put(model.TopicPath("t"), []byte(`{"version":2,"partitions":{"0":[1,2]}}`), 0)
	put(model.TopicPartitionStatePath(model.TP("t", 0)), []byte(`{"version":1,"controller_epoch":1,"leader":1,"leader_epoch":0,"isr":[1,2]}`), 0)
	return snap
}

func TestPreviewReassignmentNamesTheLeader(t *testing.T) {
	for _, c := range []struct {
		target []int32
		want   string
	}{
		{[]int32{2, 1}, "Broker 1 will remain the leader until a preferred election picks broker 2."},
		{[]int32{1, 3}, "Broker 1 will remain the leader."},
		{[]int32{3, 2}, "The leader will change from broker 1 to broker 3."},
		{[]int32{2}, "The leader will change from broker 1 to broker 2."},
		{[]int32{4, 2}, "The controller will reject this request: brokers receiving a replica must be up."},
	} {
		got, err := PreviewReassignment(threeOfFourBrokers(), model.Reassign{TopicPartition: model.TP("t", 0), Target: c.target})
		if got != c.want || err != nil {
			t.Errorf("to %v: %q, %v", c.target, got, err)
		}
	}
}

func TestPreviewReassignmentDoesNotGuessForAnOfflinePartition(t *testing.T) {
	snap := threeOfFourBrokers()
	snap.Apply(model.Znode{Path: model.TopicPath("t"), Data: []byte(`{"version":2,"partitions":{"0":[4]}}`)})
	snap.Apply(model.Znode{Path: model.TopicPartitionStatePath(model.TP("t", 0)),
		Data: []byte(`{"version":1,"controller_epoch":1,"leader":-1,"leader_epoch":1,"isr":[4]}`)})
	got, err := PreviewReassignment(snap, model.Reassign{TopicPartition: model.TP("t", 0), Target: []int32{3}})
	if !strings.HasPrefix(got, "The next leader of t-0 is unknown") || err != nil {
		t.Errorf("%q, %v", got, err)
	}
}

func TestPreviewReassignmentWarnsOfCancellingAwayTheLeader(t *testing.T) {
	snap := threeOfFourBrokers()
	snap.Apply(model.Znode{Path: model.TopicPath("t"),
		Data: []byte(`{"version":2,"partitions":{"0":[1,4]},"adding_replicas":{"0":[1]},"removing_replicas":{}}`)})
	snap.Apply(model.Znode{Path: model.TopicPartitionStatePath(model.TP("t", 0)),
		Data: []byte(`{"version":1,"controller_epoch":1,"leader":1,"leader_epoch":1,"isr":[1]}`)})
	got, err := PreviewReassignment(snap, model.Reassign{TopicPartition: model.TP("t", 0), Cancel: true})
	if !strings.HasPrefix(got, "WARNING: the partition will go offline") || err != nil {
		t.Errorf("%q, %v", got, err)
	}
}

func TestDescribeLeadersMentionsTheNextPreferredElection(t *testing.T) {
	t0, t1 := model.TP("t", 0), model.TP("t", 1)
	ledByBroker1 := func(replicasOfT1 ...int32) *model.View {
		c := model.NewCluster()
		c.AddTopic("t")
		for tp, replicas := range map[model.TopicPartition][]int32{t0: {1, 2}, t1: replicasOfT1} {
			c.UpdateAssignment(tp, model.ReplicaAssignment{Replicas: replicas})
			c.PutLeadership(tp, &model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{Leader: 1, ISR: replicas}})
		}
		return c.Freeze()
	}
	before := ledByBroker1(1, 2)

	for want, after := range map[string]*model.View{
		"No leaders will change.": ledByBroker1(1, 3),
		"No leaders will change yet. The next preferred election, which Kafka's balancer may run, will pick another leader for t-1.": ledByBroker1(2, 1),
	} {
		if got := DescribeLeaders(before, after, []model.TopicPartition{t0, t1}); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestDescribeLeadersNamesEachChange(t *testing.T) {
	t0, t1 := model.TP("t", 0), model.TP("t", 1)
	viewWith := func(leader int32, assignment model.ReplicaAssignment) *model.View {
		c := model.NewCluster()
		c.AddTopic("t")
		for _, tp := range []model.TopicPartition{t0, t1} {
			c.UpdateAssignment(tp, assignment)
			c.PutLeadership(tp, &model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{Leader: leader}})
		}
		return c.Freeze()
	}
	finished := model.ReplicaAssignment{Replicas: []int32{2, 1}}
	running := model.ReplicaAssignment{Replicas: []int32{2, 1}, Adding: []int32{1}}

	for _, c := range []struct {
		from, to   int32
		assignment model.ReplicaAssignment
		moved      []model.TopicPartition
		want       string
	}{
		{from: 1, to: 2, assignment: finished, moved: []model.TopicPartition{t0, t1},
			want: "2 leaders will change: t-0 (1 -> 2), t-1 (1 -> 2)."},
		{from: 2, to: 2, assignment: running, moved: []model.TopicPartition{t0},
			want: "Broker 2 will remain the leader."},
		{from: 3, to: 1, assignment: finished, moved: []model.TopicPartition{t0},
			want: "The leader will change from broker 3 to broker 1."},
		{from: model.NoLeader, to: 2, assignment: finished, moved: []model.TopicPartition{t0},
			want: "Broker 2 will become the leader."},
		{from: model.NoLeader, to: model.NoLeader, assignment: finished, moved: []model.TopicPartition{t0},
			want: "The partition will still have no leader."},
	} {
		if got := DescribeLeaders(viewWith(c.from, finished), viewWith(c.to, c.assignment), c.moved); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}
