package admin

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/leaders"
	"kstate/model"
)

// Requests over Kafka's protocol have a plan too, made from the same tree. The caller sends
// them. via says which brokers get them, for the operator.

// maxListed is how many partitions of a request are named.
const maxListed = 10

// addRequest adds a request to the plan. lines say what it asks for each partition; the audit log gets all of them.
func (d *draft) addRequest(what, via string, lines []string, r model.Request) {
	p, head := d.plan, []string{"then " + what}
	if p.Ask == nil {
		p.Ask, head = r, []string{what, "via " + via}
	}
	p.auditRequest = slices.Concat(p.auditRequest, head, lines)
	if len(lines) > maxListed {
		lines = append(lines[:maxListed:maxListed], fmt.Sprintf("and %d more", len(lines)-maxListed))
	}
	p.Request = slices.Concat(p.Request, head, lines)
}

// throughZooKeeper is the other way for a change that a znode can request, too.
const throughZooKeeper = "pass --ask-brokers instead of --bootstrap-server, so that kstate writes to ZooKeeper"

// abandonMoves is the other way for a cancellation.
const abandonMoves = "wait for it, or abandon all moves: delete " + model.ReassignPartitionsPath + ", then move the controller. The partitions will then keep both their old and new replicas"

// checkRequest refuses a request that the controller lacks, and names the other way. Both of kstate's requests came
// with Kafka 2.4: AlterPartitionReassignments, and ElectLeaders with a type.
func (d *draft) checkRequest(via, purpose, otherWay string) bool {
	if via == "" || via == viaEngine || via == viaTool {
		return true
	}
	release := d.controllerRelease()
	if release.Lacks(model.IBP_2_4_IV0) {
		return d.check("the controller supports the request", false, "Kafka before 2.4 has no request %s, and the controller runs %s: %s", purpose, release, otherWay)
	}
	if !release.Has(model.IBP_2_4_IV0) {
		d.warn("the request %s needs Kafka 2.4, and the controller's release is unknown (%s). If it is older, %s", purpose, release, otherWay)
	}
	return true
}

// controllerRelease may be more exact than release, as in the middle of an upgrade.
func (d *draft) controllerRelease() model.Release {
	role := d.get(model.ControllerPath)
	controller, err := model.DecodeControllerRegistration(role.Path, role.Data)
	if err != nil || role.Missing {
		return d.release()
	}
	if controller.Outsider { // another kstate, which takes every request whatever the brokers run
		return model.Release{}.Since(model.LatestIBP)
	}
	if b := d.planner.brokerResponses().Brokers[controller.Broker]; b != nil && b.Newest != model.NoIBP {
		return model.Release{Oldest: b.Oldest, Newest: b.Newest}
	}
	return d.release()
}

func reassignmentLine(tp model.TopicPartition, from, to []int32) string {
	return fmt.Sprintf("%s: replicas %s -> %s", tp, model.JoinIDs(from), model.JoinIDs(to))
}

// Targets converts moves to the entries of a request that starts them or, if cancel is set, cancels them.
func Targets(moves []model.PartitionReassignment, cancel bool) []model.ReassignmentTarget {
	targets := make([]model.ReassignmentTarget, len(moves))
	for i, move := range moves {
		targets[i] = model.ReassignmentTarget{TopicPartition: move.TopicPartition, Target: move.Replicas, Cancel: cancel}
	}
	return targets
}

// AskReassignment plans an AlterPartitionReassignments request, which starts or cancels
// reassignments.
func (p *Planner) AskReassignment(list []model.ReassignmentTarget, via string) (*Plan, error) {
	var moves []model.PartitionReassignment
	var tps []model.TopicPartition
	var lines []string
	cancels := 0
	for i := range list {
		tps = append(tps, list[i].TopicPartition)
		if list[i].Cancel {
			cancels++
		}
	}
	topics := topicsOf(tps)
	what := fmt.Sprintf("reassign %s", model.Plural(len(list), "partition"))
	if cancels > 0 {
		what = fmt.Sprintf("cancel the reassignment of %s", model.Plural(len(list), "partition"))
	}
	subject := ""
	if len(topics) == 1 {
		subject = topics[0]
		what += " of topic " + subject
	}
	d := p.newDraft(what, subject)
	if cancels > 0 && !d.checkRequest(via, "to cancel a reassignment", abandonMoves) {
		return d.finish()
	}
	seen := map[model.TopicPartition]bool{}
	assignments := map[string]model.TopicAssignment{}
	for _, name := range topics {
		_, a, ok := d.readExistingTopic(name)
		if !ok || !d.checkNotBeingDeleted(name) {
			break
		}
		assignments[name] = a
		for i := range list {
			if e := &list[i]; e.Topic == name && d.checkListedOnce(e.TopicPartition, seen) {
				if to, ok := d.planTarget(e, &a); ok {
					moves = append(moves, model.PartitionReassignment{TopicPartition: e.TopicPartition, Replicas: to})
					now, _ := a.Assignment(e.Partition)
					lines = append(lines, reassignmentLine(e.TopicPartition, now.Replicas, to))
				}
			}
		}
	}
	d.plan.Checks = slices.Compact(d.plan.Checks) // each partition has checked its brokers
	if d.refused() {
		return d.finish()
	}
	// A request in ZooKeeper does not count as on its way: this one may be meant to get round a controller that ignores it.
	if running := alreadyRunning(moves, assignments, nil); cancels == 0 && running != nil {
		d.plan.Expect, d.plan.copies = nil, nil
		d.awaitMoves(running)
		return d.finish()
	}
	if cancels == 0 && d.planAsReorder(moves, via) {
		return d.finish()
	}
	if cancels == 0 && !d.checkRequest(via, "to reassign partitions", throughZooKeeper) {
		return d.finish()
	}
	if d.replaced != nil {
		d.warn("this will replace the running reassignment of %s", model.FirstOf(d.replaced, maxListed, ", "))
	}
	if cancels < len(list) {
		d.warnOfShrinking()
		d.warnOfOtherMoves(moves)
	}
	d.plan.Topics, d.plan.Outcome = topics, d.moved.String()
	d.addRequest("AlterPartitionReassignments: "+what, via, lines, &model.AlterPartitionReassignments{Partitions: list})
	d.plan.followMoves(untilMoved, moves)
	return d.finish()
}

