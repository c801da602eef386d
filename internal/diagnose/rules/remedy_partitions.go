package rules

import (
	"fmt"
	"math"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/placement"
	"kstate/model"
)

// repairState has the plans for a partition without a leader whose brokers are not what it waits for.
func (c *Checker) repairState(tp model.TopicPartition, p *model.Partition) []Plan {
	switch {
	case len(p.Assignment.Replicas) == 0:
		return []Plan{c.assignReplicas(tp)}
	case p.Unreadable != "":
		return []Plan{c.writeStateBack(tp), c.thenReread(c.removeState(tp))}
	case c.leftover(tp) != state.NoLeftover:
		return c.repairLeftover(tp)
	case c.fromLaterEpoch(p):
		return []Plan{c.raiseEpoch()}
	}
	return nil
}

// forceElection has the last ways to a leader for a partition whose state is sound.
func (c *Checker) forceElection(tp model.TopicPartition, p *model.Partition) []Plan {
	switch {
	case c.leftover(tp) != state.NoLeftover, c.znodes.IsAdded(tp):
	case c.inSyncIsUp(tp):
		return c.letElect(tp)
	case p.Leadership != nil && len(c.returning(p)) == 0 && len(p.Assignment.Replicas) > 1:
		path := model.TopicPartitionStatePath(tp)
		plan := then(c.write("write the replica with the most records as the ISR into "+path, path, nil), moveController())
		plan.loses = []model.TopicPartition{tp}
		return []Plan{plan.costing(model.LosesRecords, fmt.Sprintf("records of %s that this replica lacks are lost", tp))}
	}
	return nil
}

// createState is for a partition that has never had a leader: a new controller tries again.
func (c *Checker) createState(tp model.TopicPartition, _ *model.Partition) []Plan {
	if c.leftover(tp) != state.NoLeftover || !c.inSyncIsUp(tp) {
		return nil
	}
	plan := moveController()
	if c.statusOf(state.TaskID{Kind: state.CreateTopic, Topic: tp.Topic}) == state.AgeUnknown && c.znodes.IsAdded(tp) {
		plan = ifItLasts(plan)
	}
	if c.znodes.MayHaveLostState(tp) {
		plan = plan.noting("if it had records and its znodes were removed by hand, this may lose them: check with --ask-brokers first")
	}
	return []Plan{plan}
}

// letElect is for a partition that the controller could give a leader.
func (c *Checker) letElect(tp model.TopicPartition) []Plan {
	if c.znodes.Writers(model.TopicPartitionStatePath(tp)) != nil || c.doubtfulWriters(tp) != nil {
		return []Plan{then(c.openToBrokers(model.TopicPartitionStatePath(tp)), moveController())}
	}
	other, err := c.failing()
	if err == nil {
		return c.restartAny("so that the controller elects leaders")
	}
	corrected := then(c.removeInvalidSettings(other.Topic), moveController())
	if c.mayPredate24() {
		return []Plan{corrected}
	}
	return []Plan{c.requestUnclean([]model.TopicPartition{tp}, partitionOptions(tp)), corrected}
}

// electUncleanly is a Proposer. Many partitions also get one election for all.
func electUncleanly(c *Checker, same []*model.Finding) (out []Proposal) {
	same = slices.DeleteFunc(slices.Clone(same), func(f *model.Finding) bool { return !c.needsUnclean(partitionOf(f)) })
	var list []model.TopicPartition
	for _, f := range same {
		list = append(list, partitionOf(f))
	}
	if len(list) > maxOneByOne {
		return []Proposal{{Plan: c.electBest(list, len(list) == c.view.OfflinePartitionCount), LastResort: true}}
	}
	return eachPartition((*Checker).uncleanElections)(c, same)
}

func (c *Checker) needsUnclean(tp model.TopicPartition) bool {
	return c.view.PartitionState(tp) == model.OfflinePartition && !c.inSyncIsUp(tp) && len(c.onlineReplicas(tp)) > 0
}

// uncleanElections are the ways to give a partition a leader that is not in sync, the best first.
func (c *Checker) uncleanElections(tp model.TopicPartition, _ *model.Partition) []Plan {
	leader := c.onlineReplicas(tp)[0]
	plain := c.electUnclean([]model.TopicPartition{tp}, false)
	if plain.Has(ElectUnclean) {
		plain = plain.adding(", which makes broker %d the leader", leader)
	}
	if plain.loses == nil {
		plain = plain.noting(fmt.Sprintf("broker %d has the only copy of %s, so electing it loses nothing", leader, tp))
	}
	if furthest, order := c.electFurthest(tp); order != nil {
		return []Plan{furthest, plain}
	}
	return []Plan{plain}
}

