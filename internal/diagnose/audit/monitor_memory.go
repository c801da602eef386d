package audit

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/diagnose/rules"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/frame"
	"kstate/model/history"
)

// A brokerMemory holds what a Monitor has observed about the brokers over time, which the current
// znodes don't show. Its maps are replaced instead of modified, because forks of the Monitor and
// the dashboard's frames share them.
type brokerMemory struct {
	registered    []model.Broker              // the brokers at the last update
	lastResponder map[int32]responder         // the process that last responded under each broker ID
	staleSince    map[int32]int64             // since when a broker's metadata is stale, in Unix milliseconds
	departed      map[int32]finding.Departure // the brokers that were seen to go down and are still down
}

// A brokerProcess identifies one run of a broker by its broker epoch and address.
type brokerProcess struct {
	epoch   int64
	address string
}

// A responder is a broker's process that has responded.
type responder struct {
	brokerProcess
	sessionMillis int64 // its zookeeper.session.timeout.ms
	silentSince   int64 // when it was first found not to respond, in Unix milliseconds; 0 if it still does
}

// defaultSessionMillis is Kafka's default since 2.5. It was shorter before.
const defaultSessionMillis = 18_000

func responderOf(answer *state.BrokerAnswer) responder {
	millis, _ := strconv.ParseInt(answer.Settings[config.SessionTimeout], 10, 64)
	return responder{brokerProcess: processOf(answer), sessionMillis: cmp.Or(millis, defaultSessionMillis)}
}

// processOf returns the process that kstate queried for the given answer.
func processOf(answer *state.BrokerAnswer) brokerProcess {
	return brokerProcess{epoch: answer.Epoch, address: answer.Address}
}

// update records the state of c's brokers at the given time.
func (m *brokerMemory) update(c *state.Cluster, now int64) {
	v := c.View()
	next := brokerMemory{
		registered:    slices.Clone(v.Brokers()),
		lastResponder: map[int32]responder{},
		staleSince:    map[int32]int64{},
		departed:      m.departures(c, now),
	}

	for _, b := range v.Brokers() {
		next.lastResponder[b.ID] = m.lastResponder[b.ID]
		answer := c.Answer(b.ID)
		if answer == nil {
			continue
		}
		if answer.Contact == state.Answered {
			next.lastResponder[b.ID] = responderOf(answer)
		} else {
			last := m.lastResponder[b.ID]
			last.silentSince = cmp.Or(last.silentSince, now)
			next.lastResponder[b.ID] = last
		}

		// Stale metadata counts even if the znodes have changed since the response. Otherwise a busy
		// cluster would keep restarting the clock.
		if len(answer.Stale) > 0 || c.IsStale(b.ID) {
			next.staleSince[b.ID] = cmp.Or(m.staleSince[b.ID], now)
		}
	}
	*m = next
}

// departures returns the brokers that were seen to go down, either now or earlier, and that c shows
// as down with replicas still assigned to them.
func (m *brokerMemory) departures(c *state.Cluster, now int64) map[int32]finding.Departure {
	v := c.View()

	// Treat every broker from the last update as departed, then drop those that aren't down.
	departed := map[int32]finding.Departure{}
	maps.Copy(departed, m.departed)
	for _, b := range m.registered {
		departed[b.ID] = finding.Departure{Broker: b, At: time.UnixMilli(now)}
	}

	maps.DeleteFunc(departed, func(id int32, _ finding.Departure) bool {
		return v.Broker(id) != nil || v.Hosts(id) == 0 || !v.ShowsWhoIsDown()
	})

	for id, departure := range departed {
		departure.Running = v.RunsUnregistered(id)
		departed[id] = departure
	}
	return departed
}

// longStale returns the brokers whose metadata has been continuously stale for at least
// rules.BusyGracePeriod, for rules.Facts.LongStale.
func (m *brokerMemory) longStale(now int64) []int32 {
	var ids []int32
	for _, id := range slices.Sorted(maps.Keys(m.staleSince)) {
		if now-m.staleSince[id] >= rules.BusyGracePeriod.Milliseconds() {
			ids = append(ids, id)
		}
	}
	return ids
}

// stopped returns the brokers that are still registered but were seen to stop, for
// rules.Facts.Stopped.
func (m *brokerMemory) stopped(c *state.Cluster, f *frame.Frame) []int32 {
	var ids []int32
	for _, b := range c.View().Brokers() {
		if m.hasStopped(b.ID, c, f) {
			ids = append(ids, b.ID)
		}
	}
	return ids
}

// hasStopped reports whether the registered broker id was seen to stop.
func (m *brokerMemory) hasStopped(id int32, c *state.Cluster, f *frame.Frame) bool {
	// The lab, kstate's simulated cluster, knows which of its brokers were killed.
	if f.Mode == frame.LabMode {
		return slices.ContainsFunc(f.Brokers, func(s history.BrokerStatus) bool {
			return s.ID == id && s.State == history.BrokerKilled
		})
	}

	// A real broker has stopped if the same process used to respond and is now unreachable. But if its
	// registration outlasts its session timeout, it is running.
	if c.Condition(id) != state.BrokerSilent {
		return false
	}

	answer := c.Answer(id)
	isUnreachable := answer.Contact == state.Unreachable && !answer.ConnectTimedOut()
	last := m.lastResponder[id]
	return isUnreachable && last.brokerProcess == processOf(answer) && f.Now-last.silentSince < last.sessionMillis
}
