// Package broker simulates ZooKeeper-mode Kafka brokers, versions 0.11 to 3.9, as seen by a
// controller. The brokers register in ZooKeeper and handle LeaderAndIsr, StopReplica and
// UpdateMetadata requests over real sockets. They track the same per-replica state as real brokers
// (leader epochs, topic IDs and log directories), change ISRs through AlterPartition or ZooKeeper,
// and request a controlled shutdown before stopping.
//
// Clients can send ApiVersions, Metadata, ListGroups, DescribeLogDirs, ListOffsets and
// DescribeConfigs requests, but not Produce or Fetch. A log is just a range of offsets for each
// leader epoch, which Cluster.Produce and Broker.Write extend.
//
// Replication is simulated in memory among the brokers of one Cluster. Followers truncate their
// logs and catch up after a configurable delay, subject to the throttles set in ZooKeeper, and
// leaders advance their high watermarks. A follower that stops fetching is removed from the ISR
// even if the partition is idle, whereas a real leader would keep it until the next write.
//
// To make a broker misbehave, see Behavior.
//
// So that it can't share the controller's bugs, the package does its own framing and decoding and
// never imports engine or internal/kafka/wire.
//
// Callers must follow these rules:
//   - Use one Cluster for each set of brokers that replicate from each other, and close it when done.
//   - Settings are fixed once a broker is added, but its Behavior may change at any time.
//   - Config.Observe is called for one event at a time, in order, with no lock held. It may call
//     the Cluster's methods but must not wait for another event.
package broker
