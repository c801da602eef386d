//go:build real

package admin_test

import (
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/wait"
	"kstate/model"
	"kstate/model/finding"
)

// On new and old releases, an operator does a day's routine work with kstate while a producer
// writes to the topic "orders". ZooKeeper must show each change, and no record may be lost.
func TestRealOperatorsDayOnReleases(t *testing.T) {
	for _, version := range append([]string{realkafka.Versions[0]}, realkafka.UnrecordedVersions...) {
		t.Run(version, func(t *testing.T) {
			cluster := realkafka.StartCluster(t, realkafka.Require(t, version), realkafka.Options{
				BrokerConf: map[string]string{
					"delete.topic.enable":          "true",
					"zookeeper.session.timeout.ms": "12000",
					"replica.lag.time.max.ms":      "10000",
				},
			})
			day := &operatorsDay{
				t:                t,
				brokers:          &realtest.Operator{T: t, Cluster: cluster, Down: map[int32]bool{}},
				kstate:           clitest.NewChanger(t, cluster.Connect()),
				hasAdminRequests: version >= "2.4",
			}
			producer := day.brokers.CreateTopicWithWriter("orders", nil, 1, 2) // replicas on brokers 1 and 2

			// Each task starts from the state that the previous one left.
			day.drainAndRestoreBroker()
			day.deleteTopicWhileBrokerIsDown()
			day.electAndReassign()
			day.runKstateAsController(producer)
			day.recoverFromLostBroker()

			producer.AwaitWrites()
			producer.CheckLosses(&finding.Remedy{}) // an empty remedy permits no loss
		})
	}
}

type operatorsDay struct {
	t       *testing.T
	brokers *realtest.Operator // starts and stops brokers, and reads partition 0 of a topic from ZooKeeper
	kstate  *clitest.Changer

	// hasAdminRequests is whether the release has the election and reassignment requests of Kafka 2.4.
	hasAdminRequests bool
}

func (d *operatorsDay) drainAndRestoreBroker() {
	d.mustRun("topics create clicks --partitions 3 --replication-factor 3")
	d.retryUntilOK("audit")
	d.retryUntilOK("check --if-down 1")

	orderFile := filepath.Join(d.t.TempDir(), "order.json")
	d.mustRun("elect drain --broker 1 --save " + orderFile)
	d.mustHaveLeader("orders", 2)

	d.mustRun("elect restore " + orderFile)
	d.mustHaveLeader("orders", 1)
}

func (d *operatorsDay) deleteTopicWhileBrokerIsDown() {
	d.mustRun("topics create spare --replica-assignment 3:2")
	d.brokers.Stop(3)
	d.brokers.AwaitISR("spare", 2)

	// The deletion has to wait, and "kstate why" names the remedy.
	d.kstate.RunJSON(clitest.ExitFound, "topics delete clicks --timeout 10s")
	why := d.brokers.Why("topic clicks", "--ask-brokers")
	if want := "start broker 3"; !strings.Contains(why.Out, want) {
		d.t.Fatalf("why topic clicks: got %+v, want %q in the output", why, want)
	}

	d.brokers.Start(3)
	wait.For(d.t, "the deletion", func() bool {
		_, _, replicas := d.brokers.Partition0("clicks")
		return replicas == nil
	})
	d.brokers.AwaitISR("spare", 2, 3)
	d.retryUntilOK("audit")
}

func (d *operatorsDay) electAndReassign() {
	const useZnodes = "leave out --bootstrap-server"

	d.mustHaveLeader("spare", 2)
	d.runViaBroker("elect run --all", useZnodes)
	d.retryUntilOK("elect run --all --yes --audit-log " + d.kstate.Log)
	d.mustHaveLeader("spare", 3)

	d.runViaBroker("reassign --topic spare --partition 0 --replicas 3,2,1", useZnodes)
	d.mustRun("reassign --topic spare --replication-factor 3")
	d.brokers.AwaitISR("spare", 1, 2, 3)
	d.mustRun("topics delete spare")
}

