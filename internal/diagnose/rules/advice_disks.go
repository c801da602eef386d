package rules

import (
	"fmt"
	"slices"

	"kstate/model"
)

// repairLogDir is what to do about a failed log directory. A broker that comes back without it still counts as
// in sync where it was the last one. It then leads with an empty log, and the other replicas cut theirs to nothing.
func (c *Checker) repairLogDir(id int32) []advice {
	if list, known := c.logDirAdvice[id]; known {
		return slices.Clone(list)
	}
	list := advise(fmt.Sprintf("repair or remove the failed log directory of broker %d, then restart the broker", id))
	if last := c.lastInSyncOnFailedDir(id); last != nil {
		list = append(advise(fmt.Sprintf("if its data can be saved, repair the failed log directory of broker %d, then restart the broker", id)), c.giveUpLogDir(id, last))
	}
	c.logDirAdvice[id] = list
	return slices.Clone(list)
}

// lastInSyncOnFailedDir lists the partitions of which other brokers have records too, but none in sync. If it is not
// known which replicas were in the directory, any may have been.
func (c *Checker) lastInSyncOnFailedDir(id int32) (list []model.TopicPartition) {
	for tp, p := range neededPartitions(c.view) {
		other := slices.ContainsFunc(p.ISR(), func(o int32) bool { return o != id && c.view.IsReplicaOnline(o, tp, false) })
		failed := c.view.OnOfflineDir(id, tp) || c.view.OnOfflineDirs(id) == 0
		if slices.Contains(p.ISR(), id) && !other && failed && len(model.Distinct(p.Assignment.Replicas)) > 1 {
			list = append(list, tp)
		}
	}
	return list
}

// giveUpLogDir elects other leaders first. It has no steps, because a copy's broker can't lose one directory.
func (c *Checker) giveUpLogDir(id int32, last []model.TopicPartition) advice {
	names := model.FirstOf(last, numbersShown, ", ")
	first := try("bring other replicas of " + names + " up, and run an unclean election for those without a leader")
	if !slices.ContainsFunc(last, func(tp model.TopicPartition) bool {
		return !c.view.OnOfflineDir(id, tp) || c.elected(tp, model.OfflineUncleanStrategy) == nil
	}) {
		first = c.electAllUnclean(last)
	}
	a := when("if its data is lost", oldThen(first, try(fmt.Sprintf("remove the directory from log.dirs of broker %d and restart it", id))))
	a.Steps, a.Harm, a.Price = nil, model.LosesRecords, fmt.Sprintf("records that only broker %d had are lost", id)
	a.Caveat = fmt.Sprintf("keep this order: if restarted first, broker %d leads %s with an empty log, and ALL records are lost", id, names)
	return a
}

// hiddenLogDir is for an offline partition that a broker seems able to lead. If the controller itself has taken its
// leader away, the usual reason is a failed log directory. It is empty if that is known not to be so.
func (c *Checker) hiddenLogDir(p *model.Partition) string {
	if c.znodes == nil || c.answers().Asked() || p.Leadership == nil || p.Leader() != model.NoLeader || !slices.ContainsFunc(p.ISR(), c.view.IsLive) {
		return ""
	}
	return "that does not help if a log directory has failed, which only the brokers show (--ask-brokers)"
}
