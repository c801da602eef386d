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
// a broker that is to lead several partitions first gets only one, as a canary. The canaries run in
// batches of their own, before the regular batches.

// batches holds a plan's elections and replica reorders, split into batches.
type batches struct {
	list             [][]command.LeaderChange // the canary batches, then the regular ones
	canaryBatchCount int                      // usually 0 or 1

	via           changeRoute            // how requests reach the controller, such as viaZooKeeper
	pause         time.Duration          // between two batches
	releases      model.ReleaseRange     // the Kafka releases that the cluster may be running
	simulated     []command.LeaderChange // the changes to test on a simulated copy of the cluster
	findRemaining remainingFunc
}

// A remainingFunc checks for remaining work after the last batch. It rereads the cluster and returns
// the new view and a plan for any leader changes that are still needed.
type remainingFunc func(*draft) (*model.View, *command.LeaderPlan)

func (b *batches) canaryBatches() [][]command.LeaderChange { return b.list[:b.canaryBatchCount] }

func (b *batches) regularBatches() [][]command.LeaderChange { return b.list[b.canaryBatchCount:] }

func (b *batches) hasSeveralRegularBatches() bool { return len(b.regularBatches()) > 1 }

// changesLeaders reports whether the plan has elections or replica reorders.
func (p *Plan) changesLeaders() bool { return p.batches != nil }

// planBatches adds changes of leaders and replica orders to the plan, or refuses the plan if they
// can't be requested. The cluster must come from the draft's latest read, d.lastSurvey.
func (d *draft) planBatches(
	cluster leaders.Cluster, changes []command.LeaderChange, via changeRoute, findRemaining remainingFunc,
) {
	simulated := d.changesToSimulate(changes)
	if len(simulated) < len(changes) {
		d.addRoutineNote("the test on a copy covered %d of the partitions, including all the unusual ones",
			len(simulated))
	}

	d.checkBatchesRequestable(changes, via)
	if d.refused() {
		return
	}

	canaryBatches, regularBatches := d.planner.splitIntoBatches(cluster, changes)
	b := &batches{
		list:             append(canaryBatches, regularBatches...),
		canaryBatchCount: len(canaryBatches),
		via:              via,
		pause:            d.planner.Pace.Pause,
		releases:         cluster.Releases,
		simulated:        simulated,
		findRemaining:    findRemaining,
	}
	d.plan.batches = b
	d.plan.Topics = topicsOf(partitionsOfChanges(simulated))
	d.recordLeaderChangeEffects(changes)

	d.warnOfBetterLogs(changes)
	d.planFirstBatch(cluster, b)
	d.describeBatches(cluster.View, b, changes)
}

// changesToSimulate chooses the changes to test on a copy. A simulated reorder takes as long as a
// real one, so a plan with reorders is only sampled. The sample omits only clean changes to topics
// that can't make a controller fail.
func (d *draft) changesToSimulate(changes []command.LeaderChange) []command.LeaderChange {
	if !leaders.Reorders(changes) {
		return changes
	}

	const sampleSize = leaders.ReorderBatch // one batch; later changes are added only if unusual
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

// splitIntoBatches divides the changes into canary batches and regular batches.
func (p *Planner) splitIntoBatches(
	cluster leaders.Cluster, changes []command.LeaderChange,
) (canaryBatches, regularBatches [][]command.LeaderChange) {
	size := p.Pace.BatchSize
	if p.plansForOwnController() { // it shows which brokers it reaches, so it needs no canaries
		return nil, leaders.Batches(changes, size)
	}

	canaries, others := cluster.SplitOffProofs(changes)
	return leaders.Batches(canaries, size), leaders.Batches(others, size)
}

// plansForOwnController reports whether kstate itself is the controller, which alone can abandon a change.
func (p *Planner) plansForOwnController() bool { return p.canAbandon }

// recordLeaderChangeEffects records the predicted consequences of the changes, which must still hold
// right before the write.
func (d *draft) recordLeaderChangeEffects(changes []command.LeaderChange) {
	for _, c := range changes {
		czxid := d.lastSurvey.topicZnodes[c.Topic].Stat.Czxid // a recreated topic has another
		d.plan.effects.topics[c.Topic] = czxid
		d.plan.effects.partitions[c.TopicPartition] = effect{
			from:         c.From,
			to:           c.To,
			leader:       new(c.Leader),
			losesRecords: c.Unclean,
		}
	}
}

// planFirstBatch adds the steps of the first batch to the plan, for the operator to see. It stops after a
// step that is requested by writing a znode, because a plan has only one transaction.
func (d *draft) planFirstBatch(cluster leaders.Cluster, b *batches) {
	rollout := leaders.NewRollout(d.plan.What, b.list)
	if reorders := rollout.ToReorder(cluster); len(reorders) > 0 {
		d.requestReorder(cluster.View, reorders, b.via)
	}

	for _, strategy := range leaders.Elections {
		if len(d.plan.Writes) > 0 {
			return // the previous step has taken the transaction
		}
		if partitions := partitionsToElect(b.list[0], strategy); len(partitions) > 0 {
			d.requestElection(strategy, partitions, b.via)
		}
	}
}

// describeBatches tells the operator in which order the changes will run, and what kstate will watch.
func (d *draft) describeBatches(v *model.View, b *batches, changes []command.LeaderChange) {
	d.plan.Follow = "replica order and leaders until the controller has finished"
	if leaders.Reorders(changes) && leaders.Elects(changes) {
		d.addRoutineNote("the elections will run once the controller has changed the order")
	}
	if canaries := slices.Concat(b.canaryBatches()...); len(canaries) > 0 {
		d.describeCanaries(canaries)
	}
	if b.hasSeveralRegularBatches() {
		fullBatch := b.regularBatches()[0]
		d.addRoutineNote("this is the first of %d batches of up to %s, %v apart. Before each one, "+
			"kstate skips partitions that have changed and stops if the cluster's health has degraded",
			len(b.list), text.Plural(len(fullBatch), "partition"), b.pause)
		d.warnOfUnmonitoredBrokers(v, changes)
	}
}

// describeCanaries adds a note that says why the first batch is so small.
func (d *draft) describeCanaries(canaries []command.LeaderChange) {
	partitions := text.FirstOf(partitionsOfChanges(canaries), maxListed, ", ")
	if d.planner.hasBrokerResponses() {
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
