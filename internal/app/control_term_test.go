package app

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"kstate/engine"
	"kstate/internal/config"
	"kstate/internal/debug/env"
	"kstate/internal/debug/journal"
	"kstate/internal/ops/admin"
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

// replaceController gives the role to broker 1, in one transaction with any further writes.
func (b *oldCluster) replaceController(more ...server.Op) {
	b.write(append(more, server.Delete(model.ControllerPath, -1), claimByBroker(),
		server.Set(model.ControllerEpochPath, []byte("9"), -1))...)
}

func claimByBroker() server.Op {
	return server.Create(model.ControllerPath, model.EncodeController(2, 1, 1, -1), server.Ephemeral)
}

// controllerOwner is the session that has /controller, or 0.
func (b *oldCluster) controllerOwner() int64 {
	stat, _ := b.store.Exists(model.ControllerPath)
	return stat.EphemeralOwner
}

// addRefusingBroker registers a broker that closes every connection.
func (b *oldCluster) addRefusingBroker(id int32) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		b.t.Fatal(err)
	}
	b.t.Cleanup(func() { listener.Close() })
	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			conn.Close()
		}
	}()
	port := int32(listener.Addr().(*net.TCPAddr).Port)
	broker := &model.Broker{Endpoints: []model.Endpoint{{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "127.0.0.1", Port: port}}}
	b.write(server.Create(model.BrokerIDPath(id), model.EncodeBroker(broker, 5, -1, 0), server.Ephemeral))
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

func (b *oldCluster) awaitNotice(c *Control, text string) {
	wait.For(b.t, "the notice: "+text, func() bool {
		f, _ := c.Session().Frame(b.t.Context())
		return strings.Contains(fmt.Sprint(f.Notices), text)
	})
}

func (b *oldCluster) wantAudited(entries ...string) {
	b.t.Helper()
	log, err := os.ReadFile(b.options.AuditLog)
	for _, what := range entries {
		if !strings.Contains(string(log), `"what":"`+what+`"`) {
			b.t.Errorf("the audit log lacks %q: %v\n%s", what, err, log)
		}
	}
}

func TestLeaveDeletesOnlyItsOwnControllerZnode(t *testing.T) {
	t.Parallel()
	for name, row := range map[string]struct {
		change      func(*oldCluster, *zkwatch.Conn)
		kept, fails bool
	}{
		"kstate has the role":     {change: func(*oldCluster, *zkwatch.Conn) {}},
		"a broker has taken over": {kept: true, change: func(b *oldCluster, _ *zkwatch.Conn) { b.replaceController() }},
		"a broker takes over just before the deletion": {kept: true, fails: true, change: func(b *oldCluster, _ *zkwatch.Conn) {
			b.beforeWrite.Store(new(func() { b.replaceController() }))
		}},
		"the session expires during the read": {kept: true, change: func(b *oldCluster, conn *zkwatch.Conn) {
			b.replaceController()
			b.beforeRead.Store(new(func() { b.store.Expire(conn.State().SessionID) }))
		}},
		"there is no connection": {kept: true, fails: true, change: func(b *oldCluster, conn *zkwatch.Conn) {
			b.replaceController()
			conn.Close()
		}},
	} {
		b := newOldCluster(t)
		b.options.ZooKeeper.Gate = zkwatch.Controller()
		conn, err := zkwatch.Dial(t.Context(), b.options.ZooKeeper)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(conn.Close)
		b.store.Apply(conn.State().SessionID, server.Create(model.ControllerPath, nil, server.Ephemeral))
		row.change(b, conn)
		err = (&Control{runResources: runResources{conns: &env.Live{Conn: conn}}}).deleteControllerZnode()
		if kept := b.controllerOwner() != 0; kept != row.kept || (err != nil) != row.fails {
			t.Errorf("%s: /controller is kept: %t; %v", name, kept, err)
		}
	}
}

