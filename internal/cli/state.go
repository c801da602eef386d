package cli

import (
	"github.com/spf13/cobra"

	"kstate/internal/cluster/report"
	"kstate/internal/cluster/source"
)

// defaultListLimit is the usual default of --limit: how many entries of a list the text output shows.
const defaultListLimit = 40

var stateLimitFlag = limitFlag.withDefault(defaultListLimit).
	withUsage("maximum number of partitions and queued topics to list (default {default}; 0: all); " +
		"on a terminal, also limits the broker list")

func stateCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "state",
		Short: "Show brokers, partitions, replicas and deletion queues",
		Long: `The states are derived from the znodes:
- OnlinePartition: the state znode names a leader, and that broker is registered.
- OfflinePartition: the state znode names no leader, or the leader is not registered.
- NewPartition: there is no usable state znode.
- unreadable: a field is missing from the state znode.
- OnlineReplica: the broker is registered.

After a KRaft controller has taken over, brokers no longer have to register in ZooKeeper. As long as the KRaft controller keeps updating ZooKeeper, any broker listed as a leader or in-sync replica is considered up. If the updates stop, as they do when the migration is finalized, the tree may be outdated. In that case, kstate reports missing information as unknown and exits with 3.

Znodes that cannot be read are listed on standard error.`,
		Annotations: exitCodeHelp{
			exitOK:      "the state was printed, even if the cluster is unhealthy",
			exitUnknown: "the data may be stale, or kstate failed to connect, read a znode, or list brokers or topics",
		}.annotations(),
		Example: `  kstate state --zookeeper zk1:2181/kafka
  kstate state --tree tree.json --json`,
		RunE: queryHandler(runState),
	}, sourceFlags, jsonFlags, stateLimitFlag)
}

func runState(inv *invocation) error {
	loaded, err := loadCluster(inv, source.ControllerZnodes)
	if err != nil {
		return err
	}

	result := report.BuildState(loaded.cluster, loaded.mode, loaded.name)
	if inv.has(jsonFlag) {
		err = result.WriteJSON(inv.console.out)
	} else {
		err = result.WriteText(inv.console.out, inv.get(stateLimitFlag))
	}
	return loaded.finish(err)
}
