package admin

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/system"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/zkwatch"
)

// stage is an embedded server with a tree, and an administrator's connection.
type stage struct {
	t       *testing.T
	store   *server.Store
	conn    *zkwatch.Conn
	planner *Planner
	audit   *Audit
	log     string
	cut     atomic.Int32           // of the next multi or write: a server.Cut
	then    atomic.Pointer[func()] // is called when a client asks for anything after that

	onWrite atomic.Pointer[func() server.Verdict] // if set, decides on each of a client's writes
	syncs   atomic.Int32
}

func newStage(t *testing.T, f *state.File) *stage {
	t.Helper()
	s := &stage{t: t, log: filepath.Join(t.TempDir(), "state", "audit.log")}
	s.store = server.NewStore(server.Options{Intercept: func(r server.Request) server.Verdict {
		if r.Op == server.OpSync {
			s.syncs.Add(1)
		}
		if len(r.Ops) > 0 && r.Peer != "" {
			if decide := s.onWrite.Load(); decide != nil {
				return (*decide)()
			}
			return server.Verdict{Cut: server.Cut(s.cut.Swap(0))}
		}
		if s.cut.Load() == 0 && r.Peer != "" {
			if then := s.then.Swap(nil); then != nil {
				(*then)()
			}
		}
		return server.Verdict{}
	}})
	owner, _ := s.store.CreateSession(time.Hour)
	var znodes []server.Znode
	for _, z := range f.Znodes {
		n := server.Znode{Path: z.Path, Data: z.Data, Version: z.Version}
		if z.Ephemeral {
			n.Owner = owner
		}
		znodes = append(znodes, n)
	}
	if err := s.store.Load(znodes); err != nil {
		t.Fatal(err)
	}
	server := server.NewServer(s.store, server.ServerOptions{})
	addr, err := server.Listen("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { server.Close() })
	if s.conn, err = zkwatch.Dial(context.Background(), zkwatch.Options{Servers: addr.String(), Gate: zkwatch.Admin()}); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.conn.Close)
	if s.audit, err = OpenAudit(s.log); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.audit.Close() })
	s.planner = &Planner{Source: s.conn, Name: "a server", Draw: func() model.Uuid { return model.Uuid{15: 9} }}
	return s
}

// plan makes a plan that must not be refused.
func (s *stage) plan(make planning) *Plan {
	s.t.Helper()
	p, err := make(s.planner)
	if err != nil || p.Refused() != "" {
		s.t.Fatalf("plan: %v %s", err, p.Refused())
	}
	return p
}

func (s *stage) apply(op server.Op) {
	s.t.Helper()
	if r, _ := s.store.Apply(0, op); r.Code != server.OK {
		s.t.Fatalf("%v: %s", op, r.Code)
	}
}

func (s *stage) there(path string) bool {
	_, code := s.store.Exists(path)
	return code == server.OK
}

// records are the lines of the audit log.
func (s *stage) records() (out []auditRecord) {
	s.t.Helper()
	data, err := os.ReadFile(s.log)
	if err != nil {
		s.t.Fatal(err)
	}
	for line := range strings.Lines(string(data)) {
		var r auditRecord
		if err := json.Unmarshal([]byte(line), &r); err != nil {
			s.t.Fatalf("%v in %s", err, line)
		}
		out = append(out, r)
	}
	return out
}

