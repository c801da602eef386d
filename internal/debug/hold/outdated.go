package hold

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/engine"
	"kstate/model"
)

// This file checks whether a held step is outdated, meaning that the state it was based on has
// changed in a way that makes the step harmful. Nearly every decision ends in a write of a
// partition's leader and ISR, so one rule compares that write with the previous state. The other
// rules cover deletions, reassignments and an event's preconditions.
//
// Treating a broker that has come back as still down is harmless, because it may have lost the end
// of its log.

// A harm is a kind of harm that taking an outdated step would cause. The values are ordered from
// most to least severe.
type harm uint8

const (
	deletesAnyway harm = iota
	losesRecords
	trustsStaleReplica
	removesPartitions
	takesOffline
	removesOldReplicas
	deletesInPart
	misplacesLeader
	misstatesISR
	addsDeadReplica
	proceedsAnyway
)

// harmFormats holds a format string for each cost. Each one completes the phrase "taking the step would".
var harmFormats = [...]string{
	deletesAnyway:      "delete %s anyway",
	losesRecords:       "lose records from %s",
	trustsStaleReplica: "leave %s relying on a replica that may be missing records",
	removesPartitions:  "remove the new partitions from %s",
	takesOffline:       "leave %s without a working leader",
	removesOldReplicas: "remove the old replicas of %s before all new ones are in sync",
	deletesInPart:      "delete only some of the logs for %s, then stall",
	misplacesLeader:    "give %s a different leader than the controller would choose",
	misstatesISR:       "write a stale ISR for %s",
	addsDeadReplica:    "move %s to a broker that is down",
	proceedsAnyway:     "carry out %s anyway",
}

// A review collects the controller's pending decisions that changes in the cluster have invalidated.
type review struct {
	view     *model.View
	changes  brokerChanges
	gone     []int32
	isUp     func(broker int32) bool
	causes   map[string]bool
	affected [len(harmFormats)][]string // partitions or topics
}

// flag records that a pending decision would do harm of kind c. The subject is the affected
// partition or topic, and the cause describes what changed. If the cause is empty, flag does
// nothing. It reports whether it recorded anything.
func (r *review) flag(c harm, subject, cause string) bool {
	if cause == "" {
		return false
	}
	r.causes[cause] = true
	r.affected[c] = append(r.affected[c], subject)
	return true
}

// isAffected reports whether tp has a replica on a broker that has stopped, started or restarted. It returns
// false for topics queued for deletion. Most partitions are unaffected and need no further checks.
func (r *review) isAffected(tp model.TopicPartition) bool {
	p := r.view.Partition(tp)
	changed := func(x model.ReplicaStatus) bool {
		return r.changes[x.Broker] != unchanged || slices.Contains(r.gone, x.Broker)
	}
	return p != nil && slices.ContainsFunc(p.Replicas, changed) && !r.view.IsQueued(tp.Topic)
}

// checkState checks a pending change to tp's leader and ISR, given the old and new states. It flags
// tp if brokers have since stopped or started in a way that makes the change harmful.
func (r *review) checkState(tp model.TopicPartition, was, next *model.LeaderAndIsr) {
	c := r.changes
	name := tp.String()
	replicas := r.view.Assignment(tp).Replicas
	added := model.Without(next.ISR, was.ISR)
	if slices.Contains(added, next.Leader) { // the election is unclean
		passedOver := replicas[:max(0, slices.Index(replicas, next.Leader))]
		if r.flag(losesRecords, name, c.find(slices.Concat(was.ISR, passedOver), cameBack, restarted)) {
			return
		}
	}
	removesLiveReplica := slices.ContainsFunc(model.Without(was.ISR, next.ISR), r.isUp)
	reliesOnLeader := next.Leader != was.Leader || removesLiveReplica
	switch {
	case reliesOnLeader && r.flag(takesOffline, name, c.find([]int32{next.Leader}, wentDown)):
	case reliesOnLeader && r.flag(misplacesLeader, name, c.findLost(next.Leader)):
	case isCompletingMove(r.view.Partition(tp)) && r.flag(removesOldReplicas, name, c.findLost(replicas...)):
	case len(added) > 0:
		r.flag(misstatesISR, name, c.findLost(added...))
	default:
		r.flag(trustsStaleReplica, name, r.findEarlyDeparture(was, next))
	}
}

