package observe

// These tests check that a change is written only if its plan is current and the operator has
// confirmed it. They use adminRig (admin_rig_test.go), whose plans are numbered from 1 and are all
// called "a change".

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"

	"kstate/model/command"
	"kstate/model/frame"
)

func TestOnlyNewestCommandGetsPlan(t *testing.T) {
	rig := newAdminRig(t)
	rig.handleCommand(command.WithoutReply(command.DeleteTopic{Topic: "t"}))
	rig.handleCommand(command.WithoutReply(command.MoveController{})) // while the deletion is being planned

	rig.finishJob()
	checkEqual(t, "plan offered for the superseded command", rig.admin.plan, nil)

	rig.finishJob()
	checkEqual(t, "plan number", rig.admin.plan.Number, 2)
	checkEqual[command.Command](t, "planned command", rig.admin.planned.Command, command.MoveController{})
}

func TestEachRequestForPlanGetsOneReply(t *testing.T) {
	rig := newAdminRig(t)
	replies := map[command.RequestID][]error{}
	request := func(id command.RequestID) {
		onReply := func(refusal error) { replies[id] = append(replies[id], refusal) }
		rig.handleCommand(command.Submission{Command: command.MoveController{}, Request: id, OnReply: onReply})
	}

	// The first is being planned, the second waits for it, and the third replaces both.
	request(1)
	request(2)
	request(3)
	rig.finishJob()
	rig.finishJob()

	want := map[command.RequestID][]error{1: {errSuperseded}, 2: {errSuperseded}, 3: {nil}}
	if !maps.EqualFunc(replies, want, slices.Equal) {
		t.Errorf("got the replies %v, want %v", replies, want)
	}
	var f frame.Frame
	rig.admin.Attach(&f)
	checkEqual(t, "the request that the plan names", f.PlanRequest, 3)
}

func TestPlanningWaitsUntilClusterIsRead(t *testing.T) {
	rig := newAdminRig(t)
	rig.conn.loaded = false

	rig.handleCommand(command.WithoutReply(command.MoveController{}))
	rig.admin.Follow()
	if rig.admin.job != noJob {
		t.Fatalf("got background job %q before the cluster was read, want none", rig.admin.job)
	}

	rig.conn.loaded = true
	rig.admin.Follow()
	rig.finishJob()
	checkEqual[command.Command](t, "planned command", rig.admin.planned.Command, command.MoveController{})
}

func TestChangeIsWrittenOnceAfterValidConsent(t *testing.T) {
	rig := newAdminRig(t)
	rig.planDeletion()
	if rig.admin.plan == nil || rig.admin.plan.Number != 1 {
		t.Fatalf("got plan %+v, want plan 1", rig.admin.plan)
	}

	invalid := []command.Consent{
		{Number: 1, Typed: "T"}, // wrong text
		{Number: 1},             // no text
		{Number: 2, Typed: "t"}, // wrong plan
	}
	for _, consent := range invalid {
		rig.handleCommand(command.WithoutReply(consent))
		rig.checkLastNoticePrefix("nothing was written: ")
		rig.checkNoJob()
	}

	// A second consent during the write has no effect.
	rig.confirm(1)
	rig.confirm(1)
	rig.finishJob()
	checkEqual(t, "writes", rig.planner.latest.writes, 1)
	checkEqual(t, "state", rig.admin.outcome.State, "written")
	rig.checkLastNotice("a change: written")

	// Nor has one after the write.
	rig.confirm(1)
	rig.checkNoJob()
}

func TestConsentIsRejectedIfPlanCannotBeWritten(t *testing.T) {
	tests := []struct {
		name       string
		prepare    func(*Administration)
		wantNotice string
	}{
		{
			name:       "another job is running",
			prepare:    func(a *Administration) { a.job = planningJob },
			wantNotice: "wait: a plan is being made",
		},
		{
			name:       "plan has nothing to do",
			prepare:    func(a *Administration) { a.plan.Nothing = "it is gone" },
			wantNotice: "there is nothing to do: it is gone",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			rig := newAdminRig(t)
			rig.planDeletion()
			tt.prepare(rig.admin)

			rig.confirm(1)

			checkEqual(t, "outcome", rig.admin.outcome, nil)
			rig.checkLastNotice(tt.wantNotice)
		})
	}
}

// The earlier plan is void even if the new command can't be planned.
func TestNewCommandVoidsEarlierPlan(t *testing.T) {
	rig := newAdminRig(t)
	rig.planDeletion()
	rig.planner.err = errors.New("read /x: NOAUTH")
	rig.handleCommand(command.WithoutReply(command.MoveController{}))
	rig.finishJob()

	rig.confirm(1)

	checkEqual(t, "outcome of the earlier plan", rig.admin.outcome, nil)
}

// One session runs into each obstacle in turn. None may leave it unable to handle the next command.
func TestObstaclesToChangeAreReported(t *testing.T) {
	rig := newAdminRig(t)

	// Planning fails.
	rig.planner.err = errors.New("read /x: NOAUTH")
	rig.planDeletion()
	rig.checkLastNotice("read /x: NOAUTH")
	checkEqual(t, "plan after an error", rig.admin.plan, nil)
	rig.planner.err = nil

	// Plan 1 has a failed check.
	rig.planner.template.Checks = []command.PlanCheck{{What: "a", Saw: "b"}}
	rig.planDeletion()
	rig.confirm(1)
	rig.checkNoJob()
	rig.checkLastNotice("cannot a change: b")
	rig.planner.template.Checks = nil

	// Plan 2 is withdrawn.
	rig.planDeletion()
	rig.handleCommand(command.WithoutReply(command.Decline{Number: 2}))
	rig.confirm(2)
	rig.checkNoJob()
	checkEqual(t, "writes of the withdrawn plan", rig.planner.latest.writes, 0)

	// The write of plan 3 fails.
	rig.planDeletion()
	rig.planner.latest.writeErr = errors.New("create /x: NODEEXISTS")
	rig.confirm(3)
	rig.finishJob()
	rig.checkLastNotice("a change: create /x: NODEEXISTS")
	checkEqual(t, "Done after a failed write", rig.admin.outcome.Done, true)
	checkEqual(t, "changes followed after a failed write", len(rig.admin.takingEffect), 0)

	// The connection is lost.
	rig.conn.outage = &outage{}
	rig.handleCommand(command.WithoutReply(command.DeleteTopic{Topic: "t"}))
	rig.checkNoJob()
	checkContains(t, "last notice", rig.lastNotice(), "kstate has lost the connection")

	// The command is only for simulated clusters.
	rig.handleCommand(command.WithoutReply(command.KillBroker{Broker: 1}))
	checkContains(t, "last notice", rig.lastNotice(), "not possible on a live cluster")
}

func TestObserveModeRejectsAdminCommands(t *testing.T) {
	o := New(Options{}) // no Administrator
	o.conn.loaded = true

	commands := []command.Command{command.DeleteTopic{Topic: "t"}, command.MoveController{}, command.Consent{}, command.Decline{}}
	for _, cmd := range commands {
		o.handleCommand(command.WithoutReply(cmd))

		last := o.out.notices[len(o.out.notices)-1]
		checkContains(t, fmt.Sprintf("notice for %T", cmd), last.Text, "observe mode is read-only")
	}
}
