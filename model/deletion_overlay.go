package model

import "kstate/internal/util/cow"

// For a controller that kstate only observes, two sources describe a topic that is being deleted.
// The znodes give its leaders and assignments, and the inferred steps give its partition and replica
// states. This file combines them: syncWith copies the znodes' part into a DeletionOverlay, and
// layOver puts the overlay's topics into a View of the whole cluster.
//
// Both use cow.Changed(a, b), which yields the entries of b that are missing or different in a.

// overlayGeneration keeps the copy-on-write generations of a DeletionOverlay distinct from those of
// any cluster that its topics are added to.
const overlayGeneration = 1 << 62

// A DeletionOverlay holds the state of topic deletions that ZooKeeper doesn't show, and lays it over
// a View that was built from the znodes. The caller applies the controller's steps to its Cluster.
type DeletionOverlay struct {
	*Cluster // holds only the tracked topics, all of which are queued for deletion

	znodes *View // the view from which their leaders and assignments were last copied
}

// NewDeletionOverlay returns an overlay that tracks no topic.
func NewDeletionOverlay() *DeletionOverlay {
	return &DeletionOverlay{Cluster: &Cluster{gen: overlayGeneration}, znodes: &View{}}
}

// A FrozenOverlay is an immutable copy of a DeletionOverlay. The zero value tracks no topic.
type FrozenOverlay struct {
	tracked *View
	znodes  *View
}

// Snapshot returns an immutable copy of o.
func (o *DeletionOverlay) Snapshot() FrozenOverlay {
	return FrozenOverlay{tracked: o.Freeze(), znodes: o.znodes}
}

// Thaw returns a new overlay that continues from f.
func (f FrozenOverlay) Thaw() *DeletionOverlay {
	if f.tracked == nil {
		return NewDeletionOverlay()
	}
	return &DeletionOverlay{Cluster: f.tracked.Thaw(), znodes: f.znodes}
}

// Track starts tracking a topic's deletion. It takes the initial states from znodes or, if that is
// nil, from the view that o was last laid over.
func (o *DeletionOverlay) Track(topic string, znodes *View) {
	if znodes == nil {
		znodes = o.znodes
	}

	o.Untrack(topic) // forget any earlier deletion of the same topic
	o.AddTopic(topic)
	o.QueueTopicDeletion(topic)

	t := znodes.Topic(topic)
	if t == nil {
		return
	}
	o.PutTopicID(topic, t.ID)
	for n, p := range t.Partitions() {
		tp := TP(topic, n)
		o.copyPartition(tp, p)
		o.PutPartitionState(tp, p.State)
		for _, r := range p.Replicas {
			o.PutReplicaState(Replica{tp, r.Broker}, r.State)
		}
	}
}

// Untrack forgets a topic. Like Kafka, it leaves the topic in topicsIneligibleForDeletion.
func (o *DeletionOverlay) Untrack(topic string) {
	cow.Remove(&o.TopicsToBeDeleted.names, o.gen, topic)
	cow.Remove(&o.TopicsWithDeletionStarted.names, o.gen, topic)
	cow.Remove(&o.DoubtedDeletions.names, o.gen, topic)
	cow.Remove(&o.topics, o.gen, topic)
	o.lastTopic = nil // the Cluster may have cached the topic
}

// MarkDoubted records that kstate can't tell which brokers have deleted their replicas of a topic.
func (o *DeletionOverlay) MarkDoubted(topic string) {
	cow.Put(&o.DoubtedDeletions.names, o.gen, topic, struct{}{})
}

// TakeCopiedBytes returns the approximate number of bytes that o has copied since the last call.
func (o *DeletionOverlay) TakeCopiedBytes() int64 {
	bytes := o.copiedBytes
	o.copiedBytes = 0
	return bytes
}

// ApplyAll returns a copy of znodes with the state of every tracked deletion.
func (o *DeletionOverlay) ApplyAll(znodes *View) *View {
	o.syncWith(znodes)
	return o.layOver(znodes, nil)
}

// ApplyUnfinished is like ApplyAll, but omits the topics that the znodes show to be gone.
func (o *DeletionOverlay) ApplyUnfinished(znodes *View) *View {
	o.syncWith(znodes)
	return o.layOver(znodes, o.finishedTopics(znodes))
}

// syncWith updates the leaders and assignments of the tracked topics from another view of the znodes.
func (o *DeletionOverlay) syncWith(znodes *View) {
	if o.TopicsToBeDeleted.Len() > 0 {
		for name, topic := range cow.Changed(&o.znodes.topics, &znodes.topics) {
			if topic.Known && o.IsQueued(name) {
				o.syncTopic(o.znodes.Topic(name), topic)
			}
		}
	}
	o.znodes = znodes
}

