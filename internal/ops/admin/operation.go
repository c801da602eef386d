package admin

import (
	"context"
	"regexp"
	"slices"
	"sync/atomic"
	"time"

	"kstate/model/command"
	"kstate/model/finding"
)

// An Operation is a planned change to a cluster. CLI commands execute it with Run (see operation_run.go). The
// dashboard uses the observe.Operation methods instead: Plan, then Write once the operator has confirmed, then Poll.
//
// The cluster may change while the operator reads the plan, so the plan is made again just before it is written.
// This recheck stops the operation unless the new plan has the same effects.
//
// A plan with batches of elections is handed to a batchRun. Any other plan is sent as a request to the controller
// if callController is set, and written to ZooKeeper if not.
type Operation struct {
	admin *Administrator

	// The plan, and what the recheck needs to make it again.
	plan      *Plan
	plannedAt time.Time
	planFunc  PlanFunc
	seed      [32]byte     // seeds the plan's random choices, so that the recheck repeats them
	queries   queryOptions // how the brokers are queried for each plan

	// For a change that is sent to the controller.
	callController func(context.Context) (string, error) // sends it, and summarizes the response
	findRejection  func() *Progress                      // see controllerRejection; may be nil

	// Set once the change has been written or sent.
	follower      Follower        // reports the change's progress; nil if there is nothing to follow
	wroteThrottle bool            // some of the plan's replication throttle may have been written
	cleanUp       ThrottleCleanUp // what has become of that throttle afterwards

	// Only for the dashboard.
	background        *backgroundRun              // the batch run started by Write, if any
	withdrawalAttempt atomic.Pointer[Abandonment] // set if the operator stops the change partway
	markerIsUnwritten bool                        // a stepped deletion hasn't created its request znode yet
}

// Plan returns the part of the plan that the operator sees and confirms.
func (op *Operation) Plan() *command.Plan { return &op.plan.Plan }

// controllerRejection returns the change's final progress if the controller has rejected any part of the
// request, and nil otherwise.
func (op *Operation) controllerRejection() *Progress {
	if op.findRejection == nil {
		return nil
	}
	return op.findRejection()
}

// StatusCommand returns a command line, without connection flags, that shows the change's current status.
func (op *Operation) StatusCommand() string {
	p := op.plan

	// With several batches, p.Topics may list only the topics that were simulated.
	hasLaterBatches := p.batches != nil && len(p.batches.list) > 1

	switch {
	case len(p.Topics) == 0:
		return "kstate why controller"
	case len(p.Topics) > 1 || hasLaterBatches:
		return "kstate topics describe"
	case slices.Contains(p.effects.erasedTopics, p.Topics[0]): // the topic is being deleted
		return "kstate why topic " + finding.QuoteTopic(p.Topics[0])
	}
	// The --topic flag takes a regular expression.
	return "kstate topics describe --topic " + finding.QuoteTopic(regexp.QuoteMeta(p.Topics[0]))
}
