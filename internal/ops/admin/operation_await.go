package admin

import (
	"context"
	"errors"
	"fmt"
	"time"

	"kstate/internal/cluster/source"
	"kstate/internal/util/progress"
	"kstate/zkwatch"
)

// Once a change has been written, Operation.Run follows it: it watches ZooKeeper and reports the progress until the
// change ends. An error is a source.UnknownError if kstate can't tell how the change will end.

// notFollowedText is the final message for a change whose outcome kstate doesn't wait for.
const notFollowedText = "not followed (--timeout 0), so the outcome is unknown"

var errDisconnected = errors.New("the ZooKeeper connection was lost, so the outcome is unknown")

// awaitOutcome returns the last progress of a change that has been written or sent, and an error unless the change
// has succeeded. Both are nil if the change has nothing to follow, or if opt says not to wait.
func (op *Operation) awaitOutcome(opt *RunOptions) (*Progress, error) {
	if rejection := op.controllerRejection(); rejection != nil {
		return rejection, errors.New(rejection.Text)
	}

	canFollow := op.follower != nil
	if canFollow && opt.waitsForOutcome() {
		return op.followAndRecordEnd(opt)
	}

	// A throttle alone has no outcome to wait for, so the message would mislead.
	isThrottleOnly := op.wroteThrottle && !canFollow
	if !opt.waitsForOutcome() && !isThrottleOnly {
		opt.Report(Progress{State: "requested", Text: notFollowedText})
	}
	return nil, nil
}

// followAndRecordEnd follows a change that op has made, and records its last progress in the audit log.
func (op *Operation) followAndRecordEnd(opt *RunOptions) (*Progress, error) {
	last, err := op.follow(opt, "written")
	if last == nil {
		return nil, err
	}
	if auditErr := op.admin.recordEnd(&op.plan.Plan, last.summary()); auditErr != nil {
		return last, errors.Join(err, auditErr)
	}
	return last, err
}

// follow reports progress until the change ends or the timeout expires. It returns the last progress, or nil if
// ZooKeeper can't be watched. The error for an unfinished change begins with howStarted, as in "written, but not
// finished within 1m0s".
func (op *Operation) follow(opt *RunOptions, howStarted string) (*Progress, error) {
	watcher, err := Watch(op.admin.Conn, op.plan)
	if err != nil {
		return nil, source.Unknown(err)
	}
	defer watcher.Close()

	ctx, cancel := context.WithTimeout(op.admin.Ctx, opt.Timeout)
	defer cancel()
	defer progress.Begin(ctx, "waiting for the outcome", progress.Nothing).End()

	last, err := watcher.Follow(op.follower, ctx.Done(), opt.Report)
	switch {
	case err != nil:
		return nil, source.Unknown(err)
	case last.Result == Done:
		return &last, nil
	case last.hasResult(): // the change was refused, or only partly done
		return &last, errors.New(last.summary())
	}

	last, cause := op.explainUnfinished(last, opt.Timeout)
	err = fmt.Errorf("%s, but %w", howStarted, cause)
	if last.Blocked {
		return &last, err // the outcome is known: the change waits for the operator
	}
	return &last, source.Unknown(err)
}

// explainUnfinished returns what is still known of a change whose end kstate hasn't seen, and why it hasn't.
func (op *Operation) explainUnfinished(last Progress, timeout time.Duration) (known Progress, cause error) {
	switch {
	case op.admin.Conn.State().Phase != zkwatch.Connected: // the last progress is out of date
		return Progress{State: last.State, Text: errDisconnected.Error()}, errDisconnected
	case op.admin.Ctx.Err() != nil:
		return last, fmt.Errorf("kstate was stopped before it finished: %s", last.summary())
	}
	return last, fmt.Errorf("not finished within %v: %s", timeout, last.summary())
}
