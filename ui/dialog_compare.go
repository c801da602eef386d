package ui

import (
	"fmt"
	"slices"
	"strings"

	"kstate/model"
)

var compareKey = binding{Binding: bind("compare", "="), does: "compare copy and original: how the two futures differ", footer: holding, run: open(newComparison),
	disabled: func(d *dashboard) string {
		if d.frame != nil && d.frame.Original == nil {
			return "this is no copy; L makes one"
		}
		return noFrame(d)
	}}

const (
	differencesShown = 1000 // of each rank
	subjectWidth        = 21
	futureWidth        = 27
	// comparedPerMilli slows the comparison of a large cluster down: 200,000 partitions once in two seconds.
	comparedPerMilli = 100
)

// comparison lists how a copy differs from what has become of its original, and follows both.
type comparison struct {
	pages
	records [2]int // in the two histories, when the lines were made
	due     int64  // the earliest time to make them again
}

func newComparison(d *dashboard) dialog {
	return &comparison{pages: pages{name: "Two futures", indent: subjectWidth, width: subjectWidth + 2*futureWidth}}
}

func (c *comparison) size(d *dashboard) (int, int) {
	if f := d.frame.Present(); d.frame.Original != nil && f.Now >= c.due {
		if records := [2]int{d.frame.Original.History.End(), f.History.End()}; c.lines == nil || records != c.records {
			c.lines, c.rows = compareFutures(d), nil
			c.records, c.due = records, f.Now+int64(clusterOf(f).PartitionCount()/comparedPerMilli)
		}
	}
	return c.pages.size(d)
}

// The ranks of differences. In a large cluster, the few that matter would drown among the others.
const (
	ofCluster = iota
	ofTrouble // a partition is offline, or has lost records
	ofTopics
	ofLeaders
	ofStates
	ranks
)

// differences are the rows of a comparison.
type differences struct {
	frames [2]*model.Frame // of the original and of the copy
	views  [2]*model.View
	lost   [2]*model.Losses
	rows   [ranks][]line
	counts [ranks]int
}

// add makes a row if the two sides differ.
func (x *differences) add(rank int, name string, of func(side int) string) {
	was, is := of(0), of(1)
	if was == is {
		return
	}
	if x.counts[rank]++; x.counts[rank] <= differencesShown {
		x.rows[rank] = append(x.rows[rank], line{{strong, pad(shortMiddle(name, subjectWidth-1), subjectWidth)}, {plain, pad(was, futureWidth)}, {warn, is}})
	}
}

func compareFutures(d *dashboard) []line {
	a, b := d.frame.Original, d.frame
	x := &differences{frames: [2]*model.Frame{a, b}, views: [2]*model.View{clusterOf(a), clusterOf(b)}}
	x.lost[0], x.lost[1] = b.Losses()
	x.controllers()
	known := knowsCluster(a) && knowsCluster(b)
	if known {
		x.cluster()
		x.topics()
	}
	lines := []line{{{heading, pad("", subjectWidth) + pad("the original, "+d.clock(a.Now), futureWidth) + "this copy, " + d.clock(b.Now)}}}
	for rank, rows := range x.rows {
		if lines = append(lines, rows...); x.counts[rank] > len(rows) {
			lines = append(lines, line{{faint, "and " + itoa(x.counts[rank]-len(rows)) + " more like these"}})
		}
	}
	if known && len(lines) == 1 {
		lines = append(lines, line{{good, "Brokers, topics, leaders and ISRs are the same."}})
	}
	for _, text := range x.caveats() {
		lines = append(lines, wrapText(faint, text, subjectWidth+2*futureWidth, 0)...)
	}
	return lines
}

// knowsCluster tells that the view of a frame has the whole cluster.
func knowsCluster(f *model.Frame) bool {
	takesOver := midEvent(f) && f.Event.Event.State() == model.StateControllerChange
	return f.Mode.Beside() || f.Controller.Self && !takesOver
}

// midEvent tells that kstate's own controller has done only a part of an event.
func midEvent(f *model.Frame) bool {
	switch f.At.(type) {
	case nil, *model.Begin, *model.End:
		return false
	}
	return f.Event != nil && !f.Mode.Beside()
}

// caveats say what the rows can't.
func (x *differences) caveats() (texts []string) {
	for side, who := range []string{"The original", "This copy"} {
		switch f := x.frames[side]; {
		case !knowsCluster(f):
			texts = append(texts, who+" can't be compared further: kstate's controller has not read it.")
		case midEvent(f):
			texts = append(texts, who+" is in the middle of "+f.Event.Event.String()+".")
		}
		if x.lost[side].Partial {
			texts = append(texts, who+" may have lost more: the beginning of its history is not in memory.")
		}
	}
	return texts
}

