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

// WriteError is a write that failed, or may have failed.
type WriteError struct {
	Op      model.Op
	Code    model.Code
	Unknown bool // it may have been applied
	Why     string
}

func (e *WriteError) Error() string {
	return fmt.Sprintf("%s: %s: %s", e.Op.String(), e.Code, e.Why)
}

// verifyTimeout is how long to find out whether a write was applied after its connection
// broke.
const verifyTimeout = 30 * time.Second

// Execute records a plan, then writes it once, in one transaction. If it returns an error,
// nothing was written, unless the error is a *WriteError with Unknown set. The Conn's gate
// is zkwatch.Admin.
func Execute(conn *zkwatch.Conn, p *Plan, log *Audit) error {
	if why := p.Refused(); why != "" || len(p.Writes) == 0 {
		return fmt.Errorf("%s: there is nothing to write: %s", p.What, why)
	}
	session := conn.State().SessionID
	if err := log.Intent(&p.Plan, session); err != nil {
		return fmt.Errorf("nothing was written, because it could not be recorded first: %w", err)
	}
	err := write(conn, p)
	outcome := "written"
	if err != nil {
		outcome = err.Error()
	}
	if failed := log.Outcome(&p.Plan, session, outcome); failed != nil && err == nil {
		err = fmt.Errorf("it was written, but its outcome could not be recorded: %w", failed)
	}
	return err
}

func write(conn *zkwatch.Conn, p *Plan) error {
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
	since := conn.Zxid()
	r, err := conn.DoCopyingACLs(context.Background(), &model.Call{Purpose: p.What, Ops: ops, Atomic: len(ops) > 1}, p.ACLs)
	if refused, ok := errors.AsType[*zkwatch.PathError](err); ok && refused.Code == model.CodeNoAuth {
		return &WriteError{Op: writes[0], Code: refused.Code, Why: whyRefused(conn, writes[0])}
	}
	if err != nil {
		return fmt.Errorf("nothing was written: %w", err)
	}
	if len(r.Ops) != len(ops) {
		return &WriteError{ops[0], r.Code, true, "ZooKeeper gave no result: check the cluster before you try again"}
	}
	at := slices.IndexFunc(r.Ops, func(o model.OpResult) bool {
		return o.Code != model.CodeOK && o.Code != model.CodeRuntimeInconsistency
	})
	if at < 0 {
		if at = slices.IndexFunc(r.Ops, func(o model.OpResult) bool { return o.Code != model.CodeOK }); at < 0 {
			return nil
		}
	}
	e := &WriteError{Op: ops[at], Code: r.Ops[at].Code, Why: whyNot(ops[at].Kind, r.Ops[at].Code)}
	switch e.Code {
	case model.CodeConnectionLoss, model.CodeSessionExpired:
		return verify(conn, p, since, e)
	case model.CodeNoAuth:
		e.Why = whyRefused(conn, e.Op)
	case model.CodeInvalidACL:
		e.Why = whyInvalid(conn)
	}
	return e
}

// whyNot explains a code to the operator.
func whyNot(kind model.OpKind, code model.Code) string {
	const nothing = "; nothing was written"
	switch code {
	case model.CodeNodeExists:
		return "somebody else has created it in the meantime" + nothing
	case model.CodeBadVersion:
		return "somebody else has changed it in the meantime" + nothing + "; try again and check the new plan"
	case model.CodeNoNode:
		if kind == model.OpCreate {
			return "its parent is gone" + nothing
		}
		return "somebody else has deleted it in the meantime" + nothing
	case model.CodeReadOnlyMode:
		return "kstate's write gate refused it" + nothing
	case model.CodeQuotaExceeded:
		return "a ZooKeeper quota is reached" + nothing
	case model.CodeMarshallingError:
		return "it is too large for one transaction" + nothing
	}
	return "check the cluster before you try again"
}

// verify finds out whether a write was applied although no answer came.
func verify(conn *zkwatch.Conn, p *Plan, since int64, e *WriteError) error {
	found := make(chan int, 1)
	go func() { found <- applied(conn, p, since) }()
	e.Unknown, e.Why = true, "the connection broke before the answer came, and ZooKeeper does not respond: it may have been written"
	select {
	case <-time.After(verifyTimeout):
		return e
	case n := <-found:
		switch n {
		case yes:
			return nil
		case no:
			e.Unknown, e.Why = false, "the connection broke before the answer came, but the cluster shows that nothing was written"
		default:
			e.Why = "the connection broke before the answer came, and the cluster does not show whether it was written: check it before you try again"
		}
	}
	return e
}

const (
	unclear = iota
	yes
	no
)

// applied compares the znodes with those before and after the write. since is the newest
// transaction known before it.
func applied(conn *zkwatch.Conn, p *Plan, since int64) int {
	read := func(path string) (model.Znode, bool) {
		z, err := model.ReadZnodes(conn.Do, "verify", path)
		return z[0], err == nil
	}
	all, none := true, true
	for i := range p.Writes {
		w := &p.Writes[i]
		if !w.Op.Kind.Writes() {
			continue
		}
		now, ok := read(w.Op.Path)
		if !ok {
			return unclear
		}
		there := !now.Missing
		after, before := false, there != w.Before.Missing
		switch w.Op.Kind {
		case model.OpCreate:
			after = there && string(now.Data) == string(w.Op.Data)
			if !there { // or the controller has already done it, and removed the request
				parent, ok := read(model.ParentPath(w.Op.Path))
				before = ok && parent.Stat.Pzxid <= since
			}
		case model.OpSet:
			after = there && now.Stat.Version == w.Op.Version+1 && string(now.Data) == string(w.Op.Data)
			before = there && now.Stat.Version == w.Op.Version
		case model.OpDelete:
			after = !there || now.Stat.Czxid != w.Before.Stat.Czxid
			before = !after
		}
		all, none = all && after, none && before
	}
	switch {
	case all:
		return yes
	case none:
		return no
	}
	return unclear
}

// Watcher keeps a survey of that part of the tree that a plan changes.
type Watcher struct {
	mirror *zkwatch.Mirror
	survey *state.Cluster
}

// alwaysWatched is what every survey needs: it takes a znode that it never got for one that is missing.
var alwaysWatched = []string{model.ControllerPath, model.ControllerEpochPath, model.BrokerIDsPath, model.DeleteTopicsPath}

// Watch begins to watch. Call it before Execute, so that nothing is missed. The Conn must
// have no other mirror.
func Watch(conn *zkwatch.Conn, p *Plan) (*Watcher, error) {
	m, err := conn.Mirror(zkwatch.MirrorOptions{Paths: slices.Concat(alwaysWatched, p.Watch)})
	if err != nil {
		return nil, err
	}
	return &Watcher{mirror: m, survey: state.NewCluster(state.DefaultConfig())}, nil
}

// Close stops watching.
func (w *Watcher) Close() { w.mirror.Close() }

// lookPeriod is how often a follower looks if nothing has changed.
const lookPeriod = 100 * time.Millisecond

// Follow reports each progress until there is a result or stop is closed. It returns the
// last one.
func (w *Watcher) Follow(f Follower, stop <-chan struct{}, tell func(Progress)) (Progress, error) {
	tick := time.NewTicker(lookPeriod)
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
		now := f.Look(w.survey, time.Now())
		if now.State != last.State || now.Text != last.Text {
			tell(now)
		}
		if last = now; last.Result != Open {
			return last, nil
		}
	}
}
