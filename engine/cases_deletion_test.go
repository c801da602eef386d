package engine

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

// This file runs the cases of testdata/scenarios/topic_deletion.json that have the level "manager".
// Like Kafka's TopicDeletionManagerTest, they call the deletion manager directly, here on a fixture
// (see fixture_test.go), and check its state after each call. A case looks like this:
//
//	"brokers": [1, 2, 3], "delete_enabled": true, "assignment": {"foo-0": [1, 2, 3]},
//	"steps": [
//		{"op": "init", "expect": {...}},
//		{"op": "enqueue", "topics": ["foo"], "expect": {"queued": ["foo"], "client_calls": ["metadata foo-0"], ...}}
//	]

// A deletionCase is one such case.
type deletionCase struct {
	Brokers       []int32            `json:"brokers"`
	DeleteEnabled bool               `json:"delete_enabled"`
	Assignment    map[string][]int32 `json:"assignment"`
	Actions       []deletionAction   `json:"steps"`
}

// A deletionAction is one of a case's "steps": a call and its expected result. Op determines which other fields
// apply. In this file, a step is what the engine does, such as a ZooKeeper call or a request to a broker.
type deletionAction struct {
	Op         string   `json:"op"`
	Queued     []string `json:"queued"`
	Ineligible []string `json:"ineligible"`
	Topics     []string `json:"topics"`
	Replicas   []string `json:"replicas"`
	Broker     int32    `json:"broker"`
	State      string   `json:"state"`
	Expect     Object   `json:"expect"`
}

// RunDeletionCase runs a case of the deletion manager.
func RunDeletionCase(t *testing.T, text []byte) {
	var c deletionCase
	mustReadCase(t, json.Unmarshal, text, &c)
	if len(c.Actions) == 0 {
		t.Fatal("the case has no steps")
	}
	f := c.setUp(t)

	for i, action := range c.Actions {
		name := fmt.Sprintf("steps[%d] (%s)", i, action.Op)
		f.steps = nil
		watchTopics(f, action.Topics)

		if err := f.runEvent(func() error { return action.apply(f) }); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		wantJSON(t, name, observeDeletion(f), action.Expect)
	}
}

// watchTopics adds a handler for each topic's znode. Kafka's mock records every call that mutes a topic, but the
// engine takes a step only if it has a handler to remove. It has none for a topic without partitions, or for one
// that an earlier action has muted.
func watchTopics(f *fixture, topics []string) {
	for _, topic := range topics {
		f.addChangeHandler(znode.TopicPath(topic))
	}
}

// observeDeletion returns the state after an action, under the keys of its "expect" object.
func observeDeletion(f *fixture) Object {
	partitions, replicas, _ := StateObjects(&f.ctx.View)
	return Object{
		"queued":           f.ctx.TopicsToBeDeleted.Slice(),
		"started":          f.ctx.TopicsWithDeletionStarted.Slice(),
		"ineligible":       f.ctx.TopicsIneligibleForDeletion.Slice(),
		"replica_states":   replicas,
		"partition_states": partitions,
		"known_partitions": NonNil(slices.Sorted(maps.Keys(f.assignmentObjects()))),
		"client_calls":     deletionClientCalls(f),
	}
}

// setUp returns a fixture in which all partitions are online and all replicas are in sync.
func (c *deletionCase) setUp(t *testing.T) *fixture {
	cfg := DefaultConfig(1)
	cfg.DeleteTopicEnable = c.DeleteEnabled
	f := newFixture(t, cfg)
	f.setControllerEpoch(1)
	f.addBrokers(c.Brokers...)

	for _, name := range slices.Sorted(maps.Keys(c.Assignment)) {
		tp := f.parsePartition(name)
		replicas := c.Assignment[name]
		leadership := &leadershipSpec{Leader: replicas[0], ISR: replicas}
		f.addPartition(tp, partitionSpec{Replicas: replicas, State: "Online", Znode: leadership, Cached: leadership})
		f.setReplicaStates(tp, model.OnlineReplica)
		f.addChangeHandler(znode.TopicPath(tp.Topic))
	}
	return f
}

