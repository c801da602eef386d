package model

import "testing"

// Rack b has only one broker, which therefore gets a replica of every partition.
func TestPlaceSpreadsReplicasOverRacks(t *testing.T) {
	const partitions, replicationFactor = 3, 2
	brokers := []Broker{{ID: 1, Rack: "a"}, {ID: 2, Rack: "a"}, {ID: 3, Rack: "b"}}

	assignments := Place(brokers, partitions, replicationFactor, 0, 0, 0) // from partition 0, without offsets

	want := []string{"leaders per broker: 1; replicas: 1 to 3", "racks per partition: 2 of 2"}
	checkEqual(t, "Balance", Balance(assignments, brokers), want)
}
