package admin

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"kstate/internal/util/progress"
	"kstate/model"
	"kstate/zkwatch"
)

// If the connection breaks before ZooKeeper responds to a transaction, kstate never sends it again.
// It waits for a new connection and compares the znodes with the plan instead. Two things make that
// hard. The controller may already have acted on the write, for example by removing a request. And a
// write that the network has only delayed can still arrive for as long as its session lasts.
//
// This file decides when to read and when the answer is final. verify_znodes.go does the comparing.

// A verdict says whether ZooKeeper applied a write whose response was lost.
type verdict uint8

const (
	unclear verdict = iota // the znodes neither prove nor disprove the write
	applied
	notApplied
)

// A sentWrite holds a transaction and the state recorded just before it was sent, so that its
// outcome can be verified if the response is lost.
type sentWrite struct {
	conn    *zkwatch.Conn
	plan    *Plan
	at      time.Time     // when it was sent
	session zkwatch.State // the session in which it was sent
	zxid    int64         // the latest zxid seen before sending
}

// verify finds out whether the write was applied in spite of connErr, the connection error that it
// ended with. It returns nil if it was, and otherwise a *WriteError that says what is known.
// It gives up when ctx is done or timeout expires. A zero timeout means no limit.
func (s *sentWrite) verify(ctx context.Context, timeout time.Duration, connErr *WriteError) error {
	v, ok := s.verdictWithin(ctx, timeout)
	if ok && v == applied {
		return nil
	}

	failure := &WriteError{Op: connErr.Op, Code: connErr.Code}
	switch {
	case !ok:
		failure.Unknown = true
		failure.Why = "the connection broke before the response arrived, " +
			"and kstate could not reread the cluster, so it can't tell whether the change was written"
	case v == unclear:
		failure.Unknown = true
		failure.Why = "the connection broke before the response arrived, " +
			"and the cluster does not show whether the change was written"
	case v == notApplied:
		failure.Why = fmt.Sprintf("the connection broke before the response arrived, but the cluster shows that %s",
			s.plan.notWrittenClause())
	}
	return failure
}

// verdictWithin waits for a final verdict. It reports false if the time runs out or the connection is
// closed first.
func (s *sentWrite) verdictWithin(ctx context.Context, timeout time.Duration) (v verdict, ok bool) {
	if timeout == 0 {
		timeout = math.MaxInt64 // no limit
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	task := progress.Begin(ctx, "the response was lost; reconnecting to see what was written", progress.Nothing)
	defer task.End()

	// A read can't be cancelled, so the reads run on a goroutine that may outlive this call.
	found := make(chan verdict, 1)
	go s.awaitVerdict(ctx, found)
	select {
	case v, ok = <-found:
		return v, ok
	case <-ctx.Done():
		return unclear, false
	}
}

// rereadInterval is the pause between two attempts to reach a verdict.
const rereadInterval = 100 * time.Millisecond

// awaitVerdict rereads the cluster, in a new session if need be, until it can send a final verdict
// on found. It gives up if ctx is done or the connection is closed. It closes found in any case.
func (s *sentWrite) awaitVerdict(ctx context.Context, found chan<- verdict) {
	defer close(found)
	for ctx.Err() == nil && s.conn.State().Phase != zkwatch.Closed {
		if v, isFinal := s.tryVerdict(ctx); isFinal {
			found <- v
			return
		}
		time.Sleep(rereadInterval)
	}
}

// tryVerdict reads the cluster once. The verdict isn't final if reading again could change it.
func (s *sentWrite) tryVerdict(ctx context.Context) (v verdict, isFinal bool) {
	// Ask this first, because a delayed write could arrive between the reads and the end of its session.
	mayArrive := s.mayStillArrive()
	session := s.conn.State().SessionID

	// This draft plans nothing. It only reads znodes, and keeps the first error in d.err. Setting
	// cachedReleases saves it the reads that would find out the brokers' Kafka release.
	d := &draft{planner: &Planner{Znodes: s.conn}, plan: s.plan, cachedReleases: &model.ReleaseRange{}}
	d.err = syncZooKeeper(ctx, s.conn) // the new connection may be to a server that lags
	v = s.readVerdict(d)

	if failure, ok := errors.AsType[*ReadError](d.err); ok && failure.Code == model.CodeNoAuth {
		return unclear, true // another attempt would be denied too
	}
	if d.err != nil || session != s.conn.State().SessionID {
		return unclear, false
	}
	if v == applied {
		return applied, true
	}
	return v, !mayArrive
}

// mayStillArrive reports whether ZooKeeper would still accept the write, if the network has only
// delayed it.
func (s *sentWrite) mayStillArrive() bool {
	if s.hasSameSession() {
		return false // resuming the session has ended the connection that the write was sent on
	}

	// A session that kstate has given up lasts for its timeout and one more server tick, which is at
	// most half the timeout.
	return time.Since(s.at) < s.session.Timeout*3/2
}

// hasSameSession reports whether the connection still has the session of the write.
func (s *sentWrite) hasSameSession() bool { return s.conn.State().SessionID == s.session.SessionID }