func TestAPlanIsWrittenAndRecorded(t *testing.T) {
	s := newStage(t, world())
	p := s.plan(grows(model.AddPartitions{Topic: "t", Total: 3}))
	if err := Execute(t.Context(), s.conn, p, s.audit, 0); err != nil {
		t.Fatal(err)
	}
	if data, st, _ := s.store.Get("/brokers/topics/t"); string(data) != string(p.Writes[0].Op.Data) || st.Version != 5 {
		t.Errorf("written: %s, version %d", data, st.Version)
	}
	st, err := os.Stat(s.log)
	if err != nil || !system.IsPrivate(st.Mode()) {
		t.Errorf("the log: %v %v", st, err)
	}
	r := s.records()
	if len(r) != 2 || r[0].Stage != "intent" || r[1].Stage != "outcome" || r[1].Outcome != "written" || !strings.Contains(r[0].By, "@") || r[0].Session == "" || r[0].Plan != r[1].Plan {
		t.Fatalf("records: %+v", r)
	}
	if w := r[0].Writes; len(w) != 2 || w[0].Op != "set" || *w[0].Version != 4 || *w[0].Old != string(p.Writes[0].Before.Data) || *w[0].New != string(p.Writes[0].Op.Data) {
		t.Errorf("recorded: %+v", w)
	}
	if err := Execute(t.Context(), s.conn, p, s.audit, 0); err == nil || !strings.Contains(err.Error(), "BADVERSION: someone else changed it in the meantime; nothing was written") {
		t.Errorf("written twice: %v", err)
	}
}

// Between plan and write somebody else is faster.
func TestRaces(t *testing.T) {
	create := creates(model.CreateTopic{Topic: "new", Partitions: 1, ReplicationFactor: 1})
	for name, c := range map[string]struct {
		plan    planning
		change  server.Op
		want    string
		nothing string // what must not be there
	}{
		"a topic appears":       {create, server.Create("/brokers/topics/new", []byte("{}"), 0), "create /brokers/topics/new: NODEEXISTS: someone else created it", "/config/topics/new"},
		"its config appears":    {create, server.Create("/config/topics/new", []byte("{}"), 0), "create /config/topics/new: NODEEXISTS", "/brokers/topics/new"},
		"a topic changes":       {deletes("t"), server.Set("/brokers/topics/t", []byte("{}"), -1), "check /brokers/topics/t v4: BADVERSION", "/admin/delete_topics/t"},
		"somebody deletes, too": {deletes("t"), server.Create("/admin/delete_topics/t", nil, 0), "create /admin/delete_topics/t: NODEEXISTS", ""},
		"an election is asked":  {elects("t"), server.Create("/admin/preferred_replica_election", nil, 0), "NODEEXISTS", ""},
		"a controller comes":    {(*Planner).MoveController, server.Set("/controller_epoch", []byte("8"), -1), "check /controller_epoch v4: BADVERSION", ""},
	} {
		t.Run(name, func(t *testing.T) {
			s := newStage(t, world())
			p := s.plan(c.plan)
			s.apply(c.change)
			err := Execute(t.Context(), s.conn, p, s.audit, 0)
			if e, ok := errors.AsType[*WriteError](err); !ok || e.Unknown || !strings.Contains(err.Error(), c.want) || !strings.Contains(err.Error(), "nothing was written") {
				t.Errorf("error %v, want %q", err, c.want)
			}
			if c.nothing != "" && s.there(c.nothing) {
				t.Errorf("%s is there", c.nothing)
			}
			if r := s.records(); len(r) != 2 || r[1].Outcome != err.Error() {
				t.Errorf("records: %+v", r)
			}
			if !s.there("/controller") {
				t.Error("/controller is gone")
			}
		})
	}
}

// The connection breaks between write and answer: the tree says what happened.
func TestALostAnswerIsLookedUp(t *testing.T) {
	for cut, written := range map[server.Cut]bool{server.CutBefore: false, server.CutAfter: true} {
		for name, plan := range map[string]planning{"create": creates(model.CreateTopic{Topic: "new", Partitions: 1, ReplicationFactor: 1}),
			"set": grows(model.AddPartitions{Topic: "t", Total: 3}), "delete": (*Planner).MoveController} {
			s := newStage(t, world())
			p := s.plan(plan)
			s.cut.Store(int32(cut))
			err := Execute(t.Context(), s.conn, p, s.audit, 0)
			if written && err != nil || !written && (err == nil || !strings.Contains(err.Error(), "the cluster shows that nothing was written")) {
				t.Errorf("%s, written %v: error %v", name, written, err)
			}
		}
	}
}

