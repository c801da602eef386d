package zkwatch

import (
	"cmp"
	"context"
	"fmt"

	"kstate/model"
)

// Sync waits until the connected server has caught up with the ensemble's leader, giving up after
// the session timeout. Followers and observers serve reads from their own copy of the data, which
// may otherwise be seconds out of date.
func (c *Conn) Sync(ctx context.Context) error {
	timeoutCtx, cancel := context.WithTimeout(ctx, c.opt.SessionTimeout)
	defer cancel()

	path := cmp.Or(c.address.Chroot, "/")
	for try := 1; ; try++ {
		code := c.trySync(timeoutCtx, path)
		switch {
		case !isReadFailure(code):
			return nil
		case ctx.Err() != nil:
			return ctx.Err()
		case c.State().Phase == Closed:
			return fmt.Errorf("ZooKeeper %s: the connection is closed", c.address)
		case timeoutCtx.Err() != nil:
			return fmt.Errorf("ZooKeeper %s: %w", c.address, c.timeoutError(c.opt.SessionTimeout))
		case try == maxReadTries:
			return c.retriesExhaustedError(&PathError{Op: "sync", Path: path, Code: code})
		}
		sleep(timeoutCtx, c.retryPause(try))
	}
}

// trySync sends one sync request and returns the code of its response. It returns CONNECTIONLOSS
// if there is no response, whether the connection broke, the session ended or ctx is done.
func (c *Conn) trySync(ctx context.Context, path string) model.Code {
	l := c.session().awaitLink(ctx)
	if l == nil {
		return model.CodeConnectionLoss
	}

	responses := make(chan response, 1)
	l.send(opSync, func(e *encoder) { e.str(path) }, func(resp response) { responses <- resp })

	select {
	case resp := <-responses:
		if resp.lost {
			return model.CodeConnectionLoss
		}
		return resp.code
	case <-ctx.Done():
		return model.CodeConnectionLoss
	}
}
