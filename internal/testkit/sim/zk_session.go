package sim

import (
	"time"

	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// A session simulates a controller's ZooKeeper session: the client, the server's side and the
// connection between them. Requests, responses and watch events are delivered in order, and a watch
// event always arrives before any response that reflects the change.
//
// A message in transit is a scheduled action, which can't be cancelled. So each message remembers
// the number of the connection on which it was sent, and is ignored if that connection has broken.
type session struct {
	s     *Sim
	owner *controller
	id    int64
	state sessionState

	connection int // increases each time the connection breaks

	// When the latest message in each direction arrives. No later message may overtake it.
	lastServerArrival time.Duration
	lastClientArrival time.Duration

	events []model.Input // watch events that the client has not received yet
	calls  []*zkCall     // calls that have not finished
}

// A session alternates between sessionConnected and sessionDisconnected until it expires. The client
// learns of the expiry when it next reconnects.
type sessionState int

const (
	sessionConnected      sessionState = iota
	sessionDisconnected                // the session is still valid
	sessionExpired                     // the server has ended it, but the client doesn't know yet
	sessionExpiryReported              // the client knows, too
)

// noTimeout keeps the store from expiring a session, because the simulation decides when it ends.
const noTimeout = 0

func (s *Sim) openSession(owner *controller) *session {
	id, _ := s.store.CreateSession(noTimeout)
	return &session{s: s, owner: owner, id: id, state: sessionConnected}
}

func (z *session) connected() bool { return z.state == sessionConnected }

// submit starts a call. It passes the result to onDone once all responses have arrived or the
// session is known to have expired. If the client is disconnected, the call waits for reconnect.
func (z *session) submit(call *model.Call, onDone func(*zkCall, model.Result)) {
	c := newZKCall(z, call, onDone)
	z.calls = append(z.calls, c)

	switch z.state {
	case sessionConnected:
		c.send()
	case sessionExpiryReported:
		z.s.after(time.Microsecond, func() { z.owner.deliver(c.failExpired) })
	}
}

// Notify receives watch events from the store. It implements server.Watcher.
func (z *session) Notify(e server.Event) {
	if e.Path == znode.ControllerPath && e.Type == model.NodeDeleted {
		z.s.monitor.notifiedZxid = e.Zxid
	}

	z.events = append(z.events, &model.WatchFired{Path: e.Path, Kind: e.Type})
	if z.connected() {
		z.sendEvent()
	}
}

// sendEvent schedules the delivery of one watch event. The event stays in z.events until it
// arrives, so that it survives a broken connection.
func (z *session) sendEvent() {
	z.transmit(z.nextClientArrival(), func() {
		if len(z.events) == 0 {
			return
		}
		event := z.events[0]
		z.events = z.events[1:]
		z.owner.deliver(func() { z.owner.input(event) })
	})
}

// transmit calls onArrival at the given time, unless the connection has broken by then.
func (z *session) transmit(arrival time.Duration, onArrival func()) {
	sentOn := z.connection
	z.s.at(arrival, func() {
		if z.connection == sentOn {
			onArrival()
		}
	})
}

// nextClientArrival reserves and returns the arrival time of a message that the server sends now.
func (z *session) nextClientArrival() time.Duration {
	z.lastClientArrival = max(z.lastClientArrival, z.s.now+z.s.latency())
	return z.lastClientArrival
}

// interrupt breaks the connection for the given duration. If that is longer than the session
// timeout, the server ends the session.
func (z *session) interrupt(duration time.Duration) {
	if !z.connected() {
		return
	}
	z.disconnect()
	z.s.tracef("controller %d: connection to ZooKeeper lost", z.owner.id)

	// If the connection breaks again in the meantime, these two timers no longer apply.
	connection := z.connection
	z.s.after(duration, func() {
		z.owner.deliver(func() {
			if z.connection == connection {
				z.reconnect()
			}
		})
	})
	z.s.after(z.s.plan.sessionTimeout, func() {
		if z.connection == connection && !z.connected() {
			z.expire()
		}
	})
}

// disconnect breaks the connection, which loses all messages in transit.
func (z *session) disconnect() {
	if z.connected() {
		z.state = sessionDisconnected
	}
	z.connection++
	for _, c := range z.calls {
		c.onDisconnect()
	}
}

// reconnect connects the client again, or tells it that its session has expired.
func (z *session) reconnect() {
	switch z.state {
	case sessionDisconnected:
		z.state = sessionConnected
		for range z.events {
			z.sendEvent()
		}
		for _, c := range z.calls {
			c.send()
		}
	case sessionExpired:
		z.state = sessionExpiryReported
		z.owner.onSessionExpired(z)
	}
}

// expire ends the session on the server, unless it has ended already.
func (z *session) expire() {
	if z.state == sessionExpired || z.state == sessionExpiryReported {
		return
	}
	wasConnected := z.connected()
	z.state = sessionExpired

	z.s.tracef("controller %d: session 0x%x expires", z.owner.id, z.id)
	z.s.store.Unwatch(z)
	z.s.store.Expire(z.id)
	z.events = nil

	if wasConnected {
		z.disconnect()
		z.s.after(z.s.latency(), func() { z.owner.deliver(z.reconnect) })
	}
}

// abandon is called when the controller's process has died. The server notices after expiryDelay.
func (z *session) abandon(expiryDelay time.Duration) {
	z.disconnect()
	z.calls = nil
	z.s.after(expiryDelay, z.expire)
}
