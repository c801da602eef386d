// Package migrate analyzes migrations from ZooKeeper to KRaft. [Check] predicts a migration's
// outcome before it starts, [StatusOf] reports its progress, and [RollbackFacts] determines whether it can
// be rolled back.
//
// Only the planner (planner.go) says which server to stop, start or format, in typed [Steps].
//
// Check's rules follow how Kafka 3.9.2 handles each znode. The new controllers wait for the
// brokers, take over /controller, copy all the metadata and write it back. They then keep ZooKeeper
// and KRaft in sync while the brokers are restarted. Each fault takes effect at one of these
// stages, and the earliest fault determines the outcome.
//
// Problems that would exist even without a migration are detected by internal/diagnose/rules. Check
// adds only their consequences for a migration (see kinds.go).
//
// The "migration flag" is zookeeper.metadata.migration.enable. A "hybrid" broker has that flag, but
// still runs in ZooKeeper mode.
//
// For information that isn't in ZooKeeper, the package queries the brokers through
// internal/kafka/client.
//
// Callers must give Check a snapshot of all znodes, not just the ones that a controller reads. They
// must also close any Client that they pass in.
package migrate
