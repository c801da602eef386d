package compare

import (
	"fmt"
	"slices"
	"strings"

	"kstate/model"
)

// The ranks of differences. In a large cluster, the few that matter would drown among the others.
const (
	OfCluster = iota
	ofTrouble // a partition is offline, or has lost records
	ofTopics
	ofLeaders
	ofStates
	Ranks
)

// differencesKept is the most of each rank.
const differencesKept = 1000

// A Row describes one difference. It holds the item's name, its value in the original and its value
// in the copy.
type Row [3]string

// Differences holds the result of comparing an original cluster with its simulated copy. In the
// two-element arrays, index 0 is the original and index 1 is the copy.
type Differences struct {
	frames [2]*model.Frame
	views  [2]*model.View // of the znodes: a controller that is paused or has resigned doesn't know them
	lost   [2]*model.Losses

	adopted bool // the original's controller is not kstate's, so the copy has a new one
	Known   bool // there are both views
	Rows    [Ranks][]Row
	Counts  [Ranks]int
	Caveats []string // what the rows can't say
}

// Frames compares the latest frame of the original cluster with the latest frame of its copy.
func Frames(original, copied *model.Frame) *Differences {
	x := &Differences{frames: [2]*model.Frame{original, copied}, Known: true, adopted: original.Mode.Beside() || original.OnStandby() && original.Controller.ID >= 0}
	x.lost[0], x.lost[1] = copied.Losses()
	x.read(0, "The original")
	x.read(1, "This copy")
	x.controllers()
	x.losses()
	if x.Known {
		x.health()
		diff := model.DiffViews(x.views[0], x.views[1])
		x.brokers(diff.Brokers)
		x.topics(diff.Topics)
		x.partitions(diff.Partitions)
	}
	if remembersAll(original) && remembersAll(copied) {
		x.states()
	}
	return x
}

// read takes the view of one side, and says what is uncertain about it.
func (x *Differences) read(side int, who string) {
	f, say := x.frames[side], func(text string) { x.Caveats = append(x.Caveats, who+text+".") }
	switch a := f.Attention; {
	case a != nil && a.Unknown != "":
		x.Known = false
		say(" can't be compared: " + a.Unknown)
	case a == nil || a.View == nil:
		x.Known = false
		say(" has not been read yet")
	default:
		x.views[side] = a.View
	}
	switch {
	case f.Mode.Replays():
		say(" is shown at the end of its recording")
	case midEvent(f):
		say(" is in the middle of " + f.Event.Event.String())
	case f.Run == model.Paused && f.QueueLen > 0:
		say(" is paused with " + model.Plural(f.QueueLen, "event") + " in its queue")
	}
	if x.lost[side].Partial {
		say("'s oldest steps are no longer in memory, so any records or replicas lost in them are not listed")
	}
}

// midEvent tells that kstate's own controller has begun an event, and has more to do in it.
func midEvent(f *model.Frame) bool {
	_, ends := f.At.(*model.End)
	return f.Event != nil && !ends && !f.Mode.Beside()
}

// remembersAll tells that the view of a frame is the memory of a controller that has read the cluster.
func remembersAll(f *model.Frame) bool {
	takesOver := midEvent(f) && f.Event.Event.State() == model.StateControllerChange
	return !f.Mode.Beside() && f.Controller.Self && !takesOver
}

// add makes a row if the two sides differ.
func (x *Differences) add(rank int, name string, of func(side int) string) {
	row := Row{name, of(0), of(1)}
	if row[1] == row[2] {
		return
	}
	x.Counts[rank]++
	if x.Counts[rank] <= differencesKept {
		x.Rows[rank] = append(x.Rows[rank], row)
	}
}

func (x *Differences) controllers() {
	x.add(OfCluster, "controller", func(side int) string {
		switch f, c := x.frames[side], x.frames[side].Controller; {
		case c.Status == model.ControllerKRaft:
			return "KRaft"
		case c.ID < 0 || c.Status != model.ControllerActive && c.Status != model.ControllerNotRegistered:
			return "none"
		case x.adopted && (side == 0 || remembersAll(f)):
			return "works"
		case !c.Self:
			return "broker " + fmt.Sprint(c.ID)
		case !remembersAll(f):
			return "is changing"
		default:
			return "active, epoch " + fmt.Sprint(c.Epoch)
		}
	})
}

