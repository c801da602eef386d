package observe

// This file takes a change to a live cluster from the operator's command to the write:
//
//  1. A command, such as command.DeleteTopic, is planned in the background.
//  2. The dashboard shows the plan, and the operator confirms or withdraws it.
//  3. A confirmed plan is written in the background (see admin_write.go).
//  4. The written change is followed until it has taken effect (see admin_progress.go).
//
// Only one plan or write runs at a time. Its result returns to the event loop through Results.

import (
	"errors"
	"time"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// An Administration plans, writes and tracks the cluster changes that the operator requests from
// the dashboard. It is used in both admin and control mode. Only the goroutine that runs the host's
// event loop may use it.
type Administration struct {
	host          AdminHost
	administrator Administrator // nil in observe mode

	// The background work.
	job     adminJob
	results chan AdminResult
	queued  *command.Submission // a request for a plan that waits for the job to end or the cluster to load

	// The latest plan, which the dashboard shows.
	plan        *command.Plan
	planned     command.Submission    // the request that the plan answers
	unconfirmed Operation             // the plan's change; nil once confirmed, withdrawn or superseded
	outcome     *command.PlanProgress // nil until the plan is confirmed

	// The confirmed changes that are still taking effect.
	takingEffect []*writtenChange
	polledAt     time.Time
	leaderMove   *command.Plan   // the plan that is moving leaders, or nil
	ownDeletions map[string]bool // topics whose deletion a plan reports, so the Observer shows no notice
}

// An adminJob is the work that runs in the background, in the words that the operator sees.
type adminJob string

const (
	noJob       adminJob = ""
	planningJob adminJob = "a plan is being made"
	writingJob  adminJob = "a change is being written"
)

// An AdminResult is the result of planning or writing a change in the background.
type AdminResult struct {
	job     adminJob
	change  Operation
	request command.Submission // for planningJob, the request for the plan
	message string             // for writingJob, the message for the operator
	err     error
}

// NewAdministration returns an Administration that uses the given Administrator to plan changes. If
// the Administrator is nil, the result accepts no commands.
func NewAdministration(administrator Administrator, host AdminHost) *Administration {
	return &Administration{
		host:          host,
		administrator: administrator,
		results:       make(chan AdminResult, 4),
		ownDeletions:  map[string]bool{},
	}
}

// Results returns the channel that delivers the results of background planning and writing. The
// host must pass each one to HandleResult.
func (a *Administration) Results() <-chan AdminResult { return a.results }

// isReadOnly reports whether kstate is in observe mode and so can't plan changes.
func (a *Administration) isReadOnly() bool { return a.administrator == nil }

// clusterIsCurrent reports whether the host has a complete and up-to-date copy of the cluster.
func (a *Administration) clusterIsCurrent() bool { return a.host.CurrentCluster() != nil }

// Attach adds the current plan and its progress to f.
func (a *Administration) Attach(f *frame.Frame) {
	f.Plan = a.plan
	f.Planned = a.planned.Command
	f.PlanRequest = a.planned.Request
	f.Outcome = a.outcome
	if !a.isReadOnly() {
		f.Batches = a.administrator.Batches()
		f.SavedOrder = a.administrator.SavedOrder()
	}
}

// Command handles a command that plans, confirms, cancels or stops a change. It replies at once, except
// that a request for a plan gets its reply when the planning has ended. Command returns false and
// doesn't reply for any other command, or if there is no Administrator.
func (a *Administration) Command(s command.Submission) bool {
	if a.isReadOnly() {
		return false
	}

	switch c := s.Command.(type) {
	case command.Consent:
		s.Reply(a.confirm(c))
	case command.Decline:
		a.withdraw(c.Number)
		s.Reply(nil)
	case command.StopBatches:
		s.Reply(a.stopBatches())
	default:
		if !command.IsPlanned(c) {
			return false
		}
		a.requestPlan(s)
	}
	return true
}

// refuse shows the operator why a command is rejected, and returns that reason as an error.
func (a *Administration) refuse(level model.Level, why string) error {
	why = text.Printable(why)
	a.host.Notice(level, why)
	return errors.New(why)
}

// errSuperseded needs no notice, because a preview asks for one plan after another.
var errSuperseded = errors.New("a newer request for a plan has replaced this one")

// requestPlan starts planning a change, or queues the request if it has to wait. It replaces any
// request that is already waiting.
func (a *Administration) requestPlan(request command.Submission) {
	if a.queued != nil {
		a.queued.Reply(errSuperseded)
	}
	a.queued = &request

	switch {
	case a.job != noJob:
		// HandleResult will start it.
	case !a.clusterIsCurrent():
		a.host.Notice(model.Warn, "wait: kstate has lost the connection, or is still reading the cluster")
	default:
		a.startQueuedPlan()
	}
}

func (a *Administration) startQueuedPlan() {
	request := *a.queued
	a.queued = nil
	a.job = planningJob
	a.unconfirmed = nil

	administrator := a.administrator
	results := a.results
	go func() {
		change, err := administrator.Plan(request.Command)
		results <- AdminResult{job: planningJob, change: change, request: request, err: err}
	}()
}

// isUnconfirmed reports whether the plan with the given number is still waiting for confirmation.
func (a *Administration) isUnconfirmed(number uint64) bool {
	return a.unconfirmed != nil && a.plan != nil && a.plan.Number == number
}

func (a *Administration) withdraw(number uint64) {
	if a.isUnconfirmed(number) && a.outcome == nil {
		a.unconfirmed = nil
		a.host.Notice(model.Info, "cancelled: "+a.plan.What+"; nothing was written")
	}
}

func (a *Administration) stopBatches() error {
	if stopping := a.administrator.StopBatches(); !stopping {
		return a.refuse(model.Warn, "no leaders are being moved")
	}
	a.host.Notice(model.Info, "stopping after the current batch")
	return nil
}

// HandleResult processes a result received from Results.
func (a *Administration) HandleResult(result AdminResult) {
	a.job = noJob
	a.host.Changed()

	switch {
	case result.job == writingJob && result.err != nil:
		a.reportFailedWrite(result.err)
	case result.job == writingJob:
		a.startFollowing(result.change, result.message)
	case a.queued != nil:
		result.request.Reply(errSuperseded)
	case result.err != nil:
		result.request.Reply(a.refuse(model.Error, result.err.Error()))
	default:
		a.offerPlan(result.request, result.change)
		result.request.Reply(nil)
	}

	if a.queued != nil {
		a.startQueuedPlan()
	}
}

// offerPlan makes the plan of change the one that the dashboard shows for confirmation.
func (a *Administration) offerPlan(request command.Submission, change Operation) {
	a.plan = change.Plan()
	a.planned = request
	a.unconfirmed = change
	a.outcome = nil

	if why := a.plan.Refused(); why != "" {
		a.host.Notice(model.Warn, text.Printable("cannot "+a.plan.What+": "+why))
	}
}
