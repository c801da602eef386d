package app_test

import (
	"runtime"
	"strings"
	"testing"
	"time"

	"kstate/internal/app"
	"kstate/internal/config"
	"kstate/internal/lab"
	"kstate/internal/testkit/labtest"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/znode"
)

// These tests cover the lab as a whole: its settings, its commands, resetting and closing it. They
// drive it through labtest.Lab, whose AwaitDefaultTopics waits for the default topics (see lab_helpers_test.go).

func TestLabUsesGivenBrokerConfig(t *testing.T) {
	given := config.OfFile("a file", map[string]string{config.MinISR: "3", model.UncleanSetting: "true"})
	l := labtest.Start(t, lab.Options{Brokers: 3}, func(opt *app.LabOptions) { opt.Given = given })
	l.AwaitDefaultTopics()

	settings := l.Lab.SnapshotNow(t).Config.Settings

	minISR, _ := settings.MinISR()
	checkEqual(t, "min.insync.replicas", minISR, 3)
	unclean, _ := settings.Lookup(model.UncleanSetting)
	checkEqual(t, "unclean.leader.election.enable", unclean.Text, "true")
	checkEqual(t, "source of unclean.leader.election.enable", unclean.Source, "kstate's controller")
}

// Settled and Flush must return a frame that reflects everything that happened before the call.
func TestFlushWaitsForEarlierChanges(t *testing.T) {
	t.Parallel()
	l := labtest.Start(t, lab.Options{Brokers: 3})
	l.AwaitDefaultTopics()
	client := labtest.Client(t, l.Cluster().Addr())

	for _, topic := range []string{"orders", "clicks"} {
		labtest.CreateMarker(t, client, topic)
		if l.AwaitSettled().View.KnowsTopic(topic) {
			t.Errorf("Settled returned before %s was deleted", topic)
		}
	}

	l.Session().Submit(command.WithoutReply(command.Pause{}))
	f, err := l.Flush(t.Context())
	must(t, err)
	checkEqual(t, "run state after Pause", f.Run, frame.Paused)
}

func TestKilledBrokerStaysRegisteredUntilSessionExpires(t *testing.T) {
	t.Parallel()
	l := labtest.Start(t, lab.Options{Brokers: 3, TickTime: 500 * time.Millisecond})
	l.AwaitDefaultTopics()

	l.Do(command.KillBroker{Broker: 3})
	checkEqual(t, "registered right after the kill", znodeExists(l, znode.BrokerIDPath(3)), true)

	shown := l.Await("broker 3 is gone", func(f *frame.Frame) bool { return f.View.Broker(3) == nil && labtest.Idle(f) })
	checkEqual(t, "registered after the expiry", znodeExists(l, znode.BrokerIDPath(3)), false)
	for _, broker := range shown.Brokers {
		if broker.ID == 3 {
			checkEqual(t, "state of broker 3", broker.State, "down")
		}
	}

	l.RestartBroker(3)
	l.AwaitOnline(defaultPartitions, defaultReplicas)
}

func TestImpossibleCommandsAreRejected(t *testing.T) {
	t.Parallel()
	l := labtest.Start(t, lab.Options{Brokers: 3})
	l.AwaitDefaultTopics()

	tests := []struct {
		command   command.Command
		wantError string
	}{
		{command.KillBroker{Broker: 9}, "no broker 9"},
		{command.StartBroker{Broker: 1}, "it is already up"},
		{command.StartBroker{Broker: 1000}, "is the controller's"},
		{command.ShutDownBroker{Broker: 9}, "no broker 9"},
		{command.CreateTopic{Topic: "orders", Partitions: 1, ReplicationFactor: 1}, "already exists"},
		{command.CreateTopic{Topic: "a b", Partitions: 1, ReplicationFactor: 1}, "a b"},
		{command.CreateTopic{Topic: "wide", Partitions: 1, ReplicationFactor: 4}, "only 3 are up"},
		{command.AddPartitions{Topic: "orders", Total: 3}, "choose a larger number"},
		{command.AddPartitions{Topic: "nosuch", Total: 3}, "does not exist"},
		{command.DeleteTopic{Topic: "nosuch"}, "does not exist"},
		{command.Reassign{TopicPartition: orders0, Target: []int32{8}}, "INVALID_REPLICA_ASSIGNMENT"},
		{command.Reassign{TopicPartition: orders0, Cancel: true}, "NO_REASSIGNMENT_IN_PROGRESS"},
	}
	for _, tt := range tests {
		checkRejected(l, tt.command, tt.wantError)
	}

	l.AwaitOnline(defaultPartitions, defaultReplicas)
}

// reportsReset reports whether the frame's last notice announces a reset.
func reportsReset(f *frame.Frame) bool {
	return len(f.Notices) > 0 && strings.Contains(f.Notices[len(f.Notices)-1].Text, "the lab was reset")
}

func TestResetRestoresInitialClusterAtSameAddress(t *testing.T) {
	t.Parallel()
	l := labtest.Start(t, lab.Options{Brokers: 3, DataDir: t.TempDir()})
	l.AwaitDefaultTopics()
	addr := l.Cluster().Addr()
	l.Do(command.CreateTopic{Topic: "extra", Partitions: 4, ReplicationFactor: 2})
	l.AwaitOnline(defaultPartitions+4, defaultReplicas+8)

	// The second reset arrives while the first is still running.
	l.Session().Submit(command.WithoutReply(command.ResetLab{}))
	l.Session().Submit(command.WithoutReply(command.ResetLab{}))
	shown := l.Await("the lab is reset", func(f *frame.Frame) bool {
		active := f.Controller.Self && labtest.Idle(f)
		return active && reportsReset(f) && !f.View.KnowsTopic("extra")
	})
	l.AwaitDefaultTopics()

	checkEqual(t, "address", l.Cluster().Addr(), addr)
	checkEqual(t, "address in the frame", shown.Source, addr)

	// The new lab can still stop and start a broker.
	l.KillAndExpire(1)
	l.RestartBroker(1)
	l.AwaitOnline(defaultPartitions, defaultReplicas)
}

func TestClosedLabLeavesNoGoroutines(t *testing.T) {
	before := runtime.NumGoroutine()

	// The lab closes at the end of the subtest, after a reset in the middle of a deletion.
	t.Run("lab", func(t *testing.T) {
		l := labtest.Start(t, lab.Options{Brokers: 3})
		l.AwaitDefaultTopics()
		l.Do(command.KillBroker{Broker: 2})
		l.Pause()
		l.Do(command.DeleteTopic{Topic: "orders"})
		l.AwaitPendingStep()
		l.Step(model.TransitionGrain)
		l.Session().Submit(command.WithoutReply(command.ResetLab{}))
		l.Await("the lab is reset", reportsReset)
	})

	deadline := time.Now().Add(labtest.Timeout)
	for runtime.NumGoroutine() > before {
		if time.Now().After(deadline) {
			buf := make([]byte, 1<<18)
			stacks := buf[:runtime.Stack(buf, true)]
			t.Fatalf("got %d goroutines, want at most %d:\n%s", runtime.NumGoroutine(), before, stacks)
		}
		runtime.Gosched()
	}
}
