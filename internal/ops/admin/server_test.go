package admin

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/zk/server"
	"kstate/model/command"
	"kstate/zkwatch"
)

// A testServer is an embedded ZooKeeper with kstate's connection to it, a planner and an audit log.
// No controller runs, so the test plays the controller and other clients with apply. It can also make
// kstate's writes fail:
//
//	zk := startServer(t, testCluster())
//	plan := zk.mustPlan(planDeletion("t"))
//	zk.cutNextWrite(server.CutAfter) // ZooKeeper applies the write, but the response is lost
//	err := zk.execute(plan)
type testServer struct {
	t         *testing.T
	store     *server.Store
	conn      *zkwatch.Conn
	planner   *Planner
	audit     *Audit
	auditPath string

	// The server's goroutines use these in intercept.
	syncs        atomic.Int32                          // the number of sync requests received
	pendingCut   atomic.Int32                          // a server.Cut; see cutNextWrite
	afterCutHook atomic.Pointer[func()]                // see beforeReconnect
	writeHook    atomic.Pointer[func() server.Verdict] // see beforeEachWrite
}

// startServer serves tree until the end of the test.
func startServer(t *testing.T, tree *state.File) *testServer {
	t.Helper()
	s := &testServer{t: t, auditPath: filepath.Join(t.TempDir(), "state", "audit.log")}
	s.store = server.NewStore(server.Options{Intercept: s.intercept})
	s.load(tree)

	listener := server.NewServer(s.store, server.ServerOptions{})
	addr, err := listener.Listen("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })

	s.conn, err = zkwatch.Dial(context.Background(), zkwatch.Options{Servers: addr.String(), Gate: zkwatch.Admin()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.conn.Close)

	s.audit, err = OpenAudit(s.auditPath)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.audit.Close() })

	s.planner = &Planner{Znodes: s.conn, ClusterName: "a server", NewUUID: fixedTopicID}
	return s
}

// load fills the store. The ephemeral znodes belong to a session that outlasts the test.
func (s *testServer) load(tree *state.File) {
	s.t.Helper()
	owner, _ := s.store.CreateSession(time.Hour)
	var list []server.Znode
	for _, z := range tree.Znodes {
		znode := server.Znode{Path: z.Path, Data: z.Data, Version: z.Version}
		if z.Ephemeral {
			znode.Owner = owner
		}
		list = append(list, znode)
	}

	if err := s.store.Load(list); err != nil {
		s.t.Fatal(err)
	}
}

// intercept sees each request before the store does, and injects the faults that the test has set up.
func (s *testServer) intercept(request server.Request) server.Verdict {
	if request.Op == server.OpSync {
		s.syncs.Add(1)
	}
	if request.Peer == "" { // the test's own request, made directly to the store
		return server.Verdict{}
	}

	if isWrite := len(request.Ops) > 0; isWrite {
		return s.interceptWrite()
	}
	s.runAfterCutHookOnce()
	return server.Verdict{}
}

// interceptWrite decides what happens to one of kstate's writes. A write hook takes precedence over a cut.
func (s *testServer) interceptWrite() server.Verdict {
	if hook := s.writeHook.Load(); hook != nil {
		return (*hook)()
	}
	cut := s.pendingCut.Swap(int32(server.NoCut)) // a cut affects only one write
	return server.Verdict{Cut: server.Cut(cut)}
}

// runAfterCutHookOnce runs and removes the hook that beforeReconnect has set, unless the cut is still to come.
func (s *testServer) runAfterCutHookOnce() {
	if server.Cut(s.pendingCut.Load()) != server.NoCut {
		return
	}
	if hook := s.afterCutHook.Swap(nil); hook != nil {
		(*hook)()
	}
}

// cutNextWrite breaks kstate's connection at its next write, before or after the write is applied.
func (s *testServer) cutNextWrite(when server.Cut) { s.pendingCut.Store(int32(when)) }

// loseNextResponse lets ZooKeeper apply kstate's next write, but breaks the connection before the response.
func (s *testServer) loseNextResponse() { s.cutNextWrite(server.CutAfter) }

// beforeReconnect applies op once the connection has been cut, before kstate can read anything again.
// Call cutNextWrite or loseNextResponse first.
func (s *testServer) beforeReconnect(op server.Op) {
	hook := func() { s.apply(op) }
	s.afterCutHook.Store(&hook)
}

// beforeEachWrite calls hook before each of kstate's writes. The zero Verdict lets the write proceed.
func (s *testServer) beforeEachWrite(hook func() server.Verdict) { s.writeHook.Store(&hook) }

// rejectWrites makes each of kstate's writes fail with code.
func (s *testServer) rejectWrites(code server.Code) {
	s.beforeEachWrite(func() server.Verdict { return server.Verdict{Code: code} })
}

