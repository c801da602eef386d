package debugger

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/engine"
	"kstate/model"
)

// This file judges whether a held step is outdated: brokers have come or gone, and the controller would decide
// otherwise if it knew. Nearly every decision ends in a write of a partition's leader and ISR, so one rule compares
// that write with the state before it. The others are for deletions and reassignments.

// namesShown is how many partitions or topics a message names.
const namesShown = 2

// brokerChange is how a broker's registration differs from the controller's memory.
type brokerChange uint8

const (
	unchanged brokerChange = iota
	wentDown
	restarted
	cameBack
	// rejoining has come back, and the controller's current event knows that. It may still handle its death first.
	rejoining
)

var brokerChangeWords = [...]string{wentDown: "is down", restarted: "has restarted", cameBack: "is back", rejoining: "is back"}

// brokerChanges has the brokers that are not unchanged.
type brokerChanges map[int32]brokerChange

// brokerChanges compares the news with the controller's memory. It is empty without news.
func (s *Session) brokerChanges() brokerChanges {
	if s.news.registered == nil {
		return nil
	}
	v, changes := s.opt.Engine.View(), brokerChanges{}
	for _, b := range v.Brokers() {
		switch epoch, registered := s.news.registered[b.ID]; {
		case !registered:
			changes[b.ID] = wentDown
		case epoch != b.Epoch:
			changes[b.ID] = restarted
		}
	}
	for id := range s.news.registered {
		switch {
		case v.Broker(id) != nil:
		case s.linked[id]:
			changes[id] = rejoining
		default:
			changes[id] = cameBack
		}
	}
	return changes
}

// find returns the first of these brokers that has changed in one of these ways, or model.NoBroker.
func (c brokerChanges) find(brokers []int32, ways ...brokerChange) int32 {
	for _, id := range brokers {
		if slices.Contains(ways, c[id]) {
			return id
		}
	}
	return model.NoBroker
}

func (c brokerChanges) describe(id int32) string {
	return fmt.Sprintf("broker %d %s", id, brokerChangeWords[c[id]])
}

func (c brokerChanges) findLost(brokers ...int32) int32 { return c.find(brokers, wentDown, restarted) }

// cost is what an outdated step would do. The worst comes first.
type cost uint8

const (
	losesRecords cost = iota
	takesOffline
	removesOldReplicas
	deletesInPart
	misplacesLeader
	misstatesISR
	addsDeadReplica
)

// costWords follow "the step would now".
var costWords = [...]string{
	losesRecords:       "lose records of %s",
	takesOffline:       "leave %s without a working leader",
	removesOldReplicas: "remove the old replicas of %s before all new ones are in sync",
	deletesInPart:      "delete only some logs of %s, and then wait",
	misplacesLeader:    "give %s another leader than the controller would choose",
	misstatesISR:       "write an ISR for %s that is no longer true",
	addsDeadReplica:    "move %s to a broker that is down",
}

// review collects the decisions that no longer hold.
type review struct {
	view     *model.View
	changes  brokerChanges
	isUp     func(broker int32) bool
	causes   map[int32]bool
	affected [len(costWords)][]string // partitions or topics
}

// flag notes a decision if cause is a broker, and reports whether it is.
func (r *review) flag(c cost, subject fmt.Stringer, cause int32) bool {
	if cause == model.NoBroker {
		return false
	}
	r.causes[cause] = true
	r.affected[c] = append(r.affected[c], subject.String())
	return true
}

// concerns reports whether a partition has a replica on a broker that has changed. Most have none.
func (r *review) concerns(tp model.TopicPartition) bool {
	p := r.view.Partition(tp)
	changed := func(x model.ReplicaStatus) bool { return r.changes[x.Broker] != unchanged }
	return p != nil && slices.ContainsFunc(p.Replicas, changed) && !r.view.IsQueued(tp.Topic)
}

