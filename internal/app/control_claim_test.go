package app

import (
	"context"
	"testing"

	"kstate/engine"
	"kstate/internal/testkit/wait"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// These tests go through the ways in which kstate could become the controller. They use a bareCluster
// (bare_cluster_test.go), in which nobody else runs for the role.

// A roleScene is a bareCluster with a running control mode.
type roleScene struct {
	*bareCluster
	control *Control
}

// askToTakeOver does what confirming a takeover does, and waits until kstate has acted on it.
func (s roleScene) askToTakeOver(from int32) {
	ownEngine{s.control}.TakeOver(from)
	s.waitUntilIdle()
}

// waitUntilIdle waits until the controller has handled all that has happened in ZooKeeper so far.
func (s roleScene) waitUntilIdle() {
	wait.For(s.t, "an idle controller", func() bool {
		// The response to a read comes after the notifications of all earlier changes.
		if s.control.conns.Conn.Sync(s.t.Context()) != nil {
			return false
		}
		frame, err := s.control.Session().Frame(s.t.Context())
		return err == nil && frame.Connection.Connected && frame.PendingStep == nil && frame.QueueLen == 0
	})
}

func (s roleScene) vacateRole() {
	s.write(server.Delete(znode.ControllerPath, server.AnyVersion))
	s.waitUntilIdle()
}

func (s roleScene) expireSession() {
	conn := s.control.conns.Conn
	old := conn.State().SessionID
	must(s.t, conn.EndSession())
	wait.For(s.t, "a new session", func() bool { return controllerSessionIsConnected(s.control) && conn.State().SessionID != old })
	s.waitUntilIdle()
}

func TestKstateBecomesControllerOnlyWhenAsked(t *testing.T) {
	t.Parallel()
	tests := []struct {
		name      string
		takeOver  bool // --take-over
		occupied  bool // broker 1 is the controller at the start
		play      func(roleScene)
		wantTerms int32
		wantRole  bool // at the end
	}{
		{name: "vacant at the start", play: func(roleScene) {}},
		{name: "failover on standby", occupied: true, play: roleScene.vacateRole},
		{name: "session expires on standby", play: roleScene.expireSession},
		{
			name:      "asked to fill the role",
			play:      func(s roleScene) { s.askToTakeOver(engine.NoController) },
			wantTerms: 1, wantRole: true,
		},
		{
			name: "asked to replace a broker", occupied: true,
			play:      func(s roleScene) { s.askToTakeOver(1) },
			wantTerms: 1, wantRole: true,
		},
		{
			name: "asked to fill the role, but a broker is faster and later fails", occupied: true,
			play: func(s roleScene) {
				s.askToTakeOver(engine.NoController)
				s.vacateRole()
			},
		},
		{
			name: "asked to replace another broker", occupied: true,
			play: func(s roleScene) { s.askToTakeOver(2) },
		},
		{
			name: "the controller is moved",
			play: func(s roleScene) {
				s.askToTakeOver(engine.NoController)
				s.vacateRole()
			},
			wantTerms: 1,
		},
		{
			name: "asked again during the term, and then moved",
			play: func(s roleScene) {
				s.askToTakeOver(engine.NoController)
				s.askToTakeOver(engine.NoController)
				s.vacateRole()
			},
			wantTerms: 1,
		},
		{
			name: "session expires during the term",
			play: func(s roleScene) {
				s.askToTakeOver(engine.NoController)
				s.expireSession()
			},
			wantTerms: 1,
		},
		{
			name: "asked again after the term",
			play: func(s roleScene) {
				s.askToTakeOver(engine.NoController)
				s.vacateRole()
				s.askToTakeOver(engine.NoController)
			},
			wantTerms: 2, wantRole: true,
		},
		{
			name: "a dropped step begins the next term",
			play: func(s roleScene) {
				s.askToTakeOver(engine.NoController)
				s.control.input(&model.StepDropped{})
			},
			wantTerms: 2, wantRole: true,
		},
		{
			name: "--take-over lasts through a move and an expiry", takeOver: true,
			play: func(s roleScene) {
				s.vacateRole()
				s.expireSession()
			},
			wantTerms: 3, wantRole: true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			cluster := newBareCluster(t)
			cluster.options.TakeOver = tt.takeOver
			if tt.occupied {
				cluster.makeBroker1Controller()
			}

			err := cluster.runControl(func(_ context.Context, control *Control) {
				scene := roleScene{cluster, control}
				scene.waitUntilIdle()
				tt.play(scene)
				scene.waitUntilIdle()

				if tt.wantRole { // a new session's first input may still be on its way
					wait.For(t, "the role", func() bool { return cluster.hasController() && !cluster.brokerIsController() })
					scene.waitUntilIdle()
				}
				cluster.checkTermsBegun(tt.wantTerms)
				if got := hasCurrentTerm(control); got != tt.wantRole {
					t.Errorf("is the controller: got %t, want %t", got, tt.wantRole)
				}
			})

			must(t, err)
		})
	}
}
