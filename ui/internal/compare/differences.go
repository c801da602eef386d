package compare

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/frame"
)

// Differences are grouped into ranks, most important first. Otherwise the few that matter in a
// large cluster would be lost among the rest.
const (
	rankCluster = iota // the controller, the brokers and cluster-wide counts
	rankOutage         // a partition that is offline, or has lost records, on one side only
	rankTopic
	rankPartition  // any other difference in a partition's leader, ISR or replicas
	rankStateCount // the number of partitions or replicas in a state

	// Ranks is the number of ranks.
	Ranks
)

// maxRowsPerRank limits the rows that are kept. Further differences are only counted.
const maxRowsPerRank = 1000

// A side is one of the two clusters that are being compared.
type side int

const (
	originalSide side = iota
	copySide
)

// A Row describes one difference. It holds the item's name, its value in the original and its value
// in the copy.
type Row [3]string

// Differences holds the result of comparing an original cluster with its simulated copy.
type Differences struct {
	// These arrays are indexed by side. The views are built from the znodes, because the in-memory
	// state of a controller that is paused or has resigned doesn't reflect them.
	frames [2]*frame.Frame
	views  [2]*model.View
	losses [2]*frame.Losses

	// copyHasNewController is set if the original's controller isn't kstate's own, so that the copy
	// had to start another one.
	copyHasNewController bool

	Comparable bool         // both sides have a view, so brokers, topics and partitions were compared
	Rows       [Ranks][]Row // the first maxRowsPerRank differences of each rank
	Counts     [Ranks]int   // the total number of differences of each rank
	Caveats    []string     // sentences about the limits of the comparison
}

// Frames compares the latest frame of the original cluster with the latest frame of its copy.
func Frames(original, copied *frame.Frame) *Differences {
	onlyObserves := original.Mode.Observes()
	standsByForAnother := original.OnStandby() && original.Controller.ID >= 0
	d := &Differences{
		frames:               [2]*frame.Frame{original, copied},
		copyHasNewController: onlyObserves || standsByForAnother,
	}
	d.losses[originalSide], d.losses[copySide] = copied.Losses()

	d.loadSide(originalSide, "The original")
	d.loadSide(copySide, "This copy")
	d.Comparable = d.views[originalSide] != nil && d.views[copySide] != nil

	d.add(rankCluster, "controller", d.controllerText)
	d.compareLosses()
	if d.Comparable {
		d.compareHealth()
		diff := model.DiffViews(d.views[originalSide], d.views[copySide])
		d.compareBrokers(diff.Brokers)
		d.compareTopics(diff.Topics)
		d.comparePartitions(diff.Partitions)
	}
	if hasLoadedController(original) && hasLoadedController(copied) {
		d.compareStateCounts()
	}
	return d
}

// loadSide stores the view of one side, if it has a reliable one, and adds the caveats about that
// side. Each caveat starts with the given name.
func (d *Differences) loadSide(s side, name string) {
	f := d.frames[s]
	addCaveat := func(caveat string) { d.Caveats = append(d.Caveats, name+caveat+".") }

	switch attention := f.Attention; {
	case attention != nil && attention.Unknown != "":
		addCaveat(" can't be compared: " + attention.Unknown)
	case attention == nil || attention.View == nil:
		addCaveat(" has not been read yet")
	default:
		d.views[s] = attention.View
	}

	switch {
	case f.Mode.Replays():
		addCaveat(" is shown at the end of its recording")
	case isMidEvent(f):
		addCaveat(" is in the middle of " + f.Event.Event.String())
	case f.Run == frame.Paused && f.QueueLen > 0:
		addCaveat(" is paused with " + text.Plural(f.QueueLen, "event") + " in its queue")
	}

	if d.losses[s].Partial {
		addCaveat("'s oldest steps are no longer in memory, so any records or replicas lost in them are not listed")
	}
}

// isMidEvent reports whether kstate's own controller has started an event and has more to do for it.
func isMidEvent(f *frame.Frame) bool {
	_, isAboutToEnd := f.PendingStep.(*model.End)
	return f.Event != nil && !isAboutToEnd && !f.Mode.Observes()
}

// hasLoadedController reports whether kstate is the active controller in f and has finished taking
// over. Only then is f.View a controller's complete in-memory state.
func hasLoadedController(f *frame.Frame) bool {
	isTakingOver := isMidEvent(f) && f.Event.Event.State() == model.StateControllerChange
	return !f.Mode.Observes() && f.Controller.Self && !isTakingOver
}

// add describes the named item on both sides, and records a difference if the two texts differ.
func (d *Differences) add(rank int, name string, describe func(side) string) {
	inOriginal := describe(originalSide)
	inCopy := describe(copySide)
	if inOriginal == inCopy {
		return
	}

	d.Counts[rank]++
	if d.Counts[rank] <= maxRowsPerRank {
		d.Rows[rank] = append(d.Rows[rank], Row{name, inOriginal, inCopy})
	}
}

// controllerText describes the controller of one side.
func (d *Differences) controllerText(s side) string {
	f := d.frames[s]
	controller := f.Controller
	holdsZnode := controller.Status == model.ControllerActive || controller.Status == model.ControllerNotRegistered

	switch {
	case controller.Status == model.ControllerKRaft:
		return "KRaft"
	case controller.ID < 0 || !holdsZnode:
		return "none"
	case d.copyHasNewController && (s == originalSide || hasLoadedController(f)):
		// The two controllers are different by design, so leave out their IDs and epochs.
		return "works"
	case !controller.Self:
		return "broker " + fmt.Sprint(controller.ID)
	case !hasLoadedController(f):
		return "is changing"
	default:
		return "active, epoch " + fmt.Sprint(controller.Epoch)
	}
}

