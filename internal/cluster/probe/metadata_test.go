package probe

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// roundWithState has two brokers that answer. t0-0 has that leader, the ISR 0, and leader epoch 5.
func roundWithState(leader int32) (*round, model.TopicPartition) {
	tp := model.TP("t0", 0)
	r, _ := roundOf(&Prober{}, 2, 1)
	led := model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{Leader: leader, LeaderEpoch: 5, ISR: []int32{0}}}
	r.cluster.Apply(model.Znode{Path: model.TopicPartitionStatePath(tp), Data: model.EncodePartitionState(led)})
	r.view = r.cluster.View()
	for _, b := range r.brokers {
		b.Contact = state.Answered
		b.first = newObservation()
		b.current = newObservation()
	}
	return r, tp
}

func TestMetadataIsTrustedByVersion(t *testing.T) {
	type told = kmsg.MetadataResponseTopicPartition
	leaderless := told{Leader: model.NoLeader, LeaderEpoch: state.Unknown}
	listenerNotFound := told{Leader: model.NoLeader, LeaderEpoch: state.Unknown, ErrorCode: 72}
	for name, c := range map[string]struct {
		version  int16
		leader   int32 // in the znode
		listener string
		told     told
		behind   bool // the leader does not know the epoch of the znode
		differs  bool
	}{
		"a move on 2.3":             {version: 8, told: told{LeaderEpoch: 4, ISR: []int32{0}}},
		"a missed update on 2.4":    {version: 9, told: told{LeaderEpoch: 4, ISR: []int32{0}}, differs: true},
		"a raised znode on 2.2":     {version: 7, told: told{LeaderEpoch: 4, ISR: []int32{0}}, behind: true, differs: true},
		"a restored znode on 2.2":   {version: 7, told: told{LeaderEpoch: 6, ISR: []int32{0}}, differs: true},
		"an edited znode on 2.2":    {version: 7, listener: "CLIENT", told: listenerNotFound, differs: true},
		"offline on 2.2":            {version: 7, leader: model.NoLeader, listener: "CLIENT", told: listenerNotFound},
		"a missing listener on 2.2": {version: 7, listener: "NEW", told: listenerNotFound},
		"offline on 1.1":            {version: 5, leader: model.NoLeader, told: leaderless},
		"a missed election on 1.1":  {version: 5, listener: "CLIENT", told: leaderless, differs: true},
		"a missing listener on 1.1": {version: 5, listener: "NEW", told: leaderless},
	} {
		r, tp := roundWithState(c.leader)
		r.leaderIsBehind = map[model.TopicPartition]bool{tp: c.behind}
		b := r.brokers[1]
		b.Listener = c.listener
		c.told.Replicas = []int32{0}
		r.compareTopic(b, r.view.Topic(tp.Topic), []told{c.told}, c.version)
		if reported, differs := b.current.mismatches[tp]; differs != c.differs {
			t.Errorf("%s: differs is %t: %+v", name, differs, reported)
		}
	}
}

func TestLateISRMakesNoBrokerStale(t *testing.T) {
	for _, knownAtFirstLook := range []bool{false, true} {
		r, tp := roundWithState(0)
		written := partitionInZnodes(tp, r.view.Partition(tp))
		earlier := written
		earlier.ISR = []int32{0, 1}
		r.brokers[0].first.describedTopics[tp.Topic] = knownAtFirstLook
		r.brokers[1].current.mismatches[tp] = earlier
		r.confirmStale(tp, &written)
		if stale := r.brokers[1].Stale; (stale != nil) != knownAtFirstLook {
			t.Errorf("known at the first look: %t; stale: %v", knownAtFirstLook, stale)
		}
	}
}
