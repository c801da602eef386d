package cli

import (
	"github.com/spf13/cobra"

	"kstate/internal/ops/admin"
	"kstate/internal/ops/migrate"
)

var cleanFlag = boolFlag("clean", "only remove a /migration znode left behind by an earlier migration")

func migrateBackCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "back",
		Short: "Roll back a KRaft migration so that a broker is the controller again",
		Long: `The command refuses to run while a KRaft controller or a broker in KRaft mode is running, and then names the steps that come first. kstate migrate status shows them too, under "Go back". It needs --bootstrap-server to find the controllers and check that they have stopped. If no broker can be reached, pass --accept-data-loss instead, which skips that check.

In a single transaction, kstate deletes /controller and /migration and sets the controller epoch higher than any epoch in use. Without the higher epoch, some partitions would reject acks=all writes after the next failure (KAFKA-20488).` + planAndConfirmHelp,
		Annotations: changeExits.annotations(),
		Example: `  kstate migrate back --zookeeper zk1:2181/kafka --bootstrap-server broker1:9092
  kstate migrate back --clean --zookeeper zk1:2181/kafka --bootstrap-server broker1:9092`,
		RunE: handler(runMigrateBack),
	}, cleanFlag, bootstrapOnlyFlags, changeFlags)
}

func runMigrateBack(inv *invocation) error {
	opt := admin.RollbackOptions{Clean: inv.has(cleanFlag), AcceptDataLoss: inv.has(acceptDataLossFlag)}
	return runOperation(inv, func(a *admin.Administrator) (*admin.Operation, error) {
		return migrate.PlanRollback(a, opt)
	})
}