func (d *operatorsDay) runKstateAsController(producer *realtest.Writer) {
	cluster := d.brokers.Cluster
	controller := realtest.TakeControl(d.t, cluster, "--override", "zookeeper.session.timeout.ms=12000")
	controller.AwaitStderr(time.Minute, "is the controller, epoch")

	d.mustRun("topics create visits --replica-assignment 1:2:3,2:3:1")
	d.mustRun("topics delete visits")

	// Restart the leader of "orders", and elect it again.
	d.brokers.Stop(1)
	d.brokers.AwaitISR("orders", 2)
	producer.AwaitWrites()
	d.brokers.Start(1)
	d.brokers.AwaitISR("orders", 1, 2)
	d.retryUntilOK("elect run --all --yes --audit-log " + d.kstate.Log)
	d.mustHaveLeader("orders", 1)

	// Hand the role back to a broker.
	controller.Signal(syscall.SIGTERM)
	if err := controller.Wait(); err != nil {
		d.t.Fatal(err)
	}
	realtest.AwaitController(d.t, cluster, func(id int32) bool { return slices.Contains(cluster.IDs(), id) })
	d.retryUntilOK("audit")
}

func (d *operatorsDay) recoverFromLostBroker() {
	// Lose broker 3 while it has the only in-sync replica of "ledger".
	d.mustRun("topics create ledger --replica-assignment 3:2")
	d.brokers.Stop(2)
	d.brokers.AwaitISR("ledger", 3)
	d.brokers.Stop(3)
	d.brokers.Start(2)
	d.brokers.AwaitISR("orders", 1, 2)

	d.runViaBroker("elect run --strategy unclean --all", model.UncleanSetting)
	if !d.hasAdminRequests {
		// The unclean election was rejected, so let broker 2 catch up and lead the normal way.
		d.brokers.Start(3)
		d.brokers.AwaitISR("ledger", 2, 3)
		d.brokers.Stop(3)
		d.brokers.AwaitISR("ledger", 2)
	}
	d.mustHaveLeader("ledger", 2)

	d.mustRun("reassign --replace-broker 3")
	d.brokers.AwaitReplicas("ledger", 1, 2)
	d.retryUntilOK("audit")
}

func (d *operatorsDay) mustRun(command string) {
	d.t.Helper()
	d.kstate.RunJSON(clitest.ExitOK, command)
}

// retryUntilOK repeats a command until it succeeds, because the leaders of old releases report ISR
// changes late.
func (d *operatorsDay) retryUntilOK(command string) {
	d.t.Helper()
	var last clitest.Output
	defer func() { d.t.Logf("%s\n%s%s", command, last.Out, last.Err) }()

	wait.For(d.t, command, func() bool {
		last = clitest.Kstate(d.t, append(strings.Fields(command), "--zookeeper", d.kstate.Addr)...)
		if last.Code != clitest.ExitOK {
			time.Sleep(time.Second)
			return false
		}
		return true
	})
}

// runViaBroker runs a command with --bootstrap-server. If the release lacks the request for that,
// kstate must reject the plan and suggest wantAlternative.
func (d *operatorsDay) runViaBroker(command, wantAlternative string) {
	d.t.Helper()
	command += " --bootstrap-server " + d.brokers.Cluster.Bootstrap()
	if d.hasAdminRequests {
		d.mustRun(command)
		return
	}

	report := d.kstate.RunJSON(clitest.ExitError, command+" --dry-run")
	if got := report.Plan.Verdict; got != "refused" {
		d.t.Fatalf("%s: got verdict %q, want refused", command, got)
	}
	if !strings.Contains(report.Error, wantAlternative) {
		d.t.Fatalf("%s: got error %q, want it to suggest %q", command, report.Error, wantAlternative)
	}
}

func (d *operatorsDay) mustHaveLeader(topic string, want int32) {
	d.t.Helper()
	if got, _, _ := d.brokers.Partition0(topic); got != want {
		d.t.Fatalf("%s-0 is led by %d, want %d", topic, got, want)
	}
}
