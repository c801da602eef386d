package app

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"kstate/internal/testkit/wait"
	"kstate/internal/zk/server"
	"kstate/model/znode"
)

// These tests cover the end of a term, which is kstate's time as the controller: why it ends, and what
// kstate then reports. That includes "leftovers": traces of kstate's broker ID, 1000, in the cluster.
//
// A bareCluster (bare_cluster_test.go) is a ZooKeeper without brokers. Its runControl method runs
// control mode until the given function, which stands for the dashboard, returns. The helpers that
// act on the running Control are in control_term_helpers_test.go.

const noSuccessorMessage = "no broker is registered that could take over"

func TestFinalReportAdmitsUncertaintyWithoutZooKeeper(t *testing.T) {
	t.Parallel()
	const unknownLeftovers = "kstate can't tell whether replicas are left"
	cluster := newBareCluster(t)

	err := cluster.runControl(func(_ context.Context, control *Control) {
		cluster.waitForTerm(control)
		cutOffZooKeeperReads(control)
		checkContains(t, "leftovers", fmt.Sprint(control.findLeftovers()), unknownLeftovers)
	})

	must(t, err)
	cluster.checkPrinted(unknownSuccessor)
	cluster.checkPrinted(unknownLeftovers)

	// The search for a successor has shown that ZooKeeper is silent. kstate gives that as the reason,
	// instead of trying another read.
	cluster.checkPrinted(unknownLeftovers + " on kstate's id 1000 (no response in time)")
}

func TestLeftoversWarnThatBrokersMayStillListKstate(t *testing.T) {
	t.Parallel()
	cluster := newBareCluster(t)
	cluster.addIdleBroker(1) // nobody becomes the controller after kstate, so nobody updates its metadata

	var leftovers []string
	err := cluster.runOnStandby(func(_ context.Context, control *Control) {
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
		stopAsOnSignal(control)
		wait.For(t, "the end of the term", func() bool { return term.Err() != nil })

		if cluster.hasController() {
			t.Error("/controller still exists after the term")
		}
		if controllerSessionIsConnected(control) {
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
	createTopic := server.Create(znode.TopicPath("t"), replicaOnKstate, server.Persistent)

	err := cluster.runControl(func(ctx context.Context, control *Control) {
		term := cluster.waitForTerm(control)

		// The topic appears in the transaction that deposes kstate. Any earlier, and kstate would repair it.
		cluster.replaceController(createTopic)
		cluster.waitForNotice(control, warning)

		if term.Err() == nil {
			t.Error("the term continues after a broker has taken over")
		}
		if hasCurrentTerm(control) {
			t.Error("kstate still has a current term after a broker has taken over")
		}
		err := requestElection(ctx, control)
		if !errors.Is(err, errNotController) {
			t.Errorf("request after the term: got %v, want %v", err, errNotController)
		}
	})

	must(t, err)
	cluster.checkPrinted(warning)
	cluster.checkAudited("lose the controller's role")
}

func TestKstateResignsIfEveryBrokerDeniesIt(t *testing.T) {
	t.Parallel()
	cluster := newBareCluster(t)

	err := cluster.runControl(func(ctx context.Context, control *Control) {
		cluster.waitForTerm(control)
		const onlyBroker = 1
		pretendBrokerHasLongDeniedKstate(control, onlyBroker)
		cluster.addIdleBroker(onlyBroker)
		cluster.takeOverAfterResignation(ctx)
	})

	checkError(t, err, errNoClusterAction.Error())
}

func TestKstateResignsIfBrokerTakesItsID(t *testing.T) {
	t.Parallel()
	cluster := newBareCluster(t)

	err := cluster.runControl(func(ctx context.Context, control *Control) {
		cluster.waitForTerm(control)
		cluster.addIdleBroker(control.id)
		cluster.takeOverAfterResignation(ctx)
	})

	checkError(t, err, "resigned as the controller")
	checkError(t, err, "id 1000")
}

func TestKstateResignsIfNoControllerCanStart(t *testing.T) {
	t.Parallel()
	const badRegistration = znode.BrokerIDsPath + "/one" // a controller fails on an ID that isn't a number
	cluster := newBareCluster(t)

	err := cluster.runControl(func(ctx context.Context, control *Control) {
		roleScene{cluster, control}.waitUntilIdle()
		cluster.write(
			server.Create(badRegistration, nil, server.Persistent),
			server.Delete(znode.ControllerPath, server.AnyVersion),
		)
		wait.For(t, "the resignation", func() bool { return ctx.Err() != nil })

		// Otherwise kstate would wait for that broker to take over.
		cluster.write(server.Delete(badRegistration, server.AnyVersion))
	})

	checkError(t, err, "no controller can start")
}