// mustPlan plans a change that must not be refused.
func (s *testServer) mustPlan(change PlanFunc) *Plan {
	s.t.Helper()
	return mustPlanAccepted(s.t, s.planner, change)
}

// execute writes a plan. After a lost response, it waits for the connection without a time limit.
func (s *testServer) execute(plan *Plan) error {
	const noTimeout = 0
	return Execute(s.t.Context(), s.conn, plan, s.audit, noTimeout)
}

// noSession is the session of a write that a test makes directly to the store.
const noSession = 0

// apply makes writes as another client would.
func (s *testServer) apply(ops ...server.Op) {
	s.t.Helper()
	for _, op := range ops {
		if result, _ := s.store.Apply(noSession, op); result.Code != server.OK {
			s.t.Fatalf("%v: %s", op, result.Code)
		}
	}
}

// touch raises a znode's version without changing its data.
func (s *testServer) touch(path string) {
	s.t.Helper()
	data, _, _ := s.store.Get(path)
	s.apply(setOp(path, string(data)))
}

func (s *testServer) checkExists(path string, want bool) {
	s.t.Helper()
	_, code := s.store.Exists(path)
	if got := code == server.OK; got != want {
		s.t.Errorf("%s exists = %t, want %t", path, got, want)
	}
}

func (s *testServer) auditRecords() []auditRecord {
	s.t.Helper()
	data, err := os.ReadFile(s.auditPath)
	if err != nil {
		s.t.Fatal(err)
	}

	var records []auditRecord
	for line := range strings.Lines(string(data)) {
		var record auditRecord
		if err := json.Unmarshal([]byte(line), &record); err != nil {
			s.t.Fatalf("audit record %s: %v", line, err)
		}
		records = append(records, record)
	}
	return records
}

// mustHaveAuditRecords returns the audit log's records, of which there must be want. A change has up
// to three: its intent, the outcome of its write, and its end.
func (s *testServer) mustHaveAuditRecords(want int) []auditRecord {
	s.t.Helper()
	records := s.auditRecords()
	if len(records) != want {
		s.t.Fatalf("got %d audit records, want %d: %+v", len(records), want, records)
	}
	return records
}

// checkAuditStages checks the stage of each record in the audit log.
func (s *testServer) checkAuditStages(want ...string) {
	s.t.Helper()
	var got []string
	for _, record := range s.auditRecords() {
		got = append(got, record.Stage)
	}
	if !slices.Equal(got, want) {
		s.t.Fatalf("got the audit records %q, want %q", got, want)
	}
}

// lastAuditOutcome returns what the audit log's last record says has happened.
func (s *testServer) lastAuditOutcome() string {
	s.t.Helper()
	records := s.auditRecords()
	return records[len(records)-1].Outcome
}

// Unconditional writes, for apply.

func createOp(path string) server.Op    { return server.Create(path, nil, 0) }
func setOp(path, data string) server.Op { return server.Set(path, []byte(data), server.AnyVersion) }
func deleteOp(path string) server.Op    { return server.Delete(path, server.AnyVersion) }

// An operationRig holds an Operation that has been prepared on a testServer, but not yet run.
type operationRig struct {
	*testServer
	admin     *Administrator
	operation *Operation
	options   RunOptions         // confirmingOptions at first; tests may change them
	interrupt context.CancelFunc // acts like Ctrl-C
}

// prepareOperation starts a server with tree, and prepares a change on it.
func prepareOperation(t *testing.T, tree *state.File, change PlanFunc) *operationRig {
	t.Helper()
	zk := startServer(t, tree)
	ctx, interrupt := context.WithCancel(t.Context())
	t.Cleanup(interrupt)

	admin := &Administrator{Ctx: ctx, Conn: zk.conn, Planner: zk.planner, Audit: zk.audit}
	operation, err := admin.Prepare(change)
	if err != nil {
		t.Fatal(err)
	}

	return &operationRig{testServer: zk, admin: admin, operation: operation, options: confirmingOptions(), interrupt: interrupt}
}

// confirmingOptions returns the options of an operator who confirms any plan, and ignores all output.
func confirmingOptions() RunOptions {
	return RunOptions{
		Show:   func(*command.Plan) error { return nil },
		Ask:    func(word string) (string, error) { return word, nil },
		Wrote:  func() {},
		Report: func(Progress) {},
	}
}

// run runs the operation as a command would.
func (o *operationRig) run() error {
	_, err := o.operation.Run(o.options)
	return err
}

// newBatchRun returns a run of the operation's batches that is ready to plan and send single steps.
func (o *operationRig) newBatchRun() *batchRun {
	run := o.operation.newBatchRun(o.t.Context(), o.options)
	run.workCtx = o.t.Context()
	return run
}
