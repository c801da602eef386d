package model

import "kstate/internal/util/cow"

// For a controller that kstate only observes, two sources describe a topic that is being deleted.
// The znodes give its leaders and assignments, and a deletionTracker gives its partition and replica
// states. This file combines them: syncWith copies the znodes' part into the tracker, and overlay
// puts the tracker's topics into a View of the whole cluster.
//
// Both use cow.Changed(a, b), which yields the entries of b that are missing or different in a.

// syncWith updates the leaders and assignments of the tracked topics from another view of the znodes.
func (d *deletionTracker) syncWith(znodes *View) {
	if d.TopicsToBeDeleted.Len() > 0 {
		for name, topic := range cow.Changed(&d.znodes.topics, &znodes.topics) {
			if topic.Known && d.IsQueued(name) {
				d.syncTopic(d.znodes.Topic(name), topic)
			}
		}
	}
	d.znodes = znodes
}

// syncTopic copies the tracked partitions that differ between two versions of a topic. old may be nil.
func (d *deletionTracker) syncTopic(old, current *Topic) {
	d.PutTopicID(current.Name, current.ID)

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
			if p != old.Partition(tp.Partition) && d.Partition(tp) != nil {
				d.copyPartition(tp, p)
			}
		}
	}
}

// copyPartition copies what the znodes say about a partition, except for its partition and replica states.
func (d *deletionTracker) copyPartition(tp TopicPartition, from *Partition) {
	d.UpdateAssignment(tp, *from.Assignment)
	d.SetReassigning(tp, from.Reassigning)

	_, p := d.editPartition(tp)
	p.Leadership = from.Leadership
	p.Unreadable = from.Unreadable
	p.unseen = from.unseen
	p.observers = from.observers
}

// finishedTopics returns the tracked topics whose znodes and deletion request are both gone.
func (d *deletionTracker) finishedTopics(znodes *View) map[string]bool {
	if d.TopicsToBeDeleted.Len() == 0 {
		return nil
	}

	var finished map[string]bool
	for name := range cow.Changed(&znodes.TopicsToBeDeleted.names, &d.TopicsToBeDeleted.names) {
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

// overlay returns a copy of znodes in which the tracked topics, except for the omitted ones, replace
// those read from ZooKeeper. If no topics are tracked, it returns znodes itself.
func (d *deletionTracker) overlay(znodes *View, omitted map[string]bool) *View {
	if d.TopicsToBeDeleted.Len() == 0 {
		return znodes
	}
	tracked := d.Freeze()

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