func (x *Differences) losses() {
	x.add(OfCluster, "lost records", func(side int) string {
		if n := len(x.lost[side].Records); n > 0 {
			return "in " + model.Plural(n, "partition")
		}
		return "none seen"
	})
	if !x.adopted { // a new controller deletes again what is gone already
		x.add(OfCluster, "deleted since", func(side int) string { return model.Plural(len(x.lost[side].Replicas), "replica") })
	}
}

// health compares what the strips above the two screens say.
func (x *Differences) health() {
	a := [2]*model.Attention{x.frames[0].Attention, x.frames[1].Attention}
	x.add(OfCluster, "a new controller", func(side int) string {
		for c := range a[side].All {
			if c.Is(model.FindingControllerCannotStart) {
				return "cannot start"
			}
		}
		return "can start"
	})
	x.add(OfCluster, "offline", func(side int) string { return model.Plural(a[side].Offline, "partition") })
	x.add(OfCluster, "rejecting acks=all", func(side int) string { return model.Plural(a[side].UnderMinISR, "partition") })
	x.add(OfCluster, "under-replicated", func(side int) string { return model.Plural(a[side].UnderReplicated, "partition") })
}

// states compares the counts in the graphs.
func (x *Differences) states() {
	for _, s := range model.PartitionStates {
		x.add(ofStates, s.String(), func(side int) string { return fmt.Sprint(x.frames[side].View.PartitionCounts[s]) })
	}
	for _, s := range model.ReplicaStates {
		x.add(ofStates, strings.TrimPrefix(s.String(), "Replica"), func(side int) string { return fmt.Sprint(x.frames[side].View.ReplicaCounts[s]) })
	}
}

func (x *Differences) brokers(ids []int32) {
	for _, id := range ids {
		x.add(OfCluster, "broker "+fmt.Sprint(id), func(side int) string {
			if x.views[side].IsLiveOrShuttingDown(id) {
				return "up"
			}
			return "down"
		})
	}
}

// topics lists first those that only the copy has.
func (x *Differences) topics(list []model.TopicDiff) {
	for _, t := range list {
		if t.Before == nil {
			x.topic(t.Name)
		}
	}
	for _, t := range list {
		if t.Before != nil {
			x.topic(t.Name)
		}
	}
}

// partitions adds those that have lost records on one side only: the views may not show that.
func (x *Differences) partitions(list []model.PartitionDiff) {
	var names []model.TopicPartition
	for _, p := range list {
		names = append(names, p.TopicPartition)
	}
	for side, lost := range x.lost {
		for tp := range lost.Records {
			if !x.lost[1-side].Records[tp] {
				names = append(names, tp)
			}
		}
	}
	slices.SortFunc(names, model.TopicPartition.Compare)
	a, b := x.views[0], x.views[1]
	for _, tp := range slices.Compact(names) {
		p, q := a.Partition(tp), b.Partition(tp)
		assigned := p != nil && p.Assignment != nil && q != nil && q.Assignment != nil
		if assigned && !a.IsQueued(tp.Topic) && !b.IsQueued(tp.Topic) {
			x.partition(tp, [2]*model.Partition{p, q})
		}
	}
}

func (x *Differences) topic(name string) {
	x.add(ofTopics, name, func(side int) string {
		switch v := x.views[side]; {
		case !v.KnowsTopic(name):
			return "does not exist"
		case v.TopicsIneligibleForDeletion.Has(name):
			return "is being deleted: stuck"
		case v.IsQueued(name):
			return "is being deleted"
		default:
			return model.Plural(v.Topic(name).PartitionCount(), "partition")
		}
	})
}

func (x *Differences) partition(tp model.TopicPartition, p [2]*model.Partition) {
	rank := ofLeaders
	if p[0].IsOffline() != p[1].IsOffline() || x.lost[0].Records[tp] != x.lost[1].Records[tp] {
		rank = ofTrouble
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
