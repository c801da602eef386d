package rules

import "kstate/model"

// This file plans how to start dead brokers when some of them have lost their disks. If an in-sync
// replica returns empty and becomes the leader, the others truncate their logs. So the brokers that
// have their data start first, then leaders are elected, and the empty brokers start last.

// startWithLostDisks returns a plan that starts a group of brokers, some of which (lost) have empty
// disks. The brokers with empty disks start last, after other replicas have become leaders.
func (adv *adviser) startWithLostDisks(group, lost []int32) Plan {
	kept := model.Without(group, lost)
	impact := adv.assessDiskLoss(group, kept, lost)
	if impact.electionMayFail {
		return Postponed(startEmpty(lost...))
	}

	// Leave the unclean elections to the next audit if they can't be planned yet. While all brokers
	// are down, there is no address to which to send the request.
	allDown := len(adv.view.Live()) == 0
	if impact.needUnclean != nil && (allDown || impact.mustCompareLogs) {
		startKept := adv.startInOrder(kept, adv.leaderlessPartitions())
		return then(startKept, auditAgain().withTextAppended(" before you start %s", nameBrokers(lost)))
	}

	// Get the clean elections done, either by starting brokers or by moving the controller.
	plan := then(Plan{loses: impact.emptied}, adv.disableUnclean(topicsOf(impact.riskUnclean)))
	switch {
	case len(kept) > 0:
		// startInOrder waits for every stage but the last.
		stages, _ := startOrder(kept, impact.intact)
		lastStage := stages[len(stages)-1]
		plan = then(plan, adv.startInOrder(kept, impact.intact)).
			withTextAppended(" and wait until %s up", singularOrPlural(lastStage, "it is", "they are"))
	case impact.needsFailover:
		plan = then(plan, moveController())
	}

	noOthersOffline := !impact.othersStayOffline
	return then(plan, adv.electBest(impact.needUnclean, noOthersOffline), startEmpty(lost...))
}

// A diskLossImpact describes what the offline partitions need if some brokers of a group have lost
// their disks.
type diskLossImpact struct {
	intact      []leaderless           // have an in-sync replica in the group that has its data
	needUnclean []model.TopicPartition // have lost an in-sync replica, and need another replica to be elected
	emptied     []model.TopicPartition // have lost an in-sync replica, and have no other replica to elect
	riskUnclean []model.TopicPartition // have no in-sync replica in the group, whose start may elect another

	othersStayOffline bool // some partition has no in-sync replica in the group
	needsFailover     bool // the controller must elect a live in-sync replica before an empty one starts
	electionMayFail   bool // the controller may lack the permission to do so
	mustCompareLogs   bool // the replica to elect can't be chosen until the brokers with data are up
}

// assessDiskLoss works out the impact of starting group, which is divided into the brokers that
// have kept their data and those that have lost it. If it sets electionMayFail, it stops early.
func (adv *adviser) assessDiskLoss(group, kept, lost []int32) (impact diskLossImpact) {
	for _, p := range adv.leaderlessPartitions() {
		lostInSync := overlap(p.deadInSync, lost)
		switch {
		case p.awaitsElection:
			// An in-sync replica is up, and has to be elected before an empty one starts.
			if !lostInSync {
				continue
			}
			impact.needsFailover = true

			// A simulation wouldn't reveal this, because its controller can write the state znode.
			if adv.doubtfulWriters(p.TopicPartition) != nil {
				impact.electionMayFail = true
				return impact
			}

		case overlap(p.deadInSync, kept):
			// A starting controller shrinks an ISR that is all down to one replica, which may be the
			// lost one. So if no broker is up, an intact in-sync replica has to start first.
			// Kafka: ReplicaStateMachine.startup.
			if len(adv.view.Live()) == 0 && lostInSync {
				p.riskyToStart = model.Without(kept, p.deadInSync)
			}
			impact.intact = append(impact.intact, p)

		case !lostInSync:
			impact.othersStayOffline = true
			if overlap(p.riskyToStart, group) {
				impact.riskUnclean = append(impact.riskUnclean, p.TopicPartition)
			}

		case overlap(p.replicas, kept) || p.anyReplicaUp:
			impact.needUnclean = append(impact.needUnclean, p.TopicPartition)
			if overlap(p.replicas, kept) && len(model.Without(p.replicas, lost)) > 1 {
				impact.mustCompareLogs = true
			}

		default:
			impact.emptied = append(impact.emptied, p.TopicPartition)
		}
	}
	return impact
}
