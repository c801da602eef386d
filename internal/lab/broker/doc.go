// Package broker simulates Kafka brokers of the ZooKeeper era, 0.11 to 3.9, as a
// controller meets them: they register in ZooKeeper, take LeaderAndIsr,
// StopReplica and UpdateMetadata requests over real sockets, keep per replica
// what a real broker keeps (leader epochs, topic ids, log directories), let
// followers catch up after a time of your choice, change the ISR by
// AlterPartition or by znode, and ask the controller before they stop.
//
// They answer a client's questions: ApiVersions, Metadata, ListGroups, DescribeLogDirs,
// ListOffsets and DescribeConfigs. They serve neither Produce nor Fetch: a log is
// a range of offsets for each leader epoch, which Cluster.Produce and Broker.Write add to.
//
// Replication is simulated: the brokers of one Cluster see in each other who
// follows whom. Followers truncate and copy, within the throttles that ZooKeeper
// names, and the leader moves its high watermark.
// A follower that does not fetch is taken out of the ISR even if nobody writes;
// a real leader keeps it until somebody does.
//
// A broker can misbehave: see Behavior.
//
// It never imports engine or internal/kafka/wire: an opponent must
// not share the controller's mistakes, so framing and decoding here are its own.
//
// Duties of the caller:
//   - One Cluster per set of brokers that replicate to each other; Close it.
//   - Settings are fixed once a broker is added; Behavior may change at any time.
//   - Observe is called with no lock held, one event at a time, in order. It may
//     call the Cluster, but must not wait for another event.
package broker
