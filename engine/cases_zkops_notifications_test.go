package engine

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// This file has the operations of testdata/scenarios/zk_operations.json on notifications and admin znodes.
// Each zkX function prepares the znodes that a case gives, calls the engine's ZooKeeper client (f.zk), and
// returns the results that a case may expect. Its comment shows a sample case. See cases_zkops_test.go.

// zkDeleteNotifications deletes the named ISR change notifications from among those that are present. A case
// may expect the names of the remaining ones ("left"), or how many are still "present".
//
//	given:  {"present": ["isr_change_0000000000", "isr_change_0000000001"], "names": ["isr_change_0000000001"]}
//	expect: {"left": ["isr_change_0000000000"]}
func zkDeleteNotifications(f *fixture, c *zkCase) (Object, error) {
	const parent = znode.IsrChangeNotificationPath
	var given struct{ Present, Names []string }
	c.readGiven(f.t, &given)
	for _, name := range given.Present {
		f.putZnode(parent+"/"+name, nil)
	}

	err := f.zk.deleteNotifications(parent, given.Names)

	left := f.children(parent)
	stillPresent := len(left)
	return Object{"left": left, "present": stillPresent}, err
}

// zkListNotifications lists the ISR change notifications, and reads the partitions in them.
//
//	given:  {"parent_exists": false}
//	expect: {"names": [], "partitions": []}
func zkListNotifications(f *fixture, c *zkCase) (Object, error) {
	const parent = znode.IsrChangeNotificationPath
	given := struct {
		ParentExists bool `json:"parent_exists"`
	}{ParentExists: true}
	c.readGiven(f.t, &given)
	if !given.ParentExists {
		f.deleteZnode(parent)
	}

	names, err := f.zk.listNotifications(parent)
	if err != nil {
		return nil, err
	}
	tps, err := f.zk.getPartitionsFromIsrChangeNotifications(names)

	return Object{"names": NonNil(names), "partitions": SortedNames(tps)}, err
}

// zkReadNotifications writes notifications, which the case gives by sequence number, and reads them back. A list
// of partitions is an ISR change, and a broker ID is a log directory event.
//
//	given:  {"notifications": {"0000000000": ["t-0", "t-1"], "0000000001": ["t-0"], "0000000002": 3}}
//	expect: {"partitions": ["t-0", "t-1", "t-0"], "brokers": [3]}
func zkReadNotifications(f *fixture, c *zkCase) (Object, error) {
	var given struct{ Notifications map[string]json.RawMessage }
	c.readGiven(f.t, &given)
	var isrChanges, logDirEvents []string
	for _, sequence := range slices.Sorted(maps.Keys(given.Notifications)) {
		content := given.Notifications[sequence]
		var partitions []string
		if err := json.Unmarshal(content, &partitions); err == nil && partitions != nil {
			isrChanges = append(isrChanges, f.putISRChange(sequence, partitions))
		} else {
			logDirEvents = append(logDirEvents, f.putLogDirEvent(sequence, content))
		}
	}

	tps, isrErr := f.zk.getPartitionsFromIsrChangeNotifications(isrChanges)
	brokers, logDirErr := f.zk.getBrokerIdsFromLogDirEvents(logDirEvents)

	partitions := []string{}
	for _, tp := range tps {
		partitions = append(partitions, tp.String())
	}
	return Object{"partitions": partitions, "brokers": NonNil(brokers)}, cmp.Or(isrErr, logDirErr)
}

// putISRChange writes a notification for some partitions, and returns its name.
func (f *fixture) putISRChange(sequence string, partitions []string) string {
	path := znode.IsrChangePath(sequence)
	f.putZnode(path, znode.EncodeIsrChange(f.parsePartitions(partitions)))
	return znode.ChildName(path)
}

// putLogDirEvent writes a notification for a broker ID in JSON, and returns its name.
func (f *fixture) putLogDirEvent(sequence string, content json.RawMessage) string {
	var broker int32
	mustReadCase(f.t, json.Unmarshal, content, &broker)
	path := znode.LogDirEventPath(sequence)
	f.putZnode(path, znode.EncodeLogDirEvent(broker))
	return znode.ChildName(path)
}

// The steps that a case can take on /admin/reassign_partitions.
const (
	createWithFourPartitions = "create with four partitions"
	setWithThreePartitions   = "set with three"
	deleteReassignments      = "delete"
	readReassignments        = "read"
)

// zkSetOrCreateReassignment performs the given steps on /admin/reassign_partitions. By default, it only
// creates the znode. "read" has the target replicas that the step of that name finds.
//
//	given:  {"steps": ["create with four partitions", "set with three", "delete", "read"]}
//	expect: {"read": {}}
func zkSetOrCreateReassignment(f *fixture, c *zkCase) (Object, error) {
	given := struct{ Steps []string }{Steps: []string{createWithFourPartitions}}
	c.readGiven(f.t, &given)

	results := Object{}
	for _, step := range given.Steps {
		var err error
		switch step {
		case createWithFourPartitions:
			err = f.zk.setOrCreatePartitionReassignment(sampleReassignments(4))
		case setWithThreePartitions:
			err = f.zk.setOrCreatePartitionReassignment(sampleReassignments(3))
		case deleteReassignments:
			err = f.zk.deleteRecursive(znode.ReassignPartitionsPath)
		case readReassignments:
			results["read"], err = readReassignmentTargets(f)
		default:
			err = fmt.Errorf("unknown step %q", step)
		}
		if err != nil {
			return nil, err
		}
	}
	return results, nil
}

func sampleReassignments(partitions int32) []znode.PartitionReassignment {
	var list []znode.PartitionReassignment
	for number := range partitions {
		tp := model.TP("topic_a", number)
		list = append(list, znode.PartitionReassignment{TopicPartition: tp, Replicas: []int32{0, 1}})
	}
	return list
}

// readReassignmentTargets returns the target replicas in /admin/reassign_partitions, by partition name.
func readReassignmentTargets(f *fixture) (Object, error) {
	reassignments, err := f.zk.getPartitionReassignment()
	targets := Object{}
	for _, reassignment := range reassignments {
		targets[reassignment.TopicPartition.String()] = reassignment.Replicas
	}
	return targets, err
}

// zkDeletePreferredElection deletes /admin/preferred_replica_election if /controller_epoch has the version that
// the controller expects. Both versions are set for all operations by zkCase.newFixture.
//
//	given:  {"controller_epoch_version": 0, "expected_version": 1}
//	expect: {"error": "CONTROLLER_MOVED", "exists": true}
func zkDeletePreferredElection(f *fixture, _ *zkCase) (Object, error) {
	const path = znode.PreferredReplicaElectionPath
	f.putZnode(path, znode.EncodePreferredReplicaElection(nil))

	err := f.zk.deleteFenced("delete_preferred_election", []string{path}, ignoreFailures)

	return Object{"exists": f.exists(path)}, err
}

// zkCreatePreferredElection creates that znode, as an admin tool does.
//
//	given:  {"exists": true}
//	expect: {"error": "NODEEXISTS"}
func zkCreatePreferredElection(f *fixture, c *zkCase) (Object, error) {
	const path = znode.PreferredReplicaElectionPath
	given := struct{ Exists bool }{Exists: true}
	c.readGiven(f.t, &given)
	data := znode.EncodePreferredReplicaElection(nil)
	if given.Exists {
		f.putZnode(path, data)
	}

	return nil, f.zk.writeOneUnfenced("create_preferred_election", model.Op{Kind: model.OpCreate, Path: path, Data: data})
}