func TestResigningGivesUpOnAStepThatHangs(t *testing.T) {
	const slow, hangs = resignTimeout - time.Second, time.Hour
	for name, row := range map[string]struct {
		stopTakes, leaveTakes time.Duration
		want                  string
	}{
		"both steps are slow":  {slow, slow, "<nil>"},
		"the controller hangs": {hangs, 0, "the controller did not stop within 5s"},
		"ZooKeeper hangs":      {0, hangs, "ZooKeeper did not answer within 5s"},
	} {
		synctest.Test(t, func(t *testing.T) {
			work := func(ctx context.Context, takes time.Duration) error {
				select {
				case <-ctx.Done():
				case <-time.After(takes):
				}
				return ctx.Err()
			}
			err := resign(resignTimeout,
				func(ctx context.Context) error { return work(ctx, row.stopTakes) },
				func() error { return work(t.Context(), row.leaveTakes) })
			if !strings.Contains(fmt.Sprint(err), row.want) {
				t.Errorf("%s: %v, want %q", name, err, row.want)
			}
		})
	}
}

func TestStartingOnStandbyPlansNoTakeover(t *testing.T) {
	t.Parallel()
	b := newOldCluster(t)
	b.write(claimByBroker())
	err := b.control(func(context.Context, *Control) {})
	if log, _ := os.ReadFile(b.options.AuditLog); err != nil || len(log) > 0 {
		t.Errorf("%v; the audit log has:\n%s", err, log)
	}
}

func TestWithoutZooKeeperTheEndOfATermClaimsNothing(t *testing.T) {
	t.Parallel()
	const unknown = "kstate can't tell whether replicas are left"
	b := newOldCluster(t)
	err := b.control(func(_ context.Context, c *Control) {
		b.awaitTerm(c)
		c.admin.Conn.Close()
		if report := fmt.Sprint(c.findLeftovers()); !strings.Contains(report, unknown) {
			t.Errorf("the leftovers: %s", report)
		}
	})
	if said := b.said.String(); err != nil || !strings.Contains(said, unknownSuccessor) || !strings.Contains(said, unknown) {
		t.Errorf("%v; it said:\n%s", err, said)
	}
	if !strings.Contains(b.said.String(), "("+errNoAnswer.Error()+")") {
		t.Errorf("kstate has asked ZooKeeper again, for the leftovers:\n%s", &b.said)
	}
}

func TestOnlyABrokerCountsAsASuccessor(t *testing.T) {
	t.Parallel()
	const nobody = "no broker is registered that could take over"
	for holder, want := range map[int32]string{1: "broker 1 is the controller now", firstOwnID: nobody, engine.NoController: nobody} {
		b := newOldCluster(t)
		if holder != engine.NoController {
			b.write(server.Create(model.ControllerPath, model.EncodeController(2, holder, 1, -1), server.Ephemeral))
		}
		c := &Control{opt: b.options}
		c.id = firstOwnID
		c.admin = &admin.Administrator{Ctx: t.Context()}
		if err := c.admin.Connect(b.options.ZooKeeper, admin.Settings{}, true); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(c.admin.Close)
		if have := c.awaitSuccessor(); !strings.Contains(have, want) {
			t.Errorf("/controller names %d: %q, want %q", holder, have, want)
		}
	}
}

func TestWithoutASuccessorBrokersMayStillListKstate(t *testing.T) {
	t.Parallel()
	b := newOldCluster(t)
	b.addRefusingBroker(1)
	var report []string
	err := b.control(func(_ context.Context, c *Control) { report = c.findLeftovers() })
	if err != nil || !strings.Contains(fmt.Sprint(report), "some brokers still list id 1000") {
		t.Errorf("%v: %q", err, report)
	}
}

func TestATermEndsWhileTheScreenHangs(t *testing.T) {
	t.Parallel()
	b := newOldCluster(t)
	err := b.control(func(_ context.Context, c *Control) {
		term := b.awaitTerm(c)
		c.end(nil) // as a signal does
		wait.For(b.t, "the end of the term", func() bool { return term.Err() != nil })
		if b.controllerOwner() != 0 || c.conns.Conn.State().Phase == zkwatch.Connected {
			t.Error("kstate still has /controller, or its session")
		}
	})
	if err != nil || !strings.Contains(b.said.String(), "no broker is registered that could take over") {
		t.Errorf("%v; it said:\n%s", err, &b.said)
	}
	b.wantAudited("become the controller", "resign as the controller")
}

