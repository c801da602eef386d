package app

import (
	"context"
	"fmt"
	"net"
	"os"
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
	"kstate/model/znode"
	"kstate/zkwatch"
)

// A bareCluster is a ZooKeeper without brokers, for testing control mode. The test writes the znodes
// that brokers and rival controllers would. For example:
//
//	cluster := newBareCluster(t)
//	err := cluster.runControl(func(ctx context.Context, control *Control) {
//		cluster.waitForTerm(control) // with --take-over, kstate wins the vacant /controller
//		cluster.replaceController()  // broker 1 takes it away
//	})
type bareCluster struct {
	t       *testing.T
	store   *server.Store
	session int64           // owns the ephemeral znodes that the test writes
	options ControlOptions  // a test may change them before runControl
	output  strings.Builder // what control mode has printed

	// Each hook is called once, before kstate's next request of that kind.
	beforeWrite atomic.Pointer[func()]
	beforeRead  atomic.Pointer[func()]
}

func newBareCluster(t *testing.T) *bareCluster {
	b := &bareCluster{t: t}
	b.store = server.NewStore(server.Options{Intercept: b.runHook})
	b.session, _ = b.store.CreateSession(time.Hour)
	b.write(
		server.Create(znode.BrokersPath, nil, server.Persistent),
		server.Create(znode.BrokerIDsPath, nil, server.Persistent),
		server.Create(znode.TopicsPath, nil, server.Persistent),
		server.Create(znode.ControllerEpochPath, []byte("1"), server.Persistent),
	)

	zk := server.NewServer(b.store, server.ServerOptions{})
	t.Cleanup(func() { zk.Close() })
	addr, err := zk.Listen("127.0.0.1:0")
	must(t, err)

	settings, err := new(config.Broker).With(config.OverrideSource, config.Protocol, "3.9").Controller()
	must(t, err)
	dir := t.TempDir()
	b.options = ControlOptions{
		ZooKeeper:  zkwatch.Options{Servers: addr.String(), SessionTimeout: time.Minute},
		Settings:   settings,
		ID:         firstOwnID,
		TakeOver:   true,
		Listeners:  []env.Listener{{Name: "PLAINTEXT", Address: "127.0.0.1:0"}},
		MinTimeout: time.Minute,
		Journal:    journal.Options{Path: filepath.Join(dir, "journal")},
		AuditLog:   filepath.Join(dir, "audit.log"),
		Say:        func(line string) { fmt.Fprintln(&b.output, line) },
	}
	return b
}

func (b *bareCluster) beforeNextWrite(hook func()) { b.beforeWrite.Store(&hook) }
func (b *bareCluster) beforeNextRead(hook func())  { b.beforeRead.Store(&hook) }

func (b *bareCluster) runHook(req server.Request) server.Verdict {
	var hook *func()
	switch {
	case isFromTest(req): // hooks are only for kstate's requests
	case isWriteRequest(req):
		hook = b.beforeWrite.Swap(nil)
	case isReadRequest(req):
		hook = b.beforeRead.Swap(nil)
	}
	if hook != nil {
		(*hook)()
	}
	return server.Verdict{}
}

func isFromTest(req server.Request) bool     { return req.Peer == "" } // it has no network address
func isWriteRequest(req server.Request) bool { return len(req.Ops) > 0 }
func isReadRequest(req server.Request) bool  { return len(req.Paths) > 0 }

// write executes ops in one transaction of the test's session.
func (b *bareCluster) write(ops ...server.Op) {
	results, _ := b.store.Multi(b.session, ops)
	for i, result := range results {
		if result.Code != server.OK {
			b.t.Errorf("writing %s: %s", ops[i].Path, result.Code)
		}
	}
}

// createController returns the operation with which a broker claims /controller.
func createController(broker int32) server.Op {
	const formatVersion, timestamp, noKRaftEpoch = 2, 1, -1
	data := znode.EncodeController(formatVersion, broker, timestamp, noKRaftEpoch)
	return server.Create(znode.ControllerPath, data, server.Ephemeral)
}