// apply performs the action. Some methods take a reason, which is only for display.
func (a deletionAction) apply(f *fixture) error {
	switch a.Op {
	// These ops call the deletion manager.
	case "init":
		ineligible := map[string]model.IneligibleReason{}
		for _, topic := range a.Ineligible {
			ineligible[topic] = model.OfflineReplicas
		}
		return f.deletion.init(a.Queued, ineligible)
	case "enqueue":
		return f.deletion.enqueueTopicsForDeletion(a.Topics)
	case "resume":
		return f.deletion.resumeDeletionForTopics(a.Topics, "the case")
	case "mark_ineligible":
		f.deletion.markTopicIneligibleForDeletion(a.Topics, "the case", model.OfflineReplicas)
	case "try_deletion":
		return f.deletion.resumeDeletions()
	case "complete_replicas":
		return f.deletion.completeReplicaDeletion(f.parseReplicas(a.Replicas))
	case "fail_replicas":
		return f.deletion.failReplicaDeletion(f.parseReplicas(a.Replicas), "the case")

	// These ops change the controller's state directly.
	case "broker_gone":
		f.ctx.RemoveBroker(a.Broker)
		delete(f.channels.open, a.Broker)
	case "broker_back":
		f.addBrokers(a.Broker)
	case "replicas_to":
		target := mustParse(f.t, parseReplicaState, a.State)
		for _, replica := range f.parseReplicas(a.Replicas) {
			f.ctx.PutReplicaState(replica, target)
		}
	default:
		return errors.New("unknown op")
	}
	return nil
}

// deletionClientCalls returns the calls that Kafka's deletion manager would have made to its DeletionClient.
// The engine has no such interface, so each call is recognized by a step that it takes:
//
//	"metadata foo-0,foo-1"   sendMetadataUpdate           the controller's own batch sends UpdateMetadata
//	"mute foo"               mutePartitionModifications   the handler for the topic's znode is removed
//	"delete_topic foo"       deleteTopic                  the topic's config is deleted, as one of its znodes
//	"remove_requests foo"    deleteTopicDeletions         markers are deleted although deletion is disabled
func deletionClientCalls(f *fixture) []string {
	calls := []string{}
	for i, step := range f.steps {
		switch {
		case closesControllersBatch(step):
			laterSteps := f.steps[i+1:] // a batch sends its requests after it is closed
			calls = append(calls, metadataCall(laterSteps))
		case changesHandler(step): // the deletion manager only removes handlers
			calls = append(calls, "mute "+znode.ChildName(step.(*model.Watch).Path))
		case isCallFor(step, "delete_topic_config"):
			calls = append(calls, "delete_topic "+znode.ChildName(step.(*model.Call).Ops[0].Path))
		case isCallFor(step, "delete_topic_deletions") && !f.cfg.DeleteTopicEnable:
			for _, op := range step.(*model.Call).Ops {
				calls = append(calls, "remove_requests "+znode.ChildName(op.Path))
			}
		}
	}
	return calls
}

func closesControllersBatch(step model.Step) bool {
	closing, ok := step.(*model.CloseBatch)
	return ok && closing.Machine == model.ControllerItself
}

func changesHandler(step model.Step) bool {
	_, ok := step.(*model.Watch)
	return ok
}

// isCallFor reports whether a step is a ZooKeeper call with the given purpose.
func isCallFor(step model.Step, purpose string) bool {
	call, ok := step.(*model.Call)
	return ok && call.Purpose == purpose
}

// metadataCall describes the first UpdateMetadata request among steps. Each broker gets the same one.
func metadataCall(steps []model.Step) string {
	for _, send := range OfType[*model.Send](steps) {
		if request, ok := send.Request.(*model.UpdateMetadataRequest); ok {
			var names []string
			for _, entry := range request.Entries {
				names = append(names, entry.TopicPartition.String())
			}
			return "metadata " + strings.Join(names, ",")
		}
	}
	return "metadata that was never sent"
}
