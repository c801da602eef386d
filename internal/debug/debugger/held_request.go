package debugger

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/model"
)

// This file describes the request that a paused controller is working on, and what it takes to abandon it.

const nothingDone = "Nothing of it has been written or sent."

// describedRequest is the result of the last describe, which takes as long as the request is large.
type describedRequest struct {
	key           requestKey
	request       *model.HeldRequest
	lossyElection bool // see awaitsLossyElection
}

// requestKey has all that a description depends on. The znodes may be a moment behind the controller.
type requestKey struct {
	position         uint64
	revision         int // of the brokers' news
	queued, markers  int
	elects, reassign bool
}

// heldRequest returns the request that the controller is working on or about to begin, or nil.
func (s *Session) heldRequest() *model.HeldRequest { return s.describe().request }

func (s *Session) describe() *describedRequest {
	key := requestKey{position: s.position(), revision: s.news.revision, markers: s.children(model.DeleteTopicsPath).Len()}
	_, key.queued = s.opt.Engine.Queue(0)
	key.elects = !s.znode(model.PreferredReplicaElectionPath).Missing
	key.reassign = !s.znode(model.ReassignPartitionsPath).Missing
	if key != s.described.key {
		s.described = describedRequest{key, s.findRequest(), s.findLossyElection()}
	}
	return &s.described
}

func (s *Session) findRequest() *model.HeldRequest {
	w, events := &s.work, s.events()
	if w.choices != nil || w.elected {
		if r := s.describeMoves(s.movesOf(events[0])); r != nil { // the election is a part of it
			return r
		}
		if w.choices != nil {
			return s.describeChoices(events[0].Event)
		}
		return &model.HeldRequest{What: "the election", TooLate: "its new leaders are written to ZooKeeper"}
	}
	if len(w.topics) > 0 && w.topicsOf == s.opt.Engine.EventSeq() {
		return s.describeDeletions(w.topics)
	}
	for _, q := range events {
		if r := s.requestOf(q); r != nil {
			return r
		}
	}
	return cmp.Or(s.describeDeletions(w.topics), s.describeMoves(w.moves, false))
}

// requestOf describes the request of an event that has not elected or deleted anything yet. It may be nil.
func (s *Session) requestOf(q model.QueuedEvent) *model.HeldRequest {
	if e, ok := s.undecidedElection(q); ok {
		var unclean []model.TopicPartition
		if e.strategy == model.OfflineUncleanStrategy {
			unclean = e.partitions
		}
		return s.describeElection(e, unclean)
	}
	if _, ok := q.Event.(*model.TopicDeletion); ok {
		unread := slices.DeleteFunc(s.children(model.DeleteTopicsPath).Names(), s.opt.Engine.View().IsQueued)
		return s.describeDeletions(unread)
	}
	return s.describeMoves(s.movesOf(q))
}

// movesOf returns the partitions that an event reassigns, and whether it is the request for that.
func (s *Session) movesOf(q model.QueuedEvent) (list []model.TopicPartition, requested bool) {
	if list := s.requestedMoves(q.Event); list != nil {
		return list, true
	}
	v := s.opt.Engine.View()
	if q.Seq != s.opt.Engine.EventSeq() || s.work.begun == nil {
		return nil, false
	}
	for tp := range reassigning(s.work.begun) {
		a := s.work.begun.Assignment(tp)
		if len(model.Without(a.Target(), v.Partition(tp).ISR())) == 0 { // so the event completes it
			list = append(list, tp)
		}
	}
	return list, false
}

func reassigning(v *model.View) func(yield func(model.TopicPartition) bool) {
	return func(yield func(model.TopicPartition) bool) {
		for t := range v.Topics() {
			if t.Reassigning == 0 {
				continue
			}
			for n, p := range t.Partitions() {
				if p.Reassigning && !yield(model.TP(t.Name, n)) {
					return
				}
			}
		}
	}
}

