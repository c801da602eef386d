package admin

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"math"
	"reflect"
	"slices"
	"time"

	"kstate/internal/util/progress"
	"kstate/model"
	"kstate/zkwatch"
)

// A verdict says whether ZooKeeper applied a write. It is needed when the write's response was lost.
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

// verify finds out whether the write was applied, although its response was lost. It returns nil if so, or else e
// with the reason. It waits for the connection as Execute says, and never writes.
func (s *sentWrite) verify(ctx context.Context, timeout time.Duration, e *WriteError) error {
	ctx, cancel := context.WithTimeout(ctx, cmp.Or(timeout, math.MaxInt64))
	defer cancel()
	defer progress.Begin(ctx, "the response was lost; reconnecting to see what was written", progress.Nothing).End()
	const lost = "the connection broke before the response arrived, "
	e.Unknown = true
	e.Why = lost + "and kstate could not reread the cluster, so it can't tell whether the change was written"
	found := make(chan verdict, 1)
	go s.awaitVerdict(ctx, found) // a read cannot be cancelled
	select {
	case <-ctx.Done():
	case v, ok := <-found:
		switch {
		case v == applied:
			return nil
		case v == notApplied:
			e.Unknown = false
			e.Why = lost + "but the cluster shows that " + s.plan.notWritten()
		case ok:
			e.Why = lost + "and the cluster does not show whether the change was written"
		}
	}
	return e
}

// awaitVerdict reads the cluster until that succeeds, in a new session if need be. It closes found at the end.
func (s *sentWrite) awaitVerdict(ctx context.Context, found chan<- verdict) {
	defer close(found)
	for ; ctx.Err() == nil && s.conn.State().Phase != zkwatch.Closed; time.Sleep(pollInterval) {
		mayArrive := s.mayStillArrive()
		session := s.conn.State().SessionID
		d := &draft{planner: &Planner{Source: s.conn}, plan: s.plan, cachedRelease: &model.Release{}}
		d.err = catchUp(ctx, s.conn) // the new connection may be to a server that lags
		v := s.readVerdict(d)
		failure, _ := errors.AsType[*ReadError](d.err)
		switch {
		case failure != nil && failure.Code == model.CodeNoAuth:
			found <- unclear
			return
		case d.err != nil, session != s.conn.State().SessionID:
		case v == applied, !mayArrive:
			found <- v
			return
		}
	}
}

// mayStillArrive reports whether ZooKeeper would still accept the write, if the network has only delayed it. Resuming
// a session ends its old connection. A session that kstate has given up lasts for its timeout and one more tick,
// which is at most half as long.
func (s *sentWrite) mayStillArrive() bool {
	return !s.resumed() && time.Since(s.at) < s.session.Timeout*3/2
}

// resumed reports whether the connection still has the session of the write.
func (s *sentWrite) resumed() bool { return s.conn.State().SessionID == s.session.SessionID }

// mayHaveExpired reports whether w deletes the /controller of a kstate, whose session the same outage may have ended.
func (s *sentWrite) mayHaveExpired(w *model.PlannedWrite) bool {
	owner, _ := model.DecodeControllerRegistration(w.Op.Path, w.Before.Data)
	return owner.Outsider && !s.resumed()
}

// readVerdict compares the znodes with those before and after the write. The transaction is atomic, so one untouched
// znode disproves it. Other clients may write the same, so only all znodes together prove it.
func (s *sentWrite) readVerdict(d *draft) verdict {
	v := applied
	for i := range s.plan.Writes {
		w := &s.plan.Writes[i]
		if !w.Op.Kind.Writes() {
			continue
		}
		now := d.get(w.Op.Path)
		switch {
		case s.isUntouched(d, w, now):
			return notApplied
		case !d.showsWrite(w, now), s.mayHaveExpired(w):
			v = unclear
		}
	}
	return v
}

// isUntouched reports whether a znode has been as the plan found it ever since.
func (s *sentWrite) isUntouched(d *draft, w *model.PlannedWrite, now model.Znode) bool {
	if w.Op.Kind == model.OpCreate { // only the parent shows whether the controller has removed a request meanwhile
		return now.Missing && d.get(model.ParentPath(now.Path)).Stat.Pzxid <= s.zxid
	}
	sameZnode := !now.Missing && now.Stat.Czxid == w.Before.Stat.Czxid
	return sameZnode && (w.Op.Kind == model.OpDelete || now.Stat.Version == w.Op.Version)
}

// showsWrite reports whether a znode that has been touched is as the write left it, or as the controller has
// changed it in response.
func (d *draft) showsWrite(w *model.PlannedWrite, now model.Znode) bool {
	op := &w.Op
	writtenOnce := op.Kind == model.OpCreate || now.Stat.Version == op.Version+1
	if op.Kind == model.OpDelete || (!now.Missing && writtenOnce && bytes.Equal(now.Data, op.Data)) {
		return true
	}
	switch ref := model.ParsePath(op.Path); {
	case ref.Kind == model.DeleteTopicZnode:
		return d.get(model.TopicPath(ref.Topic)).Stat.Czxid != d.plan.effects.topics[ref.Topic]
	case op.Path == model.ReassignPartitionsPath:
		return d.showsMoves(op)
	case op.Path == model.PreferredReplicaElectionPath:
		return d.showsElection(op)
	case op.Path == model.ControllerEpochPath: // the next controller raises it
		ours, _ := model.DecodeControllerEpoch(op.Path, op.Data)
		current, err := model.DecodeControllerEpoch(op.Path, now.Data)
		return err == nil && current >= ours
	case op.Path == model.TopicPath(ref.Topic): // the controller adds a missing id
		ours, _, _ := model.DecodeTopic(op.Path, op.Data)
		current, _, _ := model.DecodeTopic(op.Path, now.Data)
		sameTopic := ours.ID.IsZero() || ours.ID == current.ID
		return sameTopic && reflect.DeepEqual(ours.Partitions, current.Partitions)
	}
	return false
}

// showsMoves reports whether each partition of a reassignment is on its target, or on its way there.
func (d *draft) showsMoves(request *model.Op) bool {
	moves, _ := model.DecodeReassignPartitions(request.Path, request.Data)
	requested := d.requestedMoves() // read first: the controller removes an entry after it has changed the topic
	v := d.surveyOf(partitionsMoved(moves)).View
	return !slices.ContainsFunc(moves, func(m model.PartitionReassignment) bool {
		return !slices.Equal(requested[m.TopicPartition], m.Replicas) && !slices.Equal(v.Assignment(m.TopicPartition).Target(), m.Replicas)
	})
}

// showsElection reports whether a partition of an election has its preferred leader. None had it before.
func (d *draft) showsElection(request *model.Op) bool {
	list, _ := model.DecodePreferredReplicaElection(request.Path, request.Data)
	v := d.surveyOf(list).View
	return slices.ContainsFunc(list, func(tp model.TopicPartition) bool {
		l := v.Leadership(tp)
		return l != nil && slices.Index(v.Assignment(tp).Replicas, l.Leader) == 0
	})
}
