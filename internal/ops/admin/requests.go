package admin

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/leaders"
	"kstate/model"
)

// A change that is sent to the controller over Kafka's protocol is planned from the znodes, like any
// other. The plan only describes the request, and an Operation sends it.
//
// Throughout the package, an argument named via gives the route of a change. It is viaZooKeeper,
// viaEngine, viaTool, or else the addresses of the brokers that get the request.

// viaZooKeeper is the route of a change that is written as a znode.
const viaZooKeeper = ""

// maxListed is how many partitions or topics a request or a message lists before it counts the rest.
const maxListed = 10

// AskReassignment plans an AlterPartitionReassignments request, which starts or cancels
// reassignments.
func (p *Planner) AskReassignment(list []model.ReassignmentTarget, via string) (*Plan, error) {
	var partitions []model.TopicPartition
	cancellations := 0
	for _, target := range list {
		partitions = append(partitions, target.TopicPartition)
		if target.Cancel {
			cancellations++
		}
	}
	topics := topicsOf(partitions)

	title := "reassign " + model.Plural(len(list), "partition")
	if cancellations > 0 {
		title = "cancel the reassignment of " + model.Plural(len(list), "partition")
	}
	confirmWord := ""
	if len(topics) == 1 {
		confirmWord = topics[0]
		title += " of topic " + topics[0]
	}
	d := p.newDraft(title, confirmWord)
	if cancellations > 0 && !d.checkRequestSupported(via, "to cancel a reassignment", adviceAbandonMoves) {
		return d.finish()
	}

	moves, assignments := d.planTargetsByTopic(list, topics)
	if d.refused() {
		return d.finish()
	}

	if cancellations == 0 {
		// A request that is only in ZooKeeper doesn't count as running, because this one may be
		// meant to get around a controller that ignores it.
		if running := alreadyRunning(moves, assignments, nil); running != nil {
			d.plan.Expect = nil
			d.plan.reassignment.copies = nil
			d.awaitMoves(running)
			return d.finish()
		}
		if handled := d.planAsReorder(moves, via); handled {
			return d.finish()
		}
		if !d.checkRequestSupported(via, "to reassign partitions", adviceUseZooKeeper) {
			return d.finish()
		}
	}

	if len(d.moves.replaced) > 0 {
		d.warn("this will replace the running reassignment of %s", model.FirstOf(d.moves.replaced, maxListed, ", "))
	}
	if startsMoves := cancellations < len(list); startsMoves {
		d.warnOfShrinking()
		d.warnOfOtherMoves(moves)
	}

	var lines []string
	for _, move := range moves {
		assignment := assignments[move.Topic]
		current, _ := assignment.Assignment(move.Partition)
		lines = append(lines, reassignmentLine(move.TopicPartition, current.Replicas, move.Replicas))
	}
	d.addRequest("AlterPartitionReassignments: "+title, via, lines, &model.AlterPartitionReassignments{Partitions: list})
	d.plan.Topics = topics
	d.plan.Outcome = d.moves.tally.String()
	d.plan.followMoves(followUntilMoved, moves)
	return d.finish()
}

// planTargetsByTopic checks and plans the entries of a request, topic by topic. It returns the replicas
// that each partition will end up with, and the topics' current assignments.
func (d *draft) planTargetsByTopic(
	list []model.ReassignmentTarget, topics []string,
) (moves []model.PartitionReassignment, assignments map[string]model.TopicAssignment) {
	assignments = map[string]model.TopicAssignment{}
	seen := map[model.TopicPartition]bool{}
	for _, topic := range topics {
		_, assignment, ok := d.readExistingTopic(topic)
		if !ok || !d.checkNotBeingDeleted(topic) {
			break
		}
		assignments[topic] = assignment

		for i := range list {
			target := &list[i]
			if target.Topic != topic || !d.checkListedOnce(target.TopicPartition, seen) {
				continue
			}
			if replicas, ok := d.planTarget(target, &assignment); ok {
				moves = append(moves, model.PartitionReassignment{TopicPartition: target.TopicPartition, Replicas: replicas})
			}
		}
	}

	// Each partition has added the same check of its brokers.
	d.plan.Checks = slices.Compact(d.plan.Checks)
	return moves, assignments
}

