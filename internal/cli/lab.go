package cli

import (
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"kstate/internal/app"
	"kstate/internal/debug/journal"
	"kstate/internal/lab"
	"kstate/internal/lab/script"
	"kstate/internal/util/limit"
	"kstate/internal/util/term"
	"kstate/internal/util/userfile"
	"kstate/model"
)

// minTick is the shortest allowed tickTime. A session may end after two ticks of silence.
// With shorter ticks, a busy machine could cause that.
const minTick = 50 * time.Millisecond

// maxTick is the longest allowed tickTime. The shortest session timeout is two
// ticks, and the lab's controller can't ask for more than an hour.
const maxTick = 30 * time.Minute

// maxBrokers is the largest number of simulated brokers. Each needs a listener and several
// connections, and a process may only have so many open files.
const maxBrokers = 200

// riskyTopic allows unclean elections in a lab that people look at.
const riskyTopic = "visits"

func labCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:               "lab [SCENARIO]",
		ValidArgsFunction: completeScenarios,
		Short:             "Practise on a built-in cluster that kstate controls",
		Long: `kstate starts an in-process ZooKeeper server and simulated brokers, then becomes their controller. kstate prints the server's port so that you can connect with any ZooKeeper client. By default, there are three brokers and three topics: "orders" (3 partitions, 3 replicas each), "clicks" (2 partitions, 2 replicas each) and "visits" (1 partition, 2 replicas). The "visits" topic allows unclean elections and is named "unclean" in headless mode.

SCENARIO is a file or one of the names shown by --list. The lab sets up the scenario and tells you when you have reached its goal. Press H to see the goal. With --headless, kstate exits with an error if the setup fails.`,
		Example: `  kstate lab
  kstate lab deletion-dead-broker
  kstate lab --zookeeper localhost:2181
  kstate lab --fork zk1:2181/kafka`,
		RunE: handler(runLab),
	},
		intFlag("brokers", "N", 0, maxBrokers, "number of brokers to start (default 3); 0 starts only ZooKeeper"),
		boolFlag("list", "list the built-in scenarios"),
		intFlag("seed", "N", 0, unbounded, "random seed for the cluster id, topic ids and replication speed (default 0: random)"),
		boolFlag("paused", "pause before the controller's first step"),
		fileFlag("tree", "FILE", "start from a tree file; simulated brokers replace the registered ones"),
		withNormalizer(stringFlag("fork", "HOST:PORT[,...]/CHROOT", "start from a copy of a live cluster without modifying it; simulated brokers "+
			"replace the real ones"), trimServerComma),
		withNormalizer(stringFlag("zookeeper", "HOST:PORT[,...]", "run on this ZooKeeper instead of the built-in one, in a new znode that is removed on exit"), trimServerComma),
		boolFlag("yes", "with --zookeeper, create the lab's znode without asking"),
		intFlag("zookeeper-port", "N", 0, 65535, "port for the built-in ZooKeeper (default 0: any free port)"),
		durationFlag("zookeeper-tick", inMilliseconds, minTick, maxTick, "tickTime for the built-in ZooKeeper (default 2s)"),
		dirFlag("zookeeper-data", "DIR", "store ZooKeeper data and breakpoints in this directory, and resume from it on the next start"),
		settingsFlags(), fixFlag(), recordingFlags(), dashboardFlags(), forkFlags())
}

func runLab(inv *invocation) error {
	if inv.has("list") {
		return listScenarios(inv)
	}
	cluster := lab.Options{Brokers: inv.number("brokers", 3), Seed: uint64(inv.number("seed", 0)), Port: inv.number("zookeeper-port", 0), DataDir: inv.text("zookeeper-data"),
		TickTime: inv.duration("zookeeper-tick", 2*time.Second)}
	if cluster.Seed == 0 { // so that a context or a saved order can tell two labs apart
		var id model.Uuid
		rand.Read(id[:]) // it never fails
		cluster.ClusterID = id.String()
	}
	if inv.has("headless") || cluster.Brokers == 0 { // otherwise the log on the screen says it
		cluster.Log = inv.notify
	}
	if !inv.has("headless") { // on the screen, a partition called unclean-0 looks like an alarm; scripts know it by that name
		cluster.RiskyTopic = riskyTopic
	}
	if inv.has("journal") && cluster.Brokers == 0 {
		return inv.usageErrorf("--journal: without brokers there is no controller to record")
	}
	opt := app.LabOptions{Paused: inv.has("paused"), Journal: journalOptions(inv)}
	if err := checkLabSourceFlags(inv); err != nil {
		return err
	}
	var err error
	if opt.Given, err = brokerSettings(inv); err != nil {
		return err
	}
	if opt.Given != nil && len(inv.args) > 0 {
		return inv.usageErrorf("--properties and --override: a scenario has its own settings")
	}
	if opt.Scenario, err = scenarioOf(inv); err != nil {
		return err
	}
	if opt.Fix, err = readFixes(inv); err != nil {
		return err
	}
	saved := ""
	if cluster.DataDir != "" {
		saved = filepath.Join(cluster.DataDir, "breakpoints.json")
	}
	if opt.Time, err = timeOptions(inv, historyMB, saved); err != nil {
		return err
	}
	log, closeLog, err := openStateChangeLog(inv)
	if err != nil {
		return err
	}
	defer closeLog()
	opt.StateChangeLog = log
	opt.Cluster = cluster
	if inv.has("tree") { // a bad file is an error, with or without a terminal
		if err := copyCluster(inv, &opt); err != nil {
			return err
		}
	}
	if cluster.Brokers > 0 {
		if err := requireTerminal(inv); err != nil {
			return err
		}
	}
	if inv.has("fork") {
		if err := copyCluster(inv, &opt); err != nil {
			return err
		}
	}
	opt.KeepLeaders = offersDemos(inv, opt) // the first screen offers an election, which the balancer would do 5 s after the start
	if cluster.Brokers == 0 {
		return serveZooKeeper(inv, opt.Cluster)
	}
	if inv.has("zookeeper") {
		return runOnHost(inv, opt)
	}
	return serveLab(inv, opt)
}

