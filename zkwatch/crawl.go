package zkwatch

import (
	"context"
	"fmt"

	"kstate/model"
)

// A PathError records a failed ZooKeeper operation and the path that it failed on.
type PathError struct {
	Op   string
	Path string // includes the chroot
	Code model.Code
}

// Error returns a message with the operation, path and error code.
func (e *PathError) Error() string {
	return "ZooKeeper " + e.Op + " " + e.Path + ": " + e.Code.String()
}

// A crawlSpec configures a crawl, which is a bulk read whose results can trigger further reads. It
// holds the initial reads and the callbacks that supply the rest.
type crawlSpec struct {
	initial  []read
	onResult func(read, *readResult) []read // gets each answer, which it must not keep, and returns what else to read
	more     func() []read                  // if set, is asked for more when few reads wait; empty if it has none at the moment
}

// crawl reads until nothing is left. If
// the connection breaks, crawl waits for it and reads again what was lost. It fails if
// ZooKeeper answers nothing for the session timeout, or if the session ends and the Conn
// doesn't open a new one by itself. It also fails if a read keeps failing, so land sees only
// OK, NONODE and NOAUTH.
func (c *Conn) crawl(ctx context.Context, job crawlSpec) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	p := c.newWatchdog(cancel)
	defer p.stop()
	for todo := job.initial; len(todo) > 0; {
		s := c.session()
		l := s.awaitLink(ctx)
		switch {
		case ctx.Err() != nil:
			return fmt.Errorf("ZooKeeper %s: cannot read %s: %w", c.address, todo[0].path, context.Cause(ctx))
		case l == nil && c.session() == s:
			return fmt.Errorf("ZooKeeper %s: cannot read %s: the session has ended", c.address, todo[0].path)
		case l == nil:
			continue
		}
		var err error
		if todo, err = c.crawlOnce(ctx, p, s, l, todo, job); err != nil {
			return c.retriesExhaustedError(err)
		}
	}
	return nil
}

// retriesExhaustedError is the error of a read that has failed at every try.
func (c *Conn) retriesExhaustedError(err error) error {
	return fmt.Errorf("cannot read from %s, after %d tries: %w", c.address, maxReadTries, err)
}

// crawlOnce crawls through one link and returns the reads that were lost with it.
func (c *Conn) crawlOnce(ctx context.Context, p *watchdog, s *session, l *link, todo []read, job crawlSpec) (lost []read, err error) {
	b := newBulkReader(c, s)
	for _, r := range todo {
		b.add(r)
	}
	for job.refill(b); b.busy(); job.refill(b) {
		if ctx.Err() != nil || len(lost) > 0 {
			lost = append(lost, b.takeQueued()...)
		} else {
			b.sendBatchesOrWait(l, p)
		}
		if b.inFlight == 0 {
			break
		}
		batches, _ := b.completed.wait(ctx)
		if ctx.Err() != nil {
			return todo, nil
		}
		for _, batch := range batches {
			if !batch.results[0].lost {
				p.restart()
			}
			for i, r := range batch.reads {
				v := &batch.results[i]
				if err := r.failure(v); err != nil {
					return nil, err
				}
				if v.lost {
					lost = append(lost, r)
				} else {
					for _, more := range job.onResult(r, v) {
						b.add(more)
					}
				}
			}
			b.release(batch)
		}
	}
	return append(lost, b.takeQueued()...), nil
}

// refill queues as many reads as could be sent at once.
func (job crawlSpec) refill(b *bulkReader) {
	for job.more != nil && b.wantsMore() {
		more := job.more()
		if len(more) == 0 {
			return
		}
		for _, r := range more {
			b.add(r)
		}
	}
}
