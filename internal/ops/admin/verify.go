package admin

import (
	"bytes"
	"context"
	"errors"
	"math"
	"reflect"
	"slices"
	"time"

	"kstate/internal/util/progress"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
	"kstate/zkwatch"
)

// If the connection breaks before ZooKeeper responds to a transaction, kstate never sends it again.
// It waits for a new connection and compares the znodes with the plan instead. Two things make that
// hard. The controller may already have acted on the write, for example by removing a request. And a
// write that the network has only delayed can still arrive for as long as its session lasts.

// A verdict says whether ZooKeeper applied a write whose response was lost.
type verdict uint8

const (
	unclear verdict = iota
	applied
	notApplied
)

// A sentWrite holds a transaction and the state recorded just before it was sent, so that its
// outcome can be verified if the response is lost.
type sentWrite struct {
	conn    *zkwatch.Conn
	plan    *Plan
	at      time.Time
	session zkwatch.State
	zxid    int64 // the latest zxid seen before sending
}

// verify finds out whether the write was applied, and returns nil if it was. Otherwise it fills in
// e.Unknown and e.Why and returns e. It waits for the connection as described at Execute.
func (s *sentWrite) verify(ctx context.Context, timeout time.Duration, e *WriteError) error {
	if timeout == 0 {
		timeout = math.MaxInt64 // no limit
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	defer progress.Begin(ctx, "the response was lost; reconnecting to see what was written", progress.Nothing).End()

	// A read can't be cancelled, so the reads run on a goroutine that may outlive this call.
	found := make(chan verdict, 1)
	go s.awaitVerdict(ctx, found)
	var v verdict
	var hasVerdict bool
	select {
	case v, hasVerdict = <-found:
	case <-ctx.Done():
	}

	const lost = "the connection broke before the response arrived, "
	switch {
	case !hasVerdict:
		e.Unknown = true
		e.Why = lost + "and kstate could not reread the cluster, so it can't tell whether the change was written"
	case v == applied:
		return nil
	case v == notApplied:
		e.Unknown = false
		e.Why = lost + "but the cluster shows that " + s.plan.notWritten()
	default:
		e.Unknown = true
		e.Why = lost + "and the cluster does not show whether the change was written"
	}
	return e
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
	mayArrive := s.mayStillArrive() // as of before the reads
	session := s.conn.State().SessionID

	// The draft serves only for reading. An empty release spares its surveys from inferring one.
	d := &draft{planner: &Planner{Source: s.conn}, plan: s.plan, cachedReleases: &model.ReleaseRange{}}
	d.err = catchUp(ctx, s.conn) // the new connection may be to a server that lags
	v = s.readVerdict(d)

	if failure, ok := errors.AsType[*ReadError](d.err); ok && failure.Code == model.CodeNoAuth {
		return unclear, true // another attempt would be denied too
	}
	if d.err != nil || session != s.conn.State().SessionID {
		return unclear, false
	}
	return v, v == applied || !mayArrive
}

// mayStillArrive reports whether ZooKeeper would still accept the write, if the network has only
// delayed it. Resuming a session ends its old connection. A session that kstate has given up lasts
// for its timeout and one more server tick, which is at most half the timeout.
func (s *sentWrite) mayStillArrive() bool {
	return !s.hasSameSession() && time.Since(s.at) < s.session.Timeout*3/2
}

// hasSameSession reports whether the connection still has the session of the write.
func (s *sentWrite) hasSameSession() bool { return s.conn.State().SessionID == s.session.SessionID }

// readVerdict compares the znodes with how they were before the write and would be after it. The
// transaction is atomic, so one untouched znode disproves it. Other clients may write the same data,
// so only all the znodes together prove it.
func (s *sentWrite) readVerdict(d *draft) verdict {
	v := applied
	for i := range s.plan.Writes {
		w := &s.plan.Writes[i]
		if !w.Op.Kind.Writes() || w.Op.Sequential { // ZooKeeper chooses the name of a sequential znode
			continue
		}

		current := d.get(w.Op.Path)
		if s.isUntouched(d, w, current) {
			return notApplied
		}
		if !d.showsWrite(w, current) || s.mayHaveExpired(w) {
			v = unclear
		}
	}
	return v
}

// isUntouched reports whether a znode is still as the plan found it, and has been all along.
func (s *sentWrite) isUntouched(d *draft, w *command.PlannedWrite, current model.Znode) bool {
	if w.Op.Kind == model.OpCreate {
		if !current.Missing {
			return false
		}
		// The controller may have removed a request already. Only the parent shows that, because
		// its Pzxid is the last change to its list of children.
		parent := d.get(znode.ParentPath(current.Path))
		return parent.Stat.Pzxid <= s.zxid
	}

	sameZnode := !current.Missing && current.Stat.Czxid == w.Before.Stat.Czxid
	return sameZnode && (w.Op.Kind == model.OpDelete || current.Stat.Version == w.Op.Version)
}

// mayHaveExpired reports whether w deletes a /controller znode that belongs to a kstate. The same
// outage may have ended that kstate's session, which would have removed the znode too.
func (s *sentWrite) mayHaveExpired(w *command.PlannedWrite) bool {
	owner, _ := znode.DecodeControllerRegistration(w.Op.Path, w.Before.Data)
	return owner.Brokerless && !s.hasSameSession()
}

// showsWrite reports whether a znode that has been touched is as the write left it, or as the
// controller has changed it in response.
func (d *draft) showsWrite(w *command.PlannedWrite, current model.Znode) bool {
	op := &w.Op
	writtenOnce := op.Kind == model.OpCreate || current.Stat.Version == op.Version+1
	isAsWritten := !current.Missing && writtenOnce && bytes.Equal(current.Data, op.Data)
	if op.Kind == model.OpDelete || isAsWritten {
		return true
	}

	// The znode differs from what was written, so look for the controller's response to the write.
	ref := znode.ParsePath(op.Path)
	switch {
	case ref.Kind == znode.DeleteTopicKind: // it has deleted the topic
		return d.get(znode.TopicPath(ref.Topic)).Stat.Czxid != d.plan.effects.topics[ref.Topic]
	case op.Path == znode.ReassignPartitionsPath:
		return d.showsMoves(op)
	case op.Path == znode.PreferredReplicaElectionPath:
		return d.showsElection(op)
	case op.Path == znode.ControllerEpochPath: // the next controller has raised the epoch further
		writtenEpoch, _ := znode.DecodeControllerEpoch(op.Path, op.Data)
		currentEpoch, err := znode.DecodeControllerEpoch(op.Path, current.Data)
		return err == nil && currentEpoch >= writtenEpoch
	case op.Path == znode.TopicPath(ref.Topic): // it has added a missing topic ID
		writtenTopic, _, _ := znode.DecodeTopic(op.Path, op.Data)
		currentTopic, _, _ := znode.DecodeTopic(op.Path, current.Data)
		sameID := writtenTopic.ID.IsZero() || writtenTopic.ID == currentTopic.ID
		return sameID && reflect.DeepEqual(writtenTopic.Partitions, currentTopic.Partitions)
	}
	return false
}

// showsMoves reports whether each partition of a reassignment is on its target, or on its way there.
func (d *draft) showsMoves(request *model.Op) bool {
	moves, _ := znode.DecodeReassignPartitions(request.Path, request.Data)

	// Read the request first, because the controller removes an entry after it has changed the topic.
	requested := d.requestedMoves()
	v := d.surveyPartitions(partitionsOfMoves(moves)).View
	for _, move := range moves {
		isRequested := slices.Equal(requested[move.TopicPartition], move.Replicas)
		isTarget := slices.Equal(v.Assignment(move.TopicPartition).Target(), move.Replicas)
		if !isRequested && !isTarget {
			return false
		}
	}
	return true
}

// showsElection reports whether any partition of an election is led by its preferred replica. None
// of them was before the write.
func (d *draft) showsElection(request *model.Op) bool {
	partitions, _ := znode.DecodePreferredReplicaElection(request.Path, request.Data)
	v := d.surveyPartitions(partitions).View
	return slices.ContainsFunc(partitions, func(tp model.TopicPartition) bool {
		l := v.Leadership(tp)
		replicas := v.Assignment(tp).Replicas
		return l != nil && len(replicas) > 0 && replicas[0] == l.Leader
	})
}
