package app

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"kstate/internal/config"
	"kstate/internal/debug/env"
	"kstate/internal/debug/journal"
	"kstate/internal/testkit/wait"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/zkwatch"
)

// oldCluster is a ZooKeeper in which a test plays the brokers and the other controllers.
type oldCluster struct {
	t       *testing.T
	store   *server.Store
	session int64 // owns the test's ephemeral znodes
	options ControlOptions
	said    strings.Builder

	beforeWrite atomic.Pointer[func()] // is called once, before kstate's next write
	beforeRead  atomic.Pointer[func()] // is called once, before kstate's next read
}

func newOldCluster(t *testing.T) *oldCluster {
	b := &oldCluster{t: t}
	b.store = server.NewStore(server.Options{Intercept: b.intercept})
	b.session, _ = b.store.CreateSession(time.Hour)
	b.write(server.Create(model.BrokersPath, nil, 0), server.Create(model.BrokerIDsPath, nil, 0),
		server.Create(model.TopicsPath, nil, 0), server.Create(model.ControllerEpochPath, []byte("1"), 0))
	zk := server.NewServer(b.store, server.ServerOptions{})
	t.Cleanup(func() { zk.Close() })
	addr, err := zk.Listen("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	settings, err := new(config.Broker).With(config.OverrideSource, config.Protocol, "3.9").Controller()
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	b.options = ControlOptions{
		ZooKeeper:  zkwatch.Options{Servers: addr.String(), SessionTimeout: time.Minute},
		Settings:   settings,
		ID:         firstOwnID,
		Listeners:  []env.Listener{{Name: "PLAINTEXT", Address: "127.0.0.1:0"}},
		MinTimeout: time.Minute,
		Journal:    journal.Options{Path: filepath.Join(dir, "journal")},
		AuditLog:   filepath.Join(dir, "audit.log"),
		Say:        func(line string) { fmt.Fprintln(&b.said, line) },
	}
	return b
}

func (b *oldCluster) intercept(r server.Request) server.Verdict {
	var hook *func()
	switch {
	case r.Peer == "": // the test's own request
	case len(r.Ops) > 0:
		hook = b.beforeWrite.Swap(nil)
	case len(r.Paths) > 0:
		hook = b.beforeRead.Swap(nil)
	}
	if hook != nil {
		(*hook)()
	}
	return server.Verdict{}
}

func (b *oldCluster) write(ops ...server.Op) {
	results, _ := b.store.Multi(b.session, ops)
	for i, r := range results {
		if r.Code != server.OK {
			b.t.Errorf("%s: %s", ops[i].Path, r.Code)
		}
	}
}

func claimByBroker() server.Op {
	return server.Create(model.ControllerPath, model.EncodeController(2, 1, 1, -1), server.Ephemeral)
}

// controllerOwner is the session that has /controller, or 0.
func (b *oldCluster) controllerOwner() int64 {
	stat, _ := b.store.Exists(model.ControllerPath)
	return stat.EphemeralOwner
}

// control runs control mode until operate returns.
func (b *oldCluster) control(operate func(context.Context, *Control)) error {
	c, err := NewControl(b.t.Context(), b.options)
	if err != nil {
		b.t.Fatal(err)
	}
	return c.Run(b.t.Context(), func(ctx context.Context, _ Screen) error {
		operate(ctx, c)
		return nil
	})
}

func (b *oldCluster) awaitTerm(c *Control) *term {
	wait.For(b.t, "the term", func() bool { return c.term.Load() != nil })
	return c.term.Load()
}