// describeChoices describes an election whose leaders have been chosen, in an event that may have another purpose.
func (s *Session) describeChoices(event model.Event) *model.HeldRequest {
	e, requested := s.requestedElection(event)
	e.strategy, e.partitions = s.work.choices[0].Verdict.Strategy, nil
	var unclean []model.TopicPartition
	for _, choice := range s.work.choices {
		e.partitions = append(e.partitions, choice.TopicPartition)
		if choice.Verdict.Unclean {
			unclean = append(unclean, choice.TopicPartition)
		}
	}
	r := s.describeElection(e, unclean)
	r.InMemory = r.InMemory && requested
	switch {
	case requested, r.Repeats != "":
	case e.strategy == model.ControlledShutdownStrategy:
		r.Repeats = "The broker that is shutting down repeats its request in a few seconds."
	case e.strategy == model.OfflineStrategy:
		r.Repeats = "Any controller elects leaders for partitions that have none, so the new term does that at once."
		r.Returns = "The new term chooses the leaders again."
	}
	return r
}

// describeElection describes one that has not been written. unclean are the partitions that can lose records.
func (s *Session) describeElection(e election, unclean []model.TopicPartition) *model.HeldRequest {
	cfg, strategy := s.opt.Engine.Config(), e.strategy
	if unclean != nil {
		strategy = model.OfflineUncleanStrategy
	}
	r := &model.HeldRequest{What: fmt.Sprintf("the %s election of %s", strategy, nameFew(e.partitions, "partition")),
		Done: nothingDone, Returns: "This election changes no leader.", InMemory: !e.byZnode, LosesRecords: unclean != nil}
	r.Withdrawal.PreferredElection = e.byZnode
	if unclean != nil {
		r.Returns = "A partition without a leader stays offline until a replica that is in sync returns."
	}
	for _, topic := range topicsOf(unclean) {
		if s.allowsUnclean(topic) {
			r.Withdrawal.ForbidUnclean = append(r.Withdrawal.ForbidUnclean, topic)
		}
	}
	if topics := r.Withdrawal.ForbidUnclean; topics != nil {
		r.Repeats = "The new term would elect uncleanly at once, because " + model.UncleanSetting + " is on."
		r.Prevention = "set " + model.UncleanSetting + "=false for " + nameFew(topics, "topic")
	}
	if strategy == model.PreferredStrategy && cfg.AutoRebalance {
		r.Repeats = "The balancer can repeat this election 5 seconds into the new term."
		r.Prevention = "turn the balancer off for as long as kstate is the controller"
		r.Withdrawal.StopBalancer = true
	}
	return r
}

func topicsOf(tps []model.TopicPartition) (topics []string) {
	for _, tp := range tps {
		topics = append(topics, tp.Topic)
	}
	slices.Sort(topics)
	return slices.Compact(topics)
}

// describeDeletions describes the deletion of those topics that still exist. It is nil if none does.
func (s *Session) describeDeletions(topics []string) *model.HeldRequest {
	v, r := s.opt.Engine.View(), &model.HeldRequest{}
	var erased, forgotten []string
	for _, topic := range topics {
		switch d := cmp.Or(s.deletions[topic], &deletion{}); {
		case !v.KnowsTopic(topic):
		case d.logsGone:
			erased = append(erased, topic)
		default:
			r.Withdrawal.Deletions = append(r.Withdrawal.Deletions, topic)
			r.Withdrawal.Leaders = append(r.Withdrawal.Leaders, formerLeaders(d.before, v)...)
			if d.offsetsGone {
				forgotten = append(forgotten, topic)
			}
		}
	}
	kept := r.Withdrawal.Deletions
	switch {
	case kept == nil && erased == nil:
		return nil
	case kept == nil:
		return &model.HeldRequest{What: "the deletion of " + nameFew(erased, "topic"), TooLate: "the brokers have been told to delete the logs"}
	}
	r.What = "the deletion of " + nameFew(kept, "topic")
	r.Done = "No log has been deleted, and the brokers have not been told."
	r.Returns = "The request is removed, and every record stays."
	if len(kept) > namesShown {
		r.Returns = "The requests are removed, and every record stays: " + model.FirstOf(kept, topicsListed, ", ") + "."
	}
	if forgotten != nil {
		r.Done = "No log has been deleted, but clients can no longer read or write."
		r.Returns += " Clients get access again, with the same leaders and ISRs."
		r.Lost = "The consumers' committed offsets for " + nameFew(forgotten, "topic") +
			" have been deleted. Each group starts at its auto.offset.reset, unless it commits again first."
	}
	return r
}

