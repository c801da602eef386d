package rules

import (
	"fmt"
	"path"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// repairLogDir returns the plan for a broker with a failed log directory. Restarting without the
// directory's data is dangerous if the broker is a partition's last in-sync replica. The broker
// would lead with an empty log, and the other replicas would truncate all their records.
func (adv *adviser) repairLogDir(id int32) Plan {
	find := findCause(id, "a failed or full disk, its permissions, or too many open files", serverLog)
	if adv.hasUnlocatedDirFailure(id) && !adv.answers().Asked() {
		find = then(askBrokers("query the brokers to find out which directory has failed"), find)
	}
	repair := func(how string) Plan {
		return then(find, repairDir(id, how), adv.restart(id)).noting("if the broker has only run out of disk space or open files, the " +
			"directory is intact, so add space or raise the limit")
	}
	kept := repair("repair").when("if the directory's data can be saved", factsAbout(model.FactDirKept, id)...)
	if missing := adv.known.Unread().CheckFacts(state.States); missing != nil {
		return kept.noting("do not restart it without that data, which may be the last in-sync copy: " + missing.Error())
	}
	last := adv.lastInSyncOnFailedDir(id)
	if last == nil {
		return repair("repair or replace")
	}
	return firstCase(kept, adv.giveUpLogDir(id, last).when("if its data is lost", factsAbout(model.FactDirLost, id)...))
}

func repairItsLogDir(adv *adviser, f *model.Finding) Plan { return adv.repairLogDir(*f.Broker) }

// lastInSyncOnFailedDir returns the replicated partitions whose last in-sync replica is in the
// broker's failed log directory. If it is unknown which replicas were in that directory, all of the
// broker's replicas are considered.
func (adv *adviser) lastInSyncOnFailedDir(id int32) (list []model.TopicPartition) {
	for tp, p := range neededPartitions(adv.view) {
		other := slices.ContainsFunc(p.ISR(), func(o int32) bool { return o != id && adv.view.IsReplicaOnline(o, tp, false) })
		failed := adv.view.OnOfflineDir(id, tp) || adv.view.OnOfflineDirs(id) == 0
		if slices.Contains(p.ISR(), id) && !other && failed && len(model.Distinct(p.Assignment.Replicas)) > 1 {
			list = append(list, tp)
		}
	}
	return list
}

// giveUpLogDir returns a plan that restarts the broker without its failed log directory. The broker is the
// last in-sync replica of the given partitions, so the plan elects other leaders for them first.
func (adv *adviser) giveUpLogDir(id int32, last []model.TopicPartition) Plan {
	names := NamePartitions(last)
	first := byHand("bring up other replicas of %s, and run an unclean election for any partition with no leader", names)
	if !slices.ContainsFunc(last, func(tp model.TopicPartition) bool {
		return !adv.view.OnOfflineDir(id, tp) || len(adv.onlineReplicas(tp)) == 0
	}) {
		first = adv.electBest(last, len(last) == adv.view.OfflinePartitionCount)
	}
	first.loses = last
	return then(first, dropDir(id), adv.restart(id)).
		costing(model.LosesRecords, fmt.Sprintf("records from %s that only broker %d had will be lost", names, id)).
		noting(fmt.Sprintf("follow this order: if broker %d is restarted first, it will lead with an empty log and ALL records will be lost", id))
}

// hiddenLogDir returns a caveat that p may be offline because of a failed log directory. That is
// the usual reason why a partition has no leader even though a broker in its ISR is live. It
// returns "" if p isn't in that state or the brokers have already been queried.
func (adv *adviser) hiddenLogDir(p *model.Partition) string {
	if adv.answers().Asked() || p.Leadership == nil || p.Leader() != model.NoLeader || !slices.ContainsFunc(p.ISR(), adv.view.IsLive) {
		return ""
	}
	return "this won't help if a log directory has failed (pass --ask-brokers)"
}

// settleStray returns the plans for a stray log. It proposes removing the log unless it may be the
// only copy or its broker may just have the wrong ID.
func (adv *adviser) settleStray(f *model.Finding) []Plan {
	id := *f.Broker
	p := adv.view.Partition(partitionOf(f))
	switch {
	case p == nil:
	case adv.view.Hosts(id) == 0 && overlap(adv.downBefore(id), adv.view.Assignment(partitionOf(f)).Replicas):
		return adv.restoreID(id)
	case !p.IsOnline():
		return []Plan{byHand("keep this log until its partition has a leader again, because it may be the only copy")}
	}
	remove := startByHand([]int32{id}, "stop broker %d, remove %s, and start it again", id, path.Join(f.Dir, f.Partition))
	return []Plan{remove.when("if nobody needs its records")}
}

// logPath returns the path of a partition's log on the given broker.
func (adv *adviser) logPath(id int32, tp model.TopicPartition, log state.Log) string {
	return path.Join(dirOf(adv.answer(id), log), tp.String())
}
