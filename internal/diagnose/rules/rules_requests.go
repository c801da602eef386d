package rules

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// Kinds of findings about elections and reassignments.
const (
	ElectionPending               Kind = "preferred-election-pending"
	ElectionUnparsable            Kind = "preferred-election-unparsable"
	ReassignmentInProgress        Kind = "reassignment-in-progress"
	ReassignmentThrottled         Kind = "reassignment-throttled"
	ReassignmentTargetMissing     Kind = "reassignment-target-missing"
	ReassignmentCompleteInISR     Kind = "reassignment-complete-in-isr"
	ReassignmentZnodePresent      Kind = "reassignment-znode-present"
	ReassignmentUnparsable        Kind = "reassignment-unparsable"
	ReassignmentEntryStale        Kind = "reassignment-entry-stale"
	ReassignmentDuplicateReplicas Kind = "reassignment-duplicate-replicas"
)

// Words for work in progress that several rules share.
const (
	beingReassigned    = "partitions are being reassigned"
	moveRequestHandled = "a reassignment request is being handled"
)

var requestRules = []Rule{
	{
		Kind: ElectionPending, Severity: model.SeverityWarning, Needs: state.Znodes,
		Means: "a preferred election is pending and blocking any others",
		Cluster: func(r *finder) {
			if list, there, err := r.requestedElection(); there && err == nil {
				r.add(ofZnode(model.PreferredReplicaElectionPath), "a preferred election for %s is pending "+
					"and blocking any others", model.Plural(len(list), "partition")).Reported = naming(list)
			}
		},
		Since: sinceItsZnode, Explain: (*explainer).explainPendingElection,
		Goal:     znodeGone,
		Remedies: []Proposer{anotherController, each((*adviser).endElection)},
		Task: func(c *knownCluster, _ *model.Finding) (state.TaskID, string) {
			list, _, _ := c.requestedElection()
			return state.TaskID{Kind: state.HandleElection}, "a preferred election for " + model.Plural(len(list), "partition") + " is running"
		},
	},
	{
		Kind: ElectionUnparsable, Severity: model.SeverityWarning, Needs: state.Znodes,
		Means: "a preferred election request can't be read",
		Cluster: func(r *finder) {
			if _, _, err := r.requestedElection(); err != nil {
				r.add(ofZnode(model.PreferredReplicaElectionPath), "the preferred election request cannot be read and is blocking any others")
			}
		},
		Since:    sinceItsZnode,
		Goal:     znodeGone,
		Remedies: []Proposer{anotherController, each((*adviser).withdrawRequest)},
	},
	{
		Kind: ReassignmentThrottled, Severity: model.SeverityInfo, Needs: state.Znodes | state.LiveBrokers | state.States,
		Means: "a partition is being reassigned, and replication is throttled (a warning if the brokers show that the copy is not catching up)",
		Many:  "partitions are being reassigned, and replication is throttled", ManyIfWorse: "reassignments cannot finish under their throttle",
		Partition: eachMove(func(r *finder, tp model.TopicPartition, p *model.Partition, m move) {
			switch limits := r.throttle(tp, p); {
			case m.stage != copying || len(limits) == 0:
			case r.isStarved(tp, p, m.lagging):
				f := r.add(ofPartition(tp), "the reassignment of %s cannot finish under its throttle", tp)
				detailed(f, ": replication is not catching up with the producers; %s", limits[0].Says).Severity = model.SeverityWarning
			default:
				r.add(ofPartition(tp), "replication for %s is throttled: %s", tp, limits[0].Says).InProgress = r.copiesFreely(tp, p, m)
			}
		}),
		Explain:        ofItsPartition((*explainer).explainMove),
		Remedies:       []Proposer{finishMoves},
		ManyInProgress: "reassignments are throttled",
	},
	{
		Kind: ReassignmentInProgress, Severity: model.SeverityInfo, Needs: state.ZooKeeperMode | state.States,
		Means: "a partition is being reassigned", Many: "partitions are being reassigned",
		Partition: eachMove(func(r *finder, tp model.TopicPartition, p *model.Partition, m move) {
			switch to := brokers(p.Assignment.Target()); {
			case r.pasted() && r.firstDown(p.Assignment.Target()) != "":
				absent := r.downOf(p.Assignment.Target())
				f := r.add(ofPartition(tp), "%s is being reassigned to %s and %s", tp, to, waitsIfDown(absent))
				f.Because = because(absent[0])
			case r.pasted():
				r.add(ofPartition(tp), "%s is being reassigned to %s", tp, to)
			case len(m.addedDown) > 0: // ReassignmentTargetMissing says so
			case m.stage == toNobody:
				r.add(ofPartition(tp), "%s is being removed from all its brokers", tp)
			case m.stage == withoutLeader:
				r.add(ofPartition(tp), "%s is being reassigned to %s but needs a leader first", tp, to)
			case m.stage == targetsOffline:
				r.add(ofPartition(tp), "%s is being reassigned to %s and is waiting for %s, "+
					"which %s %s", tp, to, brokers(m.offline), is(len(m.offline)), r.absence(m.offline...)).Because = r.firstOffline(tp, m.offline)
			case m.stage == copying:
				f := r.add(ofPartition(tp), "%s is being reassigned to %s", tp, to)
				f.InProgress = r.copiesFreely(tp, p, m)
				r.addProgress(f, tp, m.lagging)
			}
		}),
		Since: sinceAssigned, Explain: ofItsPartition((*explainer).explainMove),
		Remedies: []Proposer{startBrokers, finishMoves}, Goal: moveEnded,
		ManyInProgress: beingReassigned,
	},
	{
		Kind: ReassignmentTargetMissing, Severity: model.SeverityError, Needs: state.Znodes | state.LiveBrokers | state.States,
		Means: "a partition is being reassigned to a broker that is down", Many: "partitions cannot be reassigned to a broker that is down",
		Partition: eachMove(func(r *finder, tp model.TopicPartition, _ *model.Partition, m move) {
			for _, id := range m.addedDown {
				r.add(ofReplica(tp, id), "%s cannot be reassigned to broker %d, which is %s", tp, id, r.absence(id)).Because = because(id)
			}
		}),
		Explain:  ofItsPartition((*explainer).explainMove),
		Remedies: []Proposer{startBrokers, anotherController, eachPartition((*adviser).finishMove)}, Goal: moveEnded,
	},
	{
		Kind: ReassignmentCompleteInISR, Severity: model.SeverityWarning, Needs: state.Znodes | state.LiveBrokers | state.States,
		Means: "a partition has been reassigned, but the controller has not noticed", Many: "partitions have been reassigned, but the controller has not noticed",
		Partition: eachMove(func(r *finder, tp model.TopicPartition, p *model.Partition, m move) {
			if m.stage == copied && len(m.addedDown) == 0 {
				r.add(ofPartition(tp), "%s has been reassigned to %s, but the controller has not noticed", tp, brokers(p.Assignment.Target()))
			}
		}),
		Since: sinceItsState, Explain: ofItsPartition((*explainer).explainMove),
		Remedies: []Proposer{anotherController}, Goal: moveEnded,
		Task: awaitsEndOfMove, ManyInProgress: beingReassigned,
		MayBeTorn: tornWithItsPartition,
	},
	{
		Kind: ReassignmentZnodePresent, Severity: model.SeverityInfo, Needs: state.Znodes | state.Assignments,
		Means: "a requested reassignment is not done yet (a warning if it should have started by now)",
		Cluster: func(r *finder) {
			requested, there, err := r.requestedMoves()
			list := slices.DeleteFunc(slices.Clone(requested), func(e model.PartitionReassignment) bool {
				status := r.statusOf(state.TaskID{Kind: state.DropMoves, Topic: e.Topic})
				return (status == state.LeftOver || status == state.InProgress) && r.isObsoleteEntry(e.TopicPartition)
			})
			waiting := slices.DeleteFunc(slices.Clone(list), func(e model.PartitionReassignment) bool {
				return r.view.Assignment(e.TopicPartition).IsBeingReassigned()
			})
			switch f := ofZnode(model.ReassignPartitionsPath); {
			case !there || err != nil:
			case len(list) == 0 && len(requested) > 0: // ReassignmentEntryStale says all that there is to say
			case len(waiting) > 0 || len(list) == 0:
				r.add(f, "a reassignment of %s was requested but has not started", model.Plural(len(waiting), "partition"))
			default:
				r.add(f, "the request to reassign %s will stay in "+
					"ZooKeeper until it completes", model.Plural(len(list), "partition")).InProgress = r.allCopyFreely(list)
			}
		},
		Since: sinceItsZnode,
		Advice: "wait until the controller has finished and deleted the znode. Do not overwrite it, because the controller reads it only " +
			"when it is created",
		Task: func(*knownCluster, *model.Finding) (state.TaskID, string) {
			return state.TaskID{Kind: state.HandleMoves}, moveRequestHandled
		},
	},
	{
		Kind: ReassignmentUnparsable, Severity: model.SeverityWarning, Needs: state.Znodes,
		Means: "a reassignment request can't be read",
		Cluster: func(r *finder) {
			if _, _, err := r.requestedMoves(); err != nil {
				r.add(ofZnode(model.ReassignPartitionsPath), "the reassignment request cannot be read and is blocking any others")
			}
		},
		Since: sinceItsZnode,
		Explain: func(e *explainer, f *model.Finding, x *model.Cause) {
			_, _, err := e.requestedMoves()
			x.Evidence = []model.Evidence{e.at(f.Path, state.NewZnodeError(f.Path, err).Short(), "")}
		},
		Remedies: []Proposer{each((*adviser).withdrawRequest)},
	},
	{
		Kind: ReassignmentEntryStale, Severity: model.SeverityWarning, Needs: state.TopicNames | state.Assignments | state.States,
		Means: "a requested reassignment has no effect", Many: "requested reassignments have no effect",
		Cluster: func(r *finder) {
			list, _, _ := r.requestedMoves()
			for _, e := range list {
				switch f, p := ofPartition(e.TopicPartition), r.view.Partition(e.TopicPartition); {
				case p == nil || p.Assignment == nil:
					r.add(f, "the reassignment of %s has no effect: there is no such partition", e.TopicPartition)
				case r.view.IsQueued(e.Topic):
					r.add(f, "the reassignment of %s has no effect: its topic is being deleted", e.TopicPartition)
				case r.znodes.OutlivedByMoveRequest(e.TopicPartition):
					r.add(f, "the reassignment of %s was requested for an earlier topic with that name; the next controller would carry "+
						"it out", e.TopicPartition)
				case slices.Equal(p.Assignment.Target(), e.Replicas) && !p.Reassigning:
					r.add(f, "the reassignment of %s has no effect: it already has these replicas", e.TopicPartition)
				}
			}
		},
		Explain:  showRequestedMoves,
		Remedies: []Proposer{dropStaleEntries},
		Task: func(c *knownCluster, f *model.Finding) (state.TaskID, string) {
			if c.isObsoleteEntry(partitionOf(f)) {
				return topicTask(state.DropMoves, f), moveRequestHandled
			}
			return state.TaskID{Kind: state.HandleMoves}, moveRequestHandled
		},
		MayBeTorn: tornWithItsPartition,
	},
	{
		Kind: ReassignmentDuplicateReplicas, Severity: model.SeverityError, Needs: state.Znodes,
		Means: "a requested reassignment lists a broker twice", Many: "requested reassignments list a broker twice",
		Cluster: func(r *finder) {
			list, _, _ := r.requestedMoves()
			for _, e := range list {
				if model.Repeats(e.Replicas) {
					r.add(ofPartition(e.TopicPartition), "the reassignment of %s lists a broker twice: %s", e.TopicPartition, model.JoinIDs(e.Replicas))
				}
			}
		},
		Explain: showRequestedMoves,
	},
}