// removeState lets the next controller begin anew, with the first replica that is up as the leader.
func (c *Checker) removeState(tp model.TopicPartition) Plan {
	plan := c.remove(model.TopicPartitionStatePath(tp))
	plan.loses = []model.TopicPartition{tp}
	return plan.costing(model.LosesRecords, fmt.Sprintf("the first replica that is up then leads %s, and records that it lacks are lost", tp))
}

func (c *Checker) assignReplicas(tp model.TopicPartition) Plan {
	path := model.TopicPath(tp.Topic)
	return c.thenReread(c.write(fmt.Sprintf("write replicas for partition %d into %s", tp.Partition, path), path, nil))
}

// unseenElections is more than a cluster has without writing a state. It is less than electionsSinceBackup, by which
// rolledForward recognises its own repair.
const unseenElections = electionsSinceBackup / 2

// raiseEpoch lets the next controller change what one of a later epoch wrote. Brokers ignore a controller below the
// highest epoch that they have heard, which no znode need show. Kafka: ReplicaManager.becomeLeaderOrFollower.
func (c *Checker) raiseEpoch() Plan {
	epoch := max(HighestEpoch(c.view), c.view.Epoch, 0)
	epoch += min(unseenElections, (math.MaxInt32-epoch)/2)
	plan := c.write(fmt.Sprintf("write %d, which is safely above any epoch that a broker remembers, into %s", epoch, model.ControllerEpochPath), model.ControllerEpochPath, model.EncodeControllerEpoch(epoch))
	return c.thenReread(plan)
}

// thenReread follows the edit of a znode that only a new controller reads.
func (c *Checker) thenReread(edit Plan) Plan {
	if c.status().ID < 0 {
		return edit
	}
	return then(edit, moveController())
}

func raiseToHighestEpoch(c *Checker, _ []*model.Finding) []Proposal {
	return []Proposal{{Plan: c.raiseEpoch(), Proven: true}}
}

// letCatchUp is for the replicas that are up and not in sync. Waiting comes first while they come closer.
func (c *Checker) letCatchUp(tp model.TopicPartition, p *model.Partition) []Plan {
	lagging := c.catchingUp(tp, p)
	var waiting []int32
	var cures []Plan
	for _, id := range lagging {
		why, cure := c.hindrance(tp, p, id)
		if why == nil || c.comesCloser(tp, id) {
			waiting = append(waiting, id)
		}
		cures = append(cures, cure...)
	}
	if waiting == nil {
		return cures
	}
	slices.Sort(waiting)
	return slices.Concat(c.suspectLeader(tp, p), []Plan{c.awaitFollowers(tp, waiting...)}, cures)
}

// awaitFollowers begins with a second look if the brokers show a lag that no start, reassignment or throttle explains.
// One look cannot tell a follower that is too slow from one that catches up.
func (c *Checker) awaitFollowers(tp model.TopicPartition, ids ...int32) Plan {
	unexplained := slices.DeleteFunc(slices.Clone(ids), func(id int32) bool {
		progress := c.Progress(tp, []int32{id})
		return progress == nil || !progress.Untimed || progress.RecordsBehind == nil || c.justStarted(id, tp)
	})
	if len(unexplained) == 0 {
		return waitFor(ids...)
	}
	compare := look("audit again in a minute. If the lag of %s has not shrunk, the likely cause is %s: relieve that, or write less", brokers(unexplained), slowness)
	return then(compare, waitFor(ids...))
}

// laggards are the followers that stay behind without a reason that shows.
func (c *Checker) laggards(tp model.TopicPartition, p *model.Partition) (ids []int32) {
	for _, id := range model.Without(c.catchingUp(tp, p), p.Assignment.Adding) {
		if why, _ := c.hindrance(tp, p, id); why == nil && !c.comesCloser(tp, id) && !c.justStarted(id, tp) {
			ids = append(ids, id)
		}
	}
	return ids
}