// offersDemos reports whether the first screen offers the demos.
func offersDemos(inv *invocation, opt app.LabOptions) bool {
	return !inv.has("headless") && opt.Scenario == nil && opt.Cluster.Znodes == nil && opt.Cluster.DataDir == ""
}

// serveLab runs a lab until the operator or a signal ends it.
func serveLab(inv *invocation, opt app.LabOptions) error {
	l, err := app.StartLab(inv.ctx, opt)
	if err != nil {
		return err
	}
	defer func() { warnIfError(inv, l.Close()) }()
	fmt.Fprintf(inv.console.err, "kstate: the lab's ZooKeeper is at %s\n", l.Cluster().Addr())
	if inv.has("headless") {
		if err := l.AwaitSetup(); err != nil {
			return err
		}
		<-inv.ctx.Done()
		return nil
	}
	if offersDemos(inv, opt) { // or the first frame would say that there is no controller
		l.AwaitController(inv.ctx)
	}
	return showDashboard(inv, l.Screen(inv.ctx))
}

// copyCluster reads the cluster in --tree or --fork. That can take long, so it first checks what else the lab needs.
func copyCluster(inv *invocation, opt *app.LabOptions) (err error) {
	if err := opt.Cluster.CheckForCopy(); err != nil { // it makes the data directory, in which the journal may be
		return err
	}
	if opt.Journal.Path != "" {
		if err := journal.Check(opt.Journal.Path); err != nil {
			return err
		}
	}
	defer setGCPercent(45) // it may be large, and the process holds its ZooKeeper, its brokers and its controller
	if inv.has("fork") {
		opt.Cluster.Znodes, opt.ForkOf, err = forkCluster(inv)
		return inv.interruptedOr(err)
	}
	f, err := loadTree(inv)
	if err != nil {
		return err
	}
	reportUnreadable(inv.console.err, f)
	opt.Cluster.Znodes, opt.Given, opt.OfPaste = app.LabZnodes(completePaste(inv, f)), f.With(opt.Given).Config.Settings, f.Config.Pasted()
	return nil
}

// serveZooKeeper runs only the ZooKeeper, for --brokers 0.
func serveZooKeeper(inv *invocation, cluster lab.Options) error {
	l, err := lab.Start(inv.ctx, cluster)
	if err != nil {
		return err
	}
	fmt.Fprintf(inv.console.out, "ZooKeeper at %s\n", l.Addr())
	<-inv.ctx.Done()
	return l.Close()
}

// scenarioOf reads the scenario in the arguments. It returns nil if there is none.
func scenarioOf(inv *invocation) (*script.Scenario, error) {
	if len(inv.args) == 0 {
		return nil, nil
	}
	if len(inv.args) > 1 {
		return nil, inv.usageErrorf("one scenario at a time: leave out %q", inv.args[1])
	}
	for _, name := range []string{"brokers", "tree", "fork", "zookeeper-data"} {
		if inv.has(name) {
			return nil, inv.usageErrorf("--%s: the scenario already describes its cluster", name)
		}
	}
	return loadScenario(inv, inv.args[0])
}

// loadScenario reads a built-in scenario, or a file.
func loadScenario(inv *invocation, what string) (*script.Scenario, error) {
	name, text := what, ""
	if shipped, ok := script.Text(what); ok {
		text = shipped
	} else {
		data, err := userfile.Read(inv.file(what), limit.Scenario)
		if errors.Is(err, os.ErrNotExist) && !strings.ContainsAny(what, "./\\") {
			return nil, inv.usageErrorf("%q is neither a file nor one of the built-in scenarios (%s)", what, strings.Join(script.Names(), ", "))
		}
		if err != nil {
			return nil, fmt.Errorf("scenario %s: %w", what, err)
		}
		name, text = strings.TrimSuffix(filepath.Base(what), script.Ending), data
	}
	s, err := script.Parse(name, text)
	if err == nil {
		err = app.CheckScenario(s)
	}
	if err != nil {
		return nil, &exitCodeError{exitUsage, err}
	}
	return s, nil
}

// listScenarios prints the built-in scenarios.
func listScenarios(inv *invocation) error {
	p, w := term.NewPrinter(inv.console.out), 0
	for _, name := range script.Names() {
		w = max(w, len(name))
	}
	for _, name := range script.Names() {
		s, err := script.Shipped(name)
		if err != nil {
			return err
		}
		p.Item(term.Strong.Sprintf("%-*s  ", w, name), term.Plain.Of(s.Goal))
	}
	return p.Flush()
}