// checkState judges the new leader and ISR of a partition.
func (r *review) checkState(tp model.TopicPartition, next *model.LeaderAndIsr) {
	p, c := r.view.Partition(tp), r.changes
	replicas := r.view.Assignment(tp).Replicas
	removed, added := model.Without(p.ISR(), next.ISR), model.Without(next.ISR, p.ISR())
	if p.Leadership != nil && slices.Contains(added, next.Leader) {
		passedOver := replicas[:max(0, slices.Index(replicas, next.Leader))]
		if r.flag(losesRecords, tp, c.find(slices.Concat(p.ISR(), passedOver), cameBack, rejoining, restarted)) {
			return
		}
	}
	leaderMatters := next.Leader != p.Leader() || slices.ContainsFunc(removed, r.isUp)
	switch {
	case leaderMatters && r.flag(takesOffline, tp, c.find([]int32{next.Leader}, wentDown)):
	case leaderMatters && r.flag(misplacesLeader, tp, c.findLost(next.Leader)):
	case next.Leader == model.NoLeader && r.flag(takesOffline, tp, c.find(p.ISR(), cameBack)):
	case isCompletingMove(p) && r.flag(removesOldReplicas, tp, c.findLost(replicas...)):
	case next.Leader != p.Leader() && r.flag(misplacesLeader, tp, c.find(removed, cameBack)):
	case r.flag(misstatesISR, tp, c.find(removed, cameBack)):
	default:
		r.flag(misstatesISR, tp, c.findLost(added...))
	}
}

// isCompletingMove reports whether the controller has found the new replicas of a partition in sync, and has yet to
// remove the old ones.
func isCompletingMove(p *model.Partition) bool {
	unassigned := func(x model.ReplicaStatus) bool { return !slices.Contains(p.Assignment.Replicas, x.Broker) }
	return p.Reassigning && p.Assignment != nil && !p.Assignment.IsBeingReassigned() && slices.ContainsFunc(p.Replicas, unassigned)
}

// checkWrite judges the states that a call writes.
func (r *review) checkWrite(call *model.Call) {
	for i := range call.Ops {
		op := &call.Ops[i]
		ref := model.ParsePath(op.Path)
		if op.Data == nil || ref.Kind != model.PartitionStateZnode || !r.concerns(ref.TopicPartition()) {
			continue
		}
		if next, present, err := model.DecodePartitionState(op.Path, op.Data); present && err == nil {
			r.checkState(ref.TopicPartition(), &next.LeaderAndIsr)
		}
	}
}

// checkElection judges an election that has not been decided yet, by what the controller's memory leads to.
func (r *review) checkElection(e election, ibp model.InterBrokerProtocol) {
	concerned := slices.DeleteFunc(slices.Clone(e.partitions), func(tp model.TopicPartition) bool { return !r.concerns(tp) })
	clean := func(string) (bool, error) { return false, nil } // an election by the topic's setting is judged at its write
	for _, result := range engine.Preview(r.view, ibp, e.strategy, concerned, clean) {
		if result.Verdict.New != nil {
			r.checkState(result.TopicPartition, result.Verdict.New)
		}
	}
}

// checkMove judges a reassignment that has not been written yet. Kafka refuses one that adds a broker that is down.
func (r *review) checkMove(to model.ReassignmentTarget, invitesUnclean bool) {
	if invitesUnclean {
		r.flag(losesRecords, to.TopicPartition, r.changes.find(r.view.Partition(to.TopicPartition).ISR(), wentDown))
		r.flag(losesRecords, to.TopicPartition, r.changes.find(r.view.Assignment(to.TopicPartition).Replicas, cameBack))
	}
	added := model.Without(to.Target, r.view.Assignment(to.TopicPartition).Replicas)
	r.flag(addsDeadReplica, to.TopicPartition, r.changes.find(added, wentDown))
}

// checkDeletion judges a deletion that has not removed a log yet.
func (r *review) checkDeletion(t *model.Topic) {
	for _, p := range t.Partitions() {
		if r.flag(deletesInPart, topicName(t.Name), r.changes.find(p.Assignment.Replicas, wentDown, cameBack)) {
			return
		}
	}
}

