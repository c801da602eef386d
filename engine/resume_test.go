package engine_test

import (
	"fmt"
	"testing"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// The cluster of this test has brokers 1 to 6, of which broker 2 is down, and four topics. The first is plain.
const (
	changedTopic     = "topic-00001" // a partition gets a new leader after the view is decoded
	incompleteTopic  = "topic-00002" // one partition lacks its state znode
	reassigningTopic = "topic-00003" // it has just one partition, which is being reassigned

	partitionsPerTopic = 6 // in all but reassigningTopic
)

// After Engine.Resume, a failover reuses an already decoded view of the cluster for the topics that
// haven't changed since. It must reach the same state as a normal failover, with fewer steps and reads.
func TestResumedFailoverReachesSameState(t *testing.T) {
	store, _ := newStoreWithStaleView(t)
	normal := runFailover(engine.New(engine.DefaultConfig(engineID)), store)

	store, view := newStoreWithStaleView(t)
	resuming := engine.New(engine.DefaultConfig(engineID))
	resuming.ShareWith(view) // the view that Resume reuses
	hasChanged := func(topic string) bool { return topic == changedTopic }
	resuming.Resume(hasChanged)
	resumed := runFailover(resuming, store)

	wantEqual(t, "number of partitions", len(normal.partitions), 3*partitionsPerTopic+1)
	wantEqual(t, "partitions in memory", resumed.partitions, normal.partitions)
	if resumed.steps >= normal.steps {
		t.Errorf("the resumed failover took %d steps, want fewer than %d", resumed.steps, normal.steps)
	}

	// The resumed failover doesn't read the state znodes that the view has for unchanged topics.
	const inPlainTopic, inIncompleteTopic, inReassigningTopic = 6, 5, 1
	savedReads := normal.stateReads - resumed.stateReads
	wantEqual(t, "saved reads of state znodes", savedReads, inPlainTopic+inIncompleteTopic+inReassigningTopic)
}

// newStoreWithStaleView returns the cluster's znodes, and a view of them that is out of date for changedTopic.
func newStoreWithStaleView(t *testing.T) (*server.Store, *model.View) {
	const topics = 4
	store := newLargeStore(t, topics, partitionsPerTopic)
	remove := func(path string) { store.Apply(0, server.Delete(path, server.AnyVersion)) }
	overwrite := func(path string, data []byte) { store.Apply(0, server.Set(path, data, server.AnyVersion)) }

	remove(znode.BrokerIDPath(2))
	remove(znode.TopicPartitionStatePath(model.TP(incompleteTopic, 0)))
	overwrite(znode.TopicPath(reassigningTopic), []byte(`{"partitions":{"0":[4,5,6,1]},"adding_replicas":{"0":[1]}}`))

	view := state.ClusterOf(state.SnapshotOf(store.Znodes(), nil)).Freeze()

	newLeader := model.LeaderIsrAndControllerEpoch{
		LeaderAndIsr:    model.LeaderAndIsr{Leader: 6, LeaderEpoch: 4, ISR: []int32{6}},
		ControllerEpoch: 1,
	}
	overwrite(znode.TopicPartitionStatePath(model.TP(changedTopic, 3)), znode.EncodePartitionState(newLeader))
	return store, view
}

type failoverResult struct {
	partitions []string // describes each partition in the controller's memory
	steps      int
	stateReads int
}

// runFailover lets a new engine become the controller of the given znodes, and closes it.
func runFailover(e *engine.Engine, store *server.Store) failoverResult {
	defer e.Close()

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
