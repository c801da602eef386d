package admin

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/zkwatch"
)

// A WriteError describes a ZooKeeper write that failed or whose outcome is unknown.
type WriteError struct {
	Op      model.Op
	Code    model.Code
	Unknown bool // the write may have been applied
	Why     string
}

func (e *WriteError) Error() string {
	return fmt.Sprintf("%s: %s: %s", e.Op.String(), e.Code, e.Why)
}

var errUnrecorded = errors.New("it was written, but its outcome could not be recorded")

// mayHaveWritten takes an error of Execute, or nil.
func mayHaveWritten(err error) bool {
	failure, hasFailed := errors.AsType[*WriteError](err)
	return err == nil || errors.Is(err, errUnrecorded) || (hasFailed && failure.Unknown)
}

// Execute records p in the audit log and then sends its writes once, as a single transaction. The
// gate of conn must be zkwatch.Admin. An error means that nothing was written, unless
// mayHaveWritten reports otherwise.
//
// If the response is lost, Execute reads the znodes to determine the outcome. It waits for a
// reconnection until ctx is done or timeout expires. A zero timeout means no limit.
func Execute(ctx context.Context, conn *zkwatch.Conn, p *Plan, log *Audit, timeout time.Duration) error {
	if why := p.Refused(); why != "" || len(p.Writes) == 0 {
		return fmt.Errorf("%s: there is nothing to write: %s", p.What, why)
	}
	session := conn.State().SessionID
	if err := log.Intent(&p.Plan, session); err != nil {
		return fmt.Errorf("%s, because it could not be recorded first: %w", p.notWritten(), err)
	}
	err := write(ctx, conn, p, timeout)
	outcome := "written"
	if err != nil {
		outcome = err.Error()
	}
	if failed := log.Outcome(&p.Plan, session, outcome); failed != nil && err == nil {
		err = fmt.Errorf("%w: %w", errUnrecorded, failed)
	}
	return err
}

func write(ctx context.Context, conn *zkwatch.Conn, p *Plan, timeout time.Duration) error {
	var ops, writes []model.Op
	for i := range p.Writes {
		ops = append(ops, p.Writes[i].Op)
		if p.Writes[i].Op.Kind.Writes() {
			writes = append(writes, p.Writes[i].Op)
		}
	}
	if err := conn.Gate().Permit(writes...); err != nil {
		return err
	}
	sent := &sentWrite{conn: conn, plan: p, at: time.Now(), session: conn.State(), zxid: conn.Zxid()}
	r, err := conn.DoCopyingACLs(context.Background(), &model.Call{Purpose: p.What, Ops: ops, Atomic: len(ops) > 1}, p.ACLs)
	if refused, ok := errors.AsType[*zkwatch.PathError](err); ok && refused.Code == model.CodeNoAuth {
		return &WriteError{Op: writes[0], Code: refused.Code, Why: p.explainNoAuth(conn, writes[0])}
	}
	if err != nil {
		return fmt.Errorf("%s: %w", p.notWritten(), err)
	}
	if len(r.Ops) != len(ops) {
		return &WriteError{ops[0], r.Code, true, "ZooKeeper returned no result; check the cluster before you try again"}
	}
	at := slices.IndexFunc(r.Ops, func(o model.OpResult) bool {
		return o.Code != model.CodeOK && o.Code != model.CodeRuntimeInconsistency
	})
	if at < 0 {
		if at = slices.IndexFunc(r.Ops, func(o model.OpResult) bool { return o.Code != model.CodeOK }); at < 0 {
			return nil
		}
	}
	e := &WriteError{Op: ops[at], Code: r.Ops[at].Code, Why: p.explainCode(ops[at].Kind, r.Ops[at].Code)}
	switch e.Code {
	case model.CodeConnectionLoss, model.CodeSessionExpired:
		e.Op = writes[0] // the first operation may be a check, which has not failed
		return sent.verify(ctx, timeout, e)
	case model.CodeNoAuth:
		e.Why = p.explainNoAuth(conn, e.Op)
	case model.CodeInvalidACL:
		e.Why = p.explainInvalidACL(conn)
	}
	return e
}

// notWritten tells the operator what is in the cluster after the plan has certainly failed.
func (p *Plan) notWritten() string {
	if p.laterStep {
		return "this step was not written, but the earlier ones were"
	}
	return "nothing was written"
}

// explainCode explains a code to the operator.
func (p *Plan) explainCode(kind model.OpKind, code model.Code) string {
	nothing := "; " + p.notWritten()
	switch code {
	case model.CodeNodeExists:
		return "someone else created it in the meantime" + nothing
	case model.CodeBadVersion:
		return "someone else changed it in the meantime" + nothing + "; try again and check the new plan"
	case model.CodeNoNode:
		if kind == model.OpCreate {
			return "its parent is gone" + nothing
		}
		return "someone else deleted it in the meantime" + nothing
	case model.CodeReadOnlyMode:
		return "kstate's write gate refused it" + nothing
	case model.CodeQuotaExceeded:
		return "a ZooKeeper quota was reached" + nothing
	case model.CodeMarshallingError:
		return "it is too large for one transaction" + nothing
	}
	return "check the cluster before you try again"
}

// A Watcher maintains an up-to-date view of the znodes that a plan changes.
type Watcher struct {
	mirror *zkwatch.Mirror
	survey *state.Cluster
}

// alwaysWatched is what every survey needs: it takes a znode that it never got for one that is missing.
var alwaysWatched = []string{model.ControllerPath, model.ControllerEpochPath, model.BrokerIDsPath, model.DeleteTopicsPath}

// Watch starts watching the znodes that p affects. No other mirror may be open on conn.
func Watch(conn *zkwatch.Conn, p *Plan) (*Watcher, error) {
	m, err := conn.Mirror(zkwatch.MirrorOptions{Paths: slices.Concat(alwaysWatched, p.Watch)})
	if err != nil {
		return nil, err
	}
	return &Watcher{mirror: m, survey: state.NewCluster(state.DefaultConfig())}, nil
}

// Close stops watching.
func (w *Watcher) Close() { w.mirror.Close() }

// pollInterval is how often a Follower is polled when no znode has changed.
const pollInterval = 100 * time.Millisecond

// Follow polls f until the change has a result or stop is closed, calling tell whenever the
// progress changes. It returns the latest progress.
func (w *Watcher) Follow(f Follower, stop <-chan struct{}, tell func(Progress)) (Progress, error) {
	tick := time.NewTicker(pollInterval)
	defer tick.Stop()
	last := Progress{State: "written", Text: "no effect yet"}
	synced := false
	for {
		select {
		case <-stop:
			return last, nil
		case changes, open := <-w.mirror.Changes():
			if !open {
				return last, w.mirror.Err()
			}
			for i := range changes {
				if changes[i].Mark != zkwatch.NoMark {
					synced = changes[i].Mark == zkwatch.Synced
					continue
				}
				w.survey.Apply(changes[i].Znode())
			}
		case <-tick.C:
		}
		if !synced {
			continue
		}
		now := f.Poll(w.survey, time.Now())
		if now.State != last.State || now.Text != last.Text {
			tell(now)
		}
		if last = now; last.Result != Open {
			return last, nil
		}
	}
}
