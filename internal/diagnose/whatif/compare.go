package whatif

import (
	"cmp"
	"errors"
	"slices"

	"kstate/model"
)

// Difference is what has changed between two situations of a cluster. What was lost on the
// way is in it as well: the end does not show that.
type Difference struct {
	Offline  []model.TopicPartition // were online
	Online   []model.TopicPartition // were not online
	Refusing []model.TopicPartition // refuse producers with acks=all, or let them wait for a broker that is down
	Lost     []model.TopicPartition // have lost records in an unclean election
	Gone     []string               // topics that have been deleted
	// Unsure partitions have fewer replicas in sync than before, and nobody knows how many they need.
	Unsure []Shrunk
	// NoController says why no controller works any more. It is nil if one does.
	NoController error
}

// Shrunk is a partition with the number of replicas that are still in sync.
type Shrunk struct {
	model.TopicPartition
	InSync int
}

// Compare returns what has changed from one copy to a fork of it that has gone on.
func Compare(before, after *Copy) *Difference {
	was, is := before.engine.View(), after.engine.View()
	d := &Difference{Lost: after.present.unclean[len(before.present.unclean):]}
	if !after.engine.IsActive() {
		d.NoController = cmp.Or(after.engine.TakeoverError(), after.failed, errors.New("no broker becomes the controller"))
		return d
	}
	least, wanted := before.present.settings.MinISR(), before.present.settings.WantedISR()
	refuses := func(v *model.View, topic string, p *model.Partition) bool {
		gone := func(id int32) bool { return !v.IsLiveOrShuttingDown(id) }
		return len(p.Leadership.ISR) < least(topic, p) || slices.ContainsFunc(p.Leadership.ISR, gone)
	}
	sameBrokers := slices.Equal(was.LiveOrShuttingDown(), is.LiveOrShuttingDown()) // otherwise an unchanged ISR may have one that is down
	for t := range was.Topics() {
		now := is.Topic(t.Name)
		switch {
		case now == t && sameBrokers: // unchanged: both share it
			continue
		case now == nil || !now.Known:
			d.Gone = append(d.Gone, t.Name)
			continue
		}
		for n, p := range t.Partitions() {
			q := now.Partition(n)
			if q == p && sameBrokers || q == nil || q.Assignment == nil {
				continue
			}
			tp := model.TP(t.Name, n)
			before, after := led(was, p), led(is, q)
			switch {
			case before && !after:
				d.Offline = append(d.Offline, tp)
			case after && !before:
				d.Online = append(d.Online, tp)
			}
			if after && refuses(is, t.Name, q) && !(before && refuses(was, t.Name, p)) {
				d.Refusing = append(d.Refusing, tp)
			}
			if _, known := wanted(t.Name, q.Leader()); before && after && !known && len(q.ISR()) < len(p.ISR()) {
				d.Unsure = append(d.Unsure, Shrunk{tp, len(q.ISR())})
			}
		}
	}
	return d
}

// led tells whether a partition has a leader that is up. Its state alone does not: if the
// replica that leads is removed, the partition stays in OnlinePartition.
func led(v *model.View, p *model.Partition) bool {
	return p.State == model.OnlinePartition && v.IsLiveOrShuttingDown(p.Leader())
}
