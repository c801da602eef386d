package server

import "time"

// Request is what an Intercept hook learns about a request. The hook is called for all
// requests of clients except pings, and for Apply and Multi.
type Request struct {
	Session int64
	Peer    string // the client's address, or the name given to Dial; empty for Apply and Multi
	Op      OpCode
	Paths   []string // the path of a read, or those of a multiRead
	Ops     []Op     // the write, or those of a multi
}

// Cut says whether a request breaks its connection, and when.
type Cut uint8

// When the connection breaks.
const (
	NoCut     Cut = iota
	CutBefore     // before the request is carried out: nothing has happened, but the client can't know
	CutAfter      // after the request is carried out: it has happened, but the client can't know
)

// Verdict is what an Intercept hook decides about a request. The zero Verdict lets it
// pass. Delay and Hold come first. They also hold back later requests of the same
// connection, and the session does not expire meanwhile. Apply and Multi ignore Delay and
// Hold, and return ConnectionLoss if the reply is cut or dropped.
type Verdict struct {
	Code      Code            // answer with this code and don't carry out the request
	At        int             // for a multi: the index of the operation that fails with Code
	Cut       Cut             // close the connection without a reply
	DropReply bool            // carry out the request, but never answer
	Delay     time.Duration   // first wait this long
	Hold      <-chan struct{} // first wait until this is closed
}

func (s *Store) intercept(r Request) Verdict {
	if s.opt.Intercept == nil {
		return Verdict{}
	}
	return s.opt.Intercept(r)
}
