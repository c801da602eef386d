package rules

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// moveStage is what a move waits for.
type moveStage uint8

const (
	toNobody       moveStage = iota // its target has no replicas
	withoutLeader                   // nobody can copy the partition
	targetsOffline                  // see move.offline
	copying                         // see move.lagging
	copied                          // only the controller has to notice
)

// move is how far the reassignment of a partition is.
type move struct {
	stage     moveStage
	offline   []int32 // targets that are not in sync, and offline
	lagging   []int32 // targets that are not in sync, and online
	addedDown []int32 // new replicas whose brokers are not up
}

func (c *knownCluster) moveOf(tp model.TopicPartition, p *model.Partition) (m move) {
	m.addedDown = slices.DeleteFunc(slices.Clone(p.Assignment.Adding), c.view.IsLive)
	for _, id := range model.Without(p.Assignment.Target(), p.ISR()) {
		if c.view.IsReplicaOnline(id, tp, false) {
			m.lagging = append(m.lagging, id)
		} else {
			m.offline = append(m.offline, id)
		}
	}
	switch {
	case len(p.Assignment.Target()) == 0:
		m.stage = toNobody
	case p.State != model.OnlinePartition || p.Leadership == nil:
		m.stage = withoutLeader
	case len(m.offline) > 0:
		m.stage = targetsOffline
	case len(m.lagging) > 0:
		m.stage = copying
	default:
		m.stage = copied
	}
	return m
}

// copiesFreely tells that a move only needs time, as far as anything shows.
func (r *finder) copiesFreely(tp model.TopicPartition, p *model.Partition, m move) bool {
	return m.stage == copying && !r.isStarved(tp, p, m.lagging) && !slices.ContainsFunc(m.lagging, func(id int32) bool {
		_, cut := r.cutOff(p, id)
		return cut || r.outOfAction(id) != "" || r.blockageOf(tp, id) != nil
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

// maxMoveTrials bounds the moves in progress, times the partitions of their topics, for which remedies are tried.
// Each trial is a takeover of all these partitions, and only shows that a move ends once it has been copied.
const maxMoveTrials = 500

// finishMoves is the Proposer for reassignments.
func finishMoves(adv *adviser, same []*model.Finding) []Proposal {
	partitions := 0
	for t := range adv.view.Topics() {
		if t.Reassigning > 0 {
			partitions += t.PartitionCount()
		}
	}
	out := eachPartition((*adviser).finishMove)(adv, same)
	if adv.view.ReassigningCount()*partitions <= maxMoveTrials {
		return out
	}
	served := map[*model.Finding]bool{}
	for i := range out {
		if p := &out[i]; p.For.InProgress {
			served[p.For] = true
			p.Plan = p.withoutTrial()
		}
	}
	for _, f := range same {
		if tp := partitionOf(f); f.InProgress && !served[f] {
			lagging := slices.Sorted(slices.Values(adv.moveOf(tp, adv.view.Partition(tp)).lagging))
			out = append(out, Proposal{For: f, Plan: awaitSync(AwaitMove, lagging...).withoutTrial()})
		}
	}
	return out
}

// explainMove is Rule.Explain for every finding about a move. They all come to the same cause.
func (e *explainer) explainMove(tp model.TopicPartition, p *model.Partition, x *model.Cause) {
	x.What, x.Subject = string(ReassignmentInProgress), "its reassignment to "+brokers(p.Assignment.Target())
	x.Evidence = []model.Evidence{e.assignmentEvidence(tp, p), e.stateEvidence(tp)}
	switch m := e.moveOf(tp, p); m.stage {
	case toNobody:
		x.Subject = "it is being removed from all its brokers"
	case withoutLeader:
		x.Subject += " waits until the partition has a leader"
	case targetsOffline:
		blockedBy, outages := e.outages(tp, m.offline)
		x.What, x.BlockedBy = string(ReassignmentTargetMissing), blockedBy
		x.Subject += " is stuck without " + brokers(m.offline)
		x.Evidence = append(x.Evidence, outages...)
	case copying:
		x.Subject += " waits for " + brokers(m.lagging) + " to catch up"
		if progress := e.Progress(tp, m.lagging); progress != nil {
			x.Subject += " (" + progress.String() + ")"
		}
		if limits := e.throttle(tp, p); limits != nil {
			x.What = string(ReassignmentThrottled)
			x.Subject += ", and replication is throttled"
			x.Evidence = append(x.Evidence, limits...)
		}
	case copied:
		x.What = string(ReassignmentCompleteInISR)
		x.Subject = "the controller has not noticed that " + x.Subject + " is done"
	}
}

// throttle is the evidence that the copying of a partition to its new replicas is limited.
func (c *knownCluster) throttle(tp model.TopicPartition, p *model.Partition) []model.Evidence {
	limits := c.limits(tp, p.Leader(), p.Assignment.Adding...)
	if p.Leadership == nil || len(limits) == 0 {
		return nil
	}
	return c.limitEvidence(tp, limits)
}
