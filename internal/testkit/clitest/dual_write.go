package clitest

// DualWrite is the path of a tree file from the dual-write phase of a migration to KRaft. Its three
// brokers are in KRaft mode, and two of them have died.
var DualWrite = Testdata + "trees/dual-write.json"

// DualWriteCommands lists commands to run on DualWrite, with their expected results. kstate can trust
// ZooKeeper only while the KRaft controller writes to it. Otherwise it must report the state as unknown.
var DualWriteCommands = []struct {
	Args    []string
	Code    int    // the exit code during dual write
	Out     string // part of the output during dual write
	Unknown string // part of the output once the migration is finalized
}{
	{
		Args:    []string{"state"},
		Code:    ExitOK,
		Out:     "OfflinePartition                  1\n",
		Unknown: "  unknown  5\n",
	},
	{
		Args: []string{"topics", "describe", "--unavailable-partitions"},
		Code: ExitOK,
		Out:  "\tTopic: audit\tPartition: 0\tLeader: none\tReplicas: 1,2\tIsr: 1\tState: OfflinePartition (it has no leader)\n",
	},
	{
		Args: []string{"check"},
		Code: ExitFound,
		Out:  "audit-0 is offline: it has no leader, and only broker 1 could lead it without losing records; 4 partitions are under-replicated\n",
	},
	{
		Args:    []string{"audit"},
		Code:    ExitFound,
		Out:     "info     a migration to KRaft is under way",
		Unknown: "error    KRaft controller 3000 owns the cluster",
	},
	{
		Args:    []string{"why", "partition", "audit-0"},
		Code:    ExitFound,
		Out:     "audit-0 is offline: it has no leader",
		Unknown: "Cannot tell whether audit-0 is online",
	},
	{
		Args:    []string{"why", "partition", "orders-0"},
		Code:    ExitOK,
		Out:     "orders-0 is online, led by broker 3, but it has only 1 of 3 replicas in sync",
		Unknown: "Cannot tell whether orders-0 is online",
	},
	{
		Args:    []string{"why", "replica", "orders-0@1"},
		Code:    ExitFound,
		Out:     "The orders-0 replica on broker 1 is not in sync",
		Unknown: "Cannot tell what state the orders-0 replica on broker 1 is in",
	},
	{
		Args:    []string{"why", "topic", "audit"},
		Code:    ExitFound,
		Out:     "audit-0 is offline",
		Unknown: "Cannot tell what state audit is in",
	},
	{
		Args:    []string{"why", "broker", "3"},
		Code:    ExitOK,
		Out:     "Broker 3 is up, in KRaft mode.",
		Unknown: "Cannot tell whether broker 3 is up",
	},
	{
		Args:    []string{"why", "broker", "1"},
		Code:    ExitUnknown,
		Out:     "Cannot tell whether broker 1 is up",
		Unknown: "Cannot tell whether broker 1 is up",
	},
	{
		Args:    []string{"why", "leadership"},
		Code:    ExitFound,
		Out:     "  1       unknown  0 ",
		Unknown: "Cannot tell who the leaders are",
	},
}
