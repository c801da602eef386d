package app

import (
	"context"

	"kstate/model/command"
)

const commandQueueSize = 1024

// A commandQueue holds the commands for the goroutine of one layer of a Screen. Once it is closed,
// each command that has no reply yet gets command.ErrClosed, and so does each later one.
type commandQueue struct {
	pending chan command.Submission
	open    context.Context // done when the queue is closed
	close   context.CancelFunc
}

// newCommandQueue returns a queue that closes when ctx is done, at the latest.
func newCommandQueue(ctx context.Context) *commandQueue {
	q := &commandQueue{pending: make(chan command.Submission, commandQueueSize)}
	q.open, q.close = context.WithCancel(ctx)
	return q
}

func (q *commandQueue) submit(s command.Submission) {
	select {
	case q.pending <- s.Within(q.open):
	case <-q.open.Done():
	}
}
