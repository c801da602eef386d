// Package probe queries a cluster's brokers for state that ZooKeeper doesn't show, including
// whether they respond, what metadata they give clients, whether the elected leaders are actually
// leading and which logs are on disk. The main entry point is Prober.Ask. The package sends only
// read requests, through client.Node, and leaves the interpretation of the resulting
// state.BrokerAnswers to package rules.
//
// Brokers learn of changes slightly later than ZooKeeper does. If a broker disagrees with
// ZooKeeper, Ask therefore rechecks it after a pause and then rereads the znodes involved. It
// reports the discrepancy only if it persists and the znodes are unchanged. If nothing looks wrong,
// Ask doesn't pause.
//
// The requests cause no warnings or errors in a broker's log as long as the broker responds in
// time. The one exception is DescribeLogDirs on a broker with a failed log directory. Before adding
// a request, read its handler in both the oldest and the newest Kafka release. A failed login or a
// denied request is logged, so a Memory keeps it from being repeated (see also hidden_topics.go).
//
// While a KRaft controller is in charge, Ask queries nobody. Prober.CallRoll then tests only that the brokers respond.
//
// Prober.Readers is a separate query that finds the consumer groups of a topic that is about to be deleted.
//
// The cost of probing grows with the number of replicas rather than with brokers times partitions
// (see sample.go). Queries about groups, producers and log records are capped, and anything skipped
// is reported as a state.Gap.
//
// Callers must list the topics that they leave out in Snapshot.Unread (see narrow.go), because their logs
// would otherwise look like strays. They must not modify the cluster while Ask is running.
package probe
