package rules

import (
	"fmt"
	"math"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/leaders"
	"kstate/internal/diagnose/placement"
	"kstate/model"
)

// This file has the remedies for partitions that are offline, under-replicated, below
// min.insync.replicas or not led by their preferred replica, in that order.

// repairState returns the plans for a partition whose problem lies in its znodes, such as an empty
// assignment or an unreadable state. It returns nil if the znodes are intact.
func (adv *adviser) repairState(tp model.TopicPartition, p *model.Partition) []Plan {
	switch {
	case len(p.Assignment.Replicas) == 0:
		return []Plan{adv.assignReplicas(tp)}
	case p.Unreadable != "":
		return []Plan{adv.writeStateBack(tp), adv.thenMoveController(adv.removeState(tp))}
	case adv.leftover(tp) != state.NoLeftover: // it has logs but no state znode
		return adv.repairLeftover(tp)
	case adv.fromLaterEpoch(p):
		return []Plan{adv.raiseEpoch()}
	}
	return nil
}

// forceElection returns last-resort plans for electing a leader of a partition whose znodes are intact.
func (adv *adviser) forceElection(tp model.TopicPartition, p *model.Partition) []Plan {
	// A partition without a state znode needs repairLeftover or createState instead.
	if adv.leftover(tp) != state.NoLeftover || adv.znodes.IsAdded(tp) {
		return nil
	}
	if adv.inSyncIsUp(tp) {
		return adv.letElect(tp)
	}

	// If starting a broker can't lead to a clean election either, the operator must choose the ISR.
	noCleanCandidate := p.Leadership != nil && len(adv.cleanCandidates(p)) == 0
	if noCleanCandidate && len(p.Assignment.Replicas) > 1 {
		path := model.TopicPartitionStatePath(tp)
		setISR := adv.write("make the replica with the most records the only ISR member in "+path, path, nil)
		plan := then(setISR, moveController())
		plan.loses = []model.TopicPartition{tp}
		warning := fmt.Sprintf("any records in %s that the chosen replica is missing will be lost", tp)
		return []Plan{plan.withSideEffect(model.LosesRecords, warning)}
	}
	return nil
}

// createState returns the plan for a partition that has a live replica but has never had a leader.
// The plan moves the controller, because a new controller will retry the initialization.
func (adv *adviser) createState(tp model.TopicPartition, _ *model.Partition) []Plan {
	if adv.leftover(tp) != state.NoLeftover || !adv.inSyncIsUp(tp) {
		return nil
	}

	// Without timestamps, the partition may have been added only a moment ago.
	plan := moveController()
	creation := state.TaskID{Kind: state.CreateTopic, Topic: tp.Topic}
	if adv.statusOf(creation) == state.AgeUnknown && adv.znodes.IsAdded(tp) {
		plan = ifItLasts(plan)
	}

	if adv.znodes.MayHaveLostState(tp) {
		plan = plan.withCaveat("if it had records and its znodes were removed by hand, this may lose them, " +
			"so check with --ask-brokers first")
	}
	return []Plan{plan}
}

// letElect returns plans that get the controller to elect a leader for tp, which has a live in-sync replica.
func (adv *adviser) letElect(tp model.TopicPartition) []Plan {
	// An ACL may be keeping the controller from writing the state znode.
	path := model.TopicPartitionStatePath(tp)
	if adv.znodes.Writers(path) != nil || adv.doubtfulWriters(tp) != nil {
		return []Plan{then(adv.openToBrokers(path), moveController())}
	}

	// One topic's invalid config can make the controller's elections fail for other topics too.
	culprit, configErr := adv.electionFailure()
	if configErr == nil {
		return adv.restartAny("so that the controller elects leaders")
	}
	fixConfig := then(adv.correctInvalidSettings(culprit.Topic), moveController())
	if adv.mayPredate24() {
		return []Plan{fixConfig}
	}
	return []Plan{adv.requestUnclean([]model.TopicPartition{tp}, partitionOptions(tp)), fixConfig}
}

// electUncleanly is a Proposer for offline partitions that need an unclean election. If there are
// many, it proposes a single election for all of them.
func electUncleanly(adv *adviser, findings []*model.Finding) []Proposal {
	var eligible []*model.Finding
	var partitions []model.TopicPartition
	for _, f := range findings {
		if tp := partitionOf(f); adv.needsUnclean(tp) {
			eligible = append(eligible, f)
			partitions = append(partitions, tp)
		}
	}

	if len(partitions) > maxOneByOne {
		noOthersOffline := len(partitions) == adv.view.OfflinePartitionCount
		return []Proposal{{Plan: adv.electBest(partitions, noOthersOffline), LastResort: true}}
	}
	return eachPartition((*adviser).uncleanElections)(adv, eligible)
}