// makeBroker1Controller gives the vacant /controller to broker 1.
func (b *bareCluster) makeBroker1Controller() { b.write(createController(1)) }

// replaceController gives the occupied /controller to broker 1, in one transaction with the extra writes.
func (b *bareCluster) replaceController(extra ...server.Op) {
	const newEpoch = "9" // above any that kstate reaches, counting from 1
	ops := append(extra,
		server.Delete(znode.ControllerPath, server.AnyVersion),
		createController(1),
		server.Set(znode.ControllerEpochPath, []byte(newEpoch), server.AnyVersion),
	)
	b.write(ops...)
}

// controllerOwner returns the session that owns /controller, or 0 if the znode doesn't exist.
func (b *bareCluster) controllerOwner() int64 {
	stat, _ := b.store.Exists(znode.ControllerPath)
	return stat.EphemeralOwner
}

func (b *bareCluster) hasController() bool      { return b.controllerOwner() != 0 }
func (b *bareCluster) brokerIsController() bool { return b.controllerOwner() == b.session }

// addIdleBroker registers a broker that serves no requests, and never runs for controller. It closes
// every connection.
func (b *bareCluster) addIdleBroker(id int32) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(b.t, err)
	b.t.Cleanup(func() { listener.Close() })
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			conn.Close()
		}
	}()

	port := int32(listener.Addr().(*net.TCPAddr).Port)
	b.write(server.Create(znode.BrokerIDPath(id), brokerRegistration(port), server.Ephemeral))
}

// brokerRegistration returns the znode data of a broker that listens on a loopback port.
func brokerRegistration(port int32) []byte {
	const formatVersion, noJMXPort, timestamp = 5, -1, 0
	endpoint := model.Endpoint{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "127.0.0.1", Port: port}
	return znode.EncodeBroker(&model.Broker{Endpoints: []model.Endpoint{endpoint}}, formatVersion, noJMXPort, timestamp)
}

// runControl runs control mode, with operate in place of the dashboard. It quits when operate
// returns. The context passed to operate ends if control mode stops by itself.
func (b *bareCluster) runControl(operate func(context.Context, *Control)) error {
	control, err := NewControl(b.t.Context(), b.options)
	must(b.t, err)
	return control.Run(b.t.Context(), func(ctx context.Context, _ Screen) error {
		operate(ctx, control)
		return nil
	})
}

// runOnStandby is like runControl, but without --take-over.
func (b *bareCluster) runOnStandby(operate func(context.Context, *Control)) error {
	b.options.TakeOver = false
	return b.runControl(operate)
}

// startAndQuit runs control mode and quits as soon as it has started.
func (b *bareCluster) startAndQuit() error {
	return b.runControl(func(context.Context, *Control) {})
}

// waitForTerm waits until kstate is the controller, and returns its term of office.
func (b *bareCluster) waitForTerm(control *Control) *term {
	wait.For(b.t, "the term", func() bool { return control.term.Load() != nil })
	return control.term.Load()
}

func (b *bareCluster) waitForNotice(control *Control, text string) {
	wait.For(b.t, "the notice: "+text, func() bool {
		frame, _ := control.Session().Frame(b.t.Context())
		return strings.Contains(fmt.Sprint(frame.Notices), text)
	})
}

// checkTermsBegun checks how often /controller_epoch has been raised.
func (b *bareCluster) checkTermsBegun(want int32) {
	b.t.Helper()
	if stat, _ := b.store.Exists(znode.ControllerEpochPath); stat.Version != want {
		b.t.Errorf("got %d writes to /controller_epoch, want %d", stat.Version, want)
	}
}

func (b *bareCluster) checkPrinted(want string) {
	b.t.Helper()
	checkContains(b.t, "output", b.output.String(), want)
}

// checkAudited checks that the audit log has an entry for the given action.
func (b *bareCluster) checkAudited(action string) {
	b.t.Helper()
	log, err := os.ReadFile(b.options.AuditLog)
	must(b.t, err)
	checkContains(b.t, "audit log", string(log), `"what":"`+action+`"`)
}
