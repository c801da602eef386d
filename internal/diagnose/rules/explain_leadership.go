package rules

import (
	"fmt"
	"maps"
	"math"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/leaders"
	"kstate/model"
)

// A balance summarizes the partitions that have a particular broker as their preferred leader.
type balance struct {
	total     int
	elsewhere []model.TopicPartition // those that it does not lead
}

// leadership explains how leaders are distributed across the brokers and what automatic balancing
// would do on its next run.
func (e *explainer) leadership() opening {
	auto := e.balancer()
	e.BalancingOff = !auto.on
	if !auto.known && auto.on {
		e.NotKnown = append(e.NotKnown, fmt.Sprintf("whether automatic balancing is enabled, and its threshold (assuming %d%%); see "+
			"auto.leader.rebalance.enable and leader.imbalance.per.broker.percentage in the brokers' server.properties", auto.percentage))
	}
	preferring := map[int32]*balance{}
	leads := map[int32]int{}
	var unassigned []model.TopicPartition
	var left uncounted
	queued, total := 0, 0
	for t := range e.view.Topics() {
		if e.view.IsQueued(t.Name) && e.deleteEnabled() {
			queued++
			continue
		}
		left.addTopic(e.knownCluster, t)
		for n, p := range t.Partitions() {
			tp := model.TP(t.Name, n)
			if l := p.Leader(); l >= 0 {
				leads[l]++
			}
			if len(p.Assignment.Replicas) == 0 {
				unassigned = append(unassigned, tp)
				continue
			}
			if left.addState(p) {
				continue
			}
			total++
			head := p.Assignment.Replicas[0]
			b := preferring[head]
			if b == nil {
				b = &balance{}
				preferring[head] = b
			}
			b.total++
			if p.Leadership != nil && p.Leadership.Leader != head {
				b.elsewhere = append(b.elsewhere, tp)
			}
		}
	}
	for _, b := range e.view.Brokers() {
		if preferring[b.ID] == nil {
			preferring[b.ID] = &balance{}
		}
	}
	electable := false
	for _, id := range slices.Sorted(maps.Keys(preferring)) {
		row := e.balanceOf(id, preferring[id], leads[id], auto.percentage)
		if row.Acts && e.known.Unread().CheckFacts(state.States|state.Deletions) == nil { // a share of some partitions says nothing
			e.Causes = append(e.Causes, e.imbalance(&row, preferring[id], auto))
		}
		if electable = electable || len(row.Elects) > 0; auto.paused {
			row.Elects = []string{}
		}
		e.Balance = append(e.Balance, row)
	}
	if electable && !e.electionSkews() && (auto.paused || auto.perhapsPaused) {
		e.Causes = append(e.Causes, e.pausedBalancer(auto))
	}
	if len(unassigned) > 0 {
		e.Causes = append(e.Causes, model.Cause{What: string(AssignmentEmpty), Subject: "automatic balancing can't run because these partitions have no replicas: " + model.FirstOf(unassigned, numbersShown, ", "), Holds: true,
			Evidence: []model.Evidence{e.atTopic(unassigned[0].Topic, fmt.Sprintf("partition %d has no replicas", unassigned[0].Partition), "")},
			Resumes:  seePartition(unassigned[0])})
	}
	e.Causes = append(e.Causes, e.controllerCauses()...)
	skew := e.skewCause()
	o := e.leadershipOpening(total, queued, &left, skew)
	if skew != nil {
		e.Causes = append(e.Causes, *skew)
	}
	return o
}

// lopsided reports whether the live brokers' leader counts differ too much to be called balanced,
// even if the difference is too small for a finding.
func lopsided(brokers []model.BrokerBalance) bool {
	least, most := math.MaxInt32, 0
	for i := range brokers {
		if b := &brokers[i]; b.Live {
			least, most = min(least, b.Leads), max(most, b.Leads)
		}
	}
	return most > 2*least+1
}

func (e *explainer) leadershipOpening(total, queued int, left *uncounted, skew *model.Cause) opening {
	e.State = "balanced"
	elsewhere, acts := 0, len(e.Causes) > 0 && e.Causes[0].What == LeaderImbalance
	for i := range e.Balance {
		elsewhere += e.Balance[i].Elsewhere
	}
	if acts {
		e.State = "imbalanced"
	} else if skew != nil {
		e.State = "uneven"
	}
	words := fmt.Sprintf("The preferred replica is not the leader for %d of %s", elsewhere, model.Plural(total, "partition"))
	switch {
	case left.refused && !e.held():
		e.State = notKnown
		return undecided("The leader distribution is unknown: %s cannot be read", left)
	case elsewhere == 0 && skew != nil && !e.held():
		words = sentence(skew.Subject)
	case elsewhere == 0 && (skew != nil || lopsided(e.Balance)):
		words = "Every partition is led by its preferred replica"
	case elsewhere == 0:
		words = "Leaders are balanced"
	}
	if queued > 0 {
		words += fmt.Sprintf(", not counting %s marked for deletion", model.Plural(queued, "topic"))
	}
	words += left.remark()
	switch {
	case acts:
		words += ": " + e.Causes[0].Subject
	case e.held():
		words += ", but " + e.Causes[0].Subject
	case skew != nil && elsewhere > 0:
		words += ". Besides, " + skew.Subject
	}
	e.addBackground(e.controllerEvidence())
	return e.byCauses(words)
}

