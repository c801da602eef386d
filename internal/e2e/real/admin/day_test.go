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
)

// day is an operator who changes a real cluster while producers write to it. ZooKeeper and the producers judge.
type day struct {
	*realtest.Prover
	*clitest.Changer
	t          *testing.T
	hasRequest bool // the release has the requests of Kafka 2.4
}

func TestRealOperatorsDayOnReleases(t *testing.T) {
	newest := realkafka.Require(t, realkafka.Versions[0])
	for _, version := range append([]string{newest.Version}, realkafka.Unrecorded...) {
		t.Run(version, func(t *testing.T) {
			c := realkafka.StartCluster(t, realkafka.Require(t, version), realkafka.Options{ZooKeeper: realkafka.StartZooKeeper(t, newest).Addr,
				BrokerConf: map[string]string{"delete.topic.enable": "true", "zookeeper.session.timeout.ms": "12000", "replica.lag.time.max.ms": "10000"}})
			d := &day{Prover: &realtest.Prover{T: t, Cluster: c, Down: map[int32]bool{}}, Changer: clitest.NewChanger(t, c.Connect()), t: t, hasRequest: version >= "2.4"}
			orders := d.Topic("orders", nil, 1, 2)
			d.drainsAndRestores()
			d.deletesWhileABrokerIsDown()
			d.electsPreferred()
			d.controls(orders)
			d.recoversAndRetires()
			orders.Succeeds()
			orders.CheckLosses(&model.Remedy{})
		})
	}
}

// eventually repeats a command until it exits with 0: the leaders of old releases report changes of an ISR late.
func (d *day) eventually(line string) {
	d.t.Helper()
	var o clitest.Output
	defer func() { d.t.Logf("%s\n%s%s", line, o.Out, o.Err) }()
	wait.For(d.t, line, func() bool {
		if o = clitest.Kstate(d.t, append(strings.Fields(line), "--zookeeper", d.Addr)...); o.Code != clitest.ExitOK {
			time.Sleep(time.Second)
		}
		return o.Code == clitest.ExitOK
	})
}

func (d *day) isLedBy(topic string, want int32) {
	d.t.Helper()
	if leader, _, _ := d.Partition0(topic); leader != want {
		d.t.Fatalf("%s-0 is led by %d, want %d", topic, leader, want)
	}
}

// byRequest makes a change through a broker. A release without that request must refuse the plan, and name the other way.
func (d *day) byRequest(line, otherWay string) {
	d.t.Helper()
	line += " --bootstrap-server " + d.Cluster.Bootstrap()
	if d.hasRequest {
		d.JSON(clitest.ExitOK, line)
	} else if r := d.JSON(clitest.ExitError, line+" --dry-run"); r.Plan.Verdict != "refused" || !strings.Contains(r.Error, otherWay) {
		d.t.Fatalf("%s: %s", line, r.Error)
	}
}

func (d *day) drainsAndRestores() {
	d.JSON(clitest.ExitOK, "topics create clicks --partitions 3 --replication-factor 3")
	d.eventually("audit --ask-brokers")
	d.eventually("check --if-down 1 --ask-brokers")
	order := filepath.Join(d.t.TempDir(), "order.json")
	d.JSON(clitest.ExitOK, "elect drain --broker 1 --save "+order)
	d.isLedBy("orders", 2)
	d.JSON(clitest.ExitOK, "elect restore "+order)
	d.isLedBy("orders", 1)
}

func (d *day) deletesWhileABrokerIsDown() {
	d.JSON(clitest.ExitOK, "topics create spare --replica-assignment 3:2")
	d.Stop(3)
	d.AwaitISR("spare", 2)
	d.JSON(clitest.ExitFound, "topics delete clicks --timeout 10s")
	if o := d.Why("topic clicks", "--ask-brokers"); !strings.Contains(o.Out, "start broker 3") {
		d.t.Fatalf("%+v", o)
	}
	d.Start(3)
	wait.For(d.t, "the deletion", func() bool { _, _, replicas := d.Partition0("clicks"); return replicas == nil })
	d.AwaitISR("spare", 2, 3)
	d.eventually("audit --ask-brokers")
}

func (d *day) electsPreferred() {
	const byZnode = "--ask-brokers instead of --bootstrap-server"
	d.isLedBy("spare", 2)
	d.byRequest("elect run --all", byZnode)
	d.eventually("elect run --all --ask-brokers --yes --audit-log " + d.Log)
	d.isLedBy("spare", 3)
	d.byRequest("reassign --topic spare --partition 0 --replicas 3,2,1", byZnode)
	d.JSON(clitest.ExitOK, "reassign --topic spare --replication-factor 3 --ask-brokers")
	d.AwaitISR("spare", 1, 2, 3)
	d.JSON(clitest.ExitOK, "topics delete spare")
}

func (d *day) controls(orders *realtest.Writer) {
	control := realtest.TakeControl(d.t, d.Cluster, "--take-over", "--override", "zookeeper.session.timeout.ms=12000")
	control.Says(time.Minute, "is the controller, epoch")
	d.JSON(clitest.ExitOK, "topics create visits --replica-assignment 1:2:3,2:3:1")
	d.JSON(clitest.ExitOK, "topics delete visits")
	d.Stop(1)
	d.AwaitISR("orders", 2)
	orders.Succeeds()
	d.Start(1)
	d.AwaitISR("orders", 1, 2)
	d.eventually("elect run --all --yes --audit-log " + d.Log)
	d.isLedBy("orders", 1)
	control.Signal(syscall.SIGTERM)
	if err := control.Ends(); err != nil {
		d.t.Fatal(err)
	}
	realtest.AwaitController(d.t, d.Cluster, func(id int32) bool { return slices.Contains(d.Cluster.IDs(), id) })
	d.eventually("audit --ask-brokers")
}

// recoversAndRetires loses broker 3 while it has the only replica of ledger that is in sync.
func (d *day) recoversAndRetires() {
	d.JSON(clitest.ExitOK, "topics create ledger --replica-assignment 3:2")
	d.Stop(2)
	d.AwaitISR("ledger", 3)
	d.Stop(3)
	d.Start(2)
	d.AwaitISR("orders", 1, 2)
	d.byRequest("elect run --strategy unclean --all", model.UncleanSetting)
	if !d.hasRequest {
		d.Start(3)
		d.AwaitISR("ledger", 2, 3)
		d.Stop(3)
		d.AwaitISR("ledger", 2)
	}
	d.isLedBy("ledger", 2)
	d.JSON(clitest.ExitOK, "reassign --replace-broker 3")
	d.AwaitReplicas("ledger", 1, 2)
	d.eventually("audit --ask-brokers")
}
