//go:build real

package admin_test

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/wait"
	"kstate/model"
)

// administered changes a real cluster after the tour, when brokers 1 and 3 are down and the
// topic unclean is on 2 and 3. It writes znodes, uses the keys, and asks the controller. It
// also checks what must be refused.
func administered(t *testing.T, c *realkafka.Cluster) {
	t.Helper()
	c.StartBroker(1)
	c.WaitBrokers(1, 2)
	ch := clitest.NewChanger(t, c.Connect())
	began := time.Now()
	done := func(line string) clitest.ChangeOutput {
		t.Helper()
		r := ch.JSON(clitest.ExitOK, line)
		if !r.Written || r.Outcome == nil || r.Outcome.State != "done" {
			t.Errorf("%s: %+v %+v", line, r, r.Outcome)
		}
		return r
	}
	elected := func(r clitest.ChangeOutput, tp string, leader int32) {
		t.Helper()
		if e := r.Elections[tp]; e == nil || e.Error != nil || e.Leader == nil || *e.Leader != leader {
			t.Errorf("%s: elections %+v, want leader %d", tp, e, leader)
		}
	}
	wire := " --bootstrap-server " + strings.Split(c.Bootstrap(), ",")[1]

	r := done("topics create --topic changed --replica-assignment 1:2,2:1 --config retention.ms=60000")
	if len(r.Plan.Notes) == 0 || !strings.Contains(r.Plan.Notes[0], "topic id: yes") {
		t.Errorf("notes %q", r.Plan.Notes)
	}
	done("topics alter --topic changed --partitions 3 --replica-assignment 1:2")
	done("reassign --topic changed --partition 0 --replicas 2,1")
	elected(done("elect run --strategy preferred --topic changed --partition 0"), "changed-0", 2)
	done("reassign --topic changed --partition 1 --replicas 1,2" + wire)
	// Kafka can elect at once, and still answer only when the request times out.
	elected(done("elect run --timeout 20s --strategy preferred --topic changed --partition 1"+wire), "changed-1", 1)
	if r := ch.JSON(clitest.ExitError, "reassign --topic changed --partition 1 --cancel"+wire); r.Written || !strings.Contains(r.Error, "is not being reassigned") {
		t.Errorf("taken back what does not run: %+v", r)
	}
	if r := ch.JSON(clitest.ExitOK, "elect run --strategy unclean --topic changed"+wire); r.Written || !strings.Contains(r.Plan.Nothing, "not needed") {
		t.Errorf("an unclean election that nobody needs: %+v", r)
	}
	refusedOnReal(t, c, ch)
	byKeysOnReal(t, c, ch)
	move := done("controller move")
	if !strings.Contains(move.Outcome.Text, "epoch") {
		t.Errorf("moved: %+v", move.Outcome)
	}
	uncleanOnReal(t, c, ch, func(line string) { elected(done(line+wire), "torn-0", 2) })
	t.Logf("the changes took %v", time.Since(began).Round(100*time.Millisecond))
}

// uncleanOnReal asks the controller to elect a replica that is not in sync, because the
// only one in the ISR is dead.
func uncleanOnReal(t *testing.T, c *realkafka.Cluster, ch *clitest.Changer, elect func(line string)) {
	t.Helper()
	state := func(what string, leader int32, isr ...int32) {
		t.Helper()
		path := c.Chroot + model.TopicPartitionStatePath(model.TP("torn", 0))
		wait.For(t, what, func() bool {
			data, _, err := c.Conn.Get(path)
			if err != nil {
				t.Fatalf("get %s: %v", path, err)
			}
			s, _, err := model.DecodePartitionState(path, data)
			return err == nil && s.LeaderAndIsr.Leader == leader && slices.Equal(s.LeaderAndIsr.ISR, isr)
		})
	}
	ch.JSON(clitest.ExitOK, "topics create --topic torn --replica-assignment 1:2")
	c.TermBroker(2)
	state("broker 2 out of the ISR", 1, 1)
	c.KillBroker(1)
	for _, ephemeral := range []string{model.BrokerIDPath(1), model.ControllerPath} { // don't wait until its session ends
		if err := c.Conn.Delete(c.Chroot+ephemeral, -1); err != nil {
			t.Fatalf("delete %s: %v", ephemeral, err)
		}
	}
	c.StartBroker(2)
	c.WaitBrokers(2)
	state("no leader", model.NoLeader, 1)
	if o := ch.With("", "elect run --strategy unclean --topic torn --yes"); o.Code == clitest.ExitOK || !strings.Contains(o.Err, "--bootstrap-server") {
		t.Errorf("unclean without the wire: %+v", o)
	}
	elect("elect run --strategy unclean --topic torn")
	state("the unclean leader", 2, 2)
}

