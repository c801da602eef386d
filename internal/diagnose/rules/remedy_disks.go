package rules

import (
	"fmt"
	"path"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// repairLogDir is what to do about a failed log directory. A broker that comes back without it still counts as
// in sync where it was the last one. It then leads with an empty log, and the other replicas cut theirs to nothing.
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

// lastInSyncOnFailedDir lists the partitions of which other brokers have records too, but none in sync. If it is not
// known which replicas were in the directory, any may have been.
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

// giveUpLogDir elects other leaders first.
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

// hiddenLogDir is for an offline partition that a broker seems able to lead. If the controller itself has taken its
// leader away, the usual reason is a failed log directory. It is empty if that is known not to be so.
func (adv *adviser) hiddenLogDir(p *model.Partition) string {
	if adv.answers().Asked() || p.Leadership == nil || p.Leader() != model.NoLeader || !slices.ContainsFunc(p.ISR(), adv.view.IsLive) {
		return ""
	}
	return "this won't help if a log directory has failed (pass --ask-brokers)"
}

// settleStray offers to remove a stray log, unless it may be the only copy, or its broker only has the wrong id.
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

// logPath is the folder of a log on its broker.
func (adv *adviser) logPath(id int32, tp model.TopicPartition, log state.Log) string {
	return path.Join(dirOf(adv.answer(id), log), tp.String())
}
