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

// This file explains how leaders are spread across the brokers. They can be uneven in two ways:
//
//   - Imbalance: partitions aren't led by their preferred replicas. A preferred election fixes this.
//     Kafka's automatic balancing runs one once a broker's imbalance exceeds a threshold.
//   - Skew: the preferred replicas themselves are unevenly spread. No election can fix this, so the
//     replicas must be reordered or moved.

// A preferredShare summarizes the partitions that have a particular broker as their preferred leader.
type preferredShare struct {
	total        int
	ledElsewhere []model.TopicPartition // the partitions that the broker doesn't lead
}

// A leadershipTally counts the cluster's actual and preferred leaders.
type leadershipTally struct {
	leads      map[int32]int             // number of partitions that each broker leads
	shares     map[int32]*preferredShare // by preferred leader
	partitions int                       // number of partitions in all shares

	// The shares leave these out.
	deletingTopics  int
	withoutReplicas []model.TopicPartition
	unreadable      uncounted
}

// leadership explains how leaders are distributed across the brokers and what automatic balancing
// would do on its next run.
func (e *explainer) leadership() opening {
	auto := e.balancer()
	e.BalancingOff = !auto.on
	if !auto.known && auto.on {
		e.NotKnown = append(e.NotKnown, fmt.Sprintf(
			"whether automatic balancing is enabled, and its threshold (assuming %d%%); see "+
				"auto.leader.rebalance.enable and leader.imbalance.per.broker.percentage in the brokers' server.properties",
			auto.percentage))
	}

	tally := e.tallyLeadership()
	e.addBalanceTable(tally, auto)
	if len(tally.withoutReplicas) > 0 {
		e.Causes = append(e.Causes, e.emptyAssignmentsCause(tally.withoutReplicas))
	}
	e.Causes = append(e.Causes, e.controllerCauses()...)

	// The opening quotes the first cause and treats skew separately, so add skew only afterwards.
	skew := e.skewCause()
	statement := e.leadershipOpening(tally, skew)
	if skew != nil {
		e.Causes = append(e.Causes, *skew)
	}
	return statement
}

// tallyLeadership counts the leaders of all topics that aren't being deleted.
func (e *explainer) tallyLeadership() *leadershipTally {
	tally := &leadershipTally{leads: map[int32]int{}, shares: map[int32]*preferredShare{}}

	// Every registered broker has a share, even if no partition prefers it.
	for _, b := range e.view.Brokers() {
		tally.shares[b.ID] = &preferredShare{}
	}

	for t := range e.view.Topics() {
		if e.view.IsQueued(t.Name) && e.deleteEnabled() {
			tally.deletingTopics++
			continue
		}
		tally.unreadable.addTopic(e.knownCluster, t)
		for n, p := range t.Partitions() {
			tally.addPartition(model.TP(t.Name, n), p)
		}
	}
	return tally
}

func (t *leadershipTally) addPartition(tp model.TopicPartition, p *model.Partition) {
	if leader := p.Leader(); leader >= 0 {
		t.leads[leader]++
	}

	if len(p.Assignment.Replicas) == 0 {
		t.withoutReplicas = append(t.withoutReplicas, tp)
		return
	}
	stateUnreadable := t.unreadable.addIfUnreadable(p)
	if stateUnreadable {
		return
	}

	preferredLeader := p.Assignment.Replicas[0]
	share := t.shares[preferredLeader]
	if share == nil {
		share = &preferredShare{}
		t.shares[preferredLeader] = share
	}
	t.partitions++
	share.total++
	if p.Leadership != nil && p.Leadership.Leader != preferredLeader {
		share.ledElsewhere = append(share.ledElsewhere, tp)
	}
}

// addBalanceTable adds a row to e.Balance for each broker. It also adds a cause for each broker that
// is over the imbalance threshold, and one more if a reassignment may be holding up automatic balancing.
func (e *explainer) addBalanceTable(tally *leadershipTally, auto balancer) {
	// An imbalance means nothing if it was computed from only some of the partitions.
	countedAll := e.known.Unread().CheckFacts(state.States|state.Deletions) == nil

	anyElectable := false
	for _, id := range slices.Sorted(maps.Keys(tally.shares)) {
		share := tally.shares[id]
		row := e.balanceRow(id, share, tally.leads[id], auto.percentage)
		if row.Acts && countedAll {
			e.Causes = append(e.Causes, e.imbalanceCause(&row, share, auto))
		}

		if len(row.Elects) > 0 {
			anyElectable = true
		}
		if auto.paused {
			row.Elects = []string{}
		}
		e.Balance = append(e.Balance, row)
	}

	if anyElectable && !e.electionWorsensSkew() && (auto.paused || auto.perhapsPaused) {
		e.Causes = append(e.Causes, e.pausedBalancerCause(auto))
	}
}