type topicName string

func (t topicName) String() string { return string(t) }

// verdict names the changes and the worst cost. It is nil if every decision still holds.
func (r *review) verdict() *model.Outdated {
	worst := slices.IndexFunc(r.affected[:], func(subjects []string) bool { return subjects != nil })
	if worst < 0 {
		return nil
	}
	var changes []string
	for _, id := range slices.Sorted(maps.Keys(r.causes)) {
		changes = append(changes, r.changes.describe(id))
	}
	subjects := slices.Compact(r.affected[worst])
	return &model.Outdated{Change: strings.Join(changes, ", and "), Cost: fmt.Sprintf(costWords[worst], nameFew(subjects, "partition"))}
}

// nameFew names one or two things, and counts more.
func nameFew[T any](list []T, thing string) string {
	if len(list) > namesShown {
		return model.Plural(len(list), thing)
	}
	return model.FirstOf(list, namesShown, " and ")
}

// scope is how much of the controller's work a review looks at.
type scope uint8

const (
	nextWrite scope = iota // only the next step, if it is a write
	allWork                // also what is known of the steps that come before the controller handles the change
)

// reviewed is the result of the last review, which may take as long as the held request is large.
type reviewed struct {
	position uint64
	revision int
	queued   int
	scope    scope
	outdated *model.Outdated
}

// outdated returns why the next step is outdated, or nil if it is not, or that is not known yet.
func (s *Session) outdated(sc scope) *model.Outdated {
	step := s.opt.Engine.At()
	call, isCall := step.(*model.Call)
	writes := isCall && call.Writes()
	if s.news.registered == nil || step == nil || s.inFlight.hasEventStep() || sc == nextWrite && !writes {
		return nil
	}
	_, queued := s.opt.Engine.Queue(0)
	now := reviewed{s.position(), s.news.revision, queued, sc, s.reviewed.outdated}
	if now == s.reviewed {
		return now.outdated
	}
	r := &review{view: s.opt.Engine.View(), changes: s.brokerChanges(), isUp: s.isRegistered, causes: map[int32]bool{}}
	if len(r.changes) > 0 && writes {
		r.checkWrite(call)
	}
	if len(r.changes) > 0 && sc == allWork {
		s.lookAhead(r, writes)
	}
	now.outdated = r.verdict()
	s.reviewed = now
	return now.outdated
}

// lookAhead judges the work that the controller does before it handles the change of the brokers, as far as that can
// be foreseen. The rest is judged when it is about to be written.
func (s *Session) lookAhead(r *review, atWrite bool) {
	for _, choice := range s.work.choices {
		if !atWrite && choice.Verdict.New != nil && r.concerns(choice.TopicPartition) {
			r.checkState(choice.TopicPartition, choice.Verdict.New)
		}
	}
	for _, topic := range s.work.topics {
		if d := s.deletions[topic]; d != nil && !d.logsGone && s.work.topicsOf == s.opt.Engine.EventSeq() {
			r.checkDeletion(r.view.Topic(topic))
		}
	}
	if move, ok := s.opt.Engine.At().(*model.MoveReplica); ok && move.From == model.NewReplica {
		if a := r.view.Assignment(move.TopicPartition); len(a.Removing) > 0 && move.To == model.OnlineReplica {
			r.flag(removesOldReplicas, move.TopicPartition, r.changes.findLost(a.Target()...))
		}
	}
	for _, q := range s.events() {
		if isBrokerChange(q) {
			return
		}
		if e, ok := s.undecidedElection(q); ok {
			r.checkElection(e, s.opt.Engine.Config().IBP)
		}
		if asked, ok := q.Event.(*model.ApiPartitionReassignment); ok {
			for _, to := range asked.Request.Partitions {
				r.checkMove(to, s.invitesUncleanElection(to))
			}
		}
	}
}
