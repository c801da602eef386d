package app

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"kstate/internal/testkit/wait"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/zkwatch"
)

// These tests cover the end of a term, which is kstate's time as the controller: why it ends, and what
// kstate then reports. That includes "leftovers": traces of kstate's broker ID, 1000, in the cluster.
//
// A bareCluster (bare_cluster_test.go) is a ZooKeeper without brokers. Its runControl method runs
// control mode until the given function, which stands for the dashboard, returns.

const noSuccessorMessage = "no broker is registered that could take over"

func TestFinalReportAdmitsUncertaintyWithoutZooKeeper(t *testing.T) {
	t.Parallel()
	const unknownLeftovers = "kstate can't tell whether replicas are left"
	cluster := newBareCluster(t)

	err := cluster.runControl(func(_ context.Context, control *Control) {
		cluster.waitForTerm(control)
		control.admin.Conn.Close() // kstate reads ZooKeeper through this connection
		checkContains(t, "leftovers", fmt.Sprint(control.findLeftovers()), unknownLeftovers)
	})

	must(t, err)
	cluster.checkPrinted(unknownSuccessor)
	cluster.checkPrinted(unknownLeftovers)

	// Once the search for a successor has failed, kstate must not wait for ZooKeeper again to find the
	// leftovers. If it did, the reason in parentheses would be the closed connection's error.
	cluster.checkPrinted("(no response in time)")
}

func TestLeftoversWarnThatBrokersMayStillListKstate(t *testing.T) {
	t.Parallel()
	cluster := newBareCluster(t)
	cluster.addRefusingBroker(1) // it never takes over, so nobody updates its list of brokers

	var leftovers []string
	err := cluster.runControl(func(_ context.Context, control *Control) {
		leftovers = control.findLeftovers()
	})

	must(t, err)
	checkContains(t, "leftovers", fmt.Sprint(leftovers), "some brokers still list id 1000")
}

func TestTermEndsWhileDashboardHangs(t *testing.T) {
	t.Parallel()
	cluster := newBareCluster(t)

	// The term must end before this function, which stands for the dashboard, returns.
	err := cluster.runControl(func(_ context.Context, control *Control) {
		term := cluster.waitForTerm(control)
		control.end(nil) // as a signal does
		wait.For(t, "the end of the term", func() bool { return term.Err() != nil })

		if cluster.hasController() {
			t.Error("/controller still exists after the term")
		}
		if control.conns.Conn.State().Phase == zkwatch.Connected {
			t.Error("the controller's session is still connected after the term")
		}
	})

	must(t, err)
	cluster.checkPrinted(noSuccessorMessage)
	cluster.checkAudited("become the controller")
	cluster.checkAudited("resign as the controller")
}

func TestDeposedControllerStopsAndReportsLeftovers(t *testing.T) {
	t.Parallel()
	const warning = "on kstate's id 1000: t-0"
	cluster := newBareCluster(t)
	replicaOnKstate := []byte(`{"version":2,"partitions":{"0":[1,1000]}}`)

	err := cluster.runControl(func(ctx context.Context, control *Control) {
		term := cluster.waitForTerm(control)
		cluster.replaceController(server.Create(model.TopicPath("t"), replicaOnKstate, server.Persistent))
		cluster.waitForNotice(control, warning)

		if term.Err() == nil {
			t.Error("the term continues after a broker has taken over")
		}
		if control.term.Load() != nil {
			t.Error("kstate still has a current term after a broker has taken over")
		}
		kstateController := ownEngine{Control: control} // receives the operator's requests
		_, err := kstateController.Ask(ctx, &model.ElectLeaders{})
		if !errors.Is(err, errNotController) {
			t.Errorf("request after the term: got %v, want %v", err, errNotController)
		}
	})

	must(t, err)
	cluster.checkPrinted(warning)
	cluster.checkAudited("lose the controller's role")
}

// takeOverAfterResignation waits until control mode has stopped by itself and given up /controller. It
// then makes broker 1 the controller, so that kstate needn't wait for a successor.
func (b *bareCluster) takeOverAfterResignation(ctx context.Context) {
	wait.For(b.t, "the resignation", func() bool { return ctx.Err() != nil && !b.hasController() })
	b.electBroker()
}

func TestKstateResignsIfEveryBrokerDeniesIt(t *testing.T) {
	t.Parallel()
	cluster := newBareCluster(t)

	err := cluster.runControl(func(ctx context.Context, control *Control) {
		cluster.waitForTerm(control)
		addBrokerThatDeniesKstate(cluster, control, 1) // the only broker
		cluster.takeOverAfterResignation(ctx)
	})

	checkError(t, err, errNoClusterAction.Error())
}

// addBrokerThatDeniesKstate registers a broker, and makes kstate believe that this broker's authorizer
// has been rejecting its requests for as long as kstate tolerates that.
func addBrokerThatDeniesKstate(cluster *bareCluster, control *Control, id int32) {
	control.traffic.mu.Lock()
	control.traffic.deniedSince[id] = time.Now().Add(-rejectedLimit)
	control.traffic.mu.Unlock()
	cluster.addRefusingBroker(id)
}

func TestKstateResignsIfBrokerTakesItsID(t *testing.T) {
	t.Parallel()
	cluster := newBareCluster(t)

	err := cluster.runControl(func(ctx context.Context, control *Control) {
		cluster.waitForTerm(control)
		cluster.addRefusingBroker(control.id) // only its registration matters
		cluster.takeOverAfterResignation(ctx)
	})

	checkError(t, err, "resigned as the controller")
	checkError(t, err, "id 1000")
}

func TestKstateResignsIfNoControllerCanStart(t *testing.T) {
	t.Parallel()
	const badRegistration = model.BrokerIDsPath + "/one" // a controller fails on an ID that isn't a number
	cluster := newBareCluster(t)
	cluster.electBroker()

	err := cluster.runControl(func(ctx context.Context, _ *Control) {
		cluster.write(
			server.Create(badRegistration, nil, server.Persistent),
			server.Delete(model.ControllerPath, server.AnyVersion),
		)
		wait.For(t, "the resignation", func() bool { return ctx.Err() != nil })

		// Otherwise kstate would wait for that broker to take over.
		cluster.write(server.Delete(badRegistration, server.AnyVersion))
	})

	checkError(t, err, "no controller can start")
}