// compareLosses compares how much data each side has lost since the copy was made.
func (d *Differences) compareLosses() {
	d.add(rankCluster, "lost records", func(s side) string {
		if n := len(d.losses[s].Records); n > 0 {
			return "in " + text.Plural(n, "partition")
		}
		return "none seen"
	})

	// A new controller deletes replicas again that are already gone, which would distort the count.
	if !d.copyHasNewController {
		d.add(rankCluster, "deleted since", func(s side) string {
			return text.Plural(len(d.losses[s].Replicas), "replica")
		})
	}
}

// compareHealth compares the cluster-wide health that the dashboard shows at the top of the screen.
func (d *Differences) compareHealth() {
	d.add(rankCluster, "a new controller", func(s side) string {
		for concern := range d.frames[s].Attention.All {
			if concern.Is(finding.ControllerCannotStart) {
				return "cannot start"
			}
		}
		return "can start"
	})
	d.add(rankCluster, "offline", func(s side) string {
		return text.Plural(d.frames[s].Attention.Offline, "partition")
	})
	d.add(rankCluster, "rejecting acks=all", func(s side) string {
		return text.Plural(d.frames[s].Attention.UnderMinISR, "partition")
	})
	d.add(rankCluster, "under-replicated", func(s side) string {
		return text.Plural(d.frames[s].Attention.UnderReplicated, "partition")
	})
}

// compareStateCounts compares how many partitions and replicas each controller has in each state.
func (d *Differences) compareStateCounts() {
	for _, state := range model.PartitionStates {
		d.add(rankStateCount, state.String(), func(s side) string {
			return fmt.Sprint(d.frames[s].View.PartitionCounts[state])
		})
	}
	for _, state := range model.ReplicaStates {
		d.add(rankStateCount, strings.TrimPrefix(state.String(), "Replica"), func(s side) string {
			return fmt.Sprint(d.frames[s].View.ReplicaCounts[state])
		})
	}
}

func (d *Differences) compareBrokers(ids []int32) {
	for _, id := range ids {
		d.add(rankCluster, "broker "+fmt.Sprint(id), func(s side) string {
			if d.views[s].IsLiveOrShuttingDown(id) {
				return "up"
			}
			return "down"
		})
	}
}

// compareTopics compares the changed topics, starting with those that exist only in the copy.
func (d *Differences) compareTopics(changed []model.TopicDiff) {
	for _, topic := range changed {
		if topic.Before == nil {
			d.compareTopic(topic.Name)
		}
	}
	for _, topic := range changed {
		if topic.Before != nil {
			d.compareTopic(topic.Name)
		}
	}
}

func (d *Differences) compareTopic(name string) {
	d.add(rankTopic, name, func(s side) string {
		switch v := d.views[s]; {
		case !v.KnowsTopic(name):
			return "does not exist"
		case v.TopicsIneligibleForDeletion.Has(name):
			return "is being deleted: stuck"
		case v.IsQueued(name):
			return "is being deleted"
		default:
			return text.Plural(v.Topic(name).PartitionCount(), "partition")
		}
	})
}

// comparePartitions compares the changed partitions, and any that lost records on one side only.
// Such a loss need not be visible in the views.
func (d *Differences) comparePartitions(changed []model.PartitionDiff) {
	var candidates []model.TopicPartition
	for _, p := range changed {
		candidates = append(candidates, p.TopicPartition)
	}
	for _, losses := range d.losses {
		for tp := range losses.Records {
			if d.lostRecordsOnOneSide(tp) {
				candidates = append(candidates, tp)
			}
		}
	}
	slices.SortFunc(candidates, model.TopicPartition.Compare)

	for _, tp := range slices.Compact(candidates) {
		// Partitions that are missing or being deleted on either side are left to compareTopic.
		if isInUse(d.views[originalSide], tp) && isInUse(d.views[copySide], tp) {
			d.comparePartition(tp)
		}
	}
}

func (d *Differences) lostRecordsOnOneSide(tp model.TopicPartition) bool {
	return d.losses[originalSide].Records[tp] != d.losses[copySide].Records[tp]
}

// isInUse reports whether tp has a replica assignment in v and isn't being deleted.
func isInUse(v *model.View, tp model.TopicPartition) bool {
	p := v.Partition(tp)
	return p != nil && p.Assignment != nil && !v.IsQueued(tp.Topic)
}

// comparePartition compares a partition's leader and ISR, its lost records and its replicas.
func (d *Differences) comparePartition(tp model.TopicPartition) {
	partitions := [2]*model.Partition{d.views[originalSide].Partition(tp), d.views[copySide].Partition(tp)}
	name := tp.String()

	rank := rankPartition
	offlineOnOneSide := partitions[originalSide].IsOffline() != partitions[copySide].IsOffline()
	if offlineOnOneSide || d.lostRecordsOnOneSide(tp) {
		rank = rankOutage
	}

	d.add(rank, name, func(s side) string {
		p := partitions[s]
		isr := model.IDsOrNone(slices.Sorted(slices.Values(p.ISR())))
		if p.IsOffline() {
			return "offline, ISR " + isr
		}
		return fmt.Sprintf("leader %s, ISR %s", model.LeaderName(p.Leader()), isr)
	})
	d.add(rank, name, func(s side) string {
		if d.losses[s].Records[tp] {
			return "has LOST records"
		}
		return "no loss seen"
	})
	d.add(rank, name, func(s side) string {
		return "replicas " + model.JoinIDs(partitions[s].Assignment.Replicas)
	})
}
