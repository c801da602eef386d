package triage

import (
	"maps"
	"slices"
	"time"

	"kstate/model"
)

// This file turns the deletions and reassignments that haven't ended (see Work) into problems for
// the summary. It determines what each is waiting for, and whether that needs action.

// A workState is the state of one deletion or reassignment at the end of the logs.
type workState struct {
	kind    *problemKind // one of those in kinds_work.go
	status  status
	brokers []int32 // the brokers it is waiting for
}

// unfinishedWork returns one problem for each group of deletions or reassignments that are in the
// same state. The list of offline partitions must be sorted.
func (a *analysis) unfinishedWork(offline []model.TopicPartition) []*problem {
	var problems problemSet

	movingTopics := map[string]bool{}
	for _, tp := range slices.SortedFunc(maps.Keys(a.moves), model.TopicPartition.Compare) {
		movingTopics[tp.Topic] = true
		a.addWork(&problems, a.moves[tp], a.moveState(tp, offline), aboutPartition(tp))
	}
	for _, topic := range slices.Sorted(maps.Keys(a.deletions)) {
		state := a.deletionState(topic, movingTopics)
		a.addWork(&problems, a.deletions[topic], state, subjects{topics: []string{topic}})
	}

	for _, p := range problems.list {
		p.sort()
		p.evidence = a.evidenceOfWork(p)
	}
	return problems.list
}

// addWork adds w to the problem for its state. That problem shows the age of its oldest work.
func (a *analysis) addWork(problems *problemSet, w *Work, state workState, s subjects) {
	p := problems.ensure(problemKey{kind: state.kind, status: state.status}, w.firstAt)
	p.current = true
	if p.since == "" || w.firstAt < p.firstAt {
		p.firstAt = w.firstAt
		p.since = a.sinceText(w)
	}
	s.peers = state.brokers
	p.add(s)
}

func (a *analysis) moveState(tp model.TopicPartition, offline []model.TopicPartition) workState {
	w := a.moves[tp]
	down := a.downAmong(w.Target)
	_, isOffline := slices.BinarySearchFunc(offline, tp, model.TopicPartition.Compare)

	switch {
	case !a.coversControllersSince(w.run, w.lastAt):
		return workState{kind: moveElsewhere, status: unfinished, brokers: w.Awaited}
	case len(down) > 0:
		return workState{kind: moveBehindBroker, status: needsAction, brokers: down}
	case isOffline: // the offline partition is already reported as the problem to act on
		return workState{kind: moveWithoutLeader, status: unfinished}
	case len(w.Awaited) > 0:
		return workState{kind: runningMove, status: unfinished, brokers: w.Awaited}
	}
	return workState{kind: runningMove, status: unfinished, brokers: w.Target}
}

func (a *analysis) deletionState(topic string, movingTopics map[string]bool) workState {
	w := a.deletions[topic]

	// Unless the logs blame a broker, any of those that were deleting their replicas may be the obstacle.
	suspects := w.Blocking
	if len(suspects) == 0 {
		suspects = w.Awaited
	}
	down := a.downAmong(slices.Concat(w.Blocking, w.Awaited, a.hostsOf(topic)))

	// Without a known obstacle, a deletion needs action only once it has taken too long.
	statusByAge := unfinished
	lastAttemptAt := max(w.firstAt, w.Resumed)
	if elapsed(lastAttemptAt, a.observedUntil(w)) >= defaultGracePeriod {
		statusByAge = needsAction
	}

	switch {
	case !a.coversControllersSince(w.run, w.lastAt):
		return workState{kind: deletionElsewhere, status: unfinished, brokers: suspects}
	case !w.Halted:
		return workState{kind: runningDeletion, status: statusByAge, brokers: w.Awaited}
	case len(down) > 0:
		return workState{kind: deletionBehindBroker, status: needsAction, brokers: down}
	case movingTopics[topic], w.Reason == model.ReassignmentInProgress:
		return workState{kind: deletionBehindMove, status: unfinished}
	case len(w.Blocking) > 0:
		return workState{kind: deletionBehindReplica, status: needsAction, brokers: w.Blocking}
	case w.Reason != "":
		return workState{kind: deletionBehindSomeReplica, status: needsAction}
	}
	return workState{kind: haltedDeletion, status: statusByAge}
}

// hostsOf returns the brokers that are known to have a replica of topic.
func (a *analysis) hostsOf(topic string) (hosts []int32) {
	if t := a.cluster.Topic(topic); t != nil {
		for _, p := range t.Partitions() {
			hosts = append(hosts, model.Without(p.Assignment.Replicas, hosts)...)
		}
	}
	return hosts
}

// downAmong returns the brokers in ids that are down, or nil if no controller has listed the live brokers.
func (a *analysis) downAmong(ids []int32) (down []int32) {
	if a.firstListingAt == never {
		return nil
	}
	for _, id := range ids {
		if m := a.memberships[id]; m == nil || !m.live {
			down = append(down, id)
		}
	}
	return down
}

// observedUntil returns the end of the controller's log that would show the completion of w.
func (a *analysis) observedUntil(w *Work) int64 {
	if w.lastAt < a.term.beganAt { // a later controller has inherited the work
		return a.logEnd(a.term.run.broker)
	}
	return a.logEnd(w.run.broker)
}

// sinceText describes the age of w, as in "since 14:00:00, 5 min before the log ends".
func (a *analysis) sinceText(w *Work) string {
	text := "since " + a.clock(w.firstAt)
	if !w.Requested {
		text += " or earlier"
	}

	const minAgeShown = 10 * time.Second
	age := elapsed(w.firstAt, a.observedUntil(w))
	if age >= minAgeShown && a.coversControllersSince(w.run, w.lastAt) {
		text += ", " + roughly(age) + " before the log ends"
	}
	return text
}

// evidenceOfWork names the brokers that p may be waiting for, if its title doesn't. Otherwise it
// returns "".
func (a *analysis) evidenceOfWork(p *problem) string {
	switch p.kind {
	case deletionElsewhere, moveElsewhere, runningDeletion:
		if len(p.peers) > 0 {
			return p.fill("it last waited for {peer}")
		}
	case deletionBehindSomeReplica, haltedDeletion:
		allBrokers := slices.Sorted(maps.Keys(a.memberships))
		if down := a.downAmong(allBrokers); len(down) > 0 {
			return "the log does not say where the replicas are, but the controller has lost " + brokersText(down, "")
		}
	}
	return ""
}
