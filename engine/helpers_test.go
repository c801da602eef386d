package engine

import (
	"reflect"
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

// This file holds small helpers that don't depend on a fixture. The exported ones are also used by
// package engine_test.

// wantEqual reports an error unless got and want are deeply equal.
func wantEqual[T any](t *testing.T, what string, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%s: got %+v, want %+v", what, got, want)
	}
}

// mustParse returns parse(text), or ends the test if that fails.
func mustParse[T any](t *testing.T, parse func(string) (T, error), text string) T {
	t.Helper()
	value, err := parse(text)
	if err != nil {
		t.Fatalf("parsing %q: %v", text, err)
	}
	return value
}

// OfType returns the steps that have type S.
func OfType[S model.Step](steps []model.Step) []S {
	var found []S
	for _, step := range steps {
		if typed, ok := step.(S); ok {
			found = append(found, typed)
		}
	}
	return found
}

// CountUncleanElections counts the unclean elections among steps. Like Kafka's meter, it includes
// failed attempts.
func CountUncleanElections(steps []model.Step) int {
	count := 0
	for _, election := range OfType[*model.Elect](steps) {
		if election.Verdict.Unclean {
			count++
		}
	}
	return count
}

// BrokerZnode returns the data that a current broker writes to /brokers/ids/<id>.
func BrokerZnode(broker model.Broker) []byte {
	const version, noJMXPort, timestamp = 5, -1, 1
	return znode.EncodeBroker(&broker, version, noJMXPort, timestamp)
}

// ControllerZnode returns the data that a ZooKeeper-mode controller writes to /controller.
func ControllerZnode(id int32) []byte {
	const version, timestamp, noKRaftEpoch = 2, 1, -1
	return znode.EncodeController(version, id, timestamp, noKRaftEpoch)
}

// LocalEndpoints returns a single PLAINTEXT endpoint on the loopback address.
func LocalEndpoints(port int32) []model.Endpoint {
	return []model.Endpoint{{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "127.0.0.1", Port: port}}
}

// AssignPartition returns the assignment of a partition that isn't being reassigned.
func AssignPartition(partition int32, replicas ...int32) znode.PartitionAssignment {
	return znode.PartitionAssignment{
		Partition:         partition,
		ReplicaAssignment: model.ReplicaAssignment{Replicas: replicas},
	}
}
