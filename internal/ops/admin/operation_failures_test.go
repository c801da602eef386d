package admin

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/kafka/client"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/zkwatch"
)

// confirmedRun is a prepared operation on a stage, with the options of an operator who agrees.
type confirmedRun struct {
	*stage
	operation *Operation
	options   RunOptions
	interrupt context.CancelFunc
}

func newConfirmedRun(t *testing.T, tree *state.File, plan planning) *confirmedRun {
	t.Helper()
	s := newStage(t, tree)
	ctx, interrupt := context.WithCancel(t.Context())
	t.Cleanup(interrupt)
	a := &Administrator{Ctx: ctx, Conn: s.conn, Planner: s.planner, Audit: s.audit}
	operation, err := a.Prepare(PlanFunc(plan))
	if err != nil {
		t.Fatal(err)
	}
	return &confirmedRun{stage: s, operation: operation, interrupt: interrupt, options: RunOptions{
		Show:   func(*model.Plan) error { return nil },
		Ask:    func(word string) (string, error) { return word, nil },
		Wrote:  func() {},
		Report: func(Progress) {},
	}}
}

// wantError checks an error's text, and whether it leaves the outcome unknown.
func wantError(t *testing.T, err error, text string, unknown bool) {
	t.Helper()
	_, isUnknown := errors.AsType[*source.UnknownError](err)
	if !strings.Contains(fmt.Sprint(err), text) || isUnknown != unknown {
		t.Errorf("%v (unknown: %t), want %q (unknown: %t)", err, isUnknown, text, unknown)
	}
}

// pausedEngine has not yet handled the death of a broker.
type pausedEngine struct{ Engine }

func (pausedEngine) Settings() *config.Broker               { return nil }
func (pausedEngine) Urgent(context.Context) (string, error) { return "broker 2 has died", nil }

func TestFailuresAroundAWrite(t *testing.T) {
	marker := model.DeleteTopicPath("t")
	noTerminal := errors.New("the terminal is closed")
	for name, c := range map[string]struct {
		fail             func(r *confirmedRun)
		want             string
		written, unknown bool
	}{
		"the plan cannot be shown": {want: noTerminal.Error(), fail: func(r *confirmedRun) {
			r.options.Show = func(*model.Plan) error { return noTerminal }
		}},
		"the consent cannot be read": {want: noTerminal.Error(), fail: func(r *confirmedRun) {
			r.options.Ask = func(word string) (string, error) { return word, noTerminal }
		}},
		"the audit log cannot be opened": {want: "--audit-log", fail: func(r *confirmedRun) {
			r.operation.admin.Audit = nil
			r.options.AuditLog = filepath.Join(r.log, "below-a-file")
		}},
		"the operator interrupts the second plan": {want: "could not be checked again", fail: func(r *confirmedRun) {
			r.operation.admin.Saved = world().Snapshot() // so that no read fails
			r.operation.planFunc = func(p *Planner) (*Plan, error) {
				r.interrupt()
				return p.DeleteTopic("t")
			}
		}},
		"kstate's own controller is behind": {want: "let it continue first", fail: func(r *confirmedRun) {
			r.operation.admin.Engine = pausedEngine{}
		}},
		"the write is not allowed": {want: "NOAUTH", unknown: true, fail: func(r *confirmedRun) {
			r.onWrite.Store(new(func() server.Verdict { return server.Verdict{Code: server.NoAuth} }))
		}},
		"the answer is lost, and the request is gone": {want: "the cluster does not show whether", unknown: true, fail: func(r *confirmedRun) {
			r.cut.Store(int32(server.CutAfter))
			r.then.Store(new(func() { r.apply(server.Delete(marker, -1)) }))
		}},
		"the outcome cannot be recorded": {want: "could not be recorded", written: true, fail: func(r *confirmedRun) {
			r.onWrite.Store(new(func() server.Verdict {
				r.audit.Close()
				return server.Verdict{}
			}))
		}},
		"the end cannot be recorded": {want: "audit log", written: true, unknown: true, fail: func(r *confirmedRun) {
			r.options.Timeout = time.Nanosecond
			r.options.Wrote = func() { r.audit.Close() }
		}},
	} {
		t.Run(name, func(t *testing.T) {
			r := newConfirmedRun(t, world(), deletes("t"))
			c.fail(r)
			_, err := r.operation.Run(r.options)
			wantError(t, err, c.want, c.unknown)
			if written := r.there(marker); written != c.written {
				t.Errorf("written: %t", written)
			}
		})
	}
}

