// Package state describes a Kafka cluster at one point in time. A Snapshot holds the raw data, such
// as znodes and broker responses. A Cluster decodes that data and draws conclusions from it. To
// print a Cluster, use the report package. A snapshot can be saved as a JSON "tree file" with
// Snapshot.File and Write, and loaded with ReadSnapshot.
//
// This package is not a controller. It changes nothing in the cluster, elects no leaders and
// doesn't guess at the controller's in-memory state. For example, a partition is OnlinePartition if
// its state znode names a live leader, even if the real controller disagrees.
//
// Callers must follow these rules:
//   - Don't modify a Snapshot once it is shared. Call Fork to get a private copy.
//   - Call Cluster.CheckFacts before relying on the View, which contains only the znodes that could be read.
//   - Get settings from Cluster.Setting, which reports whether the value is certain. Config's
//     methods silently use defaults for unknown values.
//   - When simulating a change, also simulate it on each variant that Alternatives returns.
//   - Use a Cluster from one goroutine at a time. Freeze returns a view that other goroutines may keep.
//   - Don't modify a znode's data after Apply. The Cluster retains the data of most znodes, though
//     not of topics and partition states.
package state