// findEarlyDeparture returns a message if the new ISR keeps a broker that went down early and omits
// the brokers that stayed up longest. Otherwise it returns "". Such an ISR is possible because a
// BrokerChange event ignores the order in which brokers went down.
func (r *review) findEarlyDeparture(was, next *model.LeaderAndIsr) string {
	survivors := was.WithoutBrokers(r.gone).ISR
	isKept := func(id int32) bool { return slices.Contains(next.ISR, id) }
	if len(next.ISR) == 0 || slices.ContainsFunc(survivors, isKept) {
		return ""
	}
	return fmt.Sprintf("broker %d stayed up longer than broker %d", survivors[0], next.ISR[0])
}

// isCompletingMove reports whether p is in the last stage of a reassignment, where the controller
// has found the new replicas to be in sync but has not yet removed the old ones.
func isCompletingMove(p *model.Partition) bool {
	if !p.Reassigning || p.Assignment == nil || p.Assignment.IsBeingReassigned() {
		return false
	}
	isUnassigned := func(x model.ReplicaStatus) bool { return !slices.Contains(p.Assignment.Replicas, x.Broker) }
	return slices.ContainsFunc(p.Replicas, isUnassigned)
}

// checkWrite runs checkState on each partition state that the given call writes, skipping
// partitions that no broker change affects. The previous state comes from the given stateRead if
// possible, and otherwise from the controller's in-memory state.
func (r *review) checkWrite(call *model.Call, read *stateRead) {
	for i := range call.Ops {
		op := &call.Ops[i]
		ref := model.ParsePath(op.Path)
		tp := ref.TopicPartition()
		if op.Data == nil || ref.Kind != model.PartitionStateZnode || !r.isAffected(tp) {
			continue
		}
		next, present, err := model.DecodePartitionState(op.Path, op.Data)
		if !present || err != nil {
			continue
		}
		was := read.replacedBy(op)
		if was == nil {
			was = r.remembered(tp)
		}
		r.checkState(tp, was, &next.LeaderAndIsr)
	}
}

// remembered returns tp's leader and ISR from the controller's in-memory state. A new partition is
// treated as having no leader and all replicas in sync.
func (r *review) remembered(tp model.TopicPartition) *model.LeaderAndIsr {
	if l := r.view.Leadership(tp); l != nil {
		return &l.LeaderAndIsr
	}
	return &model.LeaderAndIsr{Leader: model.NoLeader, ISR: r.view.Assignment(tp).Replicas}
}

// checkElection checks an election that has not chosen its leaders yet. It predicts the result from
// the controller's in-memory state and passes it to checkState.
func (r *review) checkElection(e *request, ibp model.InterBrokerProtocol) {
	concerned := slices.DeleteFunc(slices.Clone(e.partitions), func(tp model.TopicPartition) bool { return !r.isAffected(tp) })
	clean := func(string) (bool, error) { return false, nil } // an election by the topic's setting is judged at its write
	for _, result := range engine.Preview(r.view, ibp, e.strategy, concerned, clean) {
		if result.Verdict.New != nil {
			r.checkState(result.TopicPartition, r.remembered(result.TopicPartition), result.Verdict.New)
		}
	}
}

// checkMove checks a reassignment that has not been written to ZooKeeper yet. It flags the
// reassignment if broker changes would cause it to lose records or add a replica on a dead broker.
// Kafka rejects reassignments that add a dead broker.
func (r *review) checkMove(to model.ReassignmentTarget, invitesUnclean bool) {
	name := to.TopicPartition.String()
	replicas := r.view.Assignment(to.TopicPartition).Replicas
	if invitesUnclean {
		r.flag(losesRecords, name, r.changes.find(r.view.Partition(to.TopicPartition).ISR(), wentDown))
		r.flag(losesRecords, name, r.changes.find(replicas, cameBack))
	}
	r.flag(addsDeadReplica, name, r.changes.find(model.Without(to.Target, replicas), wentDown))
}

// checkDeletion flags the deletion of t if a broker that hosts one of its replicas has gone down,
// because the deletion would stall partway. Call it only if none of t's logs has been deleted yet.
func (r *review) checkDeletion(t *model.Topic) {
	for _, p := range t.Partitions() {
		if r.flag(deletesInPart, t.Name, r.changes.find(p.Assignment.Replicas, wentDown)) {
			return
		}
	}
}

