// Package state has what is known of a Kafka cluster at one moment (Snapshot), and works out what
// follows from that (Cluster). Package report prints it. Tree files are read with ReadSnapshot, and
// written with Snapshot.File and Write.
//
// It is not a controller: it changes nothing, elects nobody, and doesn't guess what a
// controller has in memory. For example, a partition is OnlinePartition if its state znode
// names a live leader, whatever the real controller thinks.
//
// What the caller must do:
//   - Change only a Snapshot that nobody else has: a new one, or a Fork.
//   - Ask Cluster.CheckFacts whether facts are known: the View has only what could be read.
//   - Take a setting from Cluster.Setting, which says whether it is certain, and try a change on the Alternatives
//     too. The methods of Config fall back on defaults.
//   - Use a Cluster from one goroutine at a time. Freeze gives a view that others may keep.
//   - Don't change the data of a znode after Apply. The Cluster keeps the data of most
//     znodes, though not of topics and partition states.
package state
