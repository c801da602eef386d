package triage

import (
	"maps"
	"slices"

	"kstate/model"
)

// A standing is the state of one deletion or reassignment at the end of the logs.
type standing struct {
	kind    *problemKind
	status  status
	brokers []int32 // the brokers it is waiting for
}

// unfinishedWork has one problem for all the work that stands the same way. offline is sorted.
func (j *analysis) unfinishedWork(offline []model.TopicPartition) (list []*problem) {
	byKey := map[problemKey]*problem{}
	add := func(w *Work, s standing, about subjects) {
		key := problemKey{kind: s.kind, status: s.status}
		p := byKey[key]
		if p == nil {
			p = &problem{problemKey: key, current: true}
			byKey[key] = p
			list = append(list, p)
		}
		if p.since == "" || w.firstAt < p.firstAt {
			p.firstAt = w.firstAt
			p.since = j.sinceText(w)
		}
		about.peers = s.brokers
		p.add(about)
	}
	isMoving := map[string]bool{}
	for _, tp := range slices.SortedFunc(maps.Keys(j.moves), model.TopicPartition.Compare) {
		isMoving[tp.Topic] = true
		_, isOffline := slices.BinarySearchFunc(offline, tp, model.TopicPartition.Compare)
		add(j.moves[tp], j.standingOfMove(j.moves[tp], isOffline), aboutPartition(tp))
	}
	for _, topic := range slices.Sorted(maps.Keys(j.deletions)) {
		add(j.deletions[topic], j.standingOfDeletion(topic, isMoving[topic]), subjects{topics: []string{topic}})
	}
	for _, p := range list {
		p.sort()
		p.evidence = j.evidenceOfWork(p)
	}
	return list
}

func (j *analysis) standingOfMove(w *Work, isOffline bool) standing {
	switch down := j.downAmong(w.Target); {
	case !j.coversControllersSince(w.run, w.lastAt):
		return standing{moveElsewhere, unfinished, w.Awaited}
	case len(down) > 0:
		return standing{moveBehindBroker, needsAction, down}
	case isOffline: // that is the problem to act on
		return standing{moveWithoutLeader, unfinished, nil}
	case len(w.Awaited) > 0:
		return standing{runningMove, unfinished, w.Awaited}
	}
	return standing{runningMove, unfinished, w.Target}
}

func (j *analysis) standingOfDeletion(topic string, isMoving bool) standing {
	w := j.deletions[topic]
	byAge := unfinished
	if millis(j.observedUntil(w)-max(w.firstAt, w.Resumed)) >= defaultGracePeriod {
		byAge = needsAction
	}
	switch down := j.downAmong(slices.Concat(w.Awaited, j.hostsOf(topic))); {
	case !j.coversControllersSince(w.run, w.lastAt):
		return standing{deletionElsewhere, unfinished, w.Awaited}
	case !w.Halted:
		return standing{runningDeletion, byAge, w.Awaited}
	case len(down) > 0:
		return standing{deletionBehindBroker, needsAction, down}
	case isMoving, w.Reason == model.ReassignmentInProgress:
		return standing{deletionBehindMove, unfinished, nil}
	case len(w.Awaited) > 0:
		return standing{deletionBehindReplica, needsAction, w.Awaited}
	case w.Reason != "":
		return standing{deletionBehindSomeReplica, needsAction, nil}
	}
	return standing{haltedDeletion, byAge, nil}
}

func (j *analysis) hostsOf(topic string) (hosts []int32) {
	if t := j.cluster.Topic(topic); t != nil {
		for _, p := range t.Partitions() {
			hosts = append(hosts, model.Without(p.Assignment.Replicas, hosts)...)
		}
	}
	return hosts
}

// downAmong returns nil unless a controller has listed the live brokers.
func (j *analysis) downAmong(ids []int32) (down []int32) {
	for _, id := range ids {
		m := j.memberships[id]
		if j.firstListingAt != 0 && (m == nil || !m.live) {
			down = append(down, id)
		}
	}
	return down
}

// observedUntil is the end of the log that would show the end of the work.
func (j *analysis) observedUntil(w *Work) int64 {
	if w.lastAt < j.term.beganAt {
		return j.logEnd(j.term.run.broker)
	}
	return j.logEnd(w.run.broker)
}

func (j *analysis) sinceText(w *Work) string {
	text := "since " + j.clock(w.firstAt)
	if !w.Requested {
		text += " or earlier"
	}
	if age := millis(j.observedUntil(w) - w.firstAt); age >= retryInterval && j.coversControllersSince(w.run, w.lastAt) {
		text += ", " + roughly(age) + " before the log ends"
	}
	return text
}

// evidenceOfWork names the brokers that its title does not.
func (j *analysis) evidenceOfWork(p *problem) string {
	switch p.kind {
	case deletionElsewhere, moveElsewhere, runningDeletion:
		if len(p.peers) > 0 {
			return p.fill("it last waited for {peer}")
		}
	case deletionBehindSomeReplica, haltedDeletion:
		if down := j.downAmong(slices.Sorted(maps.Keys(j.memberships))); len(down) > 0 {
			return "the log does not say where the replicas are, but the controller has lost " + brokersText(down, "")
		}
	}
	return ""
}
