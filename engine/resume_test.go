package engine_test

import (
	"fmt"
	"strings"
	"testing"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/zk/server"
	"kstate/model"
)

// After Engine.Resume, a failover reuses a decoded view for the topics that haven't changed. It must reach the
// same state as a normal failover, with fewer steps and reads.
func TestResumedFailoverReachesSameState(t *testing.T) {
	const changedTopic = "topic-00001"
	run := func(resume bool) (memory string, steps, stateReads int) {
		// Broker 2 is down, one state znode is missing, and one partition is being reassigned.
		store := newLargeStore(t, 4, 6)
		store.Apply(0, server.Delete(model.BrokerIDPath(2), server.AnyVersion))
		store.Apply(0, server.Delete(model.TopicPartitionStatePath(model.TP("topic-00002", 0)), server.AnyVersion))
		store.Apply(0, server.Set(model.TopicPath("topic-00003"), []byte(`{"partitions":{"0":[4,5,6,1]},"adding_replicas":{"0":[1]}}`), server.AnyVersion))

		// One state changes after the view is decoded.
		decoded := state.ClusterOf(state.SnapshotOf(store.Znodes(), nil)).Freeze()
		store.Apply(0, server.Set(model.TopicPartitionStatePath(model.TP(changedTopic, 3)),
			model.EncodePartitionState(model.LeaderIsrAndControllerEpoch{
				LeaderAndIsr:    model.LeaderAndIsr{Leader: 6, LeaderEpoch: 4, ISR: []int32{6}},
				ControllerEpoch: 1,
			}), -1))

		w := world.New(world.Options{Store: store})
		e := engine.New(engine.DefaultConfig(1000))
		defer e.Close()
		if resume {
			e.ShareWith(decoded)
			e.Resume(func(topic string) bool { return topic == changedTopic })
		}
		w.Push(&model.Started{})
		for s, _ := w.TakeStep(e); s != nil; s, _ = w.TakeStep(e) {
			if call, is := s.(*model.Call); is && call.Purpose == "get_state" {
				stateReads += len(call.Ops)
			}
			steps++
		}

		var b strings.Builder
		for topic := range e.View().Topics() {
			for n, p := range topic.Partitions() {
				fmt.Fprintln(&b, topic.Name, topic.ID, n, *p.Assignment, p.Leadership, p.State, p.Reassigning, p.Replicas, engine.AnnouncedLeader(e, model.TP(topic.Name, n)))
			}
		}
		return b.String(), steps, stateReads
	}

	want, allSteps, allReads := run(false)
	got, steps, reads := run(true)
	wantEqual(t, "memory", got, want)
	wantEqual(t, "partitions in memory", strings.Count(want, "\n"), 19)

	const known = 6 + 5 + 1 // states in the other topics
	wantEqual(t, "the resumed failover takes fewer steps", steps < allSteps, true)
	wantEqual(t, "reads of state znodes", reads, allReads-known)
}