func TestFailuresAroundARequest(t *testing.T) {
	for name, c := range map[string]struct {
		logFailsBefore, logFailsAfter bool
		err                           error
		answer                        *Progress
		want                          string
		unknown                       bool
	}{
		"the intent cannot be recorded":  {logFailsBefore: true, want: "nothing was sent"},
		"the outcome cannot be recorded": {logFailsAfter: true, want: "the request was sent, but"},
		"no answer comes":                {err: errors.New("timed out"), want: "timed out", unknown: true},
		"it is not allowed":              {err: &client.Refusal{Code: model.ErrClusterAuthorizationFailed}, want: "permission denied", unknown: true},
		"it is refused":                  {err: &client.Refusal{Code: model.ErrNotController}, want: "NOT_CONTROLLER"},
		"a partition is refused":         {answer: &Progress{Text: "1 of 2 refused"}, want: "1 of 2 refused"},
	} {
		t.Run(name, func(t *testing.T) {
			r := newConfirmedRun(t, world(), moves(to("u", 0, 1)))
			if c.logFailsBefore {
				r.audit.Close()
			}
			sent := false
			r.operation.callController = func(context.Context) (string, error) {
				sent = true
				if c.logFailsAfter {
					r.audit.Close()
				}
				return "", c.err
			}
			r.operation.rejection = func() *Progress { return c.answer }
			_, err := r.operation.Run(r.options)
			wantError(t, err, c.want, c.unknown)
			if sent == c.logFailsBefore {
				t.Errorf("sent: %t", sent)
			}
		})
	}
}

// Without a sync, a ZooKeeper server that is behind answers with stale data.
func TestPlansAndStepsBeginWithASync(t *testing.T) {
	r := newConfirmedRun(t, world(), elects("t"))
	r.syncs.Store(0)
	run := r.operation.newRun(t.Context(), r.options)
	run.workCtx = t.Context()
	if err := run.newStep().failure(); err != nil || r.syncs.Load() == 0 {
		t.Errorf("a step: %d syncs; %v", r.syncs.Load(), err)
	}

	r.conn.Close()
	r.interrupt() // or the sync would be repeated
	_, err := r.operation.admin.Prepare(func(*Planner) (*Plan, error) { return nil, errors.New("planned without a sync") })
	wantError(t, err, context.Canceled.Error(), true)
}

func TestAHarmlessChangeAfterThePlanDoesNotStopIt(t *testing.T) {
	r := newConfirmedRun(t, world(), moves(to("u", 0, 1)))
	data, _, _ := r.store.Get(model.TopicPath("u"))
	r.apply(server.Set(model.TopicPath("u"), data, -1))
	_, err := r.operation.Run(r.options)
	if err != nil || !r.there(model.ReassignPartitionsPath) {
		t.Errorf("it was not written: %v", err)
	}
}

func TestAFailoverThatWouldNowChangeALeaderIsNotWritten(t *testing.T) {
	r := newConfirmedRun(t, world(), (*Planner).MoveController)
	r.apply(server.Set(stateOfT0, []byte(ledBy(model.NoLeader, "1,2")), -1))
	_, err := r.operation.Run(r.options)
	wantError(t, err, "for t-0 you confirmed no change", false)
}

func TestTheEarlierOrderIsSavedOnlyForARealRunAndFirst(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	r := newConfirmedRun(t, world(), drains(2, ""))
	file := r.operation.Plan().OrderFile
	r.options.DryRun = true
	if _, err := r.operation.Run(r.options); err != nil {
		t.Fatal(err)
	}
	if err := os.MkdirAll(file, 0o700); err != nil {
		t.Fatalf("the dry run has taken the file's name: %v", err)
	}
	r.options.Timeout = time.Millisecond
	_, err := r.operation.newRun(t.Context(), r.options).run()
	wantError(t, err, "nothing was written because the previous order could not be saved", false)
}

func TestTheConnectionOfADryRunCannotWrite(t *testing.T) {
	s := newStage(t, world())
	a := &Administrator{Ctx: t.Context()}
	if err := a.Connect(zkwatch.Options{Servers: s.conn.Address().String()}, Settings{}, true); err != nil {
		t.Fatal(err)
	}
	defer a.Close()
	wantError(t, Execute(t.Context(), a.Conn, s.plan(deletes("t")), s.audit, 0), "write gate: read-only", false)
}

// The dashboard follows a change through Poll.
func TestLookRecordsTheEndOfAChangeOnce(t *testing.T) {
	r := newConfirmedRun(t, world(), deletes("t"))
	if _, err := r.operation.Write(); err != nil {
		t.Fatal(err)
	}
	gone := state.ClusterOf(world("/brokers/topics/t", absent, "/config/topics/t", absent,
		"/brokers/topics/t/partitions/0/state", absent, "/brokers/topics/t/partitions/1/state", absent).Snapshot())
	for done, now := false, time.Now(); !done; now = now.Add(time.Minute) {
		_, _, done = r.operation.Poll(gone, now)
	}
	r.operation.admin.Close()
	if log := r.records(); len(log) != 3 || !strings.HasPrefix(log[2].Outcome, "done") {
		t.Errorf("%+v", log)
	}
}

func TestClosingRecordsAnUnfinishedChange(t *testing.T) {
	r := newConfirmedRun(t, world(), deletes("t"))
	if _, err := r.operation.Write(); err != nil {
		t.Fatal(err)
	}
	r.operation.admin.Close()
	if log := r.records(); len(log) != 3 || !strings.Contains(log[2].Outcome, "the request remains in effect") {
		t.Errorf("%+v", log)
	}
}
