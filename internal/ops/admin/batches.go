package admin

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"kstate/internal/diagnose/leaders"
	"kstate/internal/diagnose/whatif"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
	"kstate/model/znode"
)

// batches holds a plan's elections and replica reorders, split into batches. A batch takes several
// steps: first its reorders, then its elections, one strategy at a time. A batchRun replans each step
// from the cluster's current state, so the plan's Writes and Request show only the start of the change.
type batches struct {
	list          [][]command.LeaderChange
	proofs        int           // how many batches at the start of list prove the new leaders; usually 0 or 1
	via           string        // the route to the controller, or viaZooKeeper
	pause         time.Duration // between two batches
	releases      model.ReleaseRange
	simulated     []command.LeaderChange // the changes that the preflight simulates
	findRemaining remainingFunc
}

// A remainingFunc checks for remaining work after the last batch. It rereads the cluster and returns
// the new view and a plan for any leader changes that are still needed.
type remainingFunc func(*draft) (*model.View, *command.LeaderPlan)

// planBatches plans changes of leaders and replica orders. The cluster must be the draft's last survey.
func (d *draft) planBatches(
	cluster leaders.Cluster, changes []command.LeaderChange, via string, remaining remainingFunc,
) {
	pace := d.planner.Pace
	b := &batches{
		via:           via,
		pause:         pace.Pause,
		releases:      cluster.Releases,
		simulated:     d.changesToSimulate(changes),
		findRemaining: remaining,
	}
	d.splitIntoBatches(b, cluster, changes)
	if len(b.simulated) < len(changes) {
		d.addRoutineNote("the test on a copy covered %d of the partitions, including all the unusual ones",
			len(b.simulated))
	}

	reorders := leaders.Reorders(changes)
	elects := leaders.Elects(changes)
	d.checkBatchRequests(changes, via)
	if via == viaZooKeeper && reorders {
		d.checkNoPendingRequest(znode.ReassignPartitionsPath, "reassignment")
	}
	if via == viaZooKeeper && elects {
		d.checkNoPendingRequest(znode.PreferredReplicaElectionPath, "election")
	}
	if d.refused() {
		return
	}

	for _, c := range changes {
		d.plan.effects.topics[c.Topic] = d.lastSurvey.topicZnodes[c.Topic].Stat.Czxid
		d.plan.effects.partitions[c.TopicPartition] = effect{
			from:         c.From,
			to:           c.To,
			leader:       new(c.Leader),
			losesRecords: c.Unclean,
		}
	}
	d.warnOfBetterLogs(changes)
	d.planFirstBatch(cluster, b)
	d.plan.batches = b
	d.plan.Topics = topicsOf(partitionsOfChanges(b.simulated))
	d.plan.Follow = "replica order and leaders until the controller has finished"

	if reorders && elects {
		d.addRoutineNote("the elections will run once the controller has changed the order")
	}
	d.describeProofs(b)
	if b.isLarge() {
		d.addRoutineNote(noteFirstBatch, len(b.list), text.Plural(len(b.list[b.proofs]), "partition"), pace.Pause)
		d.warnOfUncheckableLeaders(cluster.View, changes)
	}
}

// splitIntoBatches sets b.list and b.proofs.
func (d *draft) splitIntoBatches(b *batches, cluster leaders.Cluster, changes []command.LeaderChange) {
	// kstate's own controller shows which brokers it reaches, so they have nothing to prove.
	var proofs []command.LeaderChange
	if isController := d.planner.canAbandon; !isController {
		proofs, changes = cluster.SplitOffProofs(changes)
	}

	size := d.planner.Pace.BatchSize
	b.list = leaders.Batches(proofs, size)
	b.proofs = len(b.list)
	b.list = append(b.list, leaders.Batches(changes, size)...)
}

// isLarge reports whether the changes would need several batches even without the proofs.
func (b *batches) isLarge() bool { return len(b.list)-b.proofs > 1 }

// describeProofs says why the first batch is so small, if it proves new leaders.
func (d *draft) describeProofs(b *batches) {
	if b.proofs == 0 {
		return
	}

	partitions := text.FirstOf(partitionsOfChanges(slices.Concat(b.list[:b.proofs]...)), maxListed, ", ")
	if d.planner.queried == nil {
		d.addNote("kstate will start with %s, and go on without knowing whether the new leaders take over", partitions)
	} else {
		d.addRoutineNote("kstate will start with %s, and go on once the new leaders have taken over", partitions)
	}
}

