package server

import (
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// These tests check the Intercept hook, which injects faults, and that the server survives a panic in
// a hook. Those that need a connection use the raw client of client_test.go.
//
// Intercept returns a Verdict for each request. It can fail the request with a Code, Cut the connection
// before or after executing it, drop the reply, or Hold the request until a channel is closed. The zero
// Verdict lets the request through.

// A faultInjector is an Intercept hook that applies one verdict to requests with one opcode.
type faultInjector struct {
	mu       sync.Mutex
	op       OpCode
	verdict  Verdict
	requests []Request // all that the hook has seen
}

// install is an option of startServer and newTestStore.
func (f *faultInjector) install(o *Options) { o.Intercept = f.intercept }

func (f *faultInjector) intercept(r Request) Verdict {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.requests = append(f.requests, r)
	if r.Op == f.op {
		return f.verdict
	}
	return Verdict{}
}

// inject replaces the current fault.
func (f *faultInjector) inject(op OpCode, verdict Verdict) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.op = op
	f.verdict = verdict
}

func (f *faultInjector) lastRequest() Request {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.requests[len(f.requests)-1]
}

func TestInjectedErrorIsReturnedWithoutExecuting(t *testing.T) {
	faults := &faultInjector{}
	server, addr := startServer(t, faults.install)
	client := newClient(t, addr)

	// A write that fails in this way still consumes a zxid.
	faults.inject(OpCreate, Verdict{Code: NoAuth})
	zxidBefore := server.Store().Zxid()
	reply := client.wantError(NoAuth, OpCreate, createBody("/a", nil, Persistent))
	checkEqual(t, "zxid of the failed create", reply.zxid, zxidBefore+1)

	faults.inject(OpGetData, Verdict{Code: NoNode})
	client.wantError(NoNode, OpGetData, readBody("/", withWatch))

	checkInjectedErrorInMulti(t, faults, client)

	faults.inject(OpReconfig, Verdict{Code: NoAuth})
	client.wantError(NoAuth, OpReconfig, reconfigBody(0))

	// Neither /a nor /m was created, so the root has only its built-in child.
	checkChildren(t, server.Store(), "/", "zookeeper")
}

// checkInjectedErrorInMulti checks that Verdict.At selects the operation of a multi that fails, and that
// the hook sees all of its operations.
func checkInjectedErrorInMulti(t *testing.T, faults *faultInjector, client *rawClient) {
	faults.inject(OpMulti, Verdict{Code: BadVersion, At: 1})

	reply := client.mustCall(OpMulti, multiBody(
		rawRequest{OpCreate, createBody("/m", nil, Persistent)},
		rawRequest{OpCheck, versionBody("/", 0)},
		rawRequest{OpCheck, versionBody("/", 0)},
	))

	checkBody(t, "multi", reply.body,
		multiErrorBytes(OK), // rolled back
		multiErrorBytes(BadVersion),
		multiErrorBytes(RuntimeInconsistency), // not attempted
		unhex(hexMultiEnd),
	)
	checkEqual(t, "request passed to the hook", faults.lastRequest(), Request{
		Session: client.session,
		Peer:    client.conn.LocalAddr().String(),
		Op:      OpMulti,
		Ops:     []Op{{Kind: OpCreate, Path: "/m", ACL: OpenACL}, Check("/", 0), Check("/", 0)},
	})
}

// Of three writes that get no reply, only the one that was cut before its execution has no effect.
func TestCutBeforeAndAfterCommit(t *testing.T) {
	faults := &faultInjector{}
	server, addr := startServer(t, faults.install)
	client := newClient(t, addr)

	faults.inject(OpCreate, Verdict{Cut: CutBefore})
	client.send(OpCreate, createBody("/before", nil, Persistent))
	client.wantClosed()

	client = client.reconnect(addr)
	faults.inject(OpCreate, Verdict{Cut: CutAfter})
	client.send(OpCreate, createBody("/after", nil, Persistent))
	client.wantClosed()

	// DropReply keeps the connection, and the event still arrives.
	client = client.reconnect(addr)
	faults.inject(OpCreate, Verdict{DropReply: true})
	client.mustCall(OpAddWatch, addWatchBody("/", modeRecursive))
	client.send(OpCreate, createBody("/dropped", nil, Persistent))
	client.wantEvents("NodeCreated /dropped")
	client.mustPing()

	checkChildren(t, server.Store(), "/", "after", "dropped", "zookeeper")
}