// needsUnclean reports whether tp is offline and has online replicas, none of which is in sync.
func (adv *adviser) needsUnclean(tp model.TopicPartition) bool {
	return adv.view.PartitionState(tp) == model.OfflinePartition &&
		!adv.inSyncIsUp(tp) &&
		len(adv.onlineReplicas(tp)) > 0
}

// uncleanElections returns the plans that make an out-of-sync replica the leader of tp, best first.
func (adv *adviser) uncleanElections(tp model.TopicPartition, _ *model.Partition) []Plan {
	// Kafka's unclean election picks the first online replica, however short its log is.
	leader := adv.onlineReplicas(tp)[0]
	electFirst := adv.electUnclean([]model.TopicPartition{tp}, false)
	if electFirst.Has(ElectUnclean) {
		electFirst = electFirst.withTextAppended(" to make broker %d the leader", leader)
	}
	if electFirst.loses == nil {
		note := fmt.Sprintf("broker %d has the only copy of %s, so electing it loses nothing", leader, tp)
		electFirst = electFirst.withCaveat(note)
	}

	if electLongest, newOrder := adv.electLongestLog(tp); newOrder != nil {
		return []Plan{electLongest, electFirst}
	}
	return []Plan{electFirst}
}

// removeState returns a plan that deletes tp's state znode. The next controller will treat the
// partition as new and elect its first live replica, which may lose records.
func (adv *adviser) removeState(tp model.TopicPartition) Plan {
	plan := adv.remove(model.TopicPartitionStatePath(tp))
	plan.loses = []model.TopicPartition{tp}
	warning := fmt.Sprintf("the first live replica will then lead %s, and any records it is missing will be lost", tp)
	return plan.withSideEffect(model.LosesRecords, warning)
}

// assignReplicas returns a manual plan for a partition whose assignment is empty.
func (adv *adviser) assignReplicas(tp model.TopicPartition) Plan {
	path := model.TopicPath(tp.Topic)
	words := fmt.Sprintf("write replicas for partition %d to %s", tp.Partition, path)
	return adv.thenMoveController(adv.write(words, path, nil))
}

// controllerEpochMargin exceeds the number of controller elections that a cluster has without any
// state znode being written. It must stay below electionsSinceBackup, the larger jump by which
// rolledForward recognizes the repair of a ZooKeeper rollback.
const controllerEpochMargin = electionsSinceBackup / 2

// raiseEpoch returns a plan that raises /controller_epoch so that the next controller can update
// partition states written in a later epoch. It adds a wide margin, because brokers may remember a
// higher epoch than any znode shows. A broker ignores any controller whose epoch is below the
// highest it has seen. Kafka: ReplicaManager.becomeLeaderOrFollower.
func (adv *adviser) raiseEpoch() Plan {
	highest := max(HighestEpoch(adv.view), adv.view.Epoch, 0)
	margin := min(controllerEpochMargin, (math.MaxInt32-highest)/2) // leave room for later elections
	epoch := highest + margin

	const path = model.ControllerEpochPath
	words := fmt.Sprintf("write %d (safely above any epoch the brokers remember) to %s", epoch, path)
	return adv.thenMoveController(adv.write(words, path, model.EncodeControllerEpoch(epoch)))
}

// thenMoveController appends a step that moves the controller to the given plan. Use it when the plan
// changes a znode that the controller reads only at startup. It returns the plan unchanged if there
// is no controller.
func (adv *adviser) thenMoveController(edit Plan) Plan {
	if adv.controllerStatus().ID < 0 {
		return edit
	}
	return then(edit, moveController())
}

// raiseToHighestEpoch is the Proposer for raiseEpoch.
func raiseToHighestEpoch(adv *adviser, _ []*model.Finding) []Proposal {
	return []Proposal{{Plan: adv.raiseEpoch(), Proven: true}}
}

// letCatchUp returns the plans for tp's live, out-of-sync replicas. It first proposes waiting for
// the replicas that are catching up or are lagging for an unknown reason. The remedies for any
// known causes of lag follow.
func (adv *adviser) letCatchUp(tp model.TopicPartition, p *model.Partition) []Plan {
	var toAwait []int32
	var remedies []Plan
	for _, id := range adv.catchingUp(tp, p) {
		cause, plans := adv.lagCause(tp, p, id)
		worthWaiting := cause == nil || (adv.isCatchingUp(tp, id) && !adv.throttledTooHard(tp, p, id))
		if worthWaiting {
			toAwait = append(toAwait, id)
		}
		remedies = append(remedies, plans...)
	}
	if toAwait == nil {
		return remedies
	}

	slices.Sort(toAwait)
	return slices.Concat(adv.suspectLeader(tp, p), []Plan{adv.awaitFollowers(tp, toAwait...)}, remedies)
}

