package observe

import (
	"time"

	"kstate/model"
	"kstate/zkwatch"
)

// lost says since when changes are missed.
type lost struct {
	since       int64 // ms since 1970
	loginFailed bool  // the operator was told that kstate cannot log in again
}

// tellLost says why changes are missed. why may be nil.
func (o *Observer) tellLost(now int64, why error) {
	reason := ""
	if why != nil {
		reason = why.Error()
	}
	o.notice(model.Error, "kstate is missing changes: "+reason)
	o.tell(Event{Type: ConnectionEvent, At: now, What: "lost", Reason: reason})
}

// checkLogin tells when the connection goes on without its login, and when it has that again. It also
// tells when the login keeps a lost connection from coming back, because waiting will not cure that.
func (o *Observer) checkLogin() {
	state := o.opt.Conn.State()
	if o.lost != nil && !o.lost.loginFailed && state.Phase == zkwatch.AuthFailed {
		o.lost.loginFailed = true
		o.tellLost(time.Now().UnixMilli(), state.Err)
	}
	why := state.Anonymous
	switch {
	case why != nil && !o.anonymous:
		o.notice(model.Warn, model.Printable(why.Error()))
	case why == nil && o.anonymous:
		o.notice(model.Info, "authenticated to ZooKeeper")
	}
	o.anonymous = why != nil
}

// connection counts as lost until the missed changes have been read: until then, the
// screen is old.
func (o *Observer) connection() model.Connection {
	state := o.opt.Conn.State()
	c := model.Connection{Connected: state.Phase == zkwatch.Connected && o.lost == nil, Since: state.Since.UnixMilli(), Heard: o.opt.Conn.Heard(), Text: state.Phase.String()}
	c.Ensemble = o.opt.Conn.Ensemble()
	if state.Err != nil && state.Phase != zkwatch.Connected {
		c.Text += ": " + state.Err.Error()
	}
	if o.lost == nil {
		return c
	}
	c.Since = o.lost.since
	if state.Phase == zkwatch.Connected {
		c.Text = "connected again, reading what was missed"
	}
	return c
}
