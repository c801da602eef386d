package admin

import (
	"slices"
	"time"

	"kstate/internal/diagnose/leaders"
	"kstate/internal/diagnose/whatif"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
)

// This file plans leader elections and replica reorders, which run in batches. A batch takes several
// steps: first its reorders, then its elections, one strategy at a time. A batchRun replans each step
// from the cluster's current state, so the plan's Writes and Request show only the start of the change.
//
// A broker that the controller can't reach looks healthy until it fails to take over a partition. So
// a broker that is to lead several partitions first gets only one, as a canary. That change is called
// a proof, and the proofs run in batches of their own before all the others.

// batches holds a plan's elections and replica reorders, split into batches.
type batches struct {
	list         [][]command.LeaderChange
	proofBatches int // how many batches at the start of list hold proofs; usually 0 or 1

	via           string                 // how requests reach the controller, such as viaZooKeeper
	pause         time.Duration          // between two batches
	releases      model.ReleaseRange     // the Kafka releases that the cluster may be running
	simulated     []command.LeaderChange // the changes to test on a simulated copy of the cluster
	findRemaining remainingFunc
}

// A remainingFunc checks for remaining work after the last batch. It rereads the cluster and returns
// the new view and a plan for any leader changes that are still needed.
type remainingFunc func(*draft) (*model.View, *command.LeaderPlan)

// isLarge reports whether the changes would need several batches even without the proofs.
func (b *batches) isLarge() bool { return len(b.list)-b.proofBatches > 1 }

// planBatches adds changes of leaders and replica orders to the plan, or refuses the plan if they
// can't be requested. The cluster must come from the draft's latest read, d.lastSurvey.
func (d *draft) planBatches(
	cluster leaders.Cluster, changes []command.LeaderChange, via string, findRemaining remainingFunc,
) {
	simulated := d.changesToSimulate(changes)
	if len(simulated) < len(changes) {
		d.addRoutineNote("the test on a copy covered %d of the partitions, including all the unusual ones",
			len(simulated))
	}

	d.checkBatchRequestsSupported(changes, via)
	if via == viaZooKeeper {
		d.checkBatchZnodesFree(changes)
	}
	if d.refused() {
		return
	}

	proofBatches, otherBatches := d.splitIntoBatches(cluster, changes)
	b := &batches{
		list:          append(proofBatches, otherBatches...),
		proofBatches:  len(proofBatches),
		via:           via,
		pause:         d.planner.Pace.Pause,
		releases:      cluster.Releases,
		simulated:     simulated,
		findRemaining: findRemaining,
	}
	d.recordLeaderChangeEffects(changes)
	d.warnOfBetterLogs(changes)
	d.planFirstBatch(cluster, b)
	d.plan.batches = b
	d.plan.Topics = topicsOf(partitionsOfChanges(simulated))
	d.plan.Follow = "replica order and leaders until the controller has finished" // what kstate will watch

	d.describeBatches(b, changes)
	if b.isLarge() {
		d.warnOfUncheckableLeaders(cluster.View, changes)
	}
}

// changesToSimulate chooses the changes to test on a copy. A simulated reorder takes as long as a
// real one, so a plan with reorders is only sampled. The sample omits only clean changes to topics
// that can't make a controller fail.
func (d *draft) changesToSimulate(changes []command.LeaderChange) []command.LeaderChange {
	if !leaders.Reorders(changes) {
		return changes
	}

	const sampleSize = leaders.ReorderBatch // not counting the unusual changes after these
	mayFailController := setOf(whatif.SuspectTopics(d.lastSurvey.cluster))
	var sample []command.LeaderChange
	for i, c := range changes {
		isUnusual := c.Unclean || mayFailController[c.Topic]
		if i < sampleSize || isUnusual {
			sample = append(sample, c)
		}
	}
	return sample
}

// splitIntoBatches returns the batches of proofs, and the batches of all other changes.
func (d *draft) splitIntoBatches(
	cluster leaders.Cluster, changes []command.LeaderChange,
) (proofBatches, otherBatches [][]command.LeaderChange) {
	// kstate's own controller shows which brokers it reaches, so it needs no proofs.
	var proofs []command.LeaderChange
	if kstateIsController := d.planner.canAbandon; !kstateIsController {
		proofs, changes = cluster.SplitOffProofs(changes)
	}

	size := d.planner.Pace.BatchSize
	return leaders.Batches(proofs, size), leaders.Batches(changes, size)
}

// recordLeaderChangeEffects records the predicted consequences of the changes, which must still hold
// right before the write.
func (d *draft) recordLeaderChangeEffects(changes []command.LeaderChange) {
	for _, c := range changes {
		d.plan.effects.topics[c.Topic] = d.lastSurvey.topicZnodes[c.Topic].Stat.Czxid // differs if it is recreated
		d.plan.effects.partitions[c.TopicPartition] = effect{
			from:         c.From,
			to:           c.To,
			leader:       new(c.Leader),
			losesRecords: c.Unclean,
		}
	}
}

// planFirstBatch adds the first batch to the plan, for the operator to see. It adds all of the
// batch's requests, but only its first write, because a plan has only one transaction.
func (d *draft) planFirstBatch(cluster leaders.Cluster, b *batches) {
	rollout := leaders.NewRollout(d.plan.What, b.list)
	if reorders := rollout.ToReorder(cluster); len(reorders) > 0 {
		d.requestReorder(cluster.View, reorders, b.via)
	}

	for _, strategy := range leaders.Elections {
		partitions := partitionsToElect(b.list[0], strategy)
		if len(partitions) > 0 && len(d.plan.Writes) == 0 {
			d.requestElection(strategy, partitions, b.via)
		}
	}
}

// describeBatches adds notes that tell the operator in which order the changes will run.
func (d *draft) describeBatches(b *batches, changes []command.LeaderChange) {
	if leaders.Reorders(changes) && leaders.Elects(changes) {
		d.addRoutineNote("the elections will run once the controller has changed the order")
	}
	if b.proofBatches > 0 {
		d.describeProofs(slices.Concat(b.list[:b.proofBatches]...))
	}
	if b.isLarge() {
		batchSize := len(b.list[b.proofBatches]) // the first batch after the proofs is a full one
		d.addRoutineNote("this is the first of %d batches of up to %s, %v apart. Before each one, "+
			"kstate skips partitions that have changed and stops if the cluster's health has degraded",
			len(b.list), text.Plural(batchSize, "partition"), b.pause)
	}
}

// describeProofs adds a note that says why the first batch is so small.
func (d *draft) describeProofs(proofs []command.LeaderChange) {
	partitions := text.FirstOf(partitionsOfChanges(proofs), maxListed, ", ")
	if brokersResponded := d.planner.queried != nil; brokersResponded {
		d.addRoutineNote("kstate will start with %s, and go on once the new leaders have taken over", partitions)
	} else {
		d.addNote("kstate will start with %s, and go on without knowing whether the new leaders take over", partitions)
	}
}

// partitionsToElect returns the partitions whose change needs an election with the given strategy.
func partitionsToElect(changes []command.LeaderChange, strategy model.Strategy) (partitions []model.TopicPartition) {
	for _, c := range changes {
		if c.Election == strategy {
			partitions = append(partitions, c.TopicPartition)
		}
	}
	return partitions
}

func partitionsOfChanges(changes []command.LeaderChange) []model.TopicPartition {
	partitions := make([]model.TopicPartition, len(changes))
	for i := range changes {
		partitions[i] = changes[i].TopicPartition
	}
	return partitions
}
