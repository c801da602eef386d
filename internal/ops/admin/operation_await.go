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
// change ends. An error is marked with source.Unknown if kstate can't tell how the change will end.

// notFollowedText is the final message for a change whose outcome kstate doesn't wait for.
const notFollowedText = "not followed (--timeout 0), so the outcome is unknown"

// awaitOutcome follows a change that has been written or sent, and records its end in the audit log.
func (c *Operation) awaitOutcome(opt *RunOptions) (*Progress, error) {
	if end := c.rejected(); end != nil {
		return end, errors.New(end.Text)
	}

	if onlyThrottles := c.follower == nil && c.wroteThrottle; onlyThrottles {
		return nil, nil // there is no outcome, so the message below would mislead
	}
	if !opt.waitsForOutcome() {
		opt.Report(Progress{State: "requested", Text: notFollowedText})
		return nil, nil
	}
	if c.follower == nil {
		return nil, nil
	}

	end, err := c.follow(opt, "written")
	if end != nil {
		if auditErr := c.admin.recordEnd(c.Plan(), end.summary()); auditErr != nil {
			err = errors.Join(err, auditErr)
		}
	}
	return end, err
}

// rejected returns the final progress if the controller has rejected any part of the request, and nil otherwise.
func (c *Operation) rejected() *Progress {
	if c.rejection == nil {
		return nil
	}
	return c.rejection()
}

// follow reports progress until the change ends or the timeout expires. Its errors begin with
// howStarted, as in "written, but not finished within 1m0s".
func (c *Operation) follow(opt *RunOptions, howStarted string) (*Progress, error) {
	watcher, err := Watch(c.admin.Conn, c.plan)
	if err != nil {
		return nil, source.Unknown(err)
	}
	defer watcher.Close()

	ctx, cancel := context.WithTimeout(c.admin.Ctx, opt.Timeout)
	defer cancel()
	defer progress.Begin(ctx, "waiting for the outcome", progress.Nothing).End()

	end, err := watcher.Follow(c.follower, ctx.Done(), opt.Report)
	switch {
	case err != nil:
		return nil, source.Unknown(err)
	case end.Result == Done:
		return &end, nil
	case end.Result == Open:
		return c.reportUnfinished(end, howStarted, opt.Timeout)
	}
	return &end, errors.New(end.summary()) // the change was refused, or only partly done
}

// reportUnfinished returns follow's results for a change that was still running when the wait ended.
func (c *Operation) reportUnfinished(last Progress, howStarted string, timeout time.Duration) (*Progress, error) {
	// Without a connection, the last progress is out of date.
	if c.admin.Conn.State().Phase != zkwatch.Connected {
		err := fmt.Errorf("%s, but %w", howStarted, errDisconnected)
		return &Progress{State: last.State, Text: errDisconnected.Error()}, source.Unknown(err)
	}

	var err error
	if c.admin.Ctx.Err() != nil {
		err = fmt.Errorf("%s, but kstate was stopped before it finished: %s", howStarted, last.summary())
	} else {
		err = fmt.Errorf("%s, but not finished within %v: %s", howStarted, timeout, last.summary())
	}
	if last.Blocked {
		return &last, err // the outcome is known: the change waits for the operator
	}
	return &last, source.Unknown(err)
}

var errDisconnected = errors.New("the ZooKeeper connection was lost, so the outcome is unknown")
