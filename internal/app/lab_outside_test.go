package app_test

import (
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/lab"
	"kstate/internal/testkit/labtest"
	"kstate/internal/zk/server"
	"kstate/model"
)

func TestAForeignClientDeletesATopic(t *testing.T) {
	d := labtest.Start(t, lab.Options{Brokers: 3})
	d.Up()
	c := labtest.Client(t, d.Cluster().Addr())
	gone := d.WatchDeletions(model.TopicPath("orders"), model.TopicConfigPath("orders"), model.DeleteTopicPath("orders"))
	labtest.CreateMarker(t, c, "orders")
	f := d.Await("the topic is deleted", func(f *model.Frame) bool { return !f.View.KnowsTopic("orders") && labtest.Idle(f) })
	if got, want := gone.List(), kafkasOrder("orders", 3); !slices.Equal(got, want) {
		t.Errorf("znodes went in the order %q, want %q", got, want)
	}
	if n := len(stepTexts[*model.MoveReplica](&f, "ReplicaDeletionSuccessful -> NonExistentReplica")); n != 9 {
		t.Errorf("%d replicas came to their end in the log, want 9", n)
	}
	if e := f.Edges.LastReplica; e == nil || e.To != model.NonExistentReplica {
		t.Errorf("the last edge is %+v", e)
	}
}

func TestAForeignClientDeletesTheController(t *testing.T) {
	d := labtest.Start(t, lab.Options{Brokers: 3})
	f := d.Up()
	epoch, from := f.Controller.Epoch, labtest.Records(&f)
	c := labtest.Client(t, d.Cluster().Addr())
	if err := c.Delete(model.ControllerPath, -1); err != nil {
		t.Fatal(err)
	}
	f = d.Await("a failover is done", func(f *model.Frame) bool {
		return labtest.Idle(f) && f.Controller.Self && f.Controller.Epoch == epoch+1
	})
	log := ""
	for i := range f.History.N {
		if r := f.History.At(i); r.Position > from {
			log += labtest.RecordText(r) + "\n"
		}
	}
	for _, want := range []string{"» watch fired: NodeDeleted /controller", "begin Reelect", "/controller_epoch", "initializing partition state", "send to broker 1 UpdateMetadata", "end Reelect"} {
		if !strings.Contains(log, want) {
			t.Errorf("the log of the failover lacks %q:\n%s", want, log)
		}
	}
	d.Online(6, 15)
}

// The server ends the controller's session. An Expire event must follow, then a new
// session, and an election that the controller wins again. This happens twice.
func TestTheControllersSessionExpires(t *testing.T) {
	t.Parallel()
	d := labtest.Start(t, lab.Options{Brokers: 3})
	d.Up()
	for range 2 {
		f := d.Settled()
		epoch, from := f.Controller.Epoch, labtest.Records(&f)
		st, code := d.Cluster().Store().Exists(model.ControllerPath)
		if code != server.OK || st.EphemeralOwner == 0 {
			t.Fatalf("%s: %s, owner %d", model.ControllerPath, code, st.EphemeralOwner)
		}
		if !d.Cluster().Store().Expire(st.EphemeralOwner) {
			t.Fatal("the session is not there")
		}
		f = d.Await("it is the controller again", func(f *model.Frame) bool {
			return labtest.Idle(f) && f.Controller.Self && f.Controller.Epoch == epoch+1 && f.Connection.Connected
		})
		var events []string
		for _, e := range labtest.Steps[*model.End](&f, from) {
			events = append(events, e.Event.Event.String())
		}
		if i := slices.Index(events, "Expire"); i < 0 || i+1 == len(events) || events[i+1] != "RegisterBrokerAndReelect" {
			t.Errorf("events %q", events)
		}
		d.Online(6, 15)
	}
	d.Do(model.CreateTopic{Topic: "after", Partitions: 2, ReplicationFactor: 3})
	d.Online(8, 21)
}

