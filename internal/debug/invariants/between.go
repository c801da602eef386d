package invariants

import (
	"slices"

	"kstate/model"
)

// between checks the invariants that an active controller's in-memory state must satisfy between events.
func (i *Checker) between(v *model.View) {
	offline, imbalanced := 0, 0
	for t := range v.Entries() {
		for n, p := range t.Entries() {
			tp := model.TP(t.Name, n)
			if p.State == model.OfflinePartition && !v.TopicsWithDeletionStarted.Has(t.Name) {
				offline++
			}
			if p.Leadership == nil || p.Assignment == nil {
				continue
			}
			if !v.IsQueued(t.Name) && len(p.Assignment.Replicas) > 0 && !balanced(p) {
				imbalanced++
			}
			i.znode(v, tp, p)
		}
		if t.Known && !i.ghosts[t.Name] {
			i.topic(v, t)
		}
	}
	if offline != v.OfflinePartitionCount && i.fault == "" {
		i.breaks(26, "%d partitions are offline, the counter says %d", offline, v.OfflinePartitionCount)
	}
	if imbalanced != v.PreferredReplicaImbalanceCount {
		i.breaks(27, "%d partitions are not led by their preferred replica, the counter says %d", imbalanced, v.PreferredReplicaImbalanceCount)
	}
	i.deletion(v)
	if i.fault != "" {
		return
	}
	if r := i.e.OpenRequests(1); r != nil {
		i.breaks(13, "the batch of %s is not empty", r.Machine)
	}
	i.failed(v)
}

// balanced reports whether p is led by its preferred (first) replica. If a reassignment is still
// adding that replica, p counts as balanced as long as the replica is not in the ISR.
func balanced(p *model.Partition) bool {
	head := p.Assignment.Replicas[0]
	if slices.Contains(p.Assignment.Adding, head) {
		return !slices.Contains(p.Leadership.ISR, head)
	}
	return p.Leadership.Leader == head
}

// topic checks the partition and replica states of t. The caller must skip topics that were deleted
// without the controller's involvement.
func (i *Checker) topic(v *model.View, t *model.Topic) {
	queued := v.IsQueued(t.Name)
	for n, p := range t.Partitions() {
		tp := model.TP(t.Name, n)
		if p.State == model.OnlinePartition && p.Leadership == nil {
			i.breaks(2, "%s is online without a leadership record", tp)
		}
		for _, r := range p.Replicas {
			if (r.State == model.ReplicaDeletionStarted || r.State == model.ReplicaDeletionSuccessful) && !queued {
				i.breaks(21, "replica %d of %s is in %s, its topic is not queued", r.Broker, tp, r.State)
			}
		}
		if i.fault != "" {
			continue
		}
		if p.State == model.NewPartition {
			i.fresh(v, tp, p)
		}
		if p.State != model.NonExistentPartition && v.TopicsWithDeletionStarted.Has(t.Name) {
			i.breaks(20, "%s is in %s, the deletion of its topic has started", tp, p.State)
		}
		for _, b := range p.Assignment.Replicas {
			// If a reassignment fails because a state znode is missing, the replicas that
			// it adds get no state.
			if r, _ := p.Replica(b); r.State == model.NoReplicaState && !slices.Contains(p.Assignment.Adding, b) {
				i.breaks(25, "replica %d of %s has no state", b, tp)
			}
		}
		// A reassignment that has ended may leave its partition without a leader.
		if v.Epoch != i.before.Epoch && !queued && !p.Reassigning && !i.moving[tp] {
			online := p.Leadership != nil && v.IsReplicaOnline(p.Leadership.Leader, tp, false)
			if online != (p.State == model.OnlinePartition) {
				i.breaks(32, "%s is in %s after the controller started, its leader is %d", tp, p.State, p.Leader())
			}
		}
	}
}