// The controller has carried a request out and removed it before its write can be
// looked up: what is missing then is no sign that nothing was written.
func TestALostAnswerOfARequestThatIsOver(t *testing.T) {
	for cut, want := range map[server.Cut]string{server.CutBefore: "the cluster shows that nothing was written", server.CutAfter: "the cluster does not show whether"} {
		s := newStage(t, world())
		p := s.plan(deletes("t"))
		s.cut.Store(int32(cut))
		if cut == server.CutAfter {
			controller := func() { s.apply(server.Delete("/admin/delete_topics/t", -1)) }
			s.then.Store(&controller)
		}
		err := Execute(t.Context(), s.conn, p, s.audit, 0)
		if e, ok := errors.AsType[*WriteError](err); !ok || e.Unknown != (cut == server.CutAfter) || !strings.Contains(e.Why, want) {
			t.Errorf("error %v, want %q", err, want)
		}
	}
}

// Only its parent shows whether a missing request has been there.
func TestAMissingRequestProvesNothingIfItsParentIsHidden(t *testing.T) {
	s := newStage(t, world())
	p := s.plan(deletes("t"))
	writeOnly := []server.ACL{{Perms: server.PermWrite, Scheme: "world", ID: "anyone"}}
	s.apply(server.Op{Kind: server.OpSetACL, Path: model.DeleteTopicsPath, ACL: writeOnly, Version: -1})
	if got := s.verdictOn(p, s.conn.Zxid()); got != unclear {
		t.Errorf("%d, want %d", got, unclear)
	}
}

func TestAnotherClientsWriteIsNotTakenForOurs(t *testing.T) {
	const path = "/config/topics/t"
	ours, theirs := []byte("ours"), []byte("theirs")
	remove := server.Delete(path, -1)
	for name, c := range map[string]struct {
		kind  model.OpKind
		since []server.Op
		want  verdict
	}{
		"created with other data":    {model.OpCreate, []server.Op{remove, server.Create(path, theirs, 0)}, unclear},
		"set to other data":          {model.OpSet, []server.Op{server.Set(path, theirs, -1)}, unclear},
		"set twice":                  {model.OpSet, []server.Op{server.Set(path, theirs, -1), server.Set(path, ours, -1)}, unclear},
		"deleted instead of set":     {model.OpSet, []server.Op{remove}, unclear},
		"deleted, and created again": {model.OpDelete, []server.Op{remove, server.Create(path, theirs, 0)}, applied},
	} {
		s := newStage(t, world(path, absent))
		s.apply(server.Create(path, nil, 0))
		read, err := model.ReadZnodes(s.conn.Do, "plan", path)
		if err != nil {
			t.Fatal(err)
		}
		before := read[0]
		before.Missing = c.kind == model.OpCreate
		p := &Plan{}
		p.Writes = []model.PlannedWrite{{Op: model.Op{Kind: c.kind, Path: path, Data: ours}, Before: before}}
		for _, op := range c.since {
			s.apply(op)
		}
		if got := s.verdictOn(p, 0); got != c.want {
			t.Errorf("%s: %d, want %d", name, got, c.want)
		}
	}
}

func TestARefusedOrEmptyPlanIsNotExecuted(t *testing.T) {
	s := newStage(t, world())
	refused := s.plan(deletes("t"))
	refused.Checks = append(refused.Checks, model.PlanCheck{Saw: "it would do harm"})
	for _, p := range []*Plan{refused, {}} {
		err := Execute(t.Context(), s.conn, p, s.audit, 0)
		if err == nil || s.records() != nil {
			t.Errorf("%v; records: %+v", err, s.records())
		}
	}
}

func TestWithoutARecordNothingIsWritten(t *testing.T) {
	s := newStage(t, world())
	p := s.plan(deletes("t"))
	s.audit.Close()
	if err := Execute(t.Context(), s.conn, p, s.audit, 0); err == nil || !strings.Contains(err.Error(), "nothing was written, because it could not be recorded") || s.there("/admin/delete_topics/t") {
		t.Errorf("error %v", err)
	}
	if _, err := OpenAudit(filepath.Join(s.log, "below-a-file")); err == nil {
		t.Error("a log below a file was opened")
	}
}

