// Package state describes a Kafka cluster at one point in time. A Snapshot holds the raw data, such
// as znodes and broker responses, and a Cluster decodes that data and draws conclusions from it.
// Package report prints a Cluster. A snapshot can be saved as a JSON "tree file" with Snapshot.File
// and Write, and loaded with ReadSnapshot.
//
// This package is not a controller. It changes nothing in the cluster, elects no leaders and
// doesn't guess at the controller's in-memory state. For example, a partition is OnlinePartition if
// its state znode names a live leader, even if the real controller disagrees.
//
// Callers must follow these rules:
//   - Modify a Snapshot only if it is not shared, which means a new one or a Fork.
//   - Call Cluster.CheckFacts to find out whether facts are known, because the View contains only
//     the znodes that could be read.
//   - Get settings from Cluster.Setting, which reports whether the value is certain, and simulate
//     each change on the Alternatives too. Config's methods fall back on defaults.
//   - Use a Cluster from one goroutine at a time. Freeze returns a view that other goroutines may keep.
//   - Don't modify a znode's data after Apply. The Cluster retains the data of most znodes, though
//     not of topics and partition states.
package state