// refusedOnReal tries changes that must be refused, and a deletion that has to wait.
func refusedOnReal(t *testing.T, c *realkafka.Cluster, ch *clitest.Changer) {
	t.Helper()
	for _, refused := range []struct{ line, want string }{
		{"topics delete --topic nosuch", "there is no topic nosuch"},
		{"topics create --topic changed --partitions 1 --replication-factor 1", "topic changed already exists"},
		{"reassign --topic changed --partition 0 --replicas 1,3", "broker 3 is down or does not exist; choose from 1,2"},
		{"elect run --strategy preferred --topic nosuch", "there is no topic nosuch"},
	} {
		if r := ch.JSON(clitest.ExitError, refused.line); r.Written || !strings.Contains(r.Error, refused.want) {
			t.Errorf("%s: %+v", refused.line, r)
		}
	}
	parent := c.Chroot + model.DeleteTopicsPath
	if _, err := c.Conn.SetACL(parent, zk.WorldACL(zk.PermAll&^zk.PermCreate), -1); err != nil {
		t.Fatal(err)
	}
	if r := ch.JSON(clitest.ExitUnknown, "topics delete --topic changed"); r.Written || !strings.Contains(r.Error, "NOAUTH") {
		t.Errorf("without permission: %+v", r)
	}
	if _, err := c.Conn.SetACL(parent, zk.WorldACL(zk.PermAll), -1); err != nil {
		t.Fatal(err)
	}
	if r := ch.JSON(clitest.ExitFound, "topics delete --topic unclean --timeout 4000"); !r.Written || r.Outcome.State != "waiting" || !strings.Contains(r.Outcome.Text, "broker 3") {
		t.Errorf("a deletion with a dead broker: %+v %+v", r, r.Outcome)
	}
	if r := ch.JSON(clitest.ExitError, "topics delete --topic unclean"); r.Written || !strings.Contains(r.Error, "is being deleted") {
		t.Errorf("deleted twice: %+v", r)
	}
}

// byKeysOnReal elects and deletes with the keys of kstate admin.
func byKeysOnReal(t *testing.T, c *realkafka.Cluster, ch *clitest.Changer) {
	t.Helper()
	ch.JSON(clitest.ExitOK, "reassign --topic changed --partition 2 --replicas 2,1") // only the order changes, and the leader stays
	p := clitest.OpenPane(t, 80, 24, "admin", "--zookeeper", c.Connect(), "--audit-log", ch.Log)
	p.Await(clitest.Timeout, "the dashboard", clitest.Holding("ADMIN", "connected"))
	p.Keys("2", "/")
	p.Await(clitest.Timeout, "the filter", clitest.Holding("enter applies"))
	p.Keys("changed", "Enter")
	p.Await(clitest.Timeout, "one topic", func(text string) bool { return strings.Contains(text, "changed") && !strings.Contains(text, "clicks") })
	p.Keys("V")
	p.Await(clitest.Timeout, "the plan", clitest.Holding("1 leader will change.", "Tested on a copy: no data loss.", "y elect"))
	p.Keys("y")
	p.Await(clitest.Timeout, "its end", clitest.Holding("done: 1 of 1 partition elected"))
	p.LeaveDialogs()
	p.Asked("D", "Delete a topic", "Enter")
	p.Await(clitest.Timeout, "the plan", clitest.Holding("Confirm", "all records in the topic will be lost", "type changed"))
	p.Keys("changed", "Enter")
	p.Await(clitest.Timeout, "its end", clitest.Holding("[4 Step]", "changed was deleted"))
	p.LeaveDialogs()
	p.Keys("D")
	p.Await(clitest.Timeout, "the dialog", clitest.Holding("Delete a topic"))
	p.Keys("unclean", "Enter")
	p.Await(clitest.Timeout, "that it is under way", clitest.Holding("Not possible:", "is being deleted"))
	p.LeaveDialogs()
	p.Keys("q")
	p.Await(clitest.Timeout, "its end", func(text string) bool { return !strings.Contains(text, "ADMIN") })
	for _, path := range []string{model.TopicPath("changed"), model.TopicConfigPath("changed"), model.DeleteTopicPath("changed")} {
		if there, _, err := c.Conn.Exists(c.Chroot + path); err != nil || there {
			t.Errorf("%s: %v %v", path, there, err)
		}
	}
	if data, err := os.ReadFile(ch.Log); err != nil || !strings.Contains(string(data), `"what":"delete topic changed"`) {
		t.Errorf("the audit log: %v", err)
	}
}