func topicsOf(tps []model.TopicPartition) []string {
	var out []string
	for _, tp := range tps {
		out = append(out, tp.Topic)
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// planTarget checks one entry. to are the replicas that the partition will have.
func (d *draft) planTarget(e *model.ReassignmentTarget, a *model.TopicAssignment) (to []int32, ok bool) {
	now, there := a.Assignment(e.Partition)
	switch {
	case !there:
		return nil, d.check("the partitions exist", false, "there is no partition %s", e.TopicPartition)
	case e.Cancel && d.isMovingBefore24(e.TopicPartition, a):
		return nil, d.check("the reassignment can be cancelled", false, "%s", state.NoCancelBefore24)
	case e.Cancel && !now.IsBeingReassigned() && d.requestedMoves()[e.TopicPartition] != nil:
		return nil, d.refuseQueued([]model.TopicPartition{e.TopicPartition})
	case e.Cancel && !now.IsBeingReassigned():
		return nil, d.check("a reassignment is running", false, "%s is not being reassigned: it stays on %s", e.TopicPartition, model.JoinIDs(now.Replicas))
	case e.Cancel:
		d.expect("%s: back to %s", e.TopicPartition, model.JoinIDs(now.Origin()))
		d.moved.add(now, now.Origin())
		return now.Origin(), true
	case len(e.Target) == 0 || model.Repeats(e.Target):
		return nil, d.check("the new replicas are valid", false, "the new replicas of %s are missing, or contain the same broker twice: %s", e.TopicPartition, model.IDsOrNone(e.Target))
	}
	if now.IsBeingReassigned() && !slices.Equal(now.Target(), e.Target) {
		d.replaced = append(d.replaced, fmt.Sprintf("%s (to %s)", e.TopicPartition, model.JoinIDs(now.Target())))
	}
	d.expectMove(e.TopicPartition, now, e.Target)
	// Another order copies nothing, and decides whom an unclean election chooses while a broker is down.
	reordered := !now.IsBeingReassigned() && leaders.SameReplicas(e.Target, now.Replicas)
	if !reordered {
		d.checkLive([][]int32{e.Target}, d.brokers())
	}
	return e.Target, true
}

// isMovingBefore24 tells whether a controller before Kafka 2.4 is moving a partition.
func (d *draft) isMovingBefore24(tp model.TopicPartition, a *model.TopicAssignment) bool {
	if a.Version > 1 {
		return false
	}
	s := state.NewCluster(state.Config{Inferred: state.Inferred{Release: d.release()}})
	for _, z := range d.getAll(model.TopicPath(tp.Topic), model.TopicPartitionStatePath(tp), model.ReassignPartitionsPath) {
		s.Apply(z)
	}
	return s.View().IsBeingReassigned(tp) && s.Predates24()
}

// SameCluster adds a check to p that the brokers and ZooKeeper belong to the same cluster. The id
// argument is the cluster ID reported by the brokers at address via.
func (p *Plan) SameCluster(id, via string) {
	saw := fmt.Sprintf("%s belongs to cluster %s", via, id)
	if id != p.ClusterID {
		saw += fmt.Sprintf(", but ZooKeeper belongs to %s; check the addresses", p.ClusterID)
	}
	p.Check("the brokers belong to this cluster", id == p.ClusterID, saw)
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

// viaZooKeeper is the route of a change that is written as a znode.
const viaZooKeeper = ""
