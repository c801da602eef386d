package hold

import (
	"fmt"
	"slices"

	"kstate/model"
)

// isUndecidedElection reports whether r is an election that has not chosen any leaders yet. r may be nil.
func (h *Hold) isUndecidedElection(r *request) bool {
	_, isOver := h.engine.At().(*model.End)
	isDecided := h.work.unwrittenChoices != nil || h.work.electionWritten || isOver
	return r.is(electionRequest) && (r.eventSeq != h.engine.EventSeq() || !isDecided)
}

// electionFor returns a copy of the given request if it is an election request. Otherwise it
// returns a new request that represents an election started by the controller itself.
func electionFor(asked *request) *request {
	if asked.is(electionRequest) {
		return new(*asked)
	}
	return &request{kind: electionRequest}
}

// findLossyElections returns the partitions that could lose records in a requested election. This
// includes elections that a requested reassignment would trigger. It ignores requests that have
// already been written to ZooKeeper.
func (h *Hold) findLossyElections() (partitions []model.TopicPartition) {
	for _, q := range h.Events() {
		r := h.requestOf(q)
		if h.isUndecidedElection(r) && r.strategy == model.OfflineUncleanStrategy {
			partitions = append(partitions, r.partitions...)
		}
		if r.is(electionRequest) && q.Seq == h.engine.EventSeq() {
			partitions = append(partitions, h.uncleanChoices()...)
		}
		asked, ok := q.Event.(*model.ApiPartitionReassignment)
		if !ok {
			continue
		}
		for _, to := range asked.Request.Partitions {
			if h.invitesUncleanElection(to) {
				partitions = append(partitions, to.TopicPartition)
			}
		}
	}
	return partitions
}

func (h *Hold) uncleanChoices() (partitions []model.TopicPartition) {
	for _, choice := range h.work.unwrittenChoices {
		if choice.Verdict.Unclean {
			partitions = append(partitions, choice.TopicPartition)
		}
	}
	return partitions
}

// invitesUncleanElection reports whether a reassignment could cause an empty replica to be elected
// leader. This can happen if it adds a replica to a partition with no live in-sync replica, and the
// topic allows unclean elections.
func (h *Hold) invitesUncleanElection(to model.ReassignmentTarget) bool {
	p := h.engine.View().Partition(to.TopicPartition)
	if p == nil || p.Assignment == nil { // a client can ask for any partition
		return false
	}
	adds := len(model.Without(to.Target, p.Assignment.Replicas)) > 0
	hasReplicaInSync := slices.ContainsFunc(p.ISR(), h.isRegistered)
	return adds && !hasReplicaInSync && h.allowsUnclean(h.znode(model.TopicConfigPath(to.Topic)))
}

// describeChoices describes an election whose leaders have been chosen but not yet written. Its
// argument is the current event's request, which may be nil or something other than an election.
func (h *Hold) describeChoices(asked *request) *description {
	e := electionFor(asked)
	requested := e.origin != fromController
	e.strategy = h.work.unwrittenChoices[0].Verdict.Strategy
	e.partitions = nil
	for _, choice := range h.work.unwrittenChoices {
		e.partitions = append(e.partitions, choice.TopicPartition)
	}
	r := h.describeElection(e, h.uncleanChoices())
	r.InMemory = r.InMemory && requested
	switch {
	case requested, r.Repeats != "":
	case e.strategy == model.ControlledShutdownStrategy:
		r.Repeats = "The broker that is shutting down will retry its request in a few seconds."
	case e.strategy == model.OfflineStrategy:
		r.Repeats = "Like any controller, kstate will elect leaders for leaderless partitions as soon as the new epoch starts."
		r.Returns = "kstate will choose the leaders again in the new controller epoch."
	}
	return r
}

// describeElection describes an election that has not yet been written to ZooKeeper. The second
// argument lists the partitions that could lose records.
func (h *Hold) describeElection(e *request, unclean []model.TopicPartition) *description {
	r := newDescription(e)
	r.partitions = e.partitions
	r.Done = nothingDone
	r.Returns = "This election won't change any leaders."
	r.InMemory = !e.byZnode
	r.Withdrawal.PreferredElection = e.byZnode
	strategy := e.strategy
	if unclean != nil {
		strategy = model.OfflineUncleanStrategy
		r.LosesRecords = true
		r.Returns = "A leaderless partition will stay offline until an in-sync replica returns."
	}
	r.What = fmt.Sprintf("the %s election of %s", strategy, nameFew(e.partitions, "partition"))

	h.offerToForbidUnclean(r, unclean)
	if strategy == model.PreferredStrategy && h.engine.Config().AutoRebalance {
		r.Repeats = "The balancer may repeat this election 5 seconds into the new controller epoch."
		r.Prevention = "turn the balancer off while kstate is the controller"
		r.Withdrawal.StopBalancer = true
	}
	return r
}

// offerToForbidUnclean adds an option to r that lets the operator disable unclean elections for the
// given partitions' topics. If they stay enabled, an unclean election will run as soon as the next
// controller epoch starts. Topics that already disallow unclean elections are skipped.
func (h *Hold) offerToForbidUnclean(r *description, partitions []model.TopicPartition) {
	for _, topic := range topicsOf(partitions) {
		if h.allowsUnclean(h.znode(model.TopicConfigPath(topic))) {
			r.Withdrawal.ForbidUnclean = append(r.Withdrawal.ForbidUnclean, topic)
		}
	}
	if topics := r.Withdrawal.ForbidUnclean; topics != nil {
		r.Repeats = "kstate would run an unclean election as soon as the new controller epoch starts, because " + model.UncleanSetting + " is on."
		r.Prevention = "set " + model.UncleanSetting + "=false for " + nameFew(topics, "topic")
	}
}

func topicsOf(partitions []model.TopicPartition) (topics []string) {
	for _, tp := range partitions {
		topics = append(topics, tp.Topic)
	}
	slices.Sort(topics)
	return slices.Compact(topics)
}
