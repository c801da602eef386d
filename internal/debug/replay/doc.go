// Package replay reconstructs a cluster's history from recorded data. It produces records and
// snapshots of past state for the dashboard and the command line to show. OpenRecording opens a
// Source, which can be a kstate journal, Kafka's own logs, a bundle or ZooKeeper's transaction
// logs. Source.Lines lists the records, and Source.Load loads them for browsing. The package also
// writes bundles, which are zip files for sharing a cluster's state and history (see
// CollectBundle).
//
// The sources differ in what they reveal. A journal has every step that the controller took and
// every znode that it read, which is enough to rebuild its in-memory state. ZooKeeper's files have
// all the znodes, and state transitions are inferred from them as in observe mode. Kafka's logs
// have the transitions but no znodes, and cover only the partitions that they mention.
//
// Damaged or missing data is reported in warning records (see Player.Warn), which callers must
// show to the user.
package replay