// syncTopic copies the tracked partitions that differ between two versions of a topic. old may be nil.
func (o *DeletionOverlay) syncTopic(old, current *Topic) {
	o.PutTopicID(current.Name, current.ID)

	for i, pg := range current.pages {
		// A topic stores its partitions in copy-on-write pages, so a shared page has no changes.
		if old != nil && i < len(old.pages) && old.pages[i] == pg {
			continue
		}

		for slot, p := range pg.slots {
			if p == nil || p.Assignment == nil {
				continue
			}
			tp := TP(current.Name, pg.key*pageSize+int32(slot))
			if p != old.Partition(tp.Partition) && o.Partition(tp) != nil {
				o.copyPartition(tp, p)
			}
		}
	}
}

// copyPartition copies what the znodes say about a partition, except for its partition and replica states.
func (o *DeletionOverlay) copyPartition(tp TopicPartition, from *Partition) {
	o.UpdateAssignment(tp, *from.Assignment)
	o.SetReassigning(tp, from.Reassigning)

	_, p := o.editPartition(tp)
	p.Leadership = from.Leadership
	p.Unreadable = from.Unreadable
	p.readFailed = from.readFailed
	p.observers = from.observers
}

// finishedTopics returns the tracked topics whose znodes and deletion request are both gone.
func (o *DeletionOverlay) finishedTopics(znodes *View) map[string]bool {
	if o.TopicsToBeDeleted.Len() == 0 {
		return nil
	}

	var finished map[string]bool
	for name := range cow.Changed(&znodes.TopicsToBeDeleted.names, &o.TopicsToBeDeleted.names) {
		if znodes.KnowsTopic(name) {
			continue
		}
		if finished == nil {
			finished = map[string]bool{}
		}
		finished[name] = true
	}
	return finished
}

// layOver returns a copy of znodes in which the tracked topics, except for the omitted ones, replace
// those read from ZooKeeper. If no topics are tracked, it returns znodes itself.
func (o *DeletionOverlay) layOver(znodes *View, omitted map[string]bool) *View {
	if o.TopicsToBeDeleted.Len() == 0 {
		return znodes
	}
	tracked := o.Freeze()

	c := znodes.Thaw()
	c.InferredDeletions = tracked.TopicsToBeDeleted
	c.TopicsWithDeletionStarted = tracked.TopicsWithDeletionStarted
	c.DoubtedDeletions = tracked.DoubtedDeletions

	// A tracked topic that has no deletion request in ZooKeeper is either finished or still queued
	// in the controller's memory.
	for name := range cow.Changed(&znodes.TopicsToBeDeleted.names, &tracked.TopicsToBeDeleted.names) {
		if omitted[name] {
			cow.Remove(&c.InferredDeletions.names, c.gen, name)
			cow.Remove(&c.TopicsWithDeletionStarted.names, c.gen, name)
			cow.Remove(&c.DoubtedDeletions.names, c.gen, name)
		} else {
			c.QueueTopicDeletion(name)
		}
	}

	for t := range tracked.Topics() {
		if !omitted[t.Name] {
			c.replaceTopic(t)
		}
	}
	c.copyIneligible(znodes, tracked)
	return c.Freeze()
}

// replaceTopic stores t in c, in place of any topic with the same name, and updates c's counts.
func (c *Cluster) replaceTopic(t *Topic) {
	old, existed := cow.Swap(&c.topics, c.gen, t.Name, t)
	if !existed {
		cow.Put(&c.topics, c.gen, t.Name, t)
	}

	if existed && old.Known {
		c.addTopicCounts(old, -1)
	} else {
		c.TopicCount++
	}
	c.addTopicCounts(t, +1)
}

// copyIneligible updates which topics are ineligible for deletion, preferring the tracked state
// wherever the znodes disagree with it.
func (c *Cluster) copyIneligible(znodes, tracked *View) {
	for name := range cow.Changed(&tracked.ineligibleReasons, &znodes.ineligibleReasons) {
		if c.InferredDeletions.Has(name) {
			c.ClearIneligible(name)
		}
	}
	for name, why := range cow.Changed(&znodes.ineligibleReasons, &tracked.ineligibleReasons) {
		if c.InferredDeletions.Has(name) {
			c.MarkIneligible(name, why)
		}
	}
}
