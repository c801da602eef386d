package cli

import (
	"github.com/spf13/cobra"

	"kstate/internal/ops/admin"
)

func controllerMoveCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "move",
		Short: "Force a new controller election by deleting /controller",
		Long: "You cannot choose the broker; whichever wins the ZooKeeper election takes over. The new controller reads the whole " +
			"tree and then updates all brokers. kstate first simulates the failover on a copy, and refuses to continue if " +
			"a new controller could not start. It warns if fewer than two brokers are up." + planAndConfirmHelp,
		Annotations: changeExits.annotations(),
		Example:     `  kstate controller move --zookeeper zk1:2181/kafka`,
		RunE:        handler(runControllerMove),
	}, brokerQueryFlags, changeFlags)
}

func runControllerMove(inv *invocation) error {
	return runZnodeChange(inv, (*admin.Planner).MoveController)
}
