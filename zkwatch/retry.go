package zkwatch

import (
	"cmp"
	"context"
	"time"

	"kstate/model"
)

// Failed reads are retried with exponential backoff. One cause of failures is THROTTLEDOP, which a
// busy server returns if zookeeper.throttled_op_wait_time is set (ZooKeeper: RequestThrottler).
const (
	maxReadTries    = 10
	firstRetryPause = 25 * time.Millisecond
)

// isReadFailure reports whether the code of a read says nothing about the znode.
func isReadFailure(code model.Code) bool {
	return code != model.CodeOK && code != model.CodeNoNode && code != model.CodeNoAuth
}

// retryPause is how long to wait after so many tries. All pauses together stay well below the
// session timeout, after which a caller gives up without knowing the code.
func (c *Conn) retryPause(tries int) time.Duration {
	return min(firstRetryPause<<(tries-1), cmp.Or(c.opt.maxRetryPause, c.opt.SessionTimeout/16))
}

// sleep waits for a time, or until ctx ends.
func sleep(ctx context.Context, d time.Duration) {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
	case <-ctx.Done():
	}
}

// failure is the error of a read whose answer says nothing about the znode, or nil.
func (r read) failure(v *readResult) error {
	if v.lost || !isReadFailure(v.code) {
		return nil
	}
	op := [...]string{readData: "get", readChildren: "children", readExists: "exists"}[r.kind]
	return &PathError{Op: op, Path: r.path, Code: v.code}
}

// fetch sends a batch, and then again those of its reads that fail. done gets the last answer
// to each. try is 1 at first.
func (b *bulkReader) fetch(l *link, reads []read, try int, done func([]readResult)) {
	answered := func(values []readResult) {
		var again []read
		var at []int
		for i, r := range reads {
			if r.failure(&values[i]) != nil {
				again, at = append(again, r), append(at, i)
			}
		}
		if len(again) == 0 || try == maxReadTries {
			done(values)
			return
		}
		go func() {
			sleep(b.s.ctx, b.c.retryPause(try))
			b.fetch(l, again, try+1, func(repeated []readResult) {
				for k, i := range at {
					values[i] = repeated[k]
				}
				done(values)
			})
		}()
	}
	if l.multiRead && !b.noMultiRead {
		b.fetchByMultiRead(l, reads, answered)
	} else {
		go b.fetchSingly(reads, answered)
	}
}
