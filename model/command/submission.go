package command

import (
	"context"
	"errors"
)

// A RequestID identifies a Submission among those of one sender. A frame names it beside the plan or
// preview that answers the submission. The zero value stands for no request.
type RequestID uint64

// A Submission is a Command on its way to the code that carries it out. Each gets exactly one reply:
// whoever receives a Submission either passes it on or calls Reply.
type Submission struct {
	Command Command
	Request RequestID

	// OnReply receives the reply. It may be called from any goroutine, and must not block. It is nil if
	// the sender needs no reply.
	OnReply func(refusal error)
}

// WithoutReply returns a Submission of c whose reply nobody needs.
func WithoutReply(c Command) Submission { return Submission{Command: c} }

// Reply tells the sender that the command was accepted, if refusal is nil, or else why it was not.
// Accepted doesn't mean finished: the command's effects appear in later frames.
func (s Submission) Reply(refusal error) {
	if s.OnReply != nil {
		s.OnReply(refusal)
	}
}

// ErrClosed is the reply to a command whose receiver has stopped. The command may have had effects.
var ErrClosed = errors.New("the command got no answer before kstate or its copy of the cluster was closed")

// Within returns s for a receiver that stops when ctx is done. If there is no reply by then, the
// sender gets ErrClosed, and any later reply is discarded. A receiver that queues its commands or
// works on them in the background therefore needn't look for unanswered ones when it stops.
func (s Submission) Within(ctx context.Context) Submission {
	if s.OnReply == nil {
		return s
	}

	stop := context.AfterFunc(ctx, func() { s.Reply(ErrClosed) })
	bounded := s
	bounded.OnReply = func(refusal error) {
		if isFirst := stop(); isFirst {
			s.Reply(refusal)
		}
	}
	return bounded
}