// A killed broker stays registered until ZooKeeper ends its session.
func TestAKilledBrokerGoesWithItsSession(t *testing.T) {
	t.Parallel()
	d := labtest.Start(t, lab.Options{Brokers: 3, TickTime: 500 * time.Millisecond})
	d.Up()
	d.Do(model.KillBroker{Broker: 3})
	if _, code := d.Cluster().Store().Exists(model.BrokerIDPath(3)); code != server.OK {
		t.Errorf("right after the kill: %s", code)
	}
	f := d.Await("the broker is dead", func(f *model.Frame) bool { return f.View.Broker(3) == nil && labtest.Idle(f) })
	if _, code := d.Cluster().Store().Exists(model.BrokerIDPath(3)); code != server.NoNode {
		t.Errorf("after its session: %s", code)
	}
	for i := range f.Brokers {
		if b := &f.Brokers[i]; b.ID == 3 && b.State != "down" {
			t.Errorf("it is shown as %s", b.State)
		}
	}
	d.Back(3)
	d.Online(6, 15)
}

func TestResetStartsTheLabAnew(t *testing.T) {
	t.Parallel()
	d := labtest.Start(t, lab.Options{Brokers: 3, DataDir: t.TempDir()})
	d.Up()
	addr := d.Cluster().Addr()
	d.Do(model.CreateTopic{Topic: "extra", Partitions: 4, ReplicationFactor: 2})
	d.Online(10, 23)
	for range 2 { // the second one comes while the first is still running
		d.Session().Do(model.ResetLab{})
	}
	f := d.Await("the lab is new", func(f *model.Frame) bool {
		return labtest.Idle(f) && f.Controller.Self && len(f.Notices) > 0 && strings.Contains(f.Notices[len(f.Notices)-1].Text, "the lab was reset") && !f.View.KnowsTopic("extra")
	})
	d.Up()
	if d.Cluster().Addr() != addr || f.Source != addr {
		t.Errorf("it was at %s and is at %s, shown as %s", addr, d.Cluster().Addr(), f.Source)
	}
	d.Cut(1)
	d.Back(1)
	d.Online(6, 15)
}

func TestOperationsThatCannotBe(t *testing.T) {
	t.Parallel()
	d := labtest.Start(t, lab.Options{Brokers: 3})
	d.Up()
	for _, c := range []struct {
		command model.Command
		want    string
	}{
		{model.KillBroker{Broker: 9}, "no broker 9"},
		{model.StartBroker{Broker: 1}, "it is already up"},
		{model.StartBroker{Broker: 1000}, "is the controller's"},
		{model.ShutDownBroker{Broker: 9}, "no broker 9"},
		{model.CreateTopic{Topic: "orders", Partitions: 1, ReplicationFactor: 1}, "already exists"},
		{model.CreateTopic{Topic: "a b", Partitions: 1, ReplicationFactor: 1}, "a b"},
		{model.CreateTopic{Topic: "wide", Partitions: 1, ReplicationFactor: 4}, "only 3 are up"},
		{model.AddPartitions{Topic: "orders", Total: 3}, "choose a larger number"},
		{model.AddPartitions{Topic: "nosuch", Total: 3}, "does not exist"},
		{model.DeleteTopic{Topic: "nosuch"}, "does not exist"},
		{model.Reassign{TopicPartition: model.TP("orders", 0), Target: []int32{8}}, "INVALID_REPLICA_ASSIGNMENT"},
		{model.Reassign{TopicPartition: model.TP("orders", 0), Cancel: true}, "NO_REASSIGNMENT_IN_PROGRESS"},
	} {
		if n := d.Ask(c.command); n.Level != model.Error || !strings.Contains(n.Text, c.want) {
			t.Errorf("%#v: %s %q, want an error with %q", c.command, n.Level, n.Text, c.want)
		}
	}
	d.Online(6, 15)
}

// After a lab has closed, none of its goroutines may be left.
func TestALabLeavesNoGoroutine(t *testing.T) {
	before := runtime.NumGoroutine()
	t.Run("lab", func(t *testing.T) {
		d := labtest.Start(t, lab.Options{Brokers: 3})
		d.Up()
		d.Do(model.KillBroker{Broker: 2})
		d.Pause()
		d.Do(model.DeleteTopic{Topic: "orders"})
		d.Held()
		d.Step(model.TransitionGrain)
		d.Session().Do(model.ResetLab{})
		d.Await("the lab is new", func(f *model.Frame) bool {
			return strings.Contains(f.Notices[len(f.Notices)-1].Text, "the lab was reset")
		})
	})
	for end := time.Now().Add(labtest.Timeout); runtime.NumGoroutine() > before; runtime.Gosched() {
		if time.Now().After(end) {
			buf := make([]byte, 1<<18)
			t.Fatalf("%d goroutines before, %d after:\n%s", before, runtime.NumGoroutine(), buf[:runtime.Stack(buf, true)])
		}
	}
}
