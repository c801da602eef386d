package server

import "time"

// A Request describes a ZooKeeper request and is passed to the Intercept hook. The hook is called
// for every valid client request except pings, and for Store.Apply and Store.Multi.
type Request struct {
	Session int64
	Peer    string // the client's address, or the name given to Dial; empty for Apply and Multi
	Op      OpCode
	Paths   []string // the path of a read, or those of a multiRead
	Ops     []Op     // the write, or those of a multi
}

// A Cut specifies whether an injected fault closes the connection, and whether it does so before or
// after the request is executed.
type Cut uint8

// When the connection breaks.
const (
	NoCut     Cut = iota
	CutBefore     // before the request is carried out: nothing has happened, but the client can't know
	CutAfter      // after the request is carried out: it has happened, but the client can't know
)

// A Verdict is the Intercept hook's decision about a request. The zero Verdict lets the request
// proceed normally.
//
// Delay and Hold are applied first. They also block later requests on the same connection, and the
// session can't expire during the wait. Store.Apply and Store.Multi ignore Delay and Hold, and
// return ConnectionLoss if Cut or DropReply is set.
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
