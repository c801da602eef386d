package engine_test

import (
	"fmt"
	"testing"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/zk/server"
	"kstate/model"
)

// After Engine.Resume, a failover reuses an already decoded view of the cluster for the topics that
// haven't changed since. It must reach the same state as a normal failover, with fewer steps and reads.
func TestResumedFailoverReachesSameState(t *testing.T) {
	normal := runFailover(t, func(*engine.Engine, *model.View) {})
	resumed := runFailover(t, func(e *engine.Engine, decoded *model.View) {
		e.ShareWith(decoded)
		e.Resume(func(topic string) bool { return topic == topicChangedAfterDecoding })
	})

	wantEqual(t, "partitions in memory", resumed.partitions, normal.partitions)
	wantEqual(t, "number of partitions", len(normal.partitions), 6+6+6+1)
	if resumed.steps >= normal.steps {
		t.Errorf("the resumed failover took %d steps, want fewer than %d", resumed.steps, normal.steps)
	}

	const reusedStates = 6 + 5 + 1 // in topic-00000, topic-00002 and topic-00003
	wantEqual(t, "reads of state znodes", resumed.stateReads, normal.stateReads-reusedStates)
}

const topicChangedAfterDecoding = "topic-00001"

type failoverResult struct {
	partitions []string // describes each partition in the controller's memory
	steps      int
	stateReads int
}

// runFailover starts a controller in a cluster with several irregularities. Before that, it calls
// prepare with the engine and a view that is out of date for one topic.
func runFailover(t *testing.T, prepare func(e *engine.Engine, decoded *model.View)) failoverResult {
	const topics, partitionsPerTopic = 4, 6
	store := newLargeStore(t, topics, partitionsPerTopic)

	// Broker 2 is down, topic-00002 lacks a state znode, and topic-00003 has just one partition,
	// which is being reassigned.
	store.Apply(0, server.Delete(model.BrokerIDPath(2), server.AnyVersion))
	store.Apply(0, server.Delete(model.TopicPartitionStatePath(model.TP("topic-00002", 0)), server.AnyVersion))
	const reassigning = `{"partitions":{"0":[4,5,6,1]},"adding_replicas":{"0":[1]}}`
	store.Apply(0, server.Set(model.TopicPath("topic-00003"), []byte(reassigning), server.AnyVersion))

	// One partition gets a new leader after the view is decoded.
	decoded := state.ClusterOf(state.SnapshotOf(store.Znodes(), nil)).Freeze()
	newState := model.EncodePartitionState(model.LeaderIsrAndControllerEpoch{
		LeaderAndIsr:    model.LeaderAndIsr{Leader: 6, LeaderEpoch: 4, ISR: []int32{6}},
		ControllerEpoch: 1,
	})
	changedPath := model.TopicPartitionStatePath(model.TP(topicChangedAfterDecoding, 3))
	store.Apply(0, server.Set(changedPath, newState, server.AnyVersion))

	e := engine.New(engine.DefaultConfig(engineID))
	defer e.Close()
	prepare(e, decoded)

	var result failoverResult
	for step := range takeoverSteps(e, store) {
		result.steps++
		if call, ok := step.(*model.Call); ok && call.Purpose == "get_state" {
			result.stateReads += len(call.Ops)
		}
	}
	result.partitions = describeAllPartitions(e)
	return result
}

func describeAllPartitions(e *engine.Engine) []string {
	var lines []string
	for topic := range e.View().Topics() {
		for number, p := range topic.Partitions() {
			tp := model.TP(topic.Name, number)
			announced := engine.AnnouncedLeader(e, tp)
			line := fmt.Sprintln(tp, topic.ID, *p.Assignment, p.Leadership, p.State, p.Reassigning, p.Replicas, announced)
			lines = append(lines, line)
		}
	}
	return lines
}