func TestADeposedControllerStopsAndNamesItsLeftovers(t *testing.T) {
	t.Parallel()
	const warning = "on kstate's id 1000: t-0"
	b := newOldCluster(t)
	err := b.control(func(ctx context.Context, c *Control) {
		term := b.awaitTerm(c)
		b.replaceController(server.Create(model.TopicPath("t"), []byte(`{"version":2,"partitions":{"0":[1,1000]}}`), 0))
		b.awaitNotice(c, warning)
		if term.Err() == nil || c.term.Load() != nil {
			t.Error("the term goes on")
		}
		_, err := ownEngine{c}.Ask(ctx, &model.ElectLeaders{})
		if !errors.Is(err, errNotController) {
			t.Errorf("a request after the term: %v", err)
		}
	})
	if err != nil || !strings.Contains(b.said.String(), warning) {
		t.Errorf("%v; it said:\n%s", err, &b.said)
	}
	b.wantAudited("lose the controller's role")
}

func TestNoTermBeginsWhileNoBrokerAcceptsKstate(t *testing.T) {
	t.Parallel()
	b := newOldCluster(t)
	b.addRefusingBroker(1)
	err := b.control(func(_ context.Context, c *Control) {
		b.awaitNotice(c, "kstate cannot take over")
		b.awaitNotice(c, "staying out of the election")
	})
	if epoch, _ := b.store.Exists(model.ControllerEpochPath); err != nil || epoch.Version != 0 {
		t.Errorf("the role is vacant: %d elections; %v", epoch.Version, err)
	}

	b.write(claimByBroker())
	b.options.TakeOver = true
	err = b.control(func(context.Context, *Control) {})
	if !strings.Contains(fmt.Sprint(err), "cannot take over: no broker accepts") || b.controllerOwner() != b.session {
		t.Errorf("told to take over: %v", err)
	}
}

func TestATermEndsWhenEveryBrokerDeniesKstate(t *testing.T) {
	t.Parallel()
	b := newOldCluster(t)
	err := b.control(func(ctx context.Context, c *Control) {
		b.awaitTerm(c)
		c.traffic.mu.Lock()
		c.traffic.deniedSince[1] = time.Now().Add(-rejectedLimit)
		c.traffic.mu.Unlock()
		b.addRefusingBroker(1)
		wait.For(b.t, "the resignation", func() bool { return ctx.Err() != nil && b.controllerOwner() == 0 })
		b.write(claimByBroker())
	})
	if !strings.Contains(fmt.Sprint(err), errNoClusterAction.Error()) {
		t.Errorf("it ended with %v", err)
	}
}

func TestKstateResignsIfABrokerTakesItsID(t *testing.T) {
	t.Parallel()
	b := newOldCluster(t)
	err := b.control(func(ctx context.Context, c *Control) {
		b.awaitTerm(c)
		b.addRefusingBroker(c.id)
		wait.For(b.t, "the resignation", func() bool { return ctx.Err() != nil && b.controllerOwner() == 0 })
		b.write(claimByBroker())
	})
	if !strings.Contains(fmt.Sprint(err), "resigned as the controller") || !strings.Contains(err.Error(), "id 1000") {
		t.Errorf("it ended with %v", err)
	}
}

func TestKstateResignsIfNoControllerCanStart(t *testing.T) {
	t.Parallel()
	b := newOldCluster(t)
	b.write(claimByBroker())
	err := b.control(func(ctx context.Context, _ *Control) {
		b.write(server.Create(model.BrokerIDsPath+"/one", nil, 0), server.Delete(model.ControllerPath, -1))
		wait.For(b.t, "the resignation", func() bool { return ctx.Err() != nil })
		b.write(server.Delete(model.BrokerIDsPath+"/one", -1)) // or kstate would wait for that broker to take over
	})
	if !strings.Contains(fmt.Sprint(err), "no controller can start") {
		t.Errorf("it ended with %v", err)
	}
}
