package app

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"kstate/engine"
	"kstate/internal/debug/env"
	"kstate/internal/ops/admin"
	"kstate/internal/zk/server"
	"kstate/model/znode"
	"kstate/zkwatch"
)

// kstate resigns as the controller in three steps: it stops its controller, deletes /controller, and waits
// for a broker to take over. These tests run single steps. A bareCluster (bare_cluster_test.go) is a
// ZooKeeper without brokers, in which replaceController gives /controller to broker 1.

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
				cluster.beforeNextWrite(func() { cluster.replaceController() })
			},
			wantKept:  true,
			wantError: true,
		},
		{
			name: "session expires during the read",
			interfere: func(cluster *bareCluster, conn *zkwatch.Conn) {
				cluster.replaceController()
				cluster.beforeNextRead(func() { cluster.store.Expire(conn.State().SessionID) })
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
			control, conn := newControlOwningZnode(t, cluster)
			tt.interfere(cluster, conn)

			err := control.deleteControllerZnode()

			if (err != nil) != tt.wantError {
				t.Errorf("got error %v, want an error: %t", err, tt.wantError)
			}
			if got := cluster.hasController(); got != tt.wantKept {
				t.Errorf("/controller exists: got %t, want %t", got, tt.wantKept)
			}
		})
	}
}

// newControlOwningZnode returns a Control that has nothing but a ZooKeeper session, which owns /controller.
func newControlOwningZnode(t *testing.T, cluster *bareCluster) (*Control, *zkwatch.Conn) {
	options := cluster.options.ZooKeeper
	options.Gate = zkwatch.Controller() // permits a controller's writes
	conn, err := zkwatch.Dial(t.Context(), options)
	must(t, err)
	t.Cleanup(conn.Close)
	cluster.store.Apply(conn.State().SessionID, server.Create(znode.ControllerPath, nil, server.Ephemeral))

	control := &Control{}
	control.conns = &env.Live{Conn: conn}
	return control, conn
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

				err := resign(resignTimeout, stopController, deleteZnode)

				checkError(t, err, tt.wantError)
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
			control := newControlThatOnlyReads(t, cluster)

			outcome := control.awaitSuccessor()

			checkContains(t, "outcome", outcome, tt.want)
		})
	}
}

// newControlThatOnlyReads returns a Control that has nothing but its broker ID and a read-only connection.
func newControlThatOnlyReads(t *testing.T, cluster *bareCluster) *Control {
	const readOnly = true
	administrator := &admin.Administrator{Ctx: t.Context()}
	must(t, administrator.Connect(cluster.options.ZooKeeper, admin.Settings{}, readOnly))
	t.Cleanup(administrator.Close)

	control := &Control{opt: cluster.options}
	control.id = firstOwnID
	control.admin = administrator
	return control
}
