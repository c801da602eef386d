package audit

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/leaders"
	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// A brokerMemory holds what a Monitor has observed about the brokers over time, which the current
// znodes don't show.
type brokerMemory struct {
	registered []model.Broker            // at the last Check
	answered   map[int32]contact         // the last time that each did
	staleSince map[int32]int64           // replaced, never changed
	departed   map[int32]model.Departure // replaced, never changed: frames hold it
}

// A contact identifies a broker process by its broker epoch and address.
type contact struct {
	epoch   int64
	address string
}

func (m *brokerMemory) update(c *state.Cluster, now int64) {
	v := c.View()
	departed := map[int32]model.Departure{}
	maps.Copy(departed, m.departed)
	for _, b := range m.registered {
		departed[b.ID] = model.Departure{Broker: b, At: time.UnixMilli(now)}
	}
	maps.DeleteFunc(departed, func(id int32, _ model.Departure) bool {
		return v.Broker(id) != nil || v.Hosts(id) == 0 || !v.ShowsWhoIsDown()
	})

	answered := map[int32]contact{}
	staleSince := map[int32]int64{}
	for _, b := range v.Brokers() {
		// An answer counts even if the znodes have changed since, or a busy cluster would keep restarting the clock.
		if a := c.Answer(b.ID); a != nil && (len(a.Stale) > 0 || c.IsStale(b.ID)) {
			staleSince[b.ID] = cmp.Or(m.staleSince[b.ID], now)
		}
		answered[b.ID] = m.answered[b.ID]
		if a := c.Answer(b.ID); a != nil && a.Contact == state.Answered {
			answered[b.ID] = contact{a.Epoch, a.Address}
		}
	}
	*m = brokerMemory{slices.Clone(v.Brokers()), answered, staleSince, departed}
}

// longStale returns the brokers whose metadata has been continuously stale for at least
// rules.BusyFor, for rules.Facts.LongStale.
func (m *brokerMemory) longStale(now int64) (ids []int32) {
	for _, id := range slices.Sorted(maps.Keys(m.staleSince)) {
		if now-m.staleSince[id] >= rules.BusyFor.Milliseconds() {
			ids = append(ids, id)
		}
	}
	return ids
}

// stopped returns the brokers that are still registered but were seen to stop, for
// rules.Facts.Stopped.
func (m *brokerMemory) stopped(c *state.Cluster, f *model.Frame) (ids []int32) {
	for _, b := range c.View().Brokers() {
		a := c.Answer(b.ID)
		lost := c.MayLead(b.ID).Defect == state.NotConnecting && a.Contact == state.Unreachable && m.answered[b.ID] == contact{a.Epoch, a.Address}
		if f.Mode == model.LabMode { // it knows its processes
			lost = slices.ContainsFunc(f.Brokers, func(s model.BrokerStatus) bool { return s.ID == b.ID && s.State == model.BrokerKilled })
		}
		if lost {
			ids = append(ids, b.ID)
		}
	}
	return ids
}

// drains returns the brokers that kstate has drained and not yet restored, for
// model.Attention.Drained. The saved replica order may be nil.
func drains(snap *state.Snapshot, v *model.View, order *model.SavedOrder) map[int32]model.Drain {
	found := leaders.Drains(v, order)
	if found == nil {
		return nil
	}
	sole := map[int32]int{}
	for t := range v.Topics() {
		for _, p := range t.Partitions() {
			if p.IsOnline() && len(p.ISR()) == 1 && !v.IsQueued(t.Name) {
				sole[p.Leader()]++
			}
		}
	}
	all := map[int32]model.Drain{}
	next := leaders.ToRestore(v, order)
	for _, drain := range found {
		since := int64(math.MaxInt64)
		for _, topic := range drain.Topics { // the reorder has written their znodes
			since = min(since, snap.Znodes.Znode(model.TopicPath(topic)).Stat.Mtime)
		}
		later := ""
		if drain.Order != next {
			later = next.What
		}
		for _, id := range drain.Brokers {
			if _, again := all[id]; !again {
				all[id] = model.Drain{Since: time.UnixMilli(since), Sole: sole[id], Later: later}
			}
		}
	}
	return all
}