func (e *explainer) balanceOf(id int32, b *balance, leads, limit int) model.BrokerBalance {
	row := model.BrokerBalance{Broker: id, Live: e.view.IsLive(id), Unknown: !e.view.ShowsWhoIsDown() && !e.view.IsLive(id), Leads: leads, Preferring: b.total, Elsewhere: len(b.elsewhere),
		Elects: []string{}, CannotBe: []model.NotElectable{}}
	if b.total > 0 {
		row.Percent = 100 * float64(len(b.elsewhere)) / float64(b.total)
		row.Acts = float64(len(b.elsewhere))/float64(b.total) > float64(limit)/100
	}
	for _, tp := range b.elsewhere {
		if why := e.electionObstacle(tp); why != "" {
			row.CannotBe = append(row.CannotBe, model.NotElectable{Partition: tp.String(), Why: why})
		} else if row.Acts {
			row.Elects = append(row.Elects, tp.String())
		}
	}
	return row
}

const butElectionSkews = "; however, a manual or automatic preferred election would make leadership less balanced"

// imbalance returns the cause for a broker whose leader imbalance exceeds the threshold for
// automatic balancing.
func (e *explainer) imbalance(row *model.BrokerBalance, b *balance, auto balancer) model.Cause {
	x := model.Cause{What: LeaderImbalance, Holds: true, Evidence: e.someStates(b.elsewhere),
		Subject: fmt.Sprintf("broker %d should lead %s (imbalance %.1f%%, "+
			"threshold %d%%)", row.Broker, model.Plural(row.Elsewhere, "more partition"), row.Percent, auto.percentage)}
	waiting, unopposed := map[string][]string{}, 0
	for _, tp := range b.elsewhere {
		if why := e.notElectable(tp); why != "" {
			waiting[why] = append(waiting[why], tp.String())
		} else {
			unopposed++
		}
	}
	isConcentrated := func(tp model.TopicPartition) bool { return e.concentratedTopics()[tp.Topic] }
	if e.electionSkews() || slices.ContainsFunc(b.elsewhere, isConcentrated) {
		x.Subject += butElectionSkews
	} else if promise := auto.promise(); unopposed > 0 && promise != "" {
		x.Resumes = e.hints(wait("wait for " + promise))
	}
	for _, why := range slices.Sorted(maps.Keys(waiting)) {
		partitions := model.FirstOf(waiting[why], numbersShown, ", ")
		x.Resumes = append(x.Resumes, advise("first fix what is blocking "+partitions+" ("+why+")")...)
	}
	if !row.Live && !row.Unknown {
		x.BlockedBy = []string{because(row.Broker)}
	}
	if e.knows(state.ControllerMemory) && !auto.on {
		x.Evidence = append(x.Evidence, remembers("auto.leader.rebalance.enable is false, so leaders are never balanced automatically"))
	}
	return x
}

// ReplicasUneven is the word for a cause: no order of the replicas gives each broker its share of the leaders.
const ReplicasUneven = "replicas-uneven"

// skewCause returns a cause if leadership would remain uneven even with every partition led by its
// preferred replica. Otherwise it returns nil.
func (e *explainer) skewCause() *model.Cause {
	skew := e.skew()
	misplaced := skew.Placement && !e.pasted() // other topics may make up for those of a paste
	if e.view.KRaft || (!skew.Reordering && !misplaced) {
		return nil
	}
	x := &model.Cause{What: string(PreferredReplicasUneven), Subject: "the preferred replicas are unevenly spread, so elections alone " +
		"won't balance the leaders: " + e.skewText()}
	most, fewest := e.skewExtremes()
	if !skew.Reordering {
		x.What, x.Subject = ReplicasUneven, "the replicas are unevenly spread, so neither elections nor reordering will balance the leaders: "+e.skewText()
		x.Resumes = advise(fmt.Sprintf("reassign replicas to broker %d, which copies data (kstate reassign)", fewest.Broker))
	}
	if e.pasted() { // it has no finding that would bring the remedy
		x.Resumes = e.hints(e.balanceLeaders().withoutTrial())
	}
	for t := range e.topicsPreferring() {
		if e.pasted() && e.view.TopicCount == 1 {
			x.Resumes = e.hints(balanceTopic(t.Name))
		}
		says := fmt.Sprintf("broker %d is the preferred "+
			"replica for %d of %s", most.Broker, e.firstIn(t, most.Broker), model.Plural(t.PartitionCount(), "partition"))
		x.Evidence = append(x.Evidence, e.atTopic(t.Name, says, ""))
		if len(x.Evidence) == FewLines {
			break
		}
	}
	return x
}

// topicSkewCause returns a cause if one broker is the preferred leader for all of a topic's
// partitions and reordering the replicas would help. Otherwise it returns nil.
func (e *explainer) topicSkewCause(topic string) *model.Cause {
	id, found := leaders.FirstInEveryList(e.view, topic)
	if !found || e.view.KRaft || e.znodes.CheckTopicFacts(topic, state.Assignments) != nil {
		return nil
	}
	return &model.Cause{What: string(PreferredReplicasUneven), Resumes: e.hints(balanceTopic(topic)),
		Subject:  fmt.Sprintf("broker %d is first in every replica list for %s, so an election won't spread its leaders", id, topic),
		Evidence: []model.Evidence{e.znodeEvidence(model.TopicPath(topic))}}
}

func showRequestedMoves(e *explainer, _ *model.Finding, x *model.Cause) {
	x.Evidence = []model.Evidence{e.at(model.ReassignPartitionsPath, "a reassignment request", "")}
}

func (e *explainer) explainPendingElection(f *model.Finding, x *model.Cause) {
	x.Evidence = []model.Evidence{e.at(f.Path, "a preferred election request", "")}
	if tp, found := e.neverLedInElection(); found {
		x.Subject += fmt.Sprintf("; a new controller cannot start, because %s never had a leader", tp)
		x.Holds, x.Evidence = true, append(x.Evidence, e.stateEvidence(tp))
	}
}