// awaitFollowers returns a plan that waits for the given followers to catch up. If they are lagging
// and no restart, reassignment or throttle explains it, the plan first has the operator measure the
// lag again. A single measurement can't show whether the lag is shrinking.
func (adv *adviser) awaitFollowers(tp model.TopicPartition, ids ...int32) Plan {
	_, isRecreated := adv.znodes.RecreatedTopic(tp.Topic)
	if isRecreated && !adv.answers().Asked() {
		query := askBrokers(fmt.Sprintf("query the brokers to see whether they are serving %s, "+
			"which was deleted and recreated", tp.Topic))
		return then(query, waitFor(ids...).withTextAppended(" if they are")).withoutTrial()
	}

	var unexplained []int32
	for _, id := range ids {
		progress := adv.Progress(tp, []int32{id})
		lagsWithoutEstimate := progress != nil && progress.Untimed && progress.RecordsBehind != nil
		if lagsWithoutEstimate && !adv.justStarted(id, tp) {
			unexplained = append(unexplained, id)
		}
	}
	if len(unexplained) == 0 {
		return waitFor(ids...)
	}

	measureAgain := look("audit again in a minute. If the lag on %s has not shrunk, the likely cause is %s; "+
		"remove the bottleneck or reduce the write load", nameBrokers(unexplained), slowness)
	return then(measureAgain, waitFor(ids...))
}

// laggards returns the live followers of tp that are staying out of sync for no known reason.
func (adv *adviser) laggards(tp model.TopicPartition, p *model.Partition) (ids []int32) {
	for _, id := range model.Without(adv.catchingUp(tp, p), p.Assignment.Adding) {
		cause, _ := adv.lagCause(tp, p, id)
		if cause == nil && !adv.isCatchingUp(tp, id) && !adv.justStarted(id, tp) {
			ids = append(ids, id)
		}
	}
	return ids
}

// restartLaggards returns a restartStalled plan for each of tp's laggards.
func (adv *adviser) restartLaggards(tp model.TopicPartition, p *model.Partition) (plans []Plan) {
	for _, id := range adv.laggards(tp, p) {
		plans = append(plans, adv.restartStalled(id))
	}
	return plans
}

// restartStalled returns a plan that restarts a stalled follower, or points to "kstate why
// controller" if the controller wouldn't notice the restart. The plan isn't simulated, because a
// restart always helps in a simulation.
func (adv *adviser) restartStalled(id int32) Plan {
	if !adv.noticesRestarts() {
		return seeWhy(model.Subject{Kind: model.ControllerSubject})
	}
	return adv.restartAfterError(id)
}

// restartAfterError returns a plan that restarts a lagging follower only if its replication stopped
// after an error. In any other case, a restart would needlessly drop it from more ISRs.
// Kafka: AbstractFetcherThread.markPartitionFailed.
func (adv *adviser) restartAfterError(id int32) Plan {
	return adv.restart(id).
		withTextAppended(" only if its server.log shows that replication stopped after an error " +
			"(a restart puts a slow follower further behind)").
		withoutTrial()
}

// isCatchingUp reports whether broker responses show that the given followers are catching up on tp.
func (adv *adviser) isCatchingUp(tp model.TopicPartition, followers ...int32) bool {
	progress := adv.measureProgress(tp, followers)
	return progress != nil && progress.SecondsLeft != nil
}

// meetMinISR returns plans that satisfy min.insync.replicas for tp's topic, either by adding
// replicas or by lowering the setting.
func (adv *adviser) meetMinISR(tp model.TopicPartition, p *model.Partition) (plans []Plan) {
	minISR, _ := adv.minISR.Setting(tp.Topic, p.Leader())
	if len(p.Assignment.Replicas) < minISR {
		liveBrokers := len(adv.view.Live())
		switch {
		case liveBrokers >= minISR:
			plans = append(plans, adv.addReplicas(tp.Topic, minISR))
		case liveBrokers+len(adv.downBrokers()) >= minISR:
			plans = append(plans, adv.addReplicas(tp.Topic, minISR).withTextAppended(" as soon as %d brokers are up", minISR))
		}
	}

	achievable := len(p.Assignment.Replicas)
	if adv.writeObstacle(tp, p) == state.TooFewInSync {
		achievable = len(p.ISR())
	}
	return append(plans, adv.lowerMinISR(tp.Topic, max(achievable, 1)))
}

