package cli

import (
	"github.com/spf13/cobra"

	"kstate/internal/cluster/report"
	"kstate/internal/cluster/source"
)

// defaultLimit is how many partitions and queued topics the text output shows.
const defaultLimit = 40

func stateCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "state",
		Short: "Show brokers, partitions, replicas and deletion queues",
		Long: `The states are derived from the znodes:
- OnlinePartition: the state znode names a leader, and that broker is registered.
- OfflinePartition: it names no leader, or one that is not registered.
- NewPartition: there is no usable state znode.
- unreadable: a field is missing from the state znode.
- OnlineReplica: the broker is registered.

After a KRaft controller has taken over, brokers no longer have to register in ZooKeeper. While that controller keeps ZooKeeper up to date, a broker counts as up if a state znode names it as a leader or an in-sync replica. Otherwise the tree may be outdated, for example because the migration is finalized. Anything that it does not show is then unknown, and the exit code is 3.

Znodes that cannot be read are listed on standard error.`,
		Annotations: exits{
			exitOK:      "the state was printed, healthy or not",
			exitUnknown: "no connection, brokers or topics cannot be listed, a read failed, or the data may be stale",
		}.annotations(),
		Example: `  kstate state --zookeeper zk1:2181/kafka
  kstate state --tree tree.json --json`,
		RunE: answering(func(inv *invocation) error {
			src, err := openSource(inv, source.ControllerZnodes)
			if err != nil {
				return err
			}
			st := report.BuildState(src.survey, src.mode, src.name)
			if inv.has("json") {
				err = st.WriteJSON(inv.console.out)
			} else {
				err = st.WriteText(inv.console.out, inv.number("limit", defaultLimit))
			}
			return src.close(err)
		}),
	}, sourceFlags(), jsonFlag(),
		number("limit", "N", 0, unbounded, "show at most N partitions, N queued topics and, on a terminal, N brokers (default 40; 0: all)"))
}