// topicsListed is how many topics the question before an abandonment names.
const topicsListed = 12

// formerLeaders lists the partitions of a topic, which may be nil, whose leader or ISR has changed since.
func formerLeaders(before *model.Topic, now *model.View) (list []model.FormerLeader) {
	for n, was := range before.Partitions() {
		tp := model.TP(before.Name, n)
		if is := now.Partition(tp); was.Leadership != nil && (is.Leader() != was.Leader() || !slices.Equal(is.ISR(), was.ISR())) {
			list = append(list, model.FormerLeader{TopicPartition: tp, Leader: was.Leader(), ISR: was.ISR()})
		}
	}
	return list
}

// describeMoves describes the reassignment of partitions. requested says that the request itself is current or
// queued. The result is nil if none of them is being reassigned.
func (s *Session) describeMoves(tps []model.TopicPartition, requested bool) *model.HeldRequest {
	now := s.opt.Engine.View()
	begun, inZnode := cmp.Or(s.work.begun, now), s.requestedMoves(&model.ZkPartitionReassignment{})
	slices.SortFunc(inZnode, model.TopicPartition.Compare)
	r := &model.HeldRequest{Done: nothingDone, Returns: "The replicas stay where they are."}
	var abandoned, late []model.TopicPartition
	tooLate := ""
	for _, tp := range tps {
		was, p := begun.Assignment(tp), now.Partition(tp)
		_, stored := slices.BinarySearchFunc(inZnode, tp, model.TopicPartition.Compare)
		if p == nil || p.Assignment == nil {
			continue
		}
		written := !p.Assignment.Equal(was) || p.Reassigning && !requested
		if !written && !requested {
			continue
		}
		if why := s.pastCancelling(tp, was.Origin()); written && why != "" {
			late, tooLate = append(late, tp), why
			continue
		}
		abandoned = append(abandoned, tp)
		r.InMemory = r.InMemory || !written && !stored
		if written || stored {
			r.Withdrawal.Reassignments = append(r.Withdrawal.Reassignments, model.ReassignmentTarget{TopicPartition: tp, Target: s.formerOrder(tp, was.Origin())})
		}
		if written {
			r.Done = "The new assignment is in ZooKeeper. No replica has been deleted."
			r.Returns = "Each partition returns to its original replicas, and the added ones are deleted."
		}
	}
	switch {
	case abandoned == nil && late == nil:
		return nil
	case abandoned == nil:
		return &model.HeldRequest{What: "the reassignment of " + nameFew(late, "partition"), TooLate: tooLate}
	case len(abandoned) == 1 && r.Done != nothingDone:
		back := r.Withdrawal.Reassignments[0]
		r.Returns = fmt.Sprintf("%s returns to the replicas %s, with %d as the preferred leader. Any added one is deleted.",
			back.TopicPartition, model.JoinIDs(back.Target), back.Target[0])
	}
	if late != nil {
		r.Done += fmt.Sprintf(" It is too late for %s: %s.", nameFew(late, "partition"), tooLate)
	}
	r.What = "the reassignment of " + nameFew(abandoned, "partition")
	return r
}

// formerOrder gives the original replicas their order back, if the operator has stepped through the request. The
// assignment no longer shows it, so Kafka's own cancellation can change the preferred leader.
func (s *Session) formerOrder(tp model.TopicPartition, origin []int32) []int32 {
	if s.work.unmoved == nil {
		return origin
	}
	former := s.work.unmoved.Assignment(tp).Replicas
	if len(former) != len(origin) || len(model.Without(former, origin)) > 0 {
		return origin
	}
	return former
}

// pastCancelling returns why a partition cannot go back to its original replicas, or "" if it can.
func (s *Session) pastCancelling(tp model.TopicPartition, origin []int32) string {
	v := s.opt.Engine.View()
	p := v.Partition(tp)
	mayLead := func(id int32) bool { return slices.Contains(p.ISR(), id) && v.IsReplicaOnline(id, tp, false) }
	switch {
	case s.work.emptied[tp]:
		return "the brokers have been told to delete the old replicas"
	case !slices.ContainsFunc(origin, mayLead) && slices.ContainsFunc(p.ISR(), mayLead):
		return "none of the original replicas is in sync"
	}
	return ""
}
