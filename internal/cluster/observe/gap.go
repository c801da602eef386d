package observe

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"kstate/model"
	"kstate/zkwatch"
)

// This file handles the gap that a lost connection leaves. What ZooKeeper reports after a reconnect is held back until
// all has been read again, because half of it would show a cluster that never was.

// beginGap reports that the ZooKeeper connection was lost and records this in the history. The
// error gives the cause and may be nil.
func (o *Observer) beginGap(now int64, why error) {
	o.conn.noteLost(&o.out, now, why)
	at := max(o.conn.outage.since, o.recorder.lastAt) // the history is in the order of time
	o.record(model.Record{At: at, Input: &model.Remarked{Text: "the connection to ZooKeeper was lost"}})
}

// endGap applies all the changes that were missed while disconnected. They appear in the log as a
// single event with one timestamp.
func (o *Observer) endGap(now int64) {
	gap := o.conn.outage
	clock := func(ms int64) string { return time.UnixMilli(ms).Format(time.TimeOnly) }
	o.remark(&model.Remarked{Text: model.Printable(fmt.Sprintf("connected again; between %s and %s, %s", clock(gap.since), clock(now), o.describeMissed(gap.missed)))})
	o.out.gapSince = gap.since
	for i := range gap.missed {
		o.applyZnode(&gap.missed[i], now)
	}
}

// describeMissed summarizes the changes that were missed while disconnected. It must be called
// before they are applied.
func (o *Observer) describeMissed(changes []zkwatch.Change) string {
	const named = 5
	newest := map[string]*zkwatch.Change{} // the connection may have been lost again meanwhile
	for i := range changes {
		newest[changes[i].Path] = &changes[i]
	}
	var brokers, topics []string
	var partitions, others int
	for i := range changes {
		c := &changes[i]
		if newest[c.Path] != c {
			continue
		}
		was := o.tree.Znode(c.Path)
		ref := model.ParsePath(c.Path)
		isNew := !c.Deleted && c.Stat.Czxid != was.Stat.Czxid
		switch {
		case ref.Kind == model.BrokerZnode && c.Deleted:
			brokers = append(brokers, fmt.Sprintf("broker %d went down", ref.Broker))
		case ref.Kind == model.BrokerZnode && was.Missing:
			brokers = append(brokers, fmt.Sprintf("broker %d came up", ref.Broker))
		case ref.Kind == model.BrokerZnode && isNew:
			brokers = append(brokers, fmt.Sprintf("broker %d registered again", ref.Broker))
		case ref.Kind == model.ControllerEpochZnode && (c.Deleted || (isNew && !was.Missing)):
			brokers = slices.Insert(brokers, 0, c.Path+" was removed (ZooKeeper may have lost its data)")
		case ref.Kind == model.ControllerEpochZnode:
			brokers = append(brokers, "a controller was elected")
		case ref.Kind == model.TopicZnode && c.Deleted:
			topics = append(topics, "topic "+ref.Topic+" was deleted")
		case ref.Kind == model.TopicZnode && isNew:
			topics = append(topics, "topic "+ref.Topic+" was created")
		case ref.Kind == model.PartitionStateZnode && !c.Deleted && !isNew:
			partitions++
		default:
			others++
		}
	}
	parts := brokers
	if topics != nil {
		parts = append(parts, model.FirstOf(topics, named, ", "))
	}
	if partitions > 0 {
		parts = append(parts, "the state of "+model.Plural(partitions, "partition")+" changed")
	}
	switch {
	case parts != nil:
		return strings.Join(parts, ", ")
	case others > 0:
		return model.Plural(others, "znode") + " changed"
	}
	return "no lasting change was made"
}