func (x *differences) controllers() {
	beside := x.frames[0].Mode.Beside()
	x.add(ofCluster, "controller", func(side int) string {
		switch f, c := x.frames[side], x.frames[side].Controller; {
		case c.Status == model.ControllerKRaft:
			return "KRaft"
		case c.ID < 0 || c.Status != model.ControllerActive && c.Status != model.ControllerNotRegistered:
			return "none"
		case !f.Mode.Beside() && !c.Self:
			return "broker " + itoa(c.ID)
		case !knowsCluster(f):
			return "is changing"
		case beside: // the copy has a new one in any case
			return "works"
		default:
			return "works, epoch " + itoa(c.Epoch)
		}
	})
	x.add(ofCluster, "lost records", func(side int) string {
		if n := len(x.lost[side].Records); n > 0 {
			return "in " + model.Plural(n, "partition")
		}
		return "none seen"
	})
}

// cluster compares the brokers and the counts.
func (x *differences) cluster() {
	var health [2]model.Health
	for side, v := range x.views {
		for t := range v.Topics() {
			if v.IsQueued(t.Name) {
				continue
			}
			for _, p := range t.Partitions() {
				health[side].Count(p)
			}
		}
	}
	x.add(ofCluster, "offline", func(side int) string { return model.Plural(health[side].Offline, "partition") })
	x.add(ofCluster, "under-replicated", func(side int) string { return model.Plural(health[side].UnderReplicated, "partition") })
	if !x.frames[0].Mode.Beside() { // znodes don't show the states of a deletion
		x.add(ofCluster, "deleted since", func(side int) string { return model.Plural(len(x.lost[side].Replicas), "replica") })
		for _, s := range model.PartitionStates {
			x.add(ofStates, s.String(), func(side int) string { return itoa(x.views[side].PartitionCounts[s]) })
		}
		for _, s := range model.ReplicaStates {
			x.add(ofStates, strings.TrimPrefix(s.String(), "Replica"), func(side int) string { return itoa(x.views[side].ReplicaCounts[s]) })
		}
	}
	ids := slices.Concat(x.views[0].LiveOrShuttingDown(), x.views[1].LiveOrShuttingDown())
	slices.Sort(ids)
	for _, id := range slices.Compact(ids) {
		x.add(ofCluster, "broker "+itoa(id), func(side int) string {
			switch v := x.views[side]; {
			case v.IsLive(id):
				return "up"
			case v.IsLiveOrShuttingDown(id):
				return "shutting down"
			}
			return "down"
		})
	}
}

func (x *differences) topics() {
	a, b := x.views[0], x.views[1]
	for t := range b.Topics() {
		if !a.KnowsTopic(t.Name) {
			x.topic(t.Name)
		}
	}
	for t := range a.Topics() {
		if x.topic(t.Name); a.IsQueued(t.Name) || b.IsQueued(t.Name) {
			continue
		}
		other := b.Topic(t.Name)
		for n, p := range t.Partitions() {
			if q := other.Partition(n); q != p && q != nil && q.Assignment != nil {
				x.partition(model.TP(t.Name, n), [2]*model.Partition{p, q})
			}
		}
	}
}

func (x *differences) topic(name string) {
	x.add(ofTopics, name, func(side int) string {
		switch v := x.views[side]; {
		case !v.KnowsTopic(name):
			return "does not exist"
		case v.IsQueued(name):
			return "is being deleted"
		default:
			return model.Plural(v.Topic(name).PartitionCount(), "partition")
		}
	})
}

func (x *differences) partition(tp model.TopicPartition, p [2]*model.Partition) {
	rank := ofLeaders
	switch {
	case p[0].IsOffline() != p[1].IsOffline() || x.lost[0].Records[tp] != x.lost[1].Records[tp]:
		rank = ofTrouble
	case p[0].Leader() == p[1].Leader() && slices.Equal(p[0].ISR(), p[1].ISR()) && slices.Equal(p[0].Assignment.Replicas, p[1].Assignment.Replicas):
		return // the usual case, without making texts
	}
	name := tp.String()
	x.add(rank, name, func(side int) string {
		isr := model.IDsOrNone(slices.Sorted(slices.Values(p[side].ISR())))
		if p[side].IsOffline() {
			return "offline, ISR " + isr
		}
		return fmt.Sprintf("leader %s, ISR %s", model.LeaderName(p[side].Leader()), isr)
	})
	x.add(rank, name, func(side int) string {
		if x.lost[side].Records[tp] {
			return "has LOST records"
		}
		return "no loss seen"
	})
	x.add(rank, name, func(side int) string { return "replicas " + model.JoinIDs(p[side].Assignment.Replicas) })
}
