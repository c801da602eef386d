package hold

import (
	"fmt"
	"slices"

	"kstate/engine"
	"kstate/model"
)

// election is one that somebody has asked for.
type election struct {
	strategy   model.Strategy
	partitions []model.TopicPartition
	byZnode    bool
}

// requestedElection returns the election that an event asks for, if any.
func (h *Hold) requestedElection(event model.Event) (election, bool) {
	switch event := event.(type) {
	case *model.OperatorElection:
		return election{strategy: event.Strategy, partitions: event.Partitions}, true
	case *model.ReplicaLeaderElection:
		if event.Request == nil { // the event also follows the removal of the znode
			z := h.znode(model.PreferredReplicaElectionPath)
			partitions, _ := model.DecodePreferredReplicaElection(z.Path, z.Data) // the controller reports an invalid one
			return election{strategy: model.PreferredStrategy, partitions: partitions, byZnode: true}, partitions != nil
		}
		e := election{strategy: model.PreferredStrategy, partitions: event.Request.Partitions}
		if event.Request.Type == model.UncleanElection {
			e.strategy = model.OfflineUncleanStrategy
		}
		if e.partitions == nil {
			e.partitions = engine.PartitionsOf(h.engine.View(), model.Subject{})
		}
		return e, true
	}
	return election{}, false
}

// undecidedElection is requestedElection for an event that has not chosen a leader yet.
func (h *Hold) undecidedElection(q model.QueuedEvent) (election, bool) {
	_, isOver := h.engine.At().(*model.End)
	isDecided := h.work.choices != nil || h.work.elected || isOver
	if q.Seq == h.engine.EventSeq() && isDecided {
		return election{}, false
	}
	return h.requestedElection(q.Event)
}

// findLossyElections returns the partitions for which the controller has been asked for an election that can lose
// records, or for a reassignment that leads to one, and has not written that yet.
func (h *Hold) findLossyElections() (partitions []model.TopicPartition) {
	for _, q := range h.Events() {
		if e, ok := h.undecidedElection(q); ok && e.strategy == model.OfflineUncleanStrategy {
			partitions = append(partitions, e.partitions...)
		}
		if _, ok := h.requestedElection(q.Event); ok && q.Seq == h.engine.EventSeq() {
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
	for _, choice := range h.work.choices {
		if choice.Verdict.Unclean {
			partitions = append(partitions, choice.TopicPartition)
		}
	}
	return partitions
}

// invitesUncleanElection reports whether a reassignment adds an empty replica to a partition that has no replica in
// sync, and whose topic lets the controller elect any.
func (h *Hold) invitesUncleanElection(to model.ReassignmentTarget) bool {
	p := h.engine.View().Partition(to.TopicPartition)
	if p == nil || p.Assignment == nil { // a client can ask for any partition
		return false
	}
	adds := len(model.Without(to.Target, p.Assignment.Replicas)) > 0
	hasReplicaInSync := slices.ContainsFunc(p.ISR(), h.isRegistered)
	return adds && !hasReplicaInSync && h.allowsUnclean(h.znode(model.TopicConfigPath(to.Topic)))
}

// describeChoices describes an election whose leaders have been chosen, in an event that may have another purpose.
func (h *Hold) describeChoices(event model.Event) *request {
	asked, requested := h.requestedElection(event)
	e := election{strategy: h.work.choices[0].Verdict.Strategy, byZnode: asked.byZnode}
	for _, choice := range h.work.choices {
		e.partitions = append(e.partitions, choice.TopicPartition)
	}
	r := h.describeElection(e, h.uncleanChoices())
	r.InMemory = r.InMemory && requested
	switch {
	case requested, r.Repeats != "":
	case e.strategy == model.ControlledShutdownStrategy:
		r.Repeats = "The broker that is shutting down repeats its request in a few seconds."
	case e.strategy == model.OfflineStrategy:
		r.Repeats = "Any controller elects leaders for partitions that have none, so kstate does that at once in the new controller epoch."
		r.Returns = "In the new controller epoch, kstate chooses the leaders again."
	}
	return r
}

// describeElection describes one that has not been written. unclean are the partitions that can lose records.
func (h *Hold) describeElection(e election, unclean []model.TopicPartition) *request {
	r := &request{partitions: e.partitions}
	r.Done = nothingDone
	r.Returns = "This election changes no leader."
	r.InMemory = !e.byZnode
	r.Withdrawal.PreferredElection = e.byZnode
	strategy := e.strategy
	if unclean != nil {
		strategy = model.OfflineUncleanStrategy
		r.LosesRecords = true
		r.Returns = "A partition without a leader stays offline until a replica that is in sync returns."
	}
	r.What = fmt.Sprintf("the %s election of %s", strategy, nameFew(e.partitions, "partition"))

	h.offerToForbidUnclean(r, unclean)
	if strategy == model.PreferredStrategy && h.engine.Config().AutoRebalance {
		r.Repeats = "The balancer can repeat this election 5 seconds into the new controller epoch."
		r.Prevention = "turn the balancer off for as long as kstate is the controller"
		r.Withdrawal.StopBalancer = true
	}
	return r
}

// offerToForbidUnclean gives a request a prevention if the new term would elect uncleanly for some partitions.
func (h *Hold) offerToForbidUnclean(r *request, partitions []model.TopicPartition) {
	for _, topic := range topicsOf(partitions) {
		if h.allowsUnclean(h.znode(model.TopicConfigPath(topic))) {
			r.Withdrawal.ForbidUnclean = append(r.Withdrawal.ForbidUnclean, topic)
		}
	}
	if topics := r.Withdrawal.ForbidUnclean; topics != nil {
		r.Repeats = "In the new controller epoch, kstate would elect uncleanly at once, because " + model.UncleanSetting + " is on."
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