// addReplicas returns a plan that raises topic's replication factor to at least the given number.
// If some partitions can't be reassigned until something else is repaired, the plan is manual and
// can't be simulated.
func (adv *adviser) addReplicas(topic string, factor int) Plan {
	a := action{
		kind:    AddReplicas,
		verb:    model.ActionOther,
		words:   fmt.Sprintf("raise the replication factor of %s to at least %d", topic, factor),
		command: kstate("reassign", option("--topic", topic), option("--replication-factor", fmt.Sprint(factor))),
	}
	placed := placement.Plan(adv.view, placement.Goal{Topic: topic, Factor: factor}, adv.unfitToLead)
	if len(placed.LeftOut) > 0 {
		return planOf(a)
	}
	a.verb = model.ActionRun

	// The dashboard asks for confirmation of each reassignment, so it offers only a few.
	if len(placed.Moves) <= FewLines {
		for _, move := range placed.Moves {
			a.dashboardCommands = append(a.dashboardCommands, model.Reassign{TopicPartition: move.TopicPartition, Target: move.Replicas})
		}
	}

	// Before Kafka 2.4, a reassignment can be requested only through a znode.
	if adv.mayPredate24() {
		request := model.EncodeReassignPartitions(placed.Moves)
		a.changes = []model.Change{writeChange(znodeCreated, model.ReassignPartitionsPath, request)}
		return planOf(a)
	}

	targets := map[string][]int32{}
	for _, move := range placed.Moves {
		targets[move.TopicPartition.String()] = move.Replicas
	}
	a.command.args = append(a.command.args, adv.bootstrapOption()...)
	a.changes = []model.Change{reassignRequests(targets)}
	return planOf(a)
}

// withSpareBrokers returns replicas extended to length n with healthy live brokers, preferring those that
// host the fewest replicas. The result is shorter if there aren't enough brokers.
func (adv *adviser) withSpareBrokers(replicas []int32, n int) []int32 {
	spare := slices.DeleteFunc(slices.Clone(adv.view.Live()), func(id int32) bool {
		return slices.Contains(replicas, id) || adv.unfitToLead(id)
	})
	slices.SortStableFunc(spare, func(a, b int32) int { return adv.view.Hosts(a) - adv.view.Hosts(b) })

	all := slices.Concat(replicas, spare)
	return all[:min(n, len(all))]
}

// electAllPreferred is a Proposer that suggests a cluster-wide preferred leader election. If that
// would leave leadership unbalanced, it suggests rebalancing instead, after which every leader is
// also the preferred replica. If a single broker would end up leading all of a topic's partitions,
// the plan reorders that topic's replicas first.
func electAllPreferred(adv *adviser, findings []*model.Finding) []Proposal {
	if adv.anyFlapping() {
		return nil
	}
	if adv.electionWorsensSkew() {
		return []Proposal{{Plan: adv.balanceUnlessDrained()}}
	}

	toReorder := map[string]bool{}
	othersNeedElection := false
	for _, f := range findings {
		if topic := f.About().Topic; adv.concentratedTopics()[topic] {
			toReorder[topic] = true
		} else {
			othersNeedElection = true
		}
	}
	if len(toReorder) == 0 {
		return []Proposal{{Plan: adv.electAllPreferred()}}
	}

	topics := sortedKeys(toReorder)
	var steps []Plan
	for _, topic := range topics {
		steps = append(steps, balanceTopic(topic))
	}
	if othersNeedElection {
		steps = append(steps, adv.electAllPreferred())
	}
	plan := then(steps...).
		withCaveat("an election alone would give one broker every partition of " + model.FirstOf(topics, FewLines, ", "))
	return []Proposal{{Plan: plan.withoutTrial()}}
}

// findConcentratedTopics reports which topics are currently led by several brokers but would be led
// by only one after a preferred election.
func (c *knownCluster) findConcentratedTopics() map[string]bool {
	topics := map[string]bool{}
	for t := range c.view.Topics() {
		if _, found := leaders.FirstInEveryList(c.view, t.Name); !found {
			continue
		}
		currentLeaders := map[int32]bool{}
		for _, p := range t.Partitions() {
			currentLeaders[p.Leader()] = true
		}
		topics[t.Name] = len(currentLeaders) > 1
	}
	return topics
}

// restorePreferred returns a plan that elects tp's preferred replica. It returns nil if that replica
// can't or shouldn't lead, or if preferred elections would leave the leadership unbalanced.
func (adv *adviser) restorePreferred(tp model.TopicPartition, _ *model.Partition) []Plan {
	preferred := adv.view.Assignment(tp).Replicas[0]
	if !adv.view.IsLive(preferred) || adv.whyNotElectable(tp) != "" {
		return nil
	}
	if adv.electionWorsensSkew() || adv.concentratedTopics()[tp.Topic] {
		return nil
	}
	return []Plan{adv.electPreferred(tp)}
}
