package cli

import (
	"github.com/spf13/cobra"

	"kstate/internal/app"
	"kstate/internal/ops/admin"
)

func adminCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "admin",
		Short: "Watch a live cluster and make changes, with confirmation",
		Long: `Opens the same dashboard as kstate observe, but also lets you create or delete topics, add or reassign partitions, elect leaders and move the controller. Before each change, kstate shows a plan and asks for confirmation. Only confirmed changes are written.

With --headless, there is no way to confirm, so nothing is written. An unclean election, and cancelling or replacing a reassignment, need a connection to the brokers.`,
		Example: `  kstate admin --zookeeper zk1:2181/kafka`,
		RunE:    handler(runAdmin),
	}, zookeeperFlags, auditAndSettingsFlags, recordingFlags, controllerRequestFlags, dashboardFlags)
}

func runAdmin(inv *invocation) error {
	if !inv.has(zookeeperFlag) {
		return inv.usageErrorf("%s", inv.whichCluster())
	}
	settings, err := adminSettings(inv)
	if err != nil {
		return err
	}
	log, closeLog, err := openStateChangeLog(inv)
	if err != nil {
		return err
	}
	defer closeLog()

	a := &admin.Administrator{Ctx: inv.ctx}
	defer a.Close()
	if a.Brokers, err = optionalBrokerClient(inv); err != nil {
		return err
	}

	// Plans query the brokers only while the dashboard does, which the operator can switch with a key.
	poller, prober, err := newPoller(inv)
	if err != nil {
		return err
	}
	a.Probe = prober
	a.ProbeOff = func() bool { return !poller.Status().On }
	a.BorrowsBrokerLogin = func() bool { return borrowsBrokerLogin(prober) && !poller.WasSwitchedOn() }

	if a.Audit, err = admin.OpenAudit(inv.get(auditLogFlag)); err != nil {
		return err
	}
	if err := requireTerminal(inv); err != nil {
		return err
	}
	if err := connectAdmin(inv, a, settings); err != nil {
		return err
	}
	a.WatchSavedOrders()

	return runObserver(inv, app.ObserveOptions{
		Conn:           a.Conn,
		Given:          settings.Broker,
		Admin:          a,
		Poller:         poller,
		StateChangeLog: log,
	})
}
