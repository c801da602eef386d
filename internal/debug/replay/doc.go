// Package replay reconstructs a cluster's history from recorded data, as records and moments for
// the dashboard and the command line to show. OpenRecording opens a Source, which can be a kstate
// journal, Kafka's own logs, a bundle or ZooKeeper's transaction logs. Source.Lines lists its
// records and Source.Load loads them for browsing. The package also writes bundles (see
// CollectBundle).
//
// The sources differ in what they reveal. A journal has every step and the znodes that the
// controller read, which is enough to rebuild its in-memory state. ZooKeeper's files have all the
// znodes, and state transitions are inferred from them as in observe mode. Kafka's logs have the
// transitions but no znodes, and cover only the partitions that they mention.
//
// Damaged or missing data is reported in records called doubts, which callers must show to the user.
package replay
