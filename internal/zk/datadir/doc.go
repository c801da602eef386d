// Package datadir reads ZooKeeper's own data directory: its snapshots and transaction logs,
// as ZooKeeper 3.4 to 3.9 writes them. No server is needed, and no file is changed.
//
// A Dir gives every transaction that can be read (Replay) and the tree at any of them (At).
// What is damaged or missing is a Doubt, and the rest is still read. Three things about the
// files are surprising:
//   - A snapshot is written while the tree changes, so it may hold changes that came after
//     the transaction in its name.
//   - ZooKeeper takes a log as ended where a record is torn, and then goes on with the next
//     file. What is behind that place is still there.
//   - A server writes a transaction before the ensemble has agreed on it. After a change of
//     leader, its log may hold some that never took effect.
//
// Memory is bounded by the size of the tree, not by that of the logs.
//
// Duties of the caller: show the Doubts, and don't change a State that Replay passes.
package datadir
