package debugger_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"kstate/engine"
	"kstate/internal/debug/debugger"
	"kstate/model"
)

// In the lab, the operator can restart the controller, or reset the whole cluster. Both replace the
// session's engine, by way of the Lab's Restart method, which these tests supply through a fakeLab.

func TestResetDiscardsLateResultOfOldEngine(t *testing.T) {
	oldCluster := newFakeCluster(1)
	oldCluster.callGate = make(chan struct{})
	newCluster := newFakeCluster(2)
	options := oldCluster.sessionOptions()
	options.Env = &fakeLab{
		Environment: oldCluster,
		restart: func(model.Command) (*engine.Engine, debugger.Environment, error) {
			return newEngine(), newCluster, nil
		},
	}
	session := startSession(t, oldCluster, options)
	newCluster.controller = session.Session

	// Reset the lab while the old engine's first ZooKeeper call is in flight, then let the call return.
	<-oldCluster.callBlocked
	session.Do(model.ResetLab{})
	session.waitFor("the reset", func(f *model.Frame) bool {
		return len(f.Notices) > 0 && strings.Contains(f.Notices[0].Text, "the lab was reset")
	})
	close(oldCluster.callGate)

	frame := session.waitFor("a controller of the new cluster", controlsNewCluster)
	for i := range frame.History.N {
		if got, want := frame.History.At(i).Position, uint64(i)+1; got != want {
			t.Fatalf("record %d of the new history has position %d, want %d", i, got, want)
		}
	}
}

// controlsNewCluster recognizes the cluster after a reset. The one before it has a single topic.
func controlsNewCluster(f *model.Frame) bool { return isActiveAndIdle(f) && f.View.TopicCount == 2 }

func TestFailedResetCanBeRetried(t *testing.T) {
	oldCluster := newFakeCluster(1)
	newCluster := newFakeCluster(2)
	attempts := 0
	failOnce := func(model.Command) (*engine.Engine, debugger.Environment, error) {
		attempts++
		if attempts == 1 {
			return nil, nil, errors.New("the port is taken")
		}
		return newEngine(), newCluster, nil
	}
	options := oldCluster.sessionOptions()
	options.Env = &fakeLab{Environment: oldCluster, restart: failOnce}
	session := startSession(t, oldCluster, options)
	newCluster.controller = session.Session
	session.waitUntilActive()

	session.Do(model.ResetLab{})
	notice := session.waitForNotice(0)
	if want := "the port is taken"; notice.Level != model.Error || !strings.Contains(notice.Text, want) {
		t.Fatalf("got %s notice %q, want an error that contains %q", notice.Level, notice.Text, want)
	}

	// Until a reset succeeds, commands are rejected.
	commands := []model.Command{
		model.Pause{},
		model.StepBy{Grain: model.IOGrain, Position: 1},
		model.RunElection{Strategy: model.OfflineStrategy},
		model.DeleteTopic{Topic: "t0"},
	}
	for _, c := range commands {
		session.Do(c)
		notice = session.waitForNotice(notice.Seq)
		if notice.Level != model.Error || !strings.Contains(notice.Text, "reset it") {
			t.Errorf("%T: got %s notice %q, want an error that advises a reset", c, notice.Level, notice.Text)
		}
	}

	// An input from the old cluster must not affect the second attempt.
	oldCluster.createTopics("extra")
	session.Do(model.ResetLab{})
	session.waitFor("a controller of the new cluster", controlsNewCluster)
}

func TestRestartKeepsHistoryAndPause(t *testing.T) {
	cluster := newFakeCluster(1)
	restarts := 0
	lab := &fakeLab{Environment: cluster}
	lab.restart = func(model.Command) (*engine.Engine, debugger.Environment, error) {
		restarts++
		replaceZooKeeperSession(cluster)
		return newEngine(), lab, nil
	}
	options := cluster.sessionOptions()
	options.Env = lab
	session := startSession(t, cluster, options)
	before := session.waitUntilActive()

	// The new controller continues the history.
	session.mustExecute(model.RestartController{})
	after := session.waitFor("a new controller epoch", func(f *model.Frame) bool {
		return isActiveAndIdle(f) && f.Controller.Epoch > before.Controller.Epoch
	})
	if after.History.N <= before.History.N {
		t.Errorf("got %d records after the restart, want more than %d", after.History.N, before.History.N)
	}
	if !historyHasRemark(&after, "restarted") {
		t.Error("the history doesn't mention the restart")
	}

	// An invalid setting causes no restart.
	if err := session.tryExecute(model.ChangeSetting{Name: "bad"}); err == nil {
		t.Error("changing an unknown setting succeeded, want an error")
	}
	checkEqual(t, "restarts after an invalid setting", restarts, 1)

	// A valid one does, and the new controller is paused as the old one was.
	session.pause()
	session.mustExecute(model.ChangeSetting{Name: "delete.topic.enable", Value: "false"})
	checkEqual(t, "restarts after a valid setting", restarts, 2)
	if frame := session.currentFrame(); !isPausedAtStep(&frame) {
		t.Errorf("got %s at %v after the restart, want a pause before a step", frame.Run, frame.At)
	}
}

// replaceZooKeeperSession starts a new ZooKeeper session, and discards the old one's pending inputs.
func replaceZooKeeperSession(cluster *fakeCluster) {
	cluster.mu.Lock()
	defer cluster.mu.Unlock()
	cluster.world.Expire()
	cluster.world.Renew()
	for {
		if _, ok := cluster.world.Next(); !ok {
			return
		}
	}
}

func TestSlowCommandReturnsAfterRestart(t *testing.T) {
	cluster := newFakeCluster(1)
	commandStarted := make(chan struct{})
	restarted := make(chan struct{})
	lab := &fakeLab{Environment: cluster}
	lab.operate = func(context.Context, model.Command) (string, error) {
		close(commandStarted)
		<-restarted
		return "broker 2 has shut down", nil
	}
	lab.restart = func(model.Command) (*engine.Engine, debugger.Environment, error) {
		return newEngine(), lab, nil
	}
	options := cluster.sessionOptions()
	options.Env = lab
	session := startSession(t, cluster, options)
	session.waitUntilActive()

	result := make(chan error, 1)
	go func() { result <- session.tryExecute(model.ExpireSession{Broker: 2}) }()
	<-commandStarted
	session.mustExecute(model.RestartController{})
	close(restarted)

	if err := <-result; err != nil {
		t.Errorf("the slow command returned %v, want success", err)
	}
}
