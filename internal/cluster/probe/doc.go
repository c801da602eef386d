// Package probe asks a cluster's brokers what ZooKeeper does not show: whether they answer, what they
// tell their clients, whether the leaders lead, and what is on their disks. It only reads, through
// client.Node, and it judges nothing: package rules does that with the state.BrokerAnswers.
//
// Brokers learn of a change a moment after ZooKeeper. So whatever differs at the first look is asked
// again after a pause, and then its znodes are read again. Only what still differs, with znodes that have
// not changed, is in the answers. If nothing differs, there is no pause.
//
// A request that is answered in time makes no broker log a warning or an error. The exception is DescribeLogDirs
// while a directory has failed. Before adding a request, read its handler in the oldest and the newest release.
//
// Readers is a question of its own, for a topic that is to be deleted: which consumer groups read it.
//
// The cost grows with the number of replicas, not with brokers times partitions: see sample.go. Questions
// about groups, producers and the records in logs have limits; what those leave out is a state.Gap.
//
// Duties of the caller:
//   - Give the whole cluster. Logs of topics that were left out would look like strays.
//   - Don't change the Cluster while Ask runs.
package probe
