package app

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"kstate/engine"
	"kstate/internal/debug/env"
	"kstate/internal/ops/admin"
	"kstate/internal/testkit/wait"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/zkwatch"
)

// These tests cover the end of a term, which is kstate's time as the controller: why it ends, how
// kstate gives up /controller, and what it reports. Leftovers are traces of kstate's broker ID that
// stay in the cluster. Most tests use a bareCluster (bare_cluster_test.go).

const noSuccessorMessage = "no broker is registered that could take over"

func TestResigningDeletesOnlyOwnControllerZnode(t *testing.T) {
	t.Parallel()
	tests := []struct {
		name      string
		interfere func(*bareCluster, *zkwatch.Conn) // runs after kstate has created /controller
		wantKept  bool
		wantError bool
	}{
		{
			name:      "kstate is still the controller",
			interfere: func(*bareCluster, *zkwatch.Conn) {},
		},
		{
			name:      "broker has taken over",
			interfere: func(cluster *bareCluster, _ *zkwatch.Conn) { cluster.replaceController() },
			wantKept:  true,
		},
		{
			name: "broker takes over just before the deletion",
			interfere: func(cluster *bareCluster, _ *zkwatch.Conn) {
				takeOver := func() { cluster.replaceController() }
				cluster.beforeWrite.Store(&takeOver)
			},
			wantKept:  true,
			wantError: true,
		},
		{
			name: "session expires during the read",
			interfere: func(cluster *bareCluster, conn *zkwatch.Conn) {
				cluster.replaceController()
				expire := func() { cluster.store.Expire(conn.State().SessionID) }
				cluster.beforeRead.Store(&expire)
			},
			wantKept: true,
		},
		{
			name: "connection is closed",
			interfere: func(cluster *bareCluster, conn *zkwatch.Conn) {
				cluster.replaceController()
				conn.Close()
			},
			wantKept:  true,
			wantError: true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			cluster := newBareCluster(t)
			cluster.options.ZooKeeper.Gate = zkwatch.Controller()
			conn, err := zkwatch.Dial(t.Context(), cluster.options.ZooKeeper)
			must(t, err)
			t.Cleanup(conn.Close)
			control := &Control{runResources: runResources{conns: &env.Live{Conn: conn}}}
			cluster.store.Apply(conn.State().SessionID, server.Create(model.ControllerPath, nil, server.Ephemeral))
			tt.interfere(cluster, conn)

			err = control.deleteControllerZnode()

			if (err != nil) != tt.wantError {
				t.Errorf("got error %v, want an error: %t", err, tt.wantError)
			}
			if got := cluster.hasController(); got != tt.wantKept {
				t.Errorf("/controller exists: got %t, want %t", got, tt.wantKept)
			}
		})
	}
}

// sleep waits for d, or returns an error if ctx ends first.
func sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
	return ctx.Err()
}

func TestResigningGivesUpOnStepThatHangs(t *testing.T) {
	const (
		slow    = resignTimeout - time.Second
		forever = time.Hour
	)
	tests := []struct {
		name                 string
		stopTime, deleteTime time.Duration
		wantError            string
	}{
		{name: "both steps are slow", stopTime: slow, deleteTime: slow},
		{name: "controller hangs", stopTime: forever, wantError: "the controller did not stop within 5s"},
		{name: "ZooKeeper hangs", deleteTime: forever, wantError: "ZooKeeper did not answer within 5s"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				stopController := func(ctx context.Context) error { return sleep(ctx, tt.stopTime) }
				deleteZnode := func() error { return sleep(t.Context(), tt.deleteTime) }

				checkError(t, resign(resignTimeout, stopController, deleteZnode), tt.wantError)
			})
		})
	}
}

func TestOnlyBrokerCountsAsSuccessor(t *testing.T) {
	t.Parallel()
	tests := []struct {
		name       string
		controller int32
		want       string
	}{
		{"broker is the controller", 1, "broker 1 is the controller now"},
		{"znode still names kstate", firstOwnID, noSuccessorMessage},
		{"no controller", engine.NoController, noSuccessorMessage},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			cluster := newBareCluster(t)
			if tt.controller != engine.NoController {
				cluster.write(createController(tt.controller))
			}
			control := &Control{opt: cluster.options}
			control.id = firstOwnID
			control.admin = &admin.Administrator{Ctx: t.Context()}
			must(t, control.admin.Connect(cluster.options.ZooKeeper, admin.Settings{}, true))
			t.Cleanup(control.admin.Close)

			checkContains(t, "awaitSuccessor", control.awaitSuccessor(), tt.want)
		})
	}
}

func TestFinalReportAdmitsUncertaintyWithoutZooKeeper(t *testing.T) {
	t.Parallel()
	const unknownLeftovers = "kstate can't tell whether replicas are left"
	cluster := newBareCluster(t)

	err := cluster.runControl(func(_ context.Context, control *Control) {
		cluster.waitForTerm(control)
		control.admin.Conn.Close()
		checkContains(t, "leftovers", fmt.Sprint(control.findLeftovers()), unknownLeftovers)
	})

	must(t, err)
	cluster.checkPrinted(unknownSuccessor)
	cluster.checkPrinted(unknownLeftovers)
	// This reason shows that kstate didn't try ZooKeeper a second time, for the leftovers.
	cluster.checkPrinted("(" + errNoAnswer.Error() + ")")
}

func TestLeftoversWarnThatBrokersMayStillListKstate(t *testing.T) {
	t.Parallel()
	cluster := newBareCluster(t)
	cluster.addRefusingBroker(1) // it never becomes the controller

	var leftovers []string
	err := cluster.runControl(func(_ context.Context, control *Control) { leftovers = control.findLeftovers() })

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

		if term.Err() == nil || control.term.Load() != nil {
			t.Error("the term continues after a broker has taken over")
		}
		_, err := ownEngine{control}.Ask(ctx, &model.ElectLeaders{})
		if !errors.Is(err, errNotController) {
			t.Errorf("request after the term: got %v, want %v", err, errNotController)
		}
	})

	must(t, err)
	cluster.checkPrinted(warning)
	cluster.checkAudited("lose the controller's role")
}

// succeedKstate waits until control mode has stopped by itself and given up /controller. It then
// makes broker 1 the controller, so that kstate needn't wait for a successor.
func (b *bareCluster) succeedKstate(ctx context.Context) {
	wait.For(b.t, "the resignation", func() bool { return ctx.Err() != nil && !b.hasController() })
	b.electBroker()
}

func TestKstateResignsIfEveryBrokerDeniesIt(t *testing.T) {
	t.Parallel()
	cluster := newBareCluster(t)

	err := cluster.runControl(func(ctx context.Context, control *Control) {
		cluster.waitForTerm(control)

		// Pretend that broker 1's authorizer has been rejecting kstate for the whole grace period.
		control.traffic.mu.Lock()
		control.traffic.deniedSince[1] = time.Now().Add(-rejectedLimit)
		control.traffic.mu.Unlock()
		cluster.addRefusingBroker(1)

		cluster.succeedKstate(ctx)
	})

	checkError(t, err, errNoClusterAction.Error())
}

func TestKstateResignsIfBrokerTakesItsID(t *testing.T) {
	t.Parallel()
	cluster := newBareCluster(t)

	err := cluster.runControl(func(ctx context.Context, control *Control) {
		cluster.waitForTerm(control)
		cluster.addRefusingBroker(control.id)
		cluster.succeedKstate(ctx)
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
