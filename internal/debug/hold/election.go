package hold

import (
	"fmt"
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// This file describes the election that a paused controller is working on, and how the operator can
// withdraw it. An election has three stages:
//
//	undecided   It has been requested, but the controller has chosen no leaders.
//	chosen      The leaders are in work.unwrittenChoices, but not in ZooKeeper.
//	written     It is too late to withdraw it.

// isUndecidedElection reports whether r is an election that has not chosen any leaders yet. r may be nil.
func (h *Hold) isUndecidedElection(r *request) bool {
	if !r.is(electionRequest) {
		return false
	}

	isStillQueued := r.eventSeq != h.engine.EventSeq()
	_, eventIsEnding := h.engine.At().(*model.End)
	eventHasDecided := h.work.unwrittenChoices != nil || h.work.electionWritten || eventIsEnding
	return isStillQueued || !eventHasDecided
}

// electionFor returns a copy of r if it is an election request. Otherwise it returns a new request
// that represents an election started by the controller itself.
func electionFor(r *request) *request {
	if r.is(electionRequest) {
		return new(*r)
	}
	return &request{kind: electionRequest, origin: fromController}
}

// describeUndecided describes an election that has not chosen its leaders yet. If it is an unclean
// election, any of its partitions could lose records.
func (h *Hold) describeUndecided(election *request) *description {
	var unclean []model.TopicPartition
	if election.strategy == model.OfflineUncleanStrategy {
		unclean = election.partitions
	}
	return h.describeElection(election, unclean)
}

// describeChoices describes an election whose leaders have been chosen but not yet written.
// eventRequest is the current event's request, which may be nil or something other than an election.
func (h *Hold) describeChoices(eventRequest *request) *description {
	choices := h.work.unwrittenChoices
	election := electionFor(eventRequest)
	election.strategy = choices[0].Verdict.Strategy
	election.partitions = nil
	for _, choice := range choices {
		election.partitions = append(election.partitions, choice.TopicPartition)
	}

	d := h.describeElection(election, h.uncleanChoices())
	if election.origin != fromController {
		return d
	}

	// Nobody requested this election, so there is no request to lose. Its cause remains, however, and
	// may lead to the same election again.
	d.InMemory = false
	if d.Repeats == "" {
		switch election.strategy {
		case model.ControlledShutdownStrategy:
			d.Repeats = "The broker that is shutting down will retry its request in a few seconds."
		case model.OfflineStrategy:
			d.Repeats = "Like any controller, kstate will elect leaders for leaderless partitions as soon as the new epoch starts."
			d.Returns = "kstate will choose the leaders again in the new controller epoch."
		}
	}
	return d
}

// describeElection describes an election that has not yet been written to ZooKeeper. unclean lists the
// partitions that could lose records.
func (h *Hold) describeElection(election *request, unclean []model.TopicPartition) *description {
	d := newDescription(election)
	d.partitions = election.partitions
	d.Done = nothingElected
	d.Returns = "This election won't change any leaders."
	d.InMemory = !election.byZnode
	d.Withdrawal.PreferredElection = election.byZnode

	strategy := election.strategy
	if unclean != nil {
		strategy = model.OfflineUncleanStrategy
		d.LosesRecords = true
		d.Returns = "A leaderless partition will stay offline until an in-sync replica returns."
	}
	d.What = fmt.Sprintf("the %s election of %s", strategy, nameFew(election.partitions, "partition"))

	// Offer to keep the next controller epoch from repeating the election.
	h.offerToForbidUnclean(d, unclean)
	if strategy == model.PreferredStrategy && h.engine.Config().AutoRebalance {
		d.Repeats = "The balancer may repeat this election 5 seconds into the new controller epoch."
		d.Prevention = "turn the balancer off while kstate is the controller"
		d.Withdrawal.StopBalancer = true
	}
	return d
}

// offerToForbidUnclean adds an option to d that lets the operator disable unclean elections for the
// given partitions' topics. If they stay enabled, an unclean election will run as soon as the next
// controller epoch starts. Topics that already disallow unclean elections are skipped.
func (h *Hold) offerToForbidUnclean(d *description, partitions []model.TopicPartition) {
	for _, topic := range topicsOf(partitions) {
		if h.allowsUnclean(h.znode(znode.TopicConfigPath(topic))) {
			d.Withdrawal.ForbidUnclean = append(d.Withdrawal.ForbidUnclean, topic)
		}
	}

	if topics := d.Withdrawal.ForbidUnclean; topics != nil {
		d.Repeats = "kstate would run an unclean election as soon as the new controller epoch starts, because " +
			model.UncleanSetting + " is on."
		d.Prevention = "set " + model.UncleanSetting + "=false for " + nameFew(topics, "topic")
	}
}

// topicsOf returns the given partitions' topics, sorted and without duplicates.
func topicsOf(partitions []model.TopicPartition) (topics []string) {
	for _, tp := range partitions {
		topics = append(topics, tp.Topic)
	}
	slices.Sort(topics)
	return slices.Compact(topics)
}
