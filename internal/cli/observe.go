package cli

import (
	"io"
	"os/signal"
	"syscall"

	"github.com/spf13/cobra"

	"kstate/internal/app"
	"kstate/internal/cluster/observe"
	"kstate/internal/cluster/source"
	"kstate/internal/config"
	"kstate/internal/debug/analysis"
	"kstate/zkwatch"
)

func observeCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "observe",
		Short: "Watch a live cluster on the dashboard, read-only",
		Long: `Everything on the dashboard comes from ZooKeeper unless you also query the brokers by passing --ask-brokers or pressing "a". The controller's in-memory state cannot be read directly. kstate infers that state by running a read-only controller that tracks what the real controller writes. Inferred state is marked with ~ on the dashboard and (inferred) in the log.

A controller that has not reacted to a change for 90 seconds is reported as unresponsive. The dashboard shows the progress of any ongoing KRaft migration. Pass --bootstrap-server to see each broker's mode as well.`,
		Example: `  kstate observe --zookeeper zk1:2181,zk2:2181/kafka`,
		RunE:    handler(runObserve),
	}, zookeeperFlags(), settingsFlags(), askFlags(), recordingFlags(), dashboardFlags())
}

func runObserve(inv *invocation) error {
	given, err := brokerSettings(inv)
	if err != nil {
		return err
	}
	poller, err := newPoller(inv)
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
	return runObserver(inv, conn, given, nil, poller, log)
}

// runObserver shows a cluster until the operator quits. log gets the state changes, and may
// be nil.
func runObserver(inv *invocation, conn *zkwatch.Conn, given *config.Broker, admin observe.Administrator, poller *analysis.Poller, log io.Writer) error {
	setGCPercent(observerGCPercent)
	opt := app.ObserveOptions{Conn: conn, Source: inv.text("zookeeper"), Context: inv.context.name, Given: given, Admin: admin, Poller: poller, StateChangeLog: log, Journal: journalOptions(inv), Say: inv.notify}
	var err error
	if opt.Time, err = timeOptions(inv, historyMB, ""); err != nil {
		return err
	}
	if opt.Brokers, err = optionalBrokers(inv); err != nil {
		return err
	} else if opt.Brokers != nil {
		defer opt.Brokers.Close()
	}
	if inv.has("headless") {
		signal.Ignore(syscall.SIGPIPE) // then the write returns an error, and the session can be closed properly
		defer signal.Reset(syscall.SIGPIPE)
		return app.Observe(inv.ctx, opt, nil)
	}
	return app.Observe(inv.ctx, opt, func(s app.Screen) error { return showDashboard(inv, s) })
}

// openObserved connects to the cluster in the flags.
func openObserved(inv *invocation) (*zkwatch.Conn, error) {
	if !inv.has("zookeeper") {
		return nil, inv.usageErrorf(whichLiveCluster)
	}
	opt, err := zookeeperOptions(inv)
	if err != nil {
		return nil, err
	}
	defer showConnecting(inv, &opt)()
	conn, err := source.Connect(inv.ctx, opt)
	return conn, inv.interruptedOr(err)
}
