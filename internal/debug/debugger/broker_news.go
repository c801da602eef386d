package debugger

import (
	"maps"
	"math"
	"slices"
	"time"

	"kstate/model"
)

// This file finds out which brokers have come or gone while the controller was held. The controller itself learns of
// that only from a BrokerChange event, which waits behind the held step. Its watches say that something has changed,
// but not what, and they fire only once. So the session reads the registrations itself.

// brokerPollPeriod is how often they are read during a hold.
const brokerPollPeriod = 200 * time.Millisecond

// brokerNews is what ZooKeeper shows of the brokers, from the first change during a hold until the controller has
// handled the last. The zero value says that there is no such change.
type brokerNews struct {
	pending    bool
	registered map[int32]int64 // broker epochs by id; nil until they have been read. Replaced, never changed
	revision   int             // counts the changes of registered

	wanted, have int // number the demands for a fresh read, and the newest that was met
	reading      bool
	readAt       time.Time
}

// isFresh reports whether registered was read after the last call of expire.
func (n *brokerNews) isFresh() bool { return n.registered != nil && n.have == n.wanted }

// expire makes the next step wait for another read.
func (n *brokerNews) expire() { n.wanted++ }

// clear forgets the change. A read that is under way is ignored.
func (n *brokerNews) clear() {
	*n = brokerNews{revision: n.revision + 1, wanted: n.wanted + 1, reading: n.reading}
}

// correct gives brokers the state that ZooKeeper shows, in place of the one that the controller remembers.
func (n *brokerNews) correct(brokers []model.BrokerStatus) {
	if n.registered == nil {
		return
	}
	for i := range brokers {
		b := &brokers[i]
		epoch, registered := n.registered[b.ID]
		switch {
		case registered && (b.State == model.BrokerDead || b.State == model.BrokerRunning):
			b.State = model.BrokerLive
		case !registered && (b.State == model.BrokerLive || b.State == model.BrokerShuttingDown):
			b.State = model.BrokerDead
		case !registered && b.State == model.BrokerKilled:
			b.State = model.BrokerDown
		}
		b.Epoch = epoch
	}
}

// isRegistered goes by the news if there are any, and otherwise by the controller's memory.
func (s *Session) isRegistered(broker int32) bool {
	if s.news.registered == nil {
		return s.opt.Engine.View().IsLiveOrShuttingDown(broker)
	}
	_, registered := s.news.registered[broker]
	return registered
}

// noteBrokerWatch looks for a change of the brokers in an input.
func (s *Session) noteBrokerWatch(in model.Input) {
	fired, ok := in.(*model.WatchFired)
	if !ok || !s.holds() && !s.news.pending {
		return
	}
	died := fired.Kind == model.NodeDeleted && model.ParsePath(fired.Path).Kind == model.BrokerZnode
	if died || fired.Path == model.BrokerIDsPath {
		s.news.pending = true
		s.news.expire()
	}
}

// noteBrokerStep follows what the controller itself learns of the brokers, from a step that has been taken.
func (s *Session) noteBrokerStep(step model.Step) {
	switch step := step.(type) {
	case *model.Link:
		s.linked[step.Broker.ID] = step.Up
	case *model.Call:
		if s.news.pending && step.Ops[0].Path == model.BrokerIDsPath { // it may know more than the last read
			s.news.expire()
		}
	case *model.End:
		_, handled := step.Event.Event.(*model.BrokerChange)
		if s.news.pending && (handled && !s.awaitsBrokerChange() || step.Event.Event.State() == model.StateControllerChange) {
			s.news.clear()
			s.news.pending = s.opt.Engine.IsActive() && s.awaitsBrokerChange()
		}
	}
}

// awaitsBrokerChange reports whether the current event or a queued one is a BrokerChange.
func (s *Session) awaitsBrokerChange() bool { return slices.ContainsFunc(s.events(), isBrokerChange) }

func isBrokerChange(q model.QueuedEvent) bool {
	_, ok := q.Event.(*model.BrokerChange)
	return ok
}

// events returns the current event, if there is one, and then the queued ones.
func (s *Session) events() []model.QueuedEvent {
	events, _ := s.opt.Engine.Queue(math.MaxInt)
	if current := s.opt.Engine.Current(); current != nil {
		events = slices.Insert(events, 0, *current)
	}
	return events
}

// followBrokers keeps the news up to date. It returns when it must be called again, or 0.
func (s *Session) followBrokers() time.Duration {
	n, held := &s.news, s.holds()
	if held && !n.pending && s.awaitsBrokerChange() { // it was there before the hold
		n.pending = true
	}
	if !n.pending || n.reading || !s.hasEngine() {
		return 0
	}
	if n.have == n.wanted && !n.readAt.IsZero() {
		if !held && n.isFresh() {
			return 0
		}
		if wait := brokerPollPeriod - time.Since(n.readAt); wait > 0 {
			return wait
		}
	}
	s.readBrokers()
	return 0
}

// readBrokers reads the registrations in the background. If that fails, they stay unknown until it succeeds.
func (s *Session) readBrokers() {
	n, env, demand := &s.news, s.opt.Env, s.news.wanted
	n.reading = true
	var registered map[int32]int64
	s.inBackground(func() { registered = registrations(env) }, func() {
		n.reading = false
		if demand != n.wanted {
			return
		}
		if !maps.Equal(registered, n.registered) {
			n.revision++
		}
		n.registered, n.have, n.readAt = registered, demand, time.Now()
	})
}

// registrations returns the epoch of each registered broker, or nil if ZooKeeper does not tell. It sets no watch.
func registrations(env Environment) map[int32]int64 {
	const purpose = "look"
	listed := env.Perform(&model.Call{Purpose: purpose, Ops: []model.Op{{Kind: model.OpChildren, Path: model.BrokerIDsPath}}})
	if listed.Failure() != "" {
		return nil
	}
	var ids []int32
	var ops []model.Op
	for _, name := range listed.Ops[0].Children {
		if id, ok := model.ParseID(name); ok {
			ids = append(ids, id)
			ops = append(ops, model.Op{Kind: model.OpExists, Path: model.BrokerIDPath(id)})
		}
	}
	epochs := map[int32]int64{}
	if len(ops) == 0 {
		return epochs
	}
	read := env.Perform(&model.Call{Purpose: purpose, Ops: ops})
	if len(read.Ops) != len(ops) {
		return nil
	}
	for i, r := range read.Ops {
		switch r.Code {
		case model.CodeOK:
			epochs[ids[i]] = r.Stat.Czxid
		case model.CodeNoNode: // it has gone since the list was read
		default:
			return nil
		}
	}
	return epochs
}
