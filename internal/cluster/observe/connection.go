package observe

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/frame"
	"kstate/zkwatch"
)

// A connectionWatch tracks whether an Observer's copy of the znodes is complete and up to date, and
// notifies the operator when that changes. The copy becomes current when the initial read ends. It is
// out of date from the loss of the connection until the missed changes have been read. The zero value
// is the state before the initial read. Times are in Unix milliseconds.
type connectionWatch struct {
	loaded            bool    // the initial read has ended
	outage            *outage // nil unless changes are being missed
	heardAt           int64   // when ZooKeeper last responded; not updated during an outage
	anonymousReported bool    // the operator was told that the connection is not authenticated
}

// An outage is the period from losing the ZooKeeper connection until the missed changes have been read.
type outage struct {
	since                int64            // when ZooKeeper was last heard from before the outage
	missed               []zkwatch.Change // the missed changes that have been read so far
	loginFailureReported bool             // the operator was told that kstate cannot log in again
}

func (w *connectionWatch) isLoaded() bool { return w.loaded }

func (w *connectionWatch) isLost() bool { return w.outage != nil }

func (w *connectionWatch) isCurrent() bool { return w.loaded && w.outage == nil }

// noteLost records and reports the start of an outage. The error gives the cause and may be nil.
func (w *connectionWatch) noteLost(out *reporter, now int64, why error) {
	w.outage = &outage{since: cmp.Or(w.heardAt, now)}
	w.outage.report(out, now, why)
}

// report announces the outage with a notice and an event. The error gives the cause and may be nil.
func (o *outage) report(out *reporter, now int64, why error) {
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
	out.emit(Event{Type: ConnectionEvent, At: now, Since: o.since, What: "lost", Reason: reason})
}

// noteSynced records that all znodes have been read, either at startup or after an outage.
func (w *connectionWatch) noteSynced(out *reporter, now int64) {
	if w.isLost() {
		lasted := time.Duration(now-w.outage.since) * time.Millisecond
		lasted = lasted.Round(100 * time.Millisecond)
		out.notify(model.Info, fmt.Sprintf("the dashboard is up to date again after %v", lasted))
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
	if w.isLost() && state.Phase == zkwatch.AuthFailed && !w.outage.loginFailureReported {
		w.outage.loginFailureReported = true
		w.outage.report(out, time.Now().UnixMilli(), state.Err)
	}

	isAnonymous := state.Anonymous != nil
	switch {
	case isAnonymous && !w.anonymousReported:
		out.notify(model.Warn, text.Printable(state.Anonymous.Error()))
	case !isAnonymous && w.anonymousReported:
		out.notify(model.Info, "authenticated to ZooKeeper")
	}
	w.anonymousReported = isAnonymous
}

// refresh updates w.heardAt and returns the connection's status for the dashboard. After a reconnect,
// the status still shows the connection as lost until the missed changes have been read, because the
// display is stale until then.
func (w *connectionWatch) refresh(conn *zkwatch.Conn) frame.Connection {
	state := conn.State()
	connected := state.Phase == zkwatch.Connected
	if connected && !w.isLost() {
		w.heardAt = conn.Heard()
	}

	// A computer that has slept notices only some time later that its connection is gone.
	silent := connected && time.Since(time.UnixMilli(conn.Heard())) > state.Timeout

	status := frame.Connection{
		Connected: connected && !silent && !w.isLost(),
		Since:     state.Since.UnixMilli(),
		Heard:     conn.Heard(),
		Text:      state.Phase.String(),
		Ensemble:  conn.Ensemble(),
	}
	if status.Connected {
		return status
	}

	// Say since when the display has been stale, and why.
	status.Since = cmp.Or(w.heardAt, status.Since)
	switch {
	case silent:
		status.Text = "no response from ZooKeeper since then"
	case connected:
		status.Text = "reconnected; catching up"
	case state.Err != nil:
		status.Text += ": " + state.Err.Error()
	}
	return status
}