func (c *Checker) restartLaggards(tp model.TopicPartition, p *model.Partition) (plans []Plan) {
	for _, id := range c.laggards(tp, p) {
		plans = append(plans, c.restartStalled(id))
	}
	return plans
}

// restartStalled is not tried, because on a copy it always helps.
func (c *Checker) restartStalled(id int32) Plan {
	if !c.noticesRestarts() {
		return seeWhy(model.Subject{Kind: model.ControllerSubject})
	}
	return c.restartAfterError(id)
}

// restartAfterError is the only restart for a follower that is behind: any other takes it out of more ISRs for nothing.
// Kafka: AbstractFetcherThread.markPartitionFailed.
func (c *Checker) restartAfterError(id int32) Plan {
	return c.restart(id).adding(" only if its server.log shows that it has given up copying after an error: a slow follower would fall further behind").withoutTrial()
}

// comesCloser tells that the brokers' answers show these followers catching up.
func (c *Checker) comesCloser(tp model.TopicPartition, followers ...int32) bool {
	progress := c.measureProgress(tp, followers)
	return progress != nil && progress.SecondsLeft != nil
}

// meetMinISR gives a topic the replicas that its min.insync.replicas needs, or lowers that.
func (c *Checker) meetMinISR(tp model.TopicPartition, p *model.Partition) (plans []Plan) {
	wanted, _ := c.minISR.Setting(tp.Topic, p.Leader())
	have := len(p.Assignment.Replicas)
	switch live := len(c.view.Live()); {
	case have >= wanted:
	case live >= wanted:
		plans = append(plans, c.addReplicas(tp.Topic, wanted))
	case live+len(c.downBrokers()) >= wanted:
		plans = append(plans, c.addReplicas(tp.Topic, wanted).adding(", as soon as %d brokers are up", wanted))
	}
	if c.obstacle(tp, p) == state.TooFewInSync {
		have = len(p.ISR())
	}
	return append(plans, c.lowerMinISR(tp.Topic, max(have, 1)))
}

// addReplicas needs a person if something has to be repaired first.
func (c *Checker) addReplicas(topic string, wanted int) Plan {
	a := action{kind: AddReplicas, verb: model.ActionOther,
		words:   fmt.Sprintf("raise the replication factor of %s to at least %d replicas", topic, wanted),
		command: kstate("reassign", option("--topic", topic), option("--replication-factor", fmt.Sprint(wanted)))}
	placed := placement.Plan(c.view, placement.Goal{Topic: topic, Factor: wanted}, c.unfit)
	if len(placed.LeftOut) > 0 {
		return planOf(a)
	}
	a.verb = model.ActionRun
	targets := map[string][]int32{}
	for _, move := range placed.Moves {
		targets[move.TopicPartition.String()] = move.Replicas
		if len(placed.Moves) <= FewLines { // the dashboard confirms each
			a.screen = append(a.screen, model.Reassign{TopicPartition: move.TopicPartition, Target: move.Replicas})
		}
	}
	if c.mayPredate24() {
		a.changes = []model.Change{writing(znodeCreated, model.ReassignPartitionsPath, model.EncodeReassignPartitions(placed.Moves))}
		return planOf(a)
	}
	a.command.args = append(a.command.args, c.bootstrapOption()...)
	a.changes = []model.Change{reassignRequests(targets)}
	return planOf(a)
}

// filledUp adds the brokers with the fewest replicas to a list, until it has n or there are no more.
func (c *Checker) filledUp(replicas []int32, n int) []int32 {
	spare := slices.DeleteFunc(slices.Clone(c.view.Live()), func(id int32) bool { return slices.Contains(replicas, id) || c.unfit(id) })
	slices.SortStableFunc(spare, func(a, b int32) int { return c.view.Hosts(a) - c.view.Hosts(b) })
	all := slices.Concat(replicas, spare)
	return all[:min(n, len(all))]
}

func electAllPreferred(c *Checker, _ []*model.Finding) []Proposal {
	if c.anyFlaps() {
		return nil
	}
	return []Proposal{{Plan: c.electAllPreferred()}}
}

func (c *Checker) restorePreferred(tp model.TopicPartition, _ *model.Partition) []Plan {
	if !c.view.IsLive(c.view.Assignment(tp).Replicas[0]) || c.notElectable(tp) != "" {
		return nil
	}
	return []Plan{c.electPreferred(tp)}
}