// emptyAssignmentsCause returns the cause for partitions that stop automatic balancing because they
// have no replicas.
func (e *explainer) emptyAssignmentsCause(partitions []model.TopicPartition) model.Cause {
	first := partitions[0]
	return model.Cause{
		What: string(AssignmentEmpty),
		Subject: "automatic balancing can't run because these partitions have no replicas: " +
			model.FirstOf(partitions, maxItemsShown, ", "),
		Holds: true,
		Evidence: []model.Evidence{
			e.citeTopic(first.Topic, fmt.Sprintf("partition %d has no replicas", first.Partition), ""),
		},
		Resumes: seePartition(first),
	}
}

// lopsided reports whether the live brokers' leader counts differ too much to be called balanced,
// even if the difference is too small for a finding.
func lopsided(rows []model.BrokerBalance) bool {
	fewest := math.MaxInt32
	most := 0
	for i := range rows {
		if row := &rows[i]; row.Live {
			fewest = min(fewest, row.Leads)
			most = max(most, row.Leads)
		}
	}
	return most > 2*fewest+1
}

// leadershipOpening sets e.State and returns the opening statement. The skew argument is the result
// of skewCause, and may be nil.
func (e *explainer) leadershipOpening(tally *leadershipTally, skew *model.Cause) opening {
	blocked := e.hasBlockingCause()
	if tally.unreadable.refused && !blocked {
		e.State = notKnown
		return undecided("The leader distribution is unknown: %s cannot be read", &tally.unreadable)
	}

	overThreshold := len(e.Causes) > 0 && e.Causes[0].What == LeaderImbalance
	switch {
	case overThreshold:
		e.State = "imbalanced"
	case skew != nil:
		e.State = "uneven"
	default:
		e.State = "balanced"
	}

	ledElsewhere := 0
	for i := range e.Balance {
		ledElsewhere += e.Balance[i].Elsewhere
	}

	// Describe the distribution, and say what it leaves out.
	var text string
	switch {
	case ledElsewhere > 0:
		text = fmt.Sprintf("The preferred replica is not the leader for %d of %s",
			ledElsewhere, model.Plural(tally.partitions, "partition"))
	case skew != nil && !blocked:
		text = capitalizeFirst(skew.Subject)
	case skew != nil || lopsided(e.Balance):
		text = "Every partition is led by its preferred replica"
	default:
		text = "Leaders are balanced"
	}
	if tally.deletingTopics > 0 {
		text += fmt.Sprintf(", not counting %s marked for deletion", model.Plural(tally.deletingTopics, "topic"))
	}
	text += tally.unreadable.exclusionNote()

	// End with the most important cause.
	switch {
	case overThreshold:
		text += ": " + e.Causes[0].Subject
	case blocked:
		text += ", but " + e.Causes[0].Subject
	case skew != nil && ledElsewhere > 0:
		text += ". Besides, " + skew.Subject
	}

	e.addBackground(e.controllerEvidence())
	return e.openingFromCauses(text)
}

// balanceRow returns a broker's row in the balance table.
func (e *explainer) balanceRow(id int32, share *preferredShare, leads, thresholdPercent int) model.BrokerBalance {
	row := model.BrokerBalance{
		Broker:     id,
		Live:       e.view.IsLive(id),
		Unknown:    !e.view.ShowsWhoIsDown() && !e.view.IsLive(id),
		Leads:      leads,
		Preferring: share.total,
		Elsewhere:  len(share.ledElsewhere),
		Elects:     []string{},
		CannotBe:   []model.NotElectable{},
	}
	if share.total > 0 {
		row.Percent = 100 * float64(row.Elsewhere) / float64(share.total)
		row.Acts = float64(row.Elsewhere)/float64(share.total) > float64(thresholdPercent)/100
	}

	for _, tp := range share.ledElsewhere {
		if why := e.electionObstacle(tp); why != "" {
			row.CannotBe = append(row.CannotBe, model.NotElectable{Partition: tp.String(), Why: why})
		} else if row.Acts {
			row.Elects = append(row.Elects, tp.String())
		}
	}
	return row
}

// butElectionSkews ends the text of a cause that a preferred election would only seem to fix.
const butElectionSkews = "; however, a manual or automatic preferred election would make leadership less balanced"

