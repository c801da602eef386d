package cli

import (
	"github.com/spf13/cobra"

	"kstate/internal/cluster/source"
	"kstate/internal/ops/admin"
	"kstate/internal/ops/order"
	"kstate/model"
	"kstate/model/command"
)

// This file has the subcommands of kstate elect that change leaders by reordering replica lists.

// savedOrderHelp is a sentence in the help of the commands that have saveFlag.
const savedOrderHelp = ` kstate first saves the current replica order to a file so that kstate elect restore can undo the change.`

var saveFlag = fileFlag("save", "FILE",
	"save the current replica order here (default: a new file in kstate/orders under $XDG_STATE_HOME or ~/.local/state); "+
		"the file must not exist, unless it was left by an unfinished run of the same command")

func electBalanceCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "balance",
		Short: "Spread leaders evenly across brokers",
		Long: `kstate finds the most even distribution that the in-sync replicas allow, changing as few leaders as possible. It moves each chosen leader to the front of the replica list and elects it. No data is copied. Partitions whose preferred replica is down are left alone.` +
			savedOrderHelp + batchingHelp + planAndConfirmHelp,
		Annotations: changeExits.annotations(),
		Example:     `  kstate elect balance --zookeeper zk1:2181/kafka`,
		RunE:        handler(runElectBalance),
	},
		allFlag.withUsage("all partitions (the default)"),
		topicFlag.withUsage("balance only this topic's leaders"),
		saveFlag, paceFlags, controllerRequestFlags, changeFlags)
}

func runElectBalance(inv *invocation) error {
	return moveLeaders(inv, command.MoveLeaders{Goal: command.BalanceLeaders})
}

var (
	drainBrokersFlag = brokerListFlag("broker", "the brokers to drain (alternative to the argument)")
	rackFlag         = stringFlag("rack", "RACK", "drain all brokers with this broker.rack")
)

func electDrainCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:               "drain [BROKER[,...]]",
		ValidArgsFunction: completeBrokers,
		Short:             "Move leadership off the specified brokers",
		Long: `Each partition led by these brokers gets a new leader from its other in-sync replicas. kstate spreads the new leaders as evenly as possible, preferring brokers that are first in some replica list, and so have not been drained. The drained brokers move to the end of each affected replica list so that the automatic balancer does not elect them again. No data is copied. If any partitions can't get a new leader, kstate lists them and exits with 2, even with --dry-run.` +
			savedOrderHelp + batchingHelp + planAndConfirmHelp,
		Annotations: changeExits.annotations(),
		Example: `  kstate elect drain 3 --save order.json --zookeeper zk1:2181/kafka
  kstate elect drain --rack eu-1a --zookeeper zk1:2181/kafka`,
		RunE: handler(runElectDrain),
	},
		drainBrokersFlag, rackFlag,
		topicFlag.withUsage("only this topic's partitions"),
		saveFlag, paceFlags, controllerRequestFlags, changeFlags)
}

func runElectDrain(inv *invocation) error {
	if err := takeBrokersFromArgument(inv); err != nil {
		return err
	}
	if !inv.hasAny(drainBrokersFlag, rackFlag) {
		return inv.usageErrorf("which brokers? Pass their ids, or --broker or --rack")
	}

	return moveLeaders(inv, command.MoveLeaders{
		Goal:    command.DrainLeaders,
		Brokers: inv.get(drainBrokersFlag),
		Rack:    inv.get(rackFlag),
	})
}

// takeBrokersFromArgument sets --broker to the command's argument, if it has one.
func takeBrokersFromArgument(inv *invocation) error {
	if len(inv.args) == 0 {
		return nil
	}

	// A stray number, such as a partition's or the rest of a value, must not become a broker to drain.
	if inv.hasAny(drainBrokersFlag, rackFlag, topicFlag, overrideFlag) {
		return inv.usageErrorf("with --broker, --rack, --topic or --override, elect drain takes no argument. Pass --broker")
	}
	ids, err := parseFlagValues(drainBrokersFlag.spec(), inv.args)
	if err != nil || len(inv.args) > 1 {
		return inv.usageErrorf("elect drain takes one list of broker ids, such as 3 or 2,3")
	}

	inv.set(drainBrokersFlag, ids...)
	return nil
}

// moveLeaders carries out the request, limited to the topic in --topic if there is one.
func moveLeaders(inv *invocation, request command.MoveLeaders) error {
	if inv.has(topicFlag) {
		if inv.has(allFlag) {
			return inv.usageErrorf("which partitions? Pass only one of --all and --topic")
		}
		request.Scope.Subject = model.Subject{Kind: model.TopicSubject, Topic: inv.get(topicFlag)}
	}

	return runOperation(inv, func(a *admin.Administrator) (*admin.Operation, error) {
		return a.MoveLeaders(request, inv.get(saveFlag))
	})
}

func electRestoreCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "restore FILE",
		Short: "Restore the replica order saved by balance or drain",
		Long: `kstate restores the replica order for each partition in the file and elects the preferred replica. Partitions that have changed in the meantime are reported and skipped. If a preferred replica is not in sync yet, kstate restores the order without electing that replica and exits with 2. Run the command again once the replica has caught up. A file saved from another cluster is rejected.` +
			batchingHelp + planAndConfirmHelp,
		Annotations: changeExits.annotations(),
		Example:     `  kstate elect restore order.json --zookeeper zk1:2181/kafka`,
		RunE:        handler(runElectRestore),
	}, paceFlags, controllerRequestFlags, changeFlags)
}

func runElectRestore(inv *invocation) error {
	if len(inv.args) != 1 {
		return inv.usageErrorf("which order? Pass one file saved by elect balance, drain or run")
	}
	savedOrder, err := order.Read(inv.inputFile(inv.args[0]))
	if err != nil {
		return source.Tag(errBadFile, err)
	}

	return runOperation(inv, func(a *admin.Administrator) (*admin.Operation, error) {
		return a.Restore(savedOrder)
	})
}
