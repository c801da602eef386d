package debugger_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"kstate/engine"
	"kstate/internal/debug/debugger"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// In the lab, a simulated cluster, the operator can restart the controller or reset the whole cluster. Either
// way, the debugger asks the lab for a new engine (the controller's state machine) and for the cluster to run
// it on. These tests answer that request through the restart function of a fakeLab.

// The clusters before and after a reset can be told apart by their number of topics.
const (
	topicsBeforeReset = 1
	topicsAfterReset  = 2
)

func controlsNewCluster(f *frame.Frame) bool {
	return isActiveAndIdle(f) && f.View.TopicCount == topicsAfterReset
}

// startLabSession runs a controller on lab. The watch events of cluster, and of any clusters that will
// replace it, go to the returned session.
func startLabSession(t *testing.T, lab *fakeLab, cluster *fakeCluster, replacements ...*fakeCluster) *testSession {
	options := cluster.sessionOptions()
	options.Env = lab
	session := startSession(t, cluster, options)
	for _, replacement := range replacements {
		replacement.controller = session.Session
	}
	return session
}

// newRestartableLab returns a lab in which a restart puts a new controller on the same cluster.
func newRestartableLab(cluster *fakeCluster, onRestart func()) *fakeLab {
	lab := &fakeLab{Environment: cluster}
	lab.restart = func(command.Command) (*engine.Engine, debugger.Environment, error) {
		onRestart()
		return newEngine(), lab, nil
	}
	return lab
}

// A slowCallCluster holds up the controller's first ZooKeeper call.
type slowCallCluster struct {
	*fakeCluster
	callStarted   chan struct{} // closed when the call arrives
	callMayReturn chan struct{} // the test closes it
}

func (c slowCallCluster) Perform(step model.Step) model.Result {
	if _, isZooKeeperCall := step.(*model.Call); isZooKeeperCall {
		close(c.callStarted)
		<-c.callMayReturn
	}
	return c.fakeCluster.Perform(step)
}

func TestResetDiscardsLateResultOfOldEngine(t *testing.T) {
	oldCluster := slowCallCluster{
		fakeCluster:   newFakeCluster(topicsBeforeReset),
		callStarted:   make(chan struct{}),
		callMayReturn: make(chan struct{}),
	}
	newCluster := newFakeCluster(topicsAfterReset)
	reset := func(command.Command) (*engine.Engine, debugger.Environment, error) {
		return newEngine(), newCluster, nil
	}
	lab := &fakeLab{Environment: oldCluster, restart: reset}
	session := startLabSession(t, lab, oldCluster.fakeCluster, newCluster)

	// Reset the lab while the old engine's first ZooKeeper call is in flight, then let the call return.
	<-oldCluster.callStarted
	session.Submit(command.WithoutReply(command.ResetLab{}))
	session.waitFor("the reset", func(f *frame.Frame) bool {
		return len(f.Notices) > 0 && strings.Contains(f.Notices[0].Text, "the lab was reset")
	})
	close(oldCluster.callMayReturn)

	// The late result must neither derail the new controller's startup nor disturb its history, whose records
	// are numbered from 1 without gaps.
	shown := session.waitFor("a controller of the new cluster", controlsNewCluster)
	for i := range shown.History.N {
		if got, want := shown.History.At(i).Position, uint64(i)+1; got != want {
			t.Fatalf("record %d of the new history has position %d, want %d", i, got, want)
		}
	}
}

func TestFailedResetCanBeRetried(t *testing.T) {
	oldCluster := newFakeCluster(topicsBeforeReset)
	newCluster := newFakeCluster(topicsAfterReset)
	attempts := 0
	failOnce := func(command.Command) (*engine.Engine, debugger.Environment, error) {
		attempts++
		if attempts == 1 {
			return nil, nil, errors.New("the port is taken")
		}
		return newEngine(), newCluster, nil
	}
	session := startLabSession(t, &fakeLab{Environment: oldCluster, restart: failOnce}, oldCluster, newCluster)
	session.waitUntilActive()

	session.Submit(command.WithoutReply(command.ResetLab{}))
	notice := session.waitForFirstNotice()
	if want := "the port is taken"; notice.Level != model.Error || !strings.Contains(notice.Text, want) {
		t.Fatalf("got %s notice %q, want an error that contains %q", notice.Level, notice.Text, want)
	}

	// Until a reset succeeds, commands are rejected.
	commands := []command.Command{
		command.Pause{},
		command.StepBy{Grain: model.IOGrain, Position: 1},
		command.RunElection{Strategy: model.OfflineStrategy},
		command.DeleteTopic{Topic: "t0"},
	}
	for _, c := range commands {
		session.Submit(command.WithoutReply(c))
		notice = session.waitForNoticeAfter(notice)
		if notice.Level != model.Error || !strings.Contains(notice.Text, "reset it") {
			t.Errorf("%T: got %s notice %q, want an error that advises a reset", c, notice.Level, notice.Text)
		}
	}

	// An input from the old cluster must not affect the second attempt.
	oldCluster.createTopics("extra")
	session.Submit(command.WithoutReply(command.ResetLab{}))
	session.waitFor("a controller of the new cluster", controlsNewCluster)
}

func TestRestartKeepsHistoryAndPause(t *testing.T) {
	cluster := newFakeCluster(topicsBeforeReset)
	restarts := 0
	lab := newRestartableLab(cluster, func() {
		restarts++
		replaceZooKeeperSession(cluster)
	})
	session := startLabSession(t, lab, cluster)
	before := session.waitUntilActive()

	// The new controller continues the history.
	session.mustExecute(command.RestartController{})
	after := session.waitFor("a new controller epoch", func(f *frame.Frame) bool {
		return isActiveAndIdle(f) && f.Controller.Epoch > before.Controller.Epoch
	})
	if after.History.N <= before.History.N {
		t.Errorf("got %d records after the restart, want more than %d", after.History.N, before.History.N)
	}
	if !historyHasRemark(&after, "restarted") {
		t.Error("the history doesn't mention the restart")
	}

	// An invalid setting causes no restart.
	if err := session.tryExecute(command.ChangeSetting{Name: "bad"}); err == nil {
		t.Error("changing an unknown setting succeeded, want an error")
	}
	checkEqual(t, "restarts after an invalid setting", restarts, 1)

	// A valid one does, and the new controller is paused as the old one was.
	session.pause()
	session.mustExecute(command.ChangeSetting{Name: "delete.topic.enable", Value: "false"})
	checkEqual(t, "restarts after a valid setting", restarts, 2)
	if shown := session.currentFrame(); !isPausedAtStep(&shown) {
		t.Errorf("got %s at %v after the restart, want a pause before a step", shown.Run, shown.PendingStep)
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

// A lab command that is still running when the controller is restarted must return its result all the same.
func TestSlowCommandReturnsAfterRestart(t *testing.T) {
	cluster := newFakeCluster(topicsBeforeReset)
	commandStarted := make(chan struct{})
	restarted := make(chan struct{})
	lab := newRestartableLab(cluster, func() {})
	lab.operate = func(context.Context, command.Command) (string, error) {
		close(commandStarted)
		<-restarted
		return "broker 2 has shut down", nil
	}
	session := startLabSession(t, lab, cluster)
	session.waitUntilActive()

	result := make(chan error, 1)
	go func() { result <- session.tryExecute(command.ExpireSession{Broker: 2}) }()
	<-commandStarted
	session.mustExecute(command.RestartController{})
	close(restarted)

	if err := <-result; err != nil {
		t.Errorf("the slow command returned %v, want success", err)
	}
}