func TestHeldRequestKeepsSessionAlive(t *testing.T) {
	faults := &faultInjector{}
	server, addr := startServer(t, faults.install)
	store := server.Store()
	client := newClient(t, addr)

	release := make(chan struct{})
	faults.inject(OpCreate, Verdict{Hold: release, Delay: time.Millisecond}) // a short delay must not end the hold
	heldXid := client.send(OpCreate, createBody("/held", nil, Persistent))

	// Other clients are served meanwhile.
	newClient(t, addr).wantError(NoNode, OpExists, readBody("/held", noWatch))
	waitFor(t, "the server to hold the request", func() bool { return heldRequests(store, client.session) == 1 })

	// The session doesn't expire even if its deadline has long passed.
	makeSessionOverdue(store, client.session)
	if expired := store.ExpireDue(); expired != nil {
		t.Fatalf("ExpireDue = %#x, want none while a request is held", expired)
	}

	close(release)
	client.wantReply(heldXid)
}

func heldRequests(store *Store, session int64) int {
	store.mu.Lock()
	defer store.mu.Unlock()
	return int(store.sessions[session].heldRequests)
}

func makeSessionOverdue(store *Store, session int64) {
	store.mu.Lock()
	defer store.mu.Unlock()
	store.sessions[session].deadline = time.Time{}
}

// A direct call has no connection to cut, so a Cut makes it return ConnectionLoss.
func TestFaultsApplyToDirectStoreCalls(t *testing.T) {
	faults := &faultInjector{}
	store := newTestStore(t, faults.install)

	faults.inject(OpCreate, Verdict{Cut: CutBefore})
	checkApplyFails(t, store, Create("/a", nil, Persistent), ConnectionLoss)
	checkEqual(t, "zxid after CutBefore", store.Zxid(), 0)

	faults.inject(OpCreate, Verdict{Cut: CutAfter})
	checkApplyFails(t, store, Create("/a", nil, Persistent), ConnectionLoss)
	checkExists(t, store, "/a", OK)

	// If At is beyond the end of a multi, its last operation fails.
	const beyondTheEnd = 7
	faults.inject(OpMulti, Verdict{Code: BadVersion, At: beyondTheEnd})
	results, _ := store.Multi(noSession, []Op{Check("/", AnyVersion), Check("/", AnyVersion)})
	checkEqual(t, "codes of the multi", codesOf(results), []Code{OK, BadVersion})
}

func TestPanicInHookClosesOnlyThatConnection(t *testing.T) {
	var panicInNextTxn atomic.Bool
	server, addr := startServer(t, func(o *Options) {
		o.Intercept = func(r Request) Verdict {
			if slices.Contains(r.Paths, "/boom") {
				panic("boom in Intercept")
			}
			return Verdict{}
		}
		o.OnTxn = func(Txn) {
			if panicInNextTxn.Swap(false) {
				panic("boom in OnTxn")
			}
		}
	})
	bystander := newClient(t, addr)

	// Intercept panics during a read.
	reader := newClient(t, addr)
	reader.send(OpGetData, readBody("/boom", noWatch))
	reader.wantClosed()

	// The bystander is still served. It watches a znode whose creation will make OnTxn panic.
	bystander.watchMissing("/late")
	writer := newClient(t, addr)
	panicInNextTxn.Store(true)
	writer.send(OpCreate, createBody("/late", nil, Persistent))
	writer.wantClosed()

	// The write has succeeded despite the panic, so watchers get its event.
	bystander.wantEvents("NodeCreated /late")
	bystander.wantNoEvents()
	checkExists(t, server.Store(), "/late", OK)
}

// watchMissing sets a watch for the creation of a znode.
func (c *rawClient) watchMissing(path string) {
	c.t.Helper()
	c.wantError(NoNode, OpExists, readBody(path, withWatch))
}