// checkPrecondition records the harm that would result from continuing the current event. It is
// called when the event relies on the znode at path and that znode has changed. The second argument
// lists the event's election decisions, if any.
func (r *review) checkPrecondition(path string, choices []*model.Elect) {
	switch model.ParsePath(path).Kind {
	case model.ConfigEntityZnode:
		for _, choice := range choices {
			if choice.Verdict.Unclean && model.TopicConfigPath(choice.Topic) == path {
				r.flag(losesRecords, choice.TopicPartition.String(), "unclean election has been disabled")
			}
		}
	case model.TopicZnode:
		r.flag(removesPartitions, model.ChildName(path), "partitions were added to the topic")
	case model.PreferredReplicaElectionZnode:
		r.flag(proceedsAnyway, "the election", takenBack)
	case model.ReassignPartitionsZnode:
		r.flag(proceedsAnyway, "the reassignment", takenBack)
	default:
		r.flag(deletesAnyway, model.ChildName(path), takenBack)
	}
}

const takenBack = "the request was withdrawn"

// result summarizes the review, or returns nil if nothing was flagged. The summary lists the
// changes that were found and names the worst harm that would result.
func (r *review) result() *model.Outdated {
	worst := slices.IndexFunc(r.affected[:], func(subjects []string) bool { return subjects != nil })
	if worst < 0 {
		return nil
	}
	thing := "partition"
	if harm(worst) == deletesAnyway || harm(worst) == deletesInPart {
		thing = "topic"
	}
	return &model.Outdated{
		Change: strings.Join(slices.Sorted(maps.Keys(r.causes)), ", and "),
		Cost:   fmt.Sprintf(harmFormats[worst], nameFew(slices.Compact(r.affected[worst]), thing)),
	}
}

// A reviewScope selects how much of the controller's pending work a review checks.
type reviewScope uint8

const (
	nextStep reviewScope = iota + 1
	allWork              // also what is known of the steps that come before the controller handles the change
)

// cachedReview caches the result of the most recent review.
type cachedReview struct {
	revision int
	scope    reviewScope
	outdated *model.Outdated
}

// Outdated returns the reason why changes in the cluster have made the pending step harmful. It
// returns nil if the step is still safe or no such change has been detected yet.
func (h *Hold) Outdated() *model.Outdated { return h.reviewPendingWork(allWork) }

func (h *Hold) reviewPendingWork(sc reviewScope) *model.Outdated {
	step := h.engine.At()
	call, isCall := step.(*model.Call)
	writes := isCall && call.Writes()
	checksBrokers := h.polls.brokerEpochs != nil && (writes || sc == allWork)
	revoked := h.brokenPreconditions()
	if step == nil || (!checksBrokers && revoked == nil) {
		return nil
	}
	if h.lastReview.revision == h.revision && h.lastReview.scope == sc {
		return h.lastReview.outdated
	}
	r := &review{view: h.engine.View(), changes: h.brokerChanges(), gone: h.Gone(), isUp: h.isRegistered, causes: map[string]bool{}}
	for _, path := range revoked {
		r.checkPrecondition(path, h.work.unwrittenChoices)
	}
	if checksBrokers && writes {
		r.checkWrite(call, &h.work.lastStateRead)
	}
	if checksBrokers && sc == allWork {
		h.lookAhead(r, writes)
	}
	h.lastReview = cachedReview{h.revision, sc, r.result()}
	return h.lastReview.outdated
}

// lookAhead checks whether the controller's upcoming work is outdated, looking as far ahead as the next
// BrokerChange event. Work that can't be predicted is checked later, just before it is written to ZooKeeper.
func (h *Hold) lookAhead(r *review, atWrite bool) {
	for _, choice := range h.work.unwrittenChoices {
		if !atWrite && choice.Verdict.New != nil && r.isAffected(choice.TopicPartition) {
			r.checkState(choice.TopicPartition, choice.Was, choice.Verdict.New)
		}
	}
	for _, topic := range h.work.deletingTopics {
		if d := h.deletions[topic]; d != nil && !d.logsGone {
			r.checkDeletion(r.view.Topic(topic))
		}
	}
	move, moves := h.engine.At().(*model.MoveReplica)
	if moves && move.From == model.NewReplica && move.To == model.OnlineReplica {
		if a := r.view.Assignment(move.TopicPartition); len(a.Removing) > 0 {
			r.flag(removesOldReplicas, move.TopicPartition.String(), r.changes.findLost(a.Target()...))
		}
	}
	for _, q := range h.Events() {
		if isBrokerChange(q) {
			return
		}
		if e := h.requestOf(q); h.isUndecidedElection(e) {
			r.checkElection(e, h.engine.Config().IBP)
		}
		if asked, ok := q.Event.(*model.ApiPartitionReassignment); ok {
			for _, to := range asked.Request.Partitions {
				r.checkMove(to, h.invitesUncleanElection(to))
			}
		}
	}
}
