package observe

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"kstate/model"
	"kstate/zkwatch"
)

// A connectionWatch tracks whether an Observer's copy of the znodes is complete and up to date, and
// notifies the operator when that changes. The zero value is the state before the initial read.
// Times are in Unix milliseconds.
type connectionWatch struct {
	loaded    bool    // all znodes have been read once
	outage    *outage // nil unless changes are being missed
	heardAt   int64   // when the last data came that left the copy current
	anonymous bool    // the operator was told that the connection is not authenticated
}

// An outage is the period from losing the ZooKeeper connection until the missed changes have been read.
type outage struct {
	since       int64            // when the last data came before it
	missed      []zkwatch.Change // that have been read so far
	loginFailed bool             // the operator was told that kstate cannot log in again
}

func (w *connectionWatch) isLoaded() bool { return w.loaded }

func (w *connectionWatch) isLost() bool { return w.outage != nil }

func (w *connectionWatch) isCurrent() bool { return w.loaded && w.outage == nil }

// noteLost records and reports the start of an outage. The error gives the cause and may be nil.
func (w *connectionWatch) noteLost(out *reporter, now int64, why error) {
	w.outage = &outage{since: cmp.Or(w.heardAt, now)}
	w.outage.report(out, now, why)
}

func (g *outage) report(out *reporter, now int64, why error) {
	reason := ""
	if why != nil {
		reason = why.Error()
	}
	shown := cmp.Or(reason, "the connection to ZooKeeper is lost")
	if login, ok := errors.AsType[*zkwatch.LoginError](why); ok {
		// Omit the names of the server and the user, so that the cause fits on the line.
		shown = fmt.Sprintf("cannot authenticate: %v", login.Unwrap())
	}
	out.notify(model.Error, "kstate is missing changes: "+shown)
	out.emit(Event{Type: ConnectionEvent, At: now, Since: g.since, What: "lost", Reason: reason})
}

// noteSynced records that all znodes have been read, either at startup or after an outage.
func (w *connectionWatch) noteSynced(out *reporter, now int64) {
	if w.outage != nil {
		lasted := time.Duration(now-w.outage.since) * time.Millisecond
		out.notify(model.Info, fmt.Sprintf("the dashboard is up to date again after %v", lasted.Round(100*time.Millisecond)))
	}
	w.loaded = true
	w.outage = nil
	out.emit(Event{Type: ConnectionEvent, At: now, What: "synced"})
}

// checkLogin notifies the operator when the ZooKeeper connection loses or regains its
// authentication. It also reports any login failure that prevents reconnecting, because such an
// outage won't end by itself.
func (w *connectionWatch) checkLogin(out *reporter, conn *zkwatch.Conn) {
	state := conn.State()
	if w.outage != nil && !w.outage.loginFailed && state.Phase == zkwatch.AuthFailed {
		w.outage.loginFailed = true
		w.outage.report(out, time.Now().UnixMilli(), state.Err)
	}
	why := state.Anonymous
	switch {
	case why != nil && !w.anonymous:
		out.notify(model.Warn, model.Printable(why.Error()))
	case why == nil && w.anonymous:
		out.notify(model.Info, "authenticated to ZooKeeper")
	}
	w.anonymous = why != nil
}

// status returns the connection status for the dashboard. After a reconnect, it still shows the connection as
// lost until the missed changes have been read, because the display is stale until then.
func (w *connectionWatch) status(conn *zkwatch.Conn) model.Connection {
	state := conn.State()
	connected := state.Phase == zkwatch.Connected
	if connected && w.outage == nil {
		w.heardAt = conn.Heard()
	}
	// A computer that has slept notices only some time later that its connection is gone.
	silent := connected && time.Since(time.UnixMilli(conn.Heard())) > state.Timeout
	isCurrent := connected && !silent && w.outage == nil
	c := model.Connection{Connected: isCurrent, Since: state.Since.UnixMilli(), Heard: conn.Heard(), Text: state.Phase.String()}
	c.Ensemble = conn.Ensemble()
	if state.Err != nil && !connected {
		c.Text += ": " + state.Err.Error()
	}
	if isCurrent {
		return c
	}
	c.Since = cmp.Or(w.heardAt, c.Since)
	if silent {
		c.Text = "no response from ZooKeeper since then"
	} else if connected {
		c.Text = "reconnected; catching up"
	}
	return c
}
