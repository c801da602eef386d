// Package datadir reads the snapshots and transaction logs in a ZooKeeper data directory, as
// written by ZooKeeper 3.4 to 3.9. It needs no running server and never modifies the files.
//
// Open returns a Dir. Dir.Replay visits every readable transaction, and Dir.At reconstructs the
// tree as of any one of them. Damaged or missing data is reported as an Anomaly, and the rest is
// still read. The files have three surprising properties:
//   - A snapshot is written while the tree is changing, so it may contain changes made after the
//     zxid in its file name.
//   - ZooKeeper treats a torn record as the end of a log and continues with the next file, but the
//     records after the torn one are still on disk.
//   - A server logs a transaction before the ensemble commits it. After a leader change, its log
//     may contain transactions that never took effect.
//
// Memory use depends on the size of the tree rather than the size of the logs.
//
// Callers must show anomalies to the user and must not modify a State passed to them by Replay.
package datadir