// changesToSimulate chooses the changes for the preflight. A simulated reorder takes as long as a
// real one, so a plan with reorders is only sampled. The sample omits only clean changes to topics
// that can't make a controller fail.
func (d *draft) changesToSimulate(changes []command.LeaderChange) []command.LeaderChange {
	if !leaders.Reorders(changes) {
		return changes
	}

	suspect := setOf(whatif.SuspectTopics(d.lastSurvey.cluster))
	var sample []command.LeaderChange
	for i, c := range changes {
		if i < leaders.ReorderBatch || c.Unclean || suspect[c.Topic] {
			sample = append(sample, c)
		}
	}
	return sample
}

// checkBatchRequests checks that the controller supports the requests that the changes need.
func (d *draft) checkBatchRequests(changes []command.LeaderChange, via string) {
	for _, c := range changes {
		if c.Election == model.OfflineUncleanStrategy {
			alternative := fmt.Sprintf(adviceEnableUnclean,
				model.UncleanSetting, finding.WhyArguments(model.PartitionAsSubject(c.TopicPartition)))
			d.checkRequestSupported(via, "for an unclean election", alternative)
			return
		}
	}

	if leaders.Reorders(changes) {
		d.checkRequestSupported(via, "to reorder replicas", adviceUseZooKeeper)
	} else {
		d.checkRequestSupported(via, "for this election", adviceUseZooKeeper)
	}
}

// checkNoPendingRequest checks that the request znode at path doesn't exist, because there can be only
// one request of each kind. It reports whether the check passed.
func (d *draft) checkNoPendingRequest(path, kind string) bool {
	what := "no other " + kind + " is waiting"
	if !d.get(path).Missing {
		d.refuse(what, refuseRequestPending, kind, path)
		return false
	}
	d.pass(what, "%s does not exist", path)
	return d.err == nil
}

// planFirstBatch adds the first batch to the plan, for the operator to see. It adds all of the
// batch's requests, but only its first write, because a plan has only one transaction.
func (d *draft) planFirstBatch(cluster leaders.Cluster, b *batches) {
	if reorders := leaders.NewRollout(d.plan.What, b.list).ToReorder(cluster); len(reorders) > 0 {
		d.requestReorder(cluster.View, reorders, b.via)
	}

	for _, strategy := range leaders.Elections {
		partitions := partitionsToElect(b.list[0], strategy)
		if len(partitions) > 0 && len(d.plan.Writes) == 0 {
			d.requestElection(strategy, partitions, b.via)
		}
	}
}

// requestReorder adds the request or the write that gives partitions a new replica order.
func (d *draft) requestReorder(v *model.View, reorders []znode.PartitionReassignment, via string) {
	if via != viaZooKeeper {
		var lines []string
		for _, r := range reorders {
			lines = append(lines, reassignmentLine(r.TopicPartition, v.Assignment(r.TopicPartition).Replicas, r.Replicas))
		}
		title := "AlterPartitionReassignments: reorder " + text.Plural(len(reorders), "partition")
		d.addRequest(title, via, lines, leaders.ReorderRequest(reorders))
		return
	}

	// If a topic has changed since the survey, an outdated replica list would move its data.
	for _, topic := range topicsOf(partitionsOfMoves(reorders)) {
		d.requireUnchanged(d.lastSurvey.topicZnodes[topic])
	}
	d.createParents(znode.ReassignPartitionsPath)
	d.create(znode.ReassignPartitionsPath, znode.EncodeReassignPartitions(reorders))
}

// requestElection adds the request or the write that starts an election. The znode can only request
// a preferred election.
func (d *draft) requestElection(strategy model.Strategy, partitions []model.TopicPartition, via string) {
	if via != viaZooKeeper {
		title := fmt.Sprintf("ElectLeaders %s of %s",
			strings.ToUpper(strategy.String()), text.Plural(len(partitions), "partition"))
		d.addRequest(title, via, whatif.Names(partitions), electionRequest(strategy, partitions))
		return
	}

	d.createParents(znode.PreferredReplicaElectionPath)
	d.create(znode.PreferredReplicaElectionPath, znode.EncodePreferredReplicaElection(partitions))
}

func electionRequest(strategy model.Strategy, partitions []model.TopicPartition) *model.ElectLeaders {
	if strategy == model.OfflineUncleanStrategy {
		return &model.ElectLeaders{Type: model.UncleanElection, Partitions: partitions}
	}
	return &model.ElectLeaders{Type: model.PreferredElection, Partitions: partitions}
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

// The longer messages about batches.
const (
	noteFirstBatch = "this is the first of %d batches of up to %s, %v apart. Before each one, " +
		"kstate skips partitions that have changed and stops if the cluster's health has degraded"
	adviceEnableUnclean  = "set %s=true for the topic and move the controller. For the commands, see: kstate why %s"
	refuseRequestPending = "the controller has not finished the last %s yet (%s exists). Wait until it has, " +
		"or see what is blocking it: kstate why controller"
)