// planTarget checks and plans one entry, and returns the replicas that its partition will have. If
// the entry is invalid, it refuses the plan and reports false.
func (d *draft) planTarget(target *model.ReassignmentTarget, assignment *model.TopicAssignment) (replicas []int32, ok bool) {
	tp := target.TopicPartition
	current, exists := assignment.Assignment(tp.Partition)
	if !exists {
		d.refuse("the partitions exist", "there is no partition %s", tp)
		return nil, false
	}

	if target.Cancel {
		if !d.checkCancellable(tp, assignment) {
			return nil, false
		}
		d.expect("%s: back to %s", tp, model.JoinIDs(current.Origin()))
		d.moves.tally.add(current, current.Origin())
		return current.Origin(), true
	}

	replicas = target.Target
	if len(replicas) == 0 || model.Repeats(replicas) {
		d.refuse("the new replicas are valid", "the new replicas of %s are missing, or contain the same broker twice: %s",
			tp, model.IDsOrNone(replicas))
		return nil, false
	}
	if current.IsBeingReassigned() && !slices.Equal(current.Target(), replicas) {
		d.moves.replaced = append(d.moves.replaced, fmt.Sprintf("%s (to %s)", tp, model.JoinIDs(current.Target())))
	}
	d.expectMove(tp, current, replicas)

	// A reorder may include brokers that are down. It copies nothing, and during an outage it
	// decides which replica an unclean election picks.
	isReorder := !current.IsBeingReassigned() && leaders.SameReplicas(replicas, current.Replicas)
	if !isReorder {
		d.checkLive([][]int32{replicas}, d.brokers())
	}
	return replicas, true
}

// checkCancellable reports whether a partition has a reassignment that can be cancelled, and refuses
// the plan if not.
func (d *draft) checkCancellable(tp model.TopicPartition, assignment *model.TopicAssignment) bool {
	if d.isMovingBefore24(tp, assignment) {
		d.refuse("the reassignment can be cancelled", "%s", state.NoCancelBefore24)
		return false
	}
	current, _ := assignment.Assignment(tp.Partition)
	if current.IsBeingReassigned() {
		return true
	}

	if d.requestedMoves()[tp] != nil {
		d.refuseQueued([]model.TopicPartition{tp})
	} else {
		d.refuse("a reassignment is running", "%s is not being reassigned: it stays on %s", tp, model.JoinIDs(current.Replicas))
	}
	return false
}

// isMovingBefore24 reports whether a controller older than Kafka 2.4 is reassigning a partition.
func (d *draft) isMovingBefore24(tp model.TopicPartition, assignment *model.TopicAssignment) bool {
	if assignment.Version > 1 {
		return false // Kafka 2.4 or later has written the topic's znode
	}

	cluster := state.NewCluster(state.Config{Inferred: state.Inferred{Release: d.release()}})
	for _, z := range d.getAll(model.TopicPath(tp.Topic), model.TopicPartitionStatePath(tp), model.ReassignPartitionsPath) {
		cluster.Apply(z)
	}
	return cluster.View().IsBeingReassigned(tp) && cluster.Predates24()
}

// addRequest describes a request in the plan, with a title and one line for each partition. The
// operator sees the first few lines, and the audit log gets all of them. Only a plan's first request
// is stored in Plan.Ask.
func (d *draft) addRequest(title, via string, lines []string, request model.Request) {
	p := d.plan
	heading := []string{"then " + title}
	if p.Ask == nil {
		p.Ask = request
		heading = []string{title, "via " + via}
	}
	p.auditRequest = slices.Concat(p.auditRequest, heading, lines)

	p.Request = slices.Concat(p.Request, heading, lines[:min(len(lines), maxListed)])
	if len(lines) > maxListed {
		p.Request = append(p.Request, fmt.Sprintf("and %d more", len(lines)-maxListed))
	}
}

// These are the alternatives that checkRequestSupported offers for a change that a znode can request too, and
// for a cancellation.
const (
	adviceUseZooKeeper = "pass --ask-brokers instead of --bootstrap-server, so that kstate writes to ZooKeeper"
	adviceAbandonMoves = "wait for it, or abandon all moves: delete " + model.ReassignPartitionsPath +
		", then move the controller. The partitions will then keep both their old and new replicas"
)

