package cli

import (
	"crypto/rand"
	"fmt"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"kstate/internal/app"
	"kstate/internal/lab"
	"kstate/internal/util/shell"
	"kstate/internal/zk/datadir"
	"kstate/model"
)

// The lab is a practice cluster that runs inside kstate: a ZooKeeper server, simulated brokers and
// kstate's controller. It starts with sample topics, with a scenario (lab_scenario.go), or with a
// copy of another cluster (lab_fork.go). It can also use an existing ZooKeeper server (lab_host.go).

// The limits of the built-in ZooKeeper's tickTime.
const (
	// A session may expire after two ticks of silence. With shorter ticks, a busy machine could
	// cause that.
	minTick = 50 * time.Millisecond

	// The shortest session timeout is two ticks, and the lab's controller can't ask for more than
	// an hour.
	maxTick = 30 * time.Minute
)

const defaultLabBrokers = 3

// maxBrokers is the largest number of simulated brokers. Each needs a listener and several
// connections, and a process may only have so many open files.
const maxBrokers = 200

// riskyTopic is the name of the sample topic that allows unclean elections. Scripts know it by its
// default name, "unclean", but on the screen a partition called unclean-0 would look like an alarm.
const riskyTopic = "visits"

var (
	brokersFlag = intFlag("brokers", "N", 0, maxBrokers,
		"number of brokers to start (default {default}); 0 starts only ZooKeeper").
		withDefault(defaultLabBrokers)
	forkFlag = serversFlag("fork", "HOST:PORT[,...]/CHROOT",
		"start from a copy of a live cluster without modifying it; simulated brokers replace the real ones")
	zookeeperPortFlag = intFlag("zookeeper-port", "N", 0, maxPort,
		"port for the built-in ZooKeeper (default 0: any free port)")
	zookeeperTickFlag = durationFlag("zookeeper-tick", inMilliseconds, minTick, maxTick,
		"tickTime for the built-in ZooKeeper (default {default})").
		withDefault(2 * time.Second)

	// labDataFlag is a directory that the lab writes to, whereas other commands read --zookeeper-data.
	labDataFlag = dirFlag(zookeeperDataFlag.Name(), "DIR",
		"store the lab's own data and breakpoints in this directory, and resume from it on the next start")
)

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
		brokersFlag,
		listFlag.withUsage("list the built-in scenarios"),
		seedFlag.withUsage("random seed for the cluster id, topic ids and replication speed (default 0: random)"),
		pausedFlag.withUsage("pause before the controller's first step"),
		treeFlag.withUsage("start from a tree file; simulated brokers replace the registered ones"),
		forkFlag,
		zookeeperFlag.withPlaceholder("HOST:PORT[,...]").
			withUsage("run on this ZooKeeper instead of the built-in one, in a new znode that is removed on exit"),
		yesFlag.withUsage("with --zookeeper, create the lab's znode without asking"),
		zookeeperPortFlag, zookeeperTickFlag, labDataFlag, settingsFlags, fixFlag, recordingFlags, dashboardFlags,
		forkFlags)
}

func runLab(inv *invocation) error {
	if inv.has(listFlag) {
		return listScenarios(inv)
	}

	opt, err := labOptions(inv)
	if err != nil {
		return err
	}
	log, closeLog, err := openStateChangeLog(inv)
	if err != nil {
		return err
	}
	defer closeLog()
	opt.StateChangeLog = log

	// A bad tree file is reported even without a terminal. A live cluster, however, is copied only
	// once it is certain that the lab can be shown.
	if inv.has(treeFlag) {
		if err := copyCluster(inv, &opt); err != nil {
			return err
		}
	}
	onlyZooKeeper := opt.Cluster.Brokers == 0
	if !onlyZooKeeper {
		if err := requireTerminal(inv); err != nil {
			return err
		}
	}
	if inv.has(forkFlag) {
		if err := copyCluster(inv, &opt); err != nil {
			return err
		}
	}

	// One demo is a preferred election, which automatic balancing would preempt after five seconds.
	opt.KeepLeaders = offersDemos(inv, opt)

	switch {
	case onlyZooKeeper:
		return serveZooKeeper(inv, opt.Cluster)
	case inv.has(zookeeperFlag):
		return runOnHost(inv, opt)
	default:
		return serveLab(inv, opt)
	}
}