func TestFailureOfALaterStepDoesNotDenyTheEarlierOnes(t *testing.T) {
	answer := func(code model.Code) func(*stage, *Administrator) {
		return func(s *stage, _ *Administrator) {
			s.onWrite.Store(new(func() server.Verdict { return server.Verdict{Code: code} }))
		}
	}
	for name, breakStep := range map[string]func(*stage, *Administrator){
		"a conflict":     answer(model.CodeBadVersion),
		"no permission":  answer(model.CodeNoAuth),
		"an invalid ACL": answer(model.CodeInvalidACL),
		"a lost request": func(s *stage, _ *Administrator) { s.cut.Store(int32(server.CutBefore)) },
		"no audit log":   func(s *stage, _ *Administrator) { s.audit.Close() },
		"a dropped pause": func(_ *stage, a *Administrator) {
			a.Engine = &attentiveEngine{refusal: errors.New("the pause ended")}
		},
	} {
		for _, wrote := range []bool{false, true} {
			s := newStage(t, world())
			a := &Administrator{Conn: s.conn, Audit: s.audit}
			step := &draft{planner: s.planner, plan: s.plan(deletes("t"))}
			breakStep(s, a)
			run := &batchRun{batches: &batches{}, admin: a, workCtx: t.Context(), wrote: wrote}
			text := fmt.Sprint(run.sendStep(step, nil))
			deniesAll := strings.Contains(text, "nothing was written")
			deniesStep := strings.Contains(text, "this step was not written, but the earlier ones were")
			if deniesAll == wrote || deniesStep != wrote {
				t.Errorf("%s, after other steps %t: %s", name, wrote, text)
			}
		}
	}
}

func TestSecretsAreMasked(t *testing.T) {
	const path, text = "/config/topics/t", `{"version":1,"config":{"a.password":"hush","b":"c"}}`
	p := &model.Plan{Writes: []model.PlannedWrite{{Op: model.Op{Kind: model.OpSet, Path: path, Data: []byte(text)}, Before: model.Znode{Path: path, Data: []byte(text)}}}}
	s := newStage(t, world())
	if err := s.audit.Intent(p, 0); err != nil {
		t.Fatal(err)
	}
	for _, l := range p.Text(0) {
		if strings.Contains(l.Text, "hush") {
			t.Errorf("shown: %s", l.Text)
		}
	}
	if w := s.records()[0].Writes[0]; strings.Contains(*w.Old+*w.New, "hush") || !strings.Contains(*w.New, `"b":"c"`) {
		t.Errorf("recorded: %s %s", *w.Old, *w.New)
	}
}

func TestAWitnessSeesTheEnd(t *testing.T) {
	s := newStage(t, world())
	p := s.plan(deletes("t"))
	w, err := Watch(s.conn, p)
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()
	if err := Execute(t.Context(), s.conn, p, s.audit, 0); err != nil {
		t.Fatal(err)
	}
	var states []string
	last, err := w.Follow(p.Follower(), soon(t), func(o Progress) {
		states = append(states, o.State)
		if o.Text == "requested; the controller has not started yet" { // what a controller does
			for _, path := range []string{"/brokers/topics/t/partitions/0/state", "/brokers/topics/t/partitions/0", "/brokers/topics/t/partitions/1/state", "/brokers/topics/t/partitions/1",
				"/brokers/topics/t/partitions", "/brokers/topics/t", "/config/topics/t", "/admin/delete_topics/t"} {
				s.apply(server.Delete(path, -1))
			}
		}
	})
	if err != nil || last.Result != Done || states[len(states)-1] != "done" {
		t.Errorf("states %v, last %+v, error %v", states, last, err)
	}
}

// soon is closed when a test has waited long enough.
func soon(t *testing.T) <-chan struct{} {
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	t.Cleanup(cancel)
	return ctx.Done()
}
