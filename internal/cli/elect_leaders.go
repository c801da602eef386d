package cli

import (
	"github.com/spf13/cobra"

	"kstate/internal/cluster/source"
	"kstate/internal/ops/admin"
	"kstate/internal/ops/order"
	"kstate/model"
)

const savingDetail = ` kstate first saves the current replica order in a file, for kstate elect restore.`

func saveFlag() flags {
	return file("save", "FILE", "save the current replica order here (default: a new file in kstate/orders in $XDG_STATE_HOME or ~/.local/state); an existing file is refused, unless it is from an unfinished run of the same command")
}

func electBalanceCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "balance",
		Short: "Spread the leaders evenly over the brokers",
		Long: `kstate finds the most even spread that the in-sync replicas allow, with the fewest changes of leader. It puts each leader first among its replicas, and elects it. No data is copied. Partitions whose first replica is down are left alone.` +
			savingDetail + batchDetail + changeDetail,
		Annotations: changeExits.annotations(),
		Example:     `  kstate elect balance --zookeeper zk1:2181/kafka`,
		RunE:        running(func(inv *invocation) error { return moveLeaders(inv, model.MoveLeaders{Goal: model.BalanceLeaders}) }),
	},
		toggle("all", "all partitions (the default)"),
		topicFlag("balance only the leaders of this topic"),
		saveFlag(), paceFlags(), requestFlags(), changeFlags())
}

func electDrainCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "drain",
		Short: "Move leadership away from some brokers",
		Long: `Each partition that these brokers lead gets another in-sync replica as its leader, chosen to spread the leaders as evenly as possible. The drained brokers move to the end of its replica list, so that the automatic balancer does not elect them again. No data is copied. Partitions that can't get a new leader are named, and the exit code is then 2, even with --dry-run.` +
			savingDetail + batchDetail + changeDetail,
		Annotations: changeExits.annotations(),
		Example: `  kstate elect drain --broker 3 --save order.json --zookeeper zk1:2181/kafka
  kstate elect drain --rack eu-1a --zookeeper zk1:2181/kafka`,
		RunE: running(func(inv *invocation) error {
			if !inv.has("broker") && !inv.has("rack") {
				return inv.misuse("which brokers? Give --broker or --rack")
			}
			return moveLeaders(inv, model.MoveLeaders{Goal: model.DrainLeaders, Brokers: inv.brokers("broker"), Rack: inv.text("rack")})
		}),
	},
		brokerList("broker", "the brokers to drain"),
		text("rack", "RACK", "the brokers with this broker.rack"),
		topicFlag("only the partitions of this topic"),
		saveFlag(), paceFlags(), requestFlags(), changeFlags())
}

func moveLeaders(inv *invocation, c model.MoveLeaders) error {
	if inv.has("topic") {
		if inv.has("all") {
			return inv.misuse("which partitions? Give only one of --all and --topic")
		}
		c.Scope.Subject = model.Subject{Kind: model.TopicSubject, Topic: inv.text("topic")}
	}
	return changing(inv, func(a *admin.Administrator) (*admin.Operation, error) { return a.MoveLeaders(c, inv.text("save")) })
}

func electRestoreCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "restore FILE",
		Short: "Restore the replica order that balance or drain has saved",
		Long: `kstate restores the replica order of each partition in the file, and elects its first replica. A partition that somebody has changed in the meantime is skipped, with a note. If a first replica is not in sync yet, only the order is restored, and the exit code is 2: run the command again later. A file of another cluster is refused.` +
			batchDetail + changeDetail,
		Annotations: changeExits.annotations(),
		Example:     `  kstate elect restore order.json --zookeeper zk1:2181/kafka`,
		RunE:        running(electRestore),
	}, paceFlags(), requestFlags(), changeFlags())
}

func electRestore(inv *invocation) error {
	if len(inv.args) != 1 {
		return inv.misuse("which order? Give one file that elect balance or elect drain has saved")
	}
	f, err := order.Read(inv.file(inv.args[0]))
	if err != nil {
		return source.Tag(errBadFile, err)
	}
	return changing(inv, func(a *admin.Administrator) (*admin.Operation, error) { return a.Restore(f) })
}