// labOptions reads and validates the flags and the scenario. It doesn't copy a cluster yet.
func labOptions(inv *invocation) (app.LabOptions, error) {
	opt := app.LabOptions{Cluster: labClusterOptions(inv), Paused: inv.has(pausedFlag), Journal: journalOptions(inv)}
	if inv.has(journalFlag) && opt.Cluster.Brokers == 0 {
		return opt, inv.usageErrorf("--journal: without brokers there is no controller to record")
	}
	if err := checkLabSourceFlags(inv); err != nil {
		return opt, err
	}
	if err := checkLabDataDir(opt.Cluster.DataDir); err != nil {
		return opt, err
	}

	var err error
	if opt.Given, err = analysisSettings(inv); err != nil {
		return opt, err
	}
	if opt.Given != nil && len(inv.args) > 0 {
		return opt, inv.usageErrorf("--properties and --override: a scenario has its own settings")
	}
	if opt.Scenario, err = scenarioOf(inv); err != nil {
		return opt, err
	}
	if opt.Fix, err = readFixes(inv, fixFlag); err != nil {
		return opt, err
	}

	breakpointFile := noBreakpointFile
	if dir := opt.Cluster.DataDir; dir != "" {
		breakpointFile = filepath.Join(dir, "breakpoints.json")
	}
	opt.Time, err = historyOptions(inv, historySizeFlag, breakpointFile)
	return opt, err
}

const msgRealDataDir = "--zookeeper-data %s has a real ZooKeeper's data (%s), but the lab uses this flag for storing its own. " +
	"To try out that cluster, run kstate export --zookeeper-data %s --out tree.json, and then kstate lab --tree tree.json"

// checkLabDataDir refuses the directory of a real ZooKeeper. Every other command reads the cluster in
// --zookeeper-data, whereas the lab would write there and show a cluster of its own.
func checkLabDataDir(dir string) error {
	if dir == "" {
		return nil
	}
	if found := datadir.Detect(dir); found != "" {
		return fmt.Errorf(msgRealDataDir, dir, found, shell.Word(dir))
	}
	return nil
}

// labClusterOptions reads the flags for the lab's ZooKeeper and brokers.
func labClusterOptions(inv *invocation) lab.Options {
	cluster := lab.Options{
		Brokers:  inv.get(brokersFlag),
		Seed:     uint64(inv.get(seedFlag)),
		Port:     inv.get(zookeeperPortFlag),
		DataDir:  inv.get(labDataFlag),
		TickTime: inv.get(zookeeperTickFlag),
	}

	// Without a seed, each lab gets its own id, so that a context or a saved order can tell labs apart.
	if cluster.Seed == 0 {
		var id model.Uuid
		rand.Read(id[:]) // it never fails
		cluster.ClusterID = id.String()
	}

	// Without a dashboard and its log, the cluster's messages go to standard error.
	if inv.has(headlessFlag) || cluster.Brokers == 0 {
		cluster.Log = inv.notify
	}
	if !inv.has(headlessFlag) {
		cluster.RiskyTopic = riskyTopic
		cluster.Records = app.SampleRecords
	}
	return cluster
}

// offersDemos reports whether the first screen offers the demos, which need the fresh sample topics.
func offersDemos(inv *invocation, opt app.LabOptions) bool {
	return !inv.has(headlessFlag) && opt.Scenario == nil && opt.Cluster.Znodes == nil && opt.Cluster.DataDir == ""
}

// serveLab runs a lab until the operator or a signal ends it.
func serveLab(inv *invocation, opt app.LabOptions) error {
	running, err := app.StartLab(inv.ctx, opt)
	if err != nil {
		return err
	}
	defer func() { warnIfError(inv, running.Close()) }()
	fmt.Fprintf(inv.console.err, "kstate: the lab's ZooKeeper is at %s\n", running.Cluster().Addr())

	if inv.has(headlessFlag) {
		if err := running.AwaitSetup(); err != nil {
			return err
		}
		<-inv.ctx.Done()
		return nil
	}

	// The welcome screen should not begin by saying that there is no controller.
	if offersDemos(inv, opt) {
		running.AwaitController(inv.ctx)
	}
	return showDashboard(inv, running.Screen(inv.ctx))
}

// serveZooKeeper runs only the ZooKeeper server, for --brokers 0.
func serveZooKeeper(inv *invocation, opt lab.Options) error {
	cluster, err := lab.Start(inv.ctx, opt)
	if err != nil {
		return err
	}
	fmt.Fprintf(inv.console.out, "ZooKeeper at %s\n", cluster.Addr())

	<-inv.ctx.Done()
	return cluster.Close()
}
