package lab

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"kstate/internal/lab/broker"
	"kstate/internal/lab/hosted"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/model/znode"
)

// This file creates the lab's simulated brokers, assigns their IDs and reports their state.

func (l *Lab) broker(id int32) (*broker.Broker, error) {
	b := l.brokers.Broker(id)
	if b == nil {
		return nil, fmt.Errorf("there is no broker %d", id)
	}
	return b, nil
}

// addBroker creates a broker but does not start it. It does nothing if the broker exists.
func (l *Lab) addBroker(id int32) error {
	l.mu.Lock()
	isReserved := id == l.reservedID
	if !isReserved {
		l.highestID = max(l.highestID, id)
	}
	l.mu.Unlock()
	if isReserved {
		return fmt.Errorf("id %d is the controller's", id)
	}

	if l.brokers.Broker(id) != nil {
		return nil
	}
	if l.isHosted() && len(l.brokers.IDs()) >= hosted.MaxBrokers {
		return ErrTooManyBrokers
	}

	settings := l.defaultSettings(id)
	if l.opt.Setup != nil {
		l.opt.Setup(id, &settings)
	}
	_, err := l.brokers.Add(id, settings)
	return err
}

// defaultSettings returns a broker's settings before Options.Setup is applied.
func (l *Lab) defaultSettings(id int32) broker.Settings {
	inherited := l.standIns[id]
	return broker.Settings{
		Listener:                  l.listener,
		Aliases:                   inherited.aliases,
		Rack:                      inherited.rack,
		SessionTimeout:            l.SessionTimeout(),
		AwaitOldRegistration:      true,
		CatchUp:                   400 * time.Millisecond,
		CatchUpJitter:             200 * time.Millisecond,
		ReplicaLagTime:            2 * time.Second,
		ControlledShutdownBackoff: time.Second,
		ControllerSocketTimeout:   shutdownTimeout,
	}
}

// shutdownTimeout is how long a broker waits for the response to ControlledShutdown. With Kafka's 30
// seconds, it would retry and then give up while the operator is still reading the controller's steps.
const shutdownTimeout = 10 * time.Minute

// ReserveID reserves and returns an ID for a standalone controller, so that the lab won't assign
// the same ID to a broker. It picks the first unused broker ID, starting at from.
func (l *Lab) ReserveID(from int32) int32 {
	ids := l.brokers.IDs()
	for slices.Contains(ids, from) {
		from++
	}
	l.mu.Lock()
	l.reservedID = from
	l.mu.Unlock()
	return from
}

// nextBrokerID returns the ID after the highest so far, skipping the controller's.
func (l *Lab) nextBrokerID() (int32, error) {
	l.mu.Lock()
	defer l.mu.Unlock()

	next := int64(l.highestID) + 1
	if next == int64(l.reservedID) {
		next++
	}
	if next > math.MaxInt32 {
		return 0, fmt.Errorf("there is not a broker id beyond %d", math.MaxInt32)
	}
	return int32(next), nil
}

// onBrokerEvent forwards a broker's event to Options.OnBrokerEvent. If the broker was killed, it also
// schedules the end of its session.
func (l *Lab) onBrokerEvent(e broker.Event) {
	if l.opt.OnBrokerEvent != nil {
		l.opt.OnBrokerEvent(e)
	}
	if e.Kind == broker.Killed && l.opt.BuryAfter != 0 {
		l.opt.Clock.AfterFunc(l.opt.BuryAfter, func() { l.expireKilledBroker(e.Broker) })
	}
}

// expireKilledBroker ends a broker's session, unless the broker has been started again.
func (l *Lab) expireKilledBroker(id int32) {
	if b := l.brokers.Broker(id); b != nil && b.Status().Up {
		return
	}
	// On a host, the znode may already belong to the next lab's broker.
	if l.closed.Load() {
		return
	}
	l.expireOwner(znode.BrokerIDPath(id))
}

// Brokers returns the status of every broker, including stopped ones, sorted by ID. It combines the
// controller's view v with the simulated brokers' actual state.
func (l *Lab) Brokers(v *model.View) []history.BrokerStatus {
	simulated := l.brokers.Statuses()
	out := make([]history.BrokerStatus, 0, len(simulated)+1)
	for _, b := range simulated {
		out = append(out, l.statusOf(b, history.BrokerStatusOf(v, b.ID)))
	}

	// The controller may know brokers that the lab doesn't simulate.
	for _, b := range v.Brokers() {
		if !slices.ContainsFunc(simulated, func(s broker.Status) bool { return s.ID == b.ID }) {
			out = append(out, history.BrokerStatusOf(v, b.ID))
		}
	}

	slices.SortFunc(out, func(a, b history.BrokerStatus) int { return cmp.Compare(a.ID, b.ID) })
	return out
}

// statusOf combines a simulated broker's actual state b with s, the controller's view of it.
func (l *Lab) statusOf(b broker.Status, s history.BrokerStatus) history.BrokerStatus {
	switch {
	case b.Up && s.State == history.BrokerDead:
		s.State = history.BrokerRunning // running, but the controller has not seen it register, or has lost its role
	case !b.Up && s.State == history.BrokerLive:
		s.State = history.BrokerKilled // still registered: its session has not ended yet
	case !b.Up:
		s.State = history.BrokerDown
	}

	s.Lost = b.Lost
	s.Behavior, s.BrokenBy = behaviorOf(b.ID, b.Behavior)
	s.BrokenBy = append(s.BrokenBy, l.lifecycleCommands(b)...)
	if b.Repaired {
		s.BrokenBy = append(s.BrokenBy, command.RepairLogDirs{Broker: b.ID})
	}
	return s
}

// Disk returns a broker's log directories and their contents, or nil if there is no such broker.
func (l *Lab) Disk(id int32) []frame.LogDir {
	b := l.brokers.Broker(id)
	if b == nil {
		return nil
	}

	var out []frame.LogDir
	for _, d := range b.Dirs() {
		out = append(out, frame.LogDir{Path: d.Path, Failed: d.Failed, Logs: d.Logs, Deleting: d.Deleting})
	}
	return out
}

// lifecycleCommands returns the commands that put b's counterpart in a copy of the lab into the same
// state as b. They are needed because a broker that isn't up may still be registered.
func (l *Lab) lifecycleCommands(b broker.Status) []command.Command {
	if b.Up {
		return nil
	}
	if b.Session == noSession {
		return []command.Command{command.KillBroker{Broker: b.ID}}
	}

	// The broker may have restarted and be waiting for its old registration to expire.
	registration := l.Peek(znode.BrokerIDPath(b.ID))
	if !registration.Missing && registration.Stat.EphemeralOwner != b.Session {
		return []command.Command{command.KillBroker{Broker: b.ID}, command.StartBroker{Broker: b.ID}}
	}
	return nil
}
