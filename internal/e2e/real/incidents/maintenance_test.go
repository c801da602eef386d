//go:build real

package incidents_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/wait"
	"kstate/model"
)

// configure replaces the dynamic settings of an entity through ZooKeeper, which works on every release.
func (x *realIncident) configure(entity string, settings map[string]string) {
	x.t.Helper()
	config := x.c.Chroot + "/config/"
	open := zk.WorldACL(zk.PermAll)
	for _, path := range []string{"brokers", entity} {
		if _, err := x.c.Conn.Create(config+path, model.EncodeConfig(nil), 0, open); err != nil && !errors.Is(err, zk.ErrNodeExists) {
			x.t.Fatal(err)
		}
	}
	_, written := x.c.Conn.Set(config+entity, model.EncodeConfig(settings), -1)
	notice := fmt.Appendf(nil, `{"version":2,"entity_path":%q}`, entity)
	_, announced := x.c.Conn.Create(config+"changes/config_change_", notice, zk.FlagSequence, open)
	if err := errors.Join(written, announced); err != nil {
		x.t.Fatal(err)
	}
}

// auditsCalmly fails at the first alarm, where expect would wait for its end.
func (x *realIncident) auditsCalmly(when string) {
	x.t.Helper()
	x.t.Log(when)
	for range 3 {
		if a := x.audit(); len(slices.DeleteFunc(a.Alarms(), clitest.PassesByItself)) > 0 {
			x.t.Errorf("%s: %v\n%s", when, a.Alarms(), x.run("audit").Out)
		}
	}
}

// moveAcrossControllers changes the controller during a throttled reassignment.
func (x *realIncident) moveAcrossControllers() {
	x.create("moved", []int32{1, 2}, []int32{2, 3}, []int32{3, 1})
	x.configure("brokers/3", map[string]string{"follower.replication.throttled.rate": "50000"})
	x.configure("topics/moved", map[string]string{"follower.replication.throttled.replicas": "0:3"})
	x.write("moved", 3000, 10_000)
	x.ch.JSON(clitest.ExitOK, "reassign --topic moved --partition 0 --replicas 1,3 --timeout 0")
	x.expect("reassignment-in-progress partition=moved-0")
	x.auditsCalmly("while a move copies")
	x.ch.JSON(clitest.ExitOK, "controller move")
	x.auditsCalmly("after a change of the controller")
	x.expect("reassignment-in-progress partition=moved-0")
	x.configure("brokers/3", nil)
	x.configure("topics/moved", nil)
	wait.For(x.t, "the end of the move", func() bool {
		l, _ := x.state("moved")
		return !slices.Contains(l.ISR, 2)
	})
	x.auditsCalmly("after the move")
}

func (x *realIncident) restartAll() {
	for _, id := range x.c.IDs() {
		x.t.Log("restarting broker", id)
		x.c.TermBroker(id)
		x.start(id)
		for _, topic := range []string{"steady", "compacted", "expiring", "moved", "__consumer_offsets", "__transaction_state"} {
			realtest.WholeISRs(x.t, x.c, topic)
		}
		// An ISR change within a second of a registration looks like that broker's return, so kstate
		// could not rule out leader-started-empty. A fast machine gets here sooner than that.
		time.Sleep(2 * time.Second)
	}
	x.auditsCalmly("after a rolling restart")
}

// The metadata of 2.2 can have too low a leader epoch. One above the znode's is still evidence.
func TestRealRestoredStateOnAnOldRelease(t *testing.T) {
	x := startRealIncidents(t, "2.2.2", map[string]string{})
	x.ch.JSON(clitest.ExitOK, "elect run --topic steady --partition 0 --leader 2")
	x.expect("alarms")
	x.editState("steady", func(l *model.LeaderIsrAndControllerEpoch) { l.LeaderEpoch = 0 })
	x.expect("state-differs-from-brokers partition=steady-0")
	x.says(clitest.ExitFound, "audit", "ZooKeeper has leader epoch 0")

	// The remedy raises the epoch, and its next step depends on seeing that.
	x.editState("steady", func(l *model.LeaderIsrAndControllerEpoch) { l.LeaderEpoch = 9 })
	if _, err := x.c.Conn.Set(x.c.Chroot+model.ControllerEpochPath, []byte("100001"), -1); err != nil {
		t.Fatal(err)
	}
	x.expect("alarms state-differs-from-brokers")
	if advice := x.run("audit").Out; !strings.Contains(advice, "kstate controller move") || strings.Contains(advice, "restart") {
		t.Error(advice)
	}
	x.ch.JSON(clitest.ExitOK, "controller move")
	x.expect("alarms")
	x.write("steady", 1, 100)
}

// The operator has deleted the request for a move to a broker that is gone, and asks again.
func TestRealAbandonedMoveOnAnOldRelease(t *testing.T) {
	x := startRealIncidents(t, "2.2.2", map[string]string{})
	x.create("orders", []int32{1, 2}, []int32{2, 3}, []int32{3, 1})
	x.c.Put(model.ReassignPartitionsPath, `{"version":1,"partitions":[{"topic":"orders","partition":0,"replicas":[1,9]}]}`)
	wait.For(t, "the start of the move", func() bool {
		exists, stat, _ := x.c.Conn.Exists(x.c.Chroot + model.ReassignPartitionsPath)
		return exists && stat.Version > 0 // the controller's last step writes it again, also if it was deleted
	})
	if err := x.c.Conn.Delete(x.c.Chroot+model.ReassignPartitionsPath, -1); err != nil {
		t.Fatal(err)
	}
	for _, command := range []string{"controller move", "reassign --topic orders --partition 0 --replicas 1,2"} {
		x.says(clitest.ExitFound, "why broker 9", "kstate "+command)
		x.ch.JSON(clitest.ExitOK, command)
		x.write("orders", 1, 100)
	}
	x.expect("alarms")
	o := clitest.Kstate(t, "replay", x.c.LogPath(1), x.c.LogPath(2), x.c.LogPath(3))
	_, summary, found := strings.Cut(o.Out, "Summary of")
	if !found || strings.Contains(summary, "To act on") || strings.Contains(summary, "the reassignment of") {
		t.Errorf("%s%s", summary, o.Err)
	}
}
