package app

import (
	"context"
	"time"

	"kstate/internal/testkit/wait"
	"kstate/model"
	"kstate/zkwatch"
)

// These helpers let the tests in control_term_test.go disturb and inspect a running control mode.

// cutOffZooKeeperReads closes the connection through which kstate looks for a successor and for leftovers.
func cutOffZooKeeperReads(control *Control) { control.admin.Conn.Close() }

// stopAsOnSignal stops control mode without an error, and without the dashboard's help.
func stopAsOnSignal(control *Control) { control.end(nil) }

func hasCurrentTerm(control *Control) bool { return control.term.Load() != nil }

func controllerSessionIsConnected(control *Control) bool {
	return control.conns.Conn.State().Phase == zkwatch.Connected
}

// requestElection sends an operator's request to kstate's own controller.
func requestElection(ctx context.Context, control *Control) error {
	_, err := ownEngine{Control: control}.Ask(ctx, &model.ElectLeaders{})
	return err
}

// pretendBrokerHasLongDeniedKstate makes kstate believe that a broker's authorizer has been rejecting its
// requests for as long as kstate tolerates that.
func pretendBrokerHasLongDeniedKstate(control *Control, id int32) {
	control.traffic.mu.Lock()
	defer control.traffic.mu.Unlock()
	control.traffic.deniedSince[id] = time.Now().Add(-rejectedLimit)
}

// takeOverAfterResignation waits until control mode has stopped by itself and given up /controller. It
// then makes broker 1 the controller, so that kstate needn't wait for a successor.
func (b *bareCluster) takeOverAfterResignation(ctx context.Context) {
	wait.For(b.t, "the resignation", func() bool { return ctx.Err() != nil && !b.hasController() })
	b.makeBroker1Controller()
}
