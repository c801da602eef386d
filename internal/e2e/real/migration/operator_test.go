//go:build real

package migration_test

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"kstate/internal/ops/migrate"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/wait"
	"kstate/internal/util/text"
	"kstate/model/znode"
)

// An operator follows the typed steps of "kstate migrate status --json" to the letter, and adds no care of
// their own. They know only what they have done themselves.
type operator struct {
	*migration
	goal goal

	logReplaced    bool // they have formatted the controllers while brokers had a copy of their log
	lostController bool // they did so in dual-write, so no advice can keep all writes going until the rollback
	passesVoters   bool // kstate has asked for a controller's file
	taken          map[migrate.Action]bool
}

// A goal says where an operator wants to take the cluster.
type goal int

const (
	reachDualWrite goal = iota
	finalize
	rollBackFully
)

// maxLooks limits how often an operator asks kstate, so that advice which goes in circles fails the test.
const maxLooks = 60

var brokerModes = map[migrate.Mode]realkafka.Mode{
	migrate.ZooKeeperMode: realkafka.ZooKeeperMode,
	migrate.HybridMode:    realkafka.HybridMode,
	migrate.KRaftMode:     realkafka.KRaftMode,
}

// followToGoal asks kstate and takes its steps, again and again, until the goal is reached.
func (o *operator) followToGoal() {
	o.t.Helper()
	for range maxLooks {
		status := o.look()
		if o.goal == reachDualWrite && status.Is(migrate.DualWrite) && len(status.UnsyncedBrokers) == 0 {
			return
		}

		steps := status.Next
		if o.goal == rollBackFully && len(status.Back.Steps) > 0 {
			steps = status.Back.Steps
		}
		for _, step := range o.applicable(steps) {
			o.take(step)
		}
		if o.taken[migrate.StopZooKeeper] || o.taken[migrate.DeleteControllerLogs] {
			return
		}
	}
	o.t.Fatalf("the goal is not reached after %d looks", maxLooks)
}

// look returns the status. It adds a controller's file to the command once kstate has asked for that.
func (o *operator) look() migrate.Status {
	o.t.Helper()
	command := "migrate status --json"
	if o.passesVoters {
		command += " --properties " + o.quorum.File(o.quorum.IDs()[0])
	}

	output := o.kstate(asBroker, command)
	if !o.passesVoters && strings.Contains(output.Out+output.Err, "add --properties") {
		o.passesVoters = true
		return o.look()
	}

	var status migrate.Status
	if err := json.Unmarshal([]byte(output.Out), &status); err != nil || len(status.Next) == 0 {
		o.t.Fatalf("migrate status gives no next step (%v)", err)
	}
	return status
}

// applicable returns the steps whose conditions hold now. There must be some.
func (o *operator) applicable(steps migrate.Steps) migrate.Steps {
	o.t.Helper()
	holds := map[migrate.Condition]bool{
		migrate.IfMigrating:      o.goal != rollBackFully,
		migrate.IfRollingBack:    o.goal == rollBackFully,
		migrate.IfNeverFinalized: !o.quorum.Finalized(),
		migrate.IfFinalized:      o.quorum.Finalized(),
		migrate.IfNoOtherCluster: true,
		migrate.IfUnresponsive:   true, // no firewall is in the way
		migrate.IfLogKept:        !o.logReplaced,
		migrate.IfLogReplaced:    o.logReplaced,
	}

	steps = slices.DeleteFunc(slices.Clone(steps), func(step migrate.Step) bool {
		return slices.ContainsFunc(step.If, func(c migrate.Condition) bool { return !holds[c] })
	})
	if len(steps) == 0 {
		o.t.Fatal("no step applies to this operator")
	}
	return steps
}

