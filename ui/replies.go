package ui

import (
	"sync"

	"kstate/model/command"
	"kstate/ui/internal/dialog"
)

// This file brings the reply to a command back to the dialog that sent it. Notices play no part in
// that: they are only shown.

// A reply says whether a command was accepted.
type reply struct {
	to      *dialog.Receipt
	refusal error // nil if the command was accepted
}

// A replyQueue carries replies from any goroutine to the dashboard's. It has no limit, so that adding
// never blocks and no reply is lost.
type replyQueue struct {
	ready chan struct{} // receives a value after each addition, unless one is already waiting

	mu      sync.Mutex
	replies []reply
}

func newReplyQueue() *replyQueue { return &replyQueue{ready: make(chan struct{}, 1)} }

func (q *replyQueue) add(r reply) {
	q.mu.Lock()
	q.replies = append(q.replies, r)
	q.mu.Unlock()

	select {
	case q.ready <- struct{}{}:
	default:
	}
}

// take empties the queue, and returns its replies, oldest first.
func (q *replyQueue) take() []reply {
	q.mu.Lock()
	defer q.mu.Unlock()

	taken := q.replies
	q.replies = nil
	return taken
}

// submit passes c to the code behind the dashboard. Its reply goes to receipt, unless that is nil.
func (d *dashboard) submit(c command.Command, receipt *dialog.Receipt) {
	if receipt == nil {
		d.onSubmit(command.WithoutReply(c))
		return
	}

	d.lastRequest++
	receipt.Request = d.lastRequest
	d.onSubmit(command.Submission{
		Command: c,
		Request: receipt.Request,
		OnReply: func(refusal error) { d.replies.add(reply{to: receipt, refusal: refusal}) },
	})
}

// receiveReplies handles the replies that have arrived. A reply only ever reports a refusal: it sends
// nothing, so one that comes late can't confirm anything.
func (d *dashboard) receiveReplies() {
	for _, r := range d.replies.take() {
		if r.refusal != nil {
			r.to.Refusal = r.refusal.Error()
			d.dirty = true
		}
	}
	d.dialogs.reopenRefused()
}
