package cli

import (
	"os/signal"
	"syscall"

	"github.com/spf13/cobra"

	"kstate/internal/app"
	"kstate/internal/cluster/source"
	"kstate/zkwatch"
)

func observeCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "observe",
		Short: "Watch a live cluster on the dashboard, read-only",
		Long: `The dashboard shows what ZooKeeper and the brokers say. Pressing "a" turns the broker queries off and on. The controller's in-memory state cannot be read directly. kstate infers that state by running a read-only controller that tracks what the real controller writes. Inferred state is marked with ~ on the dashboard and (inferred) in the log.

A controller that has not reacted to a change for 90 seconds is reported as unresponsive. The dashboard shows the progress of any ongoing KRaft migration. Pass --bootstrap-server to see each broker's mode as well.`,
		Example: `  kstate observe --zookeeper zk1:2181,zk2:2181/kafka`,
		RunE:    handler(runObserve),
	}, zookeeperFlags, settingsFlags, brokerQueryFlags, recordingFlags, dashboardFlags)
}

func runObserve(inv *invocation) error {
	settings, err := analysisSettings(inv)
	if err != nil {
		return err
	}
	poller, _, err := newPoller(inv)
	if err != nil {
		return err
	}
	if err := requireTerminal(inv); err != nil {
		return err
	}

	log, closeLog, err := openStateChangeLog(inv)
	if err != nil {
		return err
	}
	defer closeLog()

	conn, err := openObserved(inv)
	if err != nil {
		return err
	}
	defer conn.Close()

	return runObserver(inv, app.ObserveOptions{Conn: conn, Given: settings, Poller: poller, StateChangeLog: log})
}

// runObserver shows a live cluster until the operator quits. It completes opt with the options that
// kstate observe and kstate admin derive from their flags in the same way.
func runObserver(inv *invocation, opt app.ObserveOptions) error {
	setGCPercent(observerGCPercent)

	opt.Source = inv.get(zookeeperFlag)
	opt.Context = inv.savedContext.name
	opt.Journal = journalOptions(inv)
	opt.Say = inv.notify

	var err error
	if opt.Time, err = historyOptions(inv, historySizeFlag, noBreakpointFile); err != nil {
		return err
	}
	if opt.Brokers, err = optionalBrokerClient(inv); err != nil {
		return err
	}
	if opt.Brokers != nil {
		defer opt.Brokers.Close()
	}

	if inv.has(headlessFlag) {
		// A write to a closed pipe then returns an error, and the session can be closed properly.
		signal.Ignore(syscall.SIGPIPE)
		defer signal.Reset(syscall.SIGPIPE)
		return app.Observe(inv.ctx, opt, nil)
	}
	return app.Observe(inv.ctx, opt, func(s app.Screen) error { return showDashboard(inv, s) })
}

// openObserved opens a read-only connection to the cluster in --zookeeper.
func openObserved(inv *invocation) (*zkwatch.Conn, error) {
	if !inv.has(zookeeperFlag) {
		return nil, inv.usageErrorf("%s", inv.whichCluster())
	}
	opt, err := zookeeperOptions(inv)
	if err != nil {
		return nil, err
	}

	doneConnecting := showConnecting(inv, &opt)
	defer doneConnecting()
	conn, err := source.Connect(inv.ctx, opt)
	return conn, inv.interruptedOr(err)
}
