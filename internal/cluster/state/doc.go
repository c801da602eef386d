// Package state reads a Kafka cluster from its znodes alone. It loads and writes tree files
// (Load, Write), and works out what follows from a tree (Cluster). Package report prints that.
//
// It is not a controller: it changes nothing, elects nobody, and doesn't guess what a
// controller has in memory. For example, a partition is OnlinePartition if its state znode
// names a live leader, whatever the real controller thinks.
//
// What the caller must do:
//   - Use a Cluster from one goroutine at a time. Freeze gives a view that others may keep.
//   - Don't change the data of a znode after Apply. The Cluster keeps the data of most
//     znodes, though not of topics and partition states.
package state
