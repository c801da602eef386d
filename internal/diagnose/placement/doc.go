// Package placement chooses brokers for new replicas when brokers are replaced or a replication
// factor is raised. It doesn't move any other replicas, so it doesn't rebalance data.
//
// Plan takes a Goal and returns the reassignments that achieve it. The package works on a
// model.View and does no I/O. Callers must report the partitions in Result.LeftOut, which can't be
// reassigned yet.
package placement
