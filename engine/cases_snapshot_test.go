package engine_test

import (
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"kstate/engine"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// A lab (see cases_lab_test.go) is the simulated cluster on which the recorded scenarios run. This file captures
// its state after a step of a scenario, in the JSON notation of the cases. engine.Object is a decoded JSON object.

// A labSnapshot is the state of a lab after a step.
type labSnapshot struct {
	tree             map[string]server.Value // Kafka's znodes, by path
	controller       engine.Object           // the "id" in /controller and the "epoch" in /controller_epoch, or nulls
	memory           engine.Object           // the active controller's in-memory state; nil if there is none
	uncleanElections int                     // since the lab was created
}

func (l *lab) snapshot() *labSnapshot {
	snapshot := &labSnapshot{tree: map[string]server.Value{}, uncleanElections: l.uncleanElections}
	l.store.Walk("/", func(path string, data []byte, stat server.Stat) bool {
		if path != "/" && !strings.HasPrefix(path, "/zookeeper") {
			snapshot.tree[path] = server.Value{Data: slices.Clone(data), Stat: stat}
		}
		return true
	})

	controller := engine.Object{"id": nil, "epoch": nil}
	if id, ok := l.controllerInZnode(); ok {
		controller["id"] = id
	}
	if node, ok := snapshot.tree[znode.ControllerEpochPath]; ok {
		controller["epoch"], _ = strconv.Atoi(string(node.Data))
	}
	snapshot.controller = asDecodedJSON(controller)

	if active := l.active(); active != nil {
		snapshot.memory = memoryObject(active.id, active.engine.View())
	}
	return snapshot
}

// asDecodedJSON gives an object's values the types of decoded JSON, so that it can be compared with a case.
func asDecodedJSON(object engine.Object) engine.Object {
	return engine.ToJSONValue(object).(engine.Object)
}

// memoryObject describes a controller's in-memory state.
func memoryObject(controllerID int32, view *model.View) engine.Object {
	assignments := engine.Object{}
	topicsWithID := []string{}
	var reassigning []model.TopicPartition
	offlineDirs := map[int32][]string{} // partition names, by broker
	for topic := range view.Entries() {
		if topic.Known && !topic.ID.IsZero() {
			topicsWithID = append(topicsWithID, topic.Name)
		}
		for number, partition := range topic.Entries() {
			tp := model.TP(topic.Name, number)
			if partition.Assignment != nil {
				assignments[tp.String()] = engine.AssignmentObject(*partition.Assignment)
			}
			if partition.Reassigning {
				reassigning = append(reassigning, tp)
			}
			for _, replica := range partition.Replicas {
				if replica.OfflineDir {
					offlineDirs[replica.Broker] = append(offlineDirs[replica.Broker], tp.String())
				}
			}
		}
	}
	for _, names := range offlineDirs {
		slices.Sort(names)
	}

	partitionStates, replicaStates, leaderships := engine.StateObjects(view)
	return asDecodedJSON(engine.Object{
		"controller":       controllerID,
		"controller_epoch": view.Epoch,
		"live_brokers":     engine.NonNil(view.Live()),
		"shutting_down":    engine.NonNil(view.ShuttingDown()),
		"partitions":       partitionStates,
		"replicas":         replicaStates,
		"assignments":      assignments,
		"leadership":       leaderships,
		"reassigning":      engine.SortedNames(reassigning),
		"topics_with_id":   topicsWithID,
		"offline_dirs":     offlineDirs,
		"deletion": engine.Object{
			"queued":     view.TopicsToBeDeleted.Slice(),
			"started":    view.TopicsWithDeletionStarted.Slice(),
			"ineligible": view.TopicsIneligibleForDeletion.Slice(),
		},
		"offline_partition_count":           view.OfflinePartitionCount,
		"preferred_replica_imbalance_count": view.PreferredReplicaImbalanceCount,
	})
}

// stateObject describes a partition's state znode. Malformed data appears under the key "raw".
func stateObject(node server.Value) engine.Object {
	stored, ok, err := znode.DecodePartitionState("", node.Data)
	if !ok || err != nil {
		return engine.Object{"raw": string(node.Data), "version": node.Stat.Version}
	}

	object := engine.Object{
		"leader":           stored.Leader,
		"isr":              engine.NonNil(stored.ISR),
		"leader_epoch":     stored.LeaderEpoch,
		"controller_epoch": stored.ControllerEpoch,
		"version":          node.Stat.Version,
	}
	if stored.Recovery == model.Recovering {
		object["recovery"] = stored.Recovery.String()
	}
	return object
}

// decodeZnodeData returns a znode's data as decoded JSON, or as a string if it isn't JSON. It returns nil if
// there is no data.
func decodeZnodeData(data []byte) any {
	if len(data) == 0 {
		return nil
	}
	var decoded any
	if err := json.Unmarshal(data, &decoded); err != nil {
		return string(data)
	}
	return decoded
}

// requests describes the requests that each broker has received during the current step.
func (l *lab) requests() engine.Object {
	byBroker := engine.Object{}
	for broker, requests := range l.received {
		var objects []any
		for _, received := range requests {
			object, _ := engine.DescribeRequest(received.request, received.epoch)
			objects = append(objects, object)
		}
		byBroker[strconv.Itoa(int(broker))] = objects
	}
	return byBroker
}