// checkRequestSupported refuses the plan and reports false if the controller is too old for a request. The
// refusal names the request's purpose and an alternative. Both of kstate's requests came with Kafka
// 2.4: AlterPartitionReassignments, and ElectLeaders with an election type.
func (d *draft) checkRequestSupported(via, purpose, alternative string) bool {
	if via == viaZooKeeper || via == viaEngine || via == viaTool {
		return true
	}

	release := d.controllerRelease()
	if release.Lacks(model.IBP_2_4_IV0) {
		d.refuse("the controller supports the request", "Kafka before 2.4 has no request %s, and the controller runs %s: %s",
			purpose, release, alternative)
		return false
	}
	if !release.Has(model.IBP_2_4_IV0) {
		d.warn("the request %s needs Kafka 2.4, and the controller's release is unknown (%s). If it is older, %s",
			purpose, release, alternative)
	}
	return true
}

// controllerRelease returns the range of releases that the controller may run. It can be narrower
// than that of the whole cluster, for example in the middle of an upgrade.
func (d *draft) controllerRelease() model.Release {
	z := d.get(model.ControllerPath)
	controller, err := model.DecodeControllerRegistration(z.Path, z.Data)
	if err != nil || z.Missing {
		return d.release()
	}

	// Another kstate accepts every request, whatever the brokers run.
	if controller.Outsider {
		return model.Release{}.Since(model.LatestIBP)
	}
	if b := d.planner.brokerResponses().Brokers[controller.Broker]; b != nil && b.Newest != model.NoIBP {
		return model.Release{Oldest: b.Oldest, Newest: b.Newest}
	}
	return d.release()
}

// SameCluster refuses p unless the brokers and ZooKeeper belong to the same cluster. The id argument
// is the cluster ID reported by the brokers at address via.
func (p *Plan) SameCluster(id, via string) {
	const what = "the brokers belong to this cluster"
	saw := fmt.Sprintf("%s belongs to cluster %s", via, id)
	if id != p.ClusterID {
		p.refuseAndClear(what, fmt.Sprintf("%s, but ZooKeeper belongs to %s; check the addresses", saw, p.ClusterID))
		return
	}
	p.pass(what, saw)
}

// Targets converts moves to the entries of a request that starts them or, if cancel is set, cancels them.
func Targets(moves []model.PartitionReassignment, cancel bool) []model.ReassignmentTarget {
	targets := make([]model.ReassignmentTarget, len(moves))
	for i, move := range moves {
		targets[i] = model.ReassignmentTarget{TopicPartition: move.TopicPartition, Target: move.Replicas, Cancel: cancel}
	}
	return targets
}

func reassignmentLine(tp model.TopicPartition, from, to []int32) string {
	return fmt.Sprintf("%s: replicas %s -> %s", tp, model.JoinIDs(from), model.JoinIDs(to))
}

// topicsOf returns the topics of the partitions, sorted and without duplicates.
func topicsOf(partitions []model.TopicPartition) []string {
	var topics []string
	for _, tp := range partitions {
		topics = append(topics, tp.Topic)
	}
	slices.Sort(topics)
	return slices.Compact(topics)
}

// NoCancelFromOutside is why a reassignment can't be cancelled by writing znodes.
const NoCancelFromOutside = "only the controller can cancel a running reassignment; pass --bootstrap-server"

// NoWayFromOutside explains why an election with strategy s can't be requested on a live cluster
// and what to do instead. It returns "" if the election can be requested. The wire argument says
// whether kstate can send requests to the controller.
func NoWayFromOutside(s model.Strategy, wire bool) string {
	switch s {
	case model.PreferredStrategy:
		return ""
	case model.OfflineUncleanStrategy:
		if wire {
			return ""
		}
		return "an unclean election can't be requested through ZooKeeper; pass --bootstrap-server"
	case model.OfflineStrategy:
		return "an offline election can't be requested. The controller runs one automatically when a leader fails or a broker in the ISR " +
			"starts. For advice, run kstate why partition. If you accept data loss, pass --strategy unclean and --bootstrap-server"
	case model.ReassignStrategy:
		return "this election runs as part of a reassignment, so use kstate reassign. When the old leader is removed, the first new replica becomes the leader"
	}
	return "this election runs as part of a controlled shutdown. Stop the broker (SIGTERM, kafka-server-stop), and the controller will " +
		"elect new leaders"
}