// eachMove returns a Rule.Partition function that calls check for each partition that is being reassigned.
func eachMove(check func(*finder, model.TopicPartition, *model.Partition, move)) func(*finder, model.TopicPartition, *model.Partition) {
	return func(r *finder, tp model.TopicPartition, p *model.Partition) {
		if p.Reassigning {
			check(r, tp, p, r.moveOf(tp, p))
		}
	}
}

var moveEnded = whenOnline(func(_ *knownCluster, _ model.TopicPartition, p *model.Partition) bool { return !p.Reassigning })

// awaitsEndOfMove is the Rule.Task for findings that end when the controller completes a reassignment.
func awaitsEndOfMove(_ *knownCluster, f *model.Finding) (state.TaskID, string) {
	return topicTask(state.FinishMove, f), "the reassignment of " + f.Partition + " is finishing"
}

func sinceAssigned(_ *knownCluster, f *model.Finding) []string {
	return []string{model.TopicPath(partitionOf(f).Topic)}
}

// copiesFreely reports whether a reassignment is replicating data with no known obstacle, so that
// it only needs time.
func (r *finder) copiesFreely(tp model.TopicPartition, p *model.Partition, m move) bool {
	return m.stage == copying && !r.isStarved(tp, p, m.lagging) && !slices.ContainsFunc(m.lagging, func(id int32) bool {
		_, cut := r.cutOff(p, id)
		return cut || r.brokerFault(id) != "" || r.stallOf(tp, id) != nil
	})
}

func (r *finder) allCopyFreely(moves []model.PartitionReassignment) bool {
	return !slices.ContainsFunc(moves, func(e model.PartitionReassignment) bool {
		p := r.view.Partition(e.TopicPartition)
		m := r.moveOf(e.TopicPartition, p)
		finishing := m.stage == copied && r.statusOf(state.TaskID{Kind: state.FinishMove, Topic: e.Topic}) == state.InProgress
		return !finishing && !r.copiesFreely(e.TopicPartition, p, m)
	})
}

// isStarved reports whether broker responses show that tp's reassignment is throttled too tightly
// to ever finish.
func (r *finder) isStarved(tp model.TopicPartition, p *model.Partition, lagging []int32) bool {
	return r.Progress(tp, lagging) != nil && len(r.rateLimits(tp, p.Leader(), lagging...)) > 0 && !r.mayEndThrottled(tp, lagging)
}
