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
	limited, cancel := context.WithTimeout(ctx, c.opt.SessionTimeout)
	defer cancel()
	path := cmp.Or(c.address.Chroot, "/")
	for try := 1; ; try++ {
		code := c.trySync(limited, path)
		switch {
		case !isReadFailure(code):
			return nil
		case ctx.Err() != nil:
			return ctx.Err()
		case c.State().Phase == Closed:
			return fmt.Errorf("ZooKeeper %s: the connection is closed", c.address)
		case limited.Err() != nil:
			return fmt.Errorf("ZooKeeper %s: %w", c.address, c.timeoutError(c.opt.SessionTimeout))
		case try == maxReadTries:
			return c.retriesExhaustedError(&PathError{Op: "sync", Path: path, Code: code})
		}
		sleep(limited, c.retryPause(try))
	}
}

func (c *Conn) trySync(ctx context.Context, path string) model.Code {
	l := c.session().awaitLink(ctx)
	if l == nil {
		return model.CodeConnectionLoss
	}
	answered := make(chan response, 1)
	l.send(opSync, func(e *encoder) { e.str(path) }, func(a response) { answered <- a })
	select {
	case a := <-answered:
		if !a.lost {
			return a.code
		}
	case <-ctx.Done():
	}
	return model.CodeConnectionLoss
}
