package story

import (
	"slices"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// A PartitionList tracks the partitions that a Job affects. It keeps the details of the first
// few, and only estimates the number of the rest.
type PartitionList struct {
	Partitions []*Partition // those of Kafka's internal topics come last
	Count      int          // a lower bound on the number of affected partitions

	overflow Partition // absorbs updates to a partition for which Partitions has no room
}

// maxListedPartitions limits PartitionList.Partitions. It is more partitions than a screen has rows for.
const maxListedPartitions = 48

// hasUnlistedPartitions reports whether more partitions are affected than l.Partitions holds.
func (l *PartitionList) hasUnlistedPartitions() bool { return l.Count > len(l.Partitions) }

// raiseCount raises l.Count to the given estimate, unless l.Partitions is complete and so gives the
// exact count.
func (l *PartitionList) raiseCount(estimate int) {
	if l.hasUnlistedPartitions() {
		l.Count = max(l.Count, estimate)
	}
}

// find returns the entry for tp in l.Partitions, or nil.
func (l *PartitionList) find(tp model.TopicPartition) *Partition {
	for _, p := range l.Partitions {
		if p.Partition == tp.Partition && p.Topic == tp.Topic {
			return p
		}
	}
	return nil
}

// findOrAdd returns the entry for tp in l.Partitions, adding one if necessary. If there is no room,
// it returns a scratch entry, so that the caller can update the result either way.
func (l *PartitionList) findOrAdd(tp model.TopicPartition) *Partition {
	if p := l.find(tp); p != nil {
		return p
	}
	l.Count = max(l.Count, len(l.Partitions)+1)

	entry := Partition{
		TopicPartition: tp,
		oldLeader:      model.NoLeader,
		newLeader:      model.NoLeader,
		chosenRecord:   command.Now,
		electedRecord:  command.Now,
	}

	// A user's partition goes before those of internal topics, and may push one of them off the list.
	i := len(l.Partitions)
	for i > 0 && model.IsInternalTopic(l.Partitions[i-1].Topic) && !model.IsInternalTopic(tp.Topic) {
		i--
	}
	if i == maxListedPartitions {
		l.overflow = entry
		return &l.overflow
	}

	// Insert a copy. Taking the address of entry would allocate even when the list is full.
	l.Partitions = slices.Insert(l.Partitions, i, new(entry))
	l.Partitions = l.Partitions[:min(len(l.Partitions), maxListedPartitions)]
	return l.Partitions[i]
}

// A Partition tracks one of the partitions affected by a Job.
type Partition struct {
	model.TopicPartition
	Target []int32 // the replicas that a reassignment will leave it with; nil if unknown

	knowsOldLeader bool
	oldLeader      int32
	newLeader      int32 // model.NoLeader until one is chosen

	// These record numbers let Leaders describe any point in the history.
	rejectedRecord int // ZooKeeper rejected the reorder; 0 if it hasn't
	chosenRecord   int // the new leader became known; command.Now until then
	electedRecord  int // the new leader took over; command.Now until then

	election *Election // the partition's latest election; nil if it has had none
	choice   Choice    // that election's decision for the partition
}

// A LeaderChange describes the progress of a partition's leader change at one point in the history.
type LeaderChange struct {
	From, To int32 // model.NoLeader if there is none, or none is chosen yet
	Elected  bool
	Failed   bool // To will not lead: it was not eligible, or ZooKeeper rejected the write
}

// Leaders returns the partition's leader change as of frame f. If kstate is observing another
// controller, the result may lag behind the znodes in f.
func (p *Partition) Leaders(f *frame.Frame) *LeaderChange {
	next := f.NextRecord()
	c := &LeaderChange{
		From:    p.oldLeader,
		To:      p.newLeader,
		Elected: p.electedRecord < next,
		Failed:  p.rejectedRecord > 0 && p.rejectedRecord < next,
	}
	if !p.knowsOldLeader && !c.Elected {
		c.From = f.Cluster().Partition(p.TopicPartition).Leader()
	}
	if p.chosenRecord > next {
		c.To = model.NoLeader
	}

	if e := p.election; e != nil && !c.Failed && e.Stage(f) >= Written {
		c.Failed = p.choice.Effect == model.CannotChange || e.Failure(p.choice) != model.CodeOK

		// A successful write is enough. The transition may still be waiting for the retry of another
		// partition's write.
		if !c.Failed && e.writeResult != nil {
			c.Elected = true
		}
	}
	return c
}