func (o *operator) take(step migrate.Step) {
	o.t.Helper()
	o.t.Logf("%s STEP %s", time.Now().Format(time.TimeOnly), step.Text)
	o.taken[step.Action] = true

	switch step.Action {
	case migrate.Wait:
		time.Sleep(time.Duration(cmp.Or(step.Seconds, 5)) * time.Second)
	case migrate.Inspect: // the table's mistakes leave nothing to correct by hand

	case migrate.StartBrokers:
		o.startBrokersIn(step)
	case migrate.RestartBrokers:
		o.restartBrokers(step)
	case migrate.KillBrokers:
		o.killBrokers(step.Nodes)

	case migrate.StartControllers:
		o.quorum.Start(step.Mode == migrate.HybridMode, step.Nodes...)
	case migrate.RestartControllers:
		o.rollControllers(step.Mode == migrate.HybridMode, step.Nodes...)
	case migrate.StopControllers:
		o.quorum.Stop(o.namedOrAllControllers(step)...)
	case migrate.FormatControllers:
		o.quorum.ReleaseVersion = step.Protocol
		o.quorum.Format()
	case migrate.DeleteControllerLogs:
		o.quorum.DeleteLogs()

	case migrate.CreateTopic:
		o.createProbeTopic(clitest.Output{Out: strings.Join(step.Command, " ")})
	case migrate.ResetZnodes:
		o.checkKstate(asBroker, strings.Join(step.Command[1:], " ")+" --yes", clitest.ExitOK, "")
		if o.lostController {
			o.producer.forgiveFailures()
		}
	case migrate.StopZooKeeper:
		o.cluster.ZooKeeper.Stop()

	default:
		o.t.Fatalf("the operator can't take the step %q", step.Action)
	}
}

func (o *operator) namedOrAllControllers(step migrate.Step) []int32 {
	if len(step.Nodes) == 0 {
		return o.quorum.IDs()
	}
	return step.Nodes
}

// configure changes a broker's file as the step says.
func (o *operator) configure(id int32, step migrate.Step) {
	if mode, isNamed := brokerModes[step.Mode]; isNamed {
		o.cluster.SetMode(id, mode)
	}
	if step.Protocol != "" {
		o.setProtocol(step.Protocol, id)
	}
}

func (o *operator) startBrokersIn(step migrate.Step) {
	for _, id := range step.Nodes {
		if o.cluster.IsRunning(id) { // the step says to kill a broker that hangs
			o.killBrokers([]int32{id})
		}
		o.configure(id, step)
		o.cluster.StartBroker(id)
	}
	for _, id := range step.Nodes {
		o.cluster.AwaitListening(id)
	}
}

func (o *operator) restartBrokers(step migrate.Step) {
	for _, id := range step.Nodes {
		check := strings.Join(step.Command[1:], " ")
		o.waitForApproval(strings.Replace(check, "ID", text.Itoa(id), 1), "")

		o.cluster.TermBroker(id)
		o.configure(id, step)
		o.cluster.StartBroker(id)
		o.cluster.AwaitListening(id)
	}
}

func (o *operator) killBrokers(ids []int32) {
	for _, id := range ids {
		if o.cluster.IsRunning(id) {
			o.cluster.KillBroker(id)
		}
	}
	for _, id := range ids {
		wait.For(o.t, "the broker to leave ZooKeeper", func() bool {
			exists, _, err := o.cluster.Conn.Exists(o.cluster.Chroot + znode.BrokerIDPath(id))
			return err == nil && !exists
		})
	}
}

// rollControllers restarts controllers one at a time.
func (m *migration) rollControllers(withFlag bool, ids ...int32) {
	for _, id := range ids {
		m.quorum.Stop(id)
		m.quorum.Start(withFlag, id)
	}
}

// setProtocol gives brokers an inter.broker.protocol.version, from their next start on.
func (m *migration) setProtocol(version string, ids ...int32) {
	for _, id := range ids {
		m.cluster.Install(id, nil, map[string]string{"inter.broker.protocol.version": version})
	}
}