func (i *Checker) fresh(v *model.View, tp model.TopicPartition, p *model.Partition) {
	path := model.TopicPartitionStatePath(tp)
	if p.Leadership != nil {
		i.breaks(3, "%s is new and has a leadership record", tp)
	} else if data, _, present := i.read(path); present {
		if l, ok, err := model.DecodePartitionState(path, data); ok && err == nil && l.ControllerEpoch == v.Epoch {
			i.breaks(3, "%s is new and has a znode of this controller: %s", tp, l)
		}
	}
}

// znode checks tp's state znode against its earlier contents and the controller's in-memory state.
func (i *Checker) znode(v *model.View, tp model.TopicPartition, p *model.Partition) {
	path := model.TopicPartitionStatePath(tp)
	data, stat, present := i.read(path)
	if !present {
		return
	}
	l, ok, err := model.DecodePartitionState(path, data)
	if !ok || err != nil {
		return
	}
	floor, known := i.floors[tp]
	if known && floor.czxid == stat.Czxid && (l.LeaderEpoch < floor.record.LeaderEpoch || l.ControllerEpoch < floor.record.ControllerEpoch) {
		i.breaks(5, "%s: %s after %s", path, l, floor.record)
	}
	i.floors[tp] = seen{l, stat.Czxid}
	if epoch, _, there := i.read(model.ControllerEpochPath); there {
		if now, err := model.DecodeControllerEpoch(model.ControllerEpochPath, epoch); err == nil && l.ControllerEpoch > now {
			i.breaks(5, "%s: %s, the controller epoch is %d", path, l, now)
		}
	}
	if last := i.last[tp]; last.czxid == stat.Czxid && last.record.PartitionEpoch >= p.Leadership.PartitionEpoch && p.Leadership.PartitionEpoch > stat.Version {
		i.breaks(28, "%s has version %d, memory says %d", path, stat.Version, p.Leadership.PartitionEpoch)
	}
}

// deletion checks that the in-memory state of topic deletions is consistent.
func (i *Checker) deletion(v *model.View) {
	for t := range v.TopicsWithDeletionStarted.All() {
		if !v.IsQueued(t) {
			i.breaks(19, "the deletion of %s has started, it is not queued", t)
		}
	}
	if i.e.Config().DeleteTopicEnable {
		return
	}
	if n := v.TopicsToBeDeleted.Len(); n > 0 {
		i.breaks(29, "%d topics are queued, deletion is disabled", n)
	}
	for _, t := range i.markers {
		path := model.DeleteTopicPath(t)
		if _, _, present := i.read(path); present && !i.told[path] && i.fault == "" {
			i.breaks(29, "the marker of %s is still there, deletion is disabled", t)
		}
	}
}

// failed checks that a replica is in the OfflineReplica state if its broker or log directory failed
// during this event.
func (i *Checker) failed(v *model.View) {
	if v.Epoch != i.before.Epoch {
		return
	}
	for t := range i.before.Topics() {
		if i.before.IsQueued(t.Name) || v.IsQueued(t.Name) || !v.KnowsTopic(t.Name) || i.ghosts[t.Name] {
			continue
		}
		for n, p := range t.Partitions() {
			tp := model.TP(t.Name, n)
			for _, b := range p.Assignment.Replicas {
				was := i.before.IsLiveOrShuttingDown(b) && !i.before.OnOfflineDir(b, tp)
				is := v.IsLiveOrShuttingDown(b) && !v.OnOfflineDir(b, tp)
				r := model.Replica{TopicPartition: tp, Broker: b}
				before := i.before.ReplicaState(r)
				existed := before != model.NoReplicaState && before != model.NonExistentReplica
				if was && !is && existed && slices.Contains(v.Assignment(tp).Replicas, b) && v.ReplicaState(r) != model.OfflineReplica {
					i.breaks(33, "replica %s is in %s, its broker or log directory is gone", r, v.ReplicaState(r))
				}
			}
		}
	}
}