// imbalanceCause returns the cause for a broker whose leader imbalance exceeds the threshold for
// automatic balancing.
func (e *explainer) imbalanceCause(row *model.BrokerBalance, share *preferredShare, auto balancer) model.Cause {
	cause := model.Cause{
		What: LeaderImbalance,
		Subject: fmt.Sprintf("broker %d should lead %s (imbalance %.1f%%, threshold %d%%)",
			row.Broker, model.Plural(row.Elsewhere, "more partition"), row.Percent, auto.percentage),
		Holds:    true,
		Evidence: e.stateEvidenceOfFirstFew(share.ledElsewhere),
	}

	electable := 0
	partitionsByObstacle := map[string][]string{}
	for _, tp := range share.ledElsewhere {
		if why := e.whyNotElectable(tp); why != "" {
			partitionsByObstacle[why] = append(partitionsByObstacle[why], tp.String())
		} else {
			electable++
		}
	}

	// Advise waiting for automatic balancing only if it would be an improvement.
	inConcentratedTopic := func(tp model.TopicPartition) bool { return e.concentratedTopics()[tp.Topic] }
	if e.electionWorsensSkew() || slices.ContainsFunc(share.ledElsewhere, inConcentratedTopic) {
		cause.Subject += butElectionSkews
	} else if nextRun := auto.scheduleText(); electable > 0 && nextRun != "" {
		cause.Resumes = e.hints(wait("wait for " + nextRun))
	}
	for _, why := range slices.Sorted(maps.Keys(partitionsByObstacle)) {
		partitions := model.FirstOf(partitionsByObstacle[why], maxItemsShown, ", ")
		cause.Resumes = append(cause.Resumes, advise("first fix what is blocking "+partitions+" ("+why+")")...)
	}

	if !row.Live && !row.Unknown {
		cause.BlockedBy = []string{downBrokerRoot(row.Broker)}
	}
	if e.knows(state.ControllerMemory) && !auto.on {
		cause.Evidence = append(cause.Evidence,
			memoryEvidence("auto.leader.rebalance.enable is false, so leaders are never balanced automatically"))
	}
	return cause
}

// ReplicasUneven is the Cause.What value used if no order of the replicas would give each broker its
// share of the leaders.
const ReplicasUneven = "replicas-uneven"

// skewCause returns a cause if leadership would remain uneven even with every partition led by its
// preferred replica. Otherwise it returns nil.
func (e *explainer) skewCause() *model.Cause {
	skew := e.skew()
	// Pasted tool output may omit topics that make up for an uneven placement.
	misplaced := skew.Placement && !e.pasted()
	if e.view.KRaft || (!skew.Reordering && !misplaced) {
		return nil
	}

	cause := &model.Cause{}
	most, fewest := e.skewExtremes()
	if skew.Reordering {
		cause.What = string(PreferredReplicasUneven)
		cause.Subject = "the preferred replicas are unevenly spread, so elections alone won't balance the leaders: "
	} else {
		cause.What = ReplicasUneven
		cause.Subject = "the replicas are unevenly spread, so neither elections nor reordering will balance the leaders: "
		cause.Resumes = advise(
			fmt.Sprintf("reassign replicas to broker %d, which copies data (kstate reassign)", fewest.Broker))
	}
	cause.Subject += e.skewText()

	// A finding normally supplies the remedy for skew, but pasted output has no such finding.
	if e.pasted() {
		cause.Resumes = e.hints(e.balanceLeaders().withoutTrial())
	}

	// Cite the first few topics that prefer the most overloaded broker.
	for t := range e.topicsOfOverloadedBroker() {
		if e.pasted() && e.view.TopicCount == 1 {
			cause.Resumes = e.hints(balanceTopic(t.Name))
		}
		description := fmt.Sprintf("broker %d is the preferred replica for %d of %s",
			most.Broker, e.preferredCountIn(t, most.Broker), model.Plural(t.PartitionCount(), "partition"))
		cause.Evidence = append(cause.Evidence, e.citeTopic(t.Name, description, ""))
		if len(cause.Evidence) == FewLines {
			break
		}
	}
	return cause
}

// topicSkewCause returns a cause if one broker is the preferred leader for all of a topic's
// partitions and reordering the replicas would help. Otherwise it returns nil.
func (e *explainer) topicSkewCause(topic string) *model.Cause {
	id, found := leaders.FirstInEveryList(e.view, topic)
	if !found || e.view.KRaft || e.znodes.CheckTopicFacts(topic, state.Assignments) != nil {
		return nil
	}
	return &model.Cause{
		What: string(PreferredReplicasUneven),
		Subject: fmt.Sprintf("broker %d is first in every replica list for %s, so an election won't spread its leaders",
			id, topic),
		Evidence: []model.Evidence{e.znodeEvidence(model.TopicPath(topic))},
		Resumes:  e.hints(balanceTopic(topic)),
	}
}
