package lab

import (
	"slices"
	"sync"
	"sync/atomic"

	"kstate/internal/zk/server"
	"kstate/model"
)

// connectionFaults holds the pending faults added by Lab.DropConnectionAt. Each one fires only once.
type connectionFaults struct {
	count atomic.Int32 // length of list, so that most requests need no lock
	mu    sync.Mutex
	list  []connectionFault
}

// A connectionFault drops a session's connection when it sends a request that contains op.
type connectionFault struct {
	session      int64
	op           model.Op
	executeFirst bool // the server executes the request before it drops the connection
}

// opCodes lists the opcodes with which a client may send each kind of operation.
var opCodes = map[model.OpKind][]server.OpCode{
	model.OpGet:      {server.OpGetData, server.OpMultiRead},
	model.OpExists:   {server.OpExists},
	model.OpChildren: {server.OpGetChildren, server.OpGetChildren2, server.OpMultiRead},
	model.OpCreate:   {server.OpCreate, server.OpCreate2},
	model.OpSet:      {server.OpSetData},
	model.OpDelete:   {server.OpDelete},
	model.OpCheck:    {server.OpCheck},
}

// matches reports whether r triggers the fault.
func (f *connectionFault) matches(r *server.Request) bool {
	if r.Session != f.session {
		return false
	}

	// Writes and checks are listed in r.Ops, because they may be part of a transaction.
	codes := opCodes[f.op.Kind]
	if f.op.Kind.Writes() || f.op.Kind == model.OpCheck {
		return slices.ContainsFunc(r.Ops, func(op server.Op) bool {
			return op.Path == f.op.Path && slices.Contains(codes, op.Kind)
		})
	}
	return slices.Contains(codes, r.Op) && slices.Contains(r.Paths, f.op.Path)
}

// DropConnectionAt arranges for the session's ZooKeeper connection to drop the next time it sends a request
// that contains op. If after is true, the server executes the request first, but the client still
// gets no response.
func (l *Lab) DropConnectionAt(session int64, op model.Op, after bool) {
	faults := &l.embedded.faults
	faults.mu.Lock()
	defer faults.mu.Unlock()
	faults.list = append(faults.list, connectionFault{session: session, op: op, executeFirst: after})
	faults.count.Add(1)
}

// intercept decides, for each request to the ZooKeeper server, whether to break its
// connection.
func (l *Lab) intercept(r server.Request) server.Verdict {
	faults := &l.embedded.faults
	if faults.count.Load() == 0 {
		return server.Verdict{}
	}

	faults.mu.Lock()
	defer faults.mu.Unlock()
	i := slices.IndexFunc(faults.list, func(x connectionFault) bool { return x.matches(&r) })
	if i < 0 {
		return server.Verdict{}
	}

	cut := server.CutBefore
	if faults.list[i].executeFirst {
		cut = server.CutAfter
	}
	faults.list = slices.Delete(faults.list, i, i+1)
	faults.count.Add(-1)
	return server.Verdict{Cut: cut}
}
