package observe

// This file defines adminRig, an Observer in admin mode whose event loop is not running. The test
// takes the loop's place: it hands over the operator's commands, and decides when the result of a
// background plan or write is handled.
//
//	rig := newAdminRig(t)
//	rig.planDeletion() // offers plan 1
//	rig.confirm(1)     // starts to write it
//	rig.finishJob()    // handles the result of the write

import (
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

type adminRig struct {
	*Observer
	t       *testing.T
	planner *fakeAdministrator
}

// newAdminRig returns a rig whose plans are all called "a change", and are confirmed by typing "t".
func newAdminRig(t *testing.T) *adminRig {
	planner := &fakeAdministrator{
		template: command.Plan{What: "a change", Confirm: "t", Writes: make([]command.PlannedWrite, 1)},
	}
	rig := &adminRig{Observer: New(Options{Admin: planner}), t: t, planner: planner}
	rig.conn.loaded = true
	return rig
}

// finishJob waits for the background plan or write, and handles its result.
func (r *adminRig) finishJob() {
	r.t.Helper()
	select {
	case result := <-r.admin.results:
		r.admin.HandleResult(result)
	case <-time.After(testTimeout):
		r.t.Fatal("got no result from a background job")
	}
}

// planDeletion asks to delete topic t, and waits for the plan.
func (r *adminRig) planDeletion() {
	r.t.Helper()
	r.handleCommand(command.WithoutReply(command.DeleteTopic{Topic: "t"}))
	r.finishJob()
}

// confirm consents to the plan with the given number, typing the right confirmation.
func (r *adminRig) confirm(number uint64) {
	r.handleCommand(command.WithoutReply(command.Consent{Number: number, Typed: "t"}))
}

// reportProgress makes a written operation report the given state, and has it polled at once.
func (r *adminRig) reportProgress(op *fakeOperation, state string) {
	op.state = state
	r.admin.polledAt = time.Time{}
	r.admin.Follow()
}

// loseConnection makes the Observer's copy of the znodes count as out of date.
func (r *adminRig) loseConnection() { r.conn.loaded = false }

// makePlansRequestDeletion makes the plans from now on create the request to delete t.
func (r *adminRig) makePlansRequestDeletion() {
	r.planner.template.Writes[0].Op = model.Op{Kind: model.OpCreate, Path: deleteRequestPath}
}

// seeRequest shows the Observer a request to delete topic.
func (r *adminRig) seeRequest(topic string) {
	r.seeRequestZnode(model.Znode{Path: znode.DeleteTopicPath(topic)})
}

// seeRequestRemoved shows the Observer that the request to delete topic is gone.
func (r *adminRig) seeRequestRemoved(topic string) {
	r.seeRequestZnode(model.Znode{Path: znode.DeleteTopicPath(topic), Missing: true})
}

// seeRequestZnode updates the deletions without emitting an event for the znode itself, and runs the
// periodic checks at once.
func (r *adminRig) seeRequestZnode(request model.Znode) {
	const nowMillis = 1
	r.cluster.Apply(request)
	r.deletions.noteChange(znode.ParsePath(request.Path), request.Missing, nowMillis)

	r.checks.lastRun = time.Time{}
	r.runPeriodicChecks()
}

func (r *adminRig) lastNotice() string {
	if len(r.out.notices) == 0 {
		return ""
	}
	return r.out.notices[len(r.out.notices)-1].Text
}

func (r *adminRig) checkLastNotice(want string) {
	r.t.Helper()
	checkEqual(r.t, "last notice", r.lastNotice(), want)
}

func (r *adminRig) checkLastNoticePrefix(want string) {
	r.t.Helper()
	if got := r.lastNotice(); !strings.HasPrefix(got, want) {
		r.t.Errorf("got last notice %q, want it to start with %q", got, want)
	}
}

// checkNoJob checks that nothing is being planned or written.
func (r *adminRig) checkNoJob() {
	r.t.Helper()
	if r.admin.job != noJob {
		r.t.Errorf("got background job %q, want none", r.admin.job)
	}
}

// A fakeAdministrator responds to every command with a copy of template, numbered from 1.
type fakeAdministrator struct {
	template command.Plan
	err      error          // if set, Plan fails
	latest   *fakeOperation // the result of the last successful Plan
}

func (*fakeAdministrator) Batches() *command.BatchProgress { return nil }
func (*fakeAdministrator) SavedOrder() *command.SavedOrder { return nil }
func (*fakeAdministrator) StopBatches() bool               { return false }

func (a *fakeAdministrator) Plan(command.Command) (Operation, error) {
	if a.err != nil {
		return nil, a.err
	}
	a.template.Number++
	plan := a.template
	a.latest = &fakeOperation{plan: &plan}
	return a.latest, nil
}

// A fakeOperation counts its writes and reports the progress that the test sets.
type fakeOperation struct {
	plan     *command.Plan
	writes   int
	writeErr error
	state    string // "done" ends the operation
}

func (op *fakeOperation) Plan() *command.Plan { return op.plan }

func (op *fakeOperation) Write() (string, error) {
	op.writes++
	return "written", op.writeErr
}

func (op *fakeOperation) Poll(*state.Cluster, time.Time) (string, command.PlanLine, bool) {
	line := command.PlanLine{At: 1, Level: model.Info, Text: "now " + op.state}
	return op.state, line, op.state == "done"
}
