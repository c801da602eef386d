package rules

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
)

// This file works out which of a partition's replicas could be elected leader. It previews an election and
// adds what is known about each candidate's broker and log directory.

// replicaVerdicts reports, for each of a partition's replicas, whether it could be elected leader now.
func (e *explanationBuilder) replicaVerdicts(tp model.TopicPartition, p *model.Partition) []finding.ReplicaVerdict {
	isOnline := func(id int32) bool { return e.view.IsReplicaOnline(id, tp, false) }
	hasOnlineISR := p.Leadership != nil && slices.ContainsFunc(p.Leadership.ISR, isOnline)

	verdicts := make([]finding.ReplicaVerdict, 0, len(p.Assignment.Replicas))
	for _, candidate := range e.preview(tp, model.OfflineStrategy).Verdict.Candidates {
		id := candidate.Broker
		replica, _ := p.Replica(id)
		verdict := finding.ReplicaVerdict{
			Broker:   id,
			Live:     e.view.IsLive(id),
			InISR:    candidate.InISR && p.Leadership != nil,
			Clean:    candidate.Electable(),
			Unclean:  candidate.Online && !hasOnlineISR,
			Leader:   p.Leader() == id,
			Adding:   slices.Contains(p.Assignment.Adding, id),
			Removing: slices.Contains(p.Assignment.Removing, id),
			Observer: p.IsObserver(id),
			State:    replica.State.String(),
		}

		// ShuttingDown and OfflineDir are nil if unknown. The znodes alone show neither.
		switch {
		case e.knows(state.ControllerMemory):
			verdict.ShuttingDown = new(candidate.ShuttingDown)
			verdict.OfflineDir = new(candidate.OfflineDir)
		case !verdict.Live:
			verdict.ShuttingDown = new(false) // the broker is already gone
		case e.lacksLogBesideFailedDir(id, tp):
			verdict.OfflineDir = new(true)
		case candidate.OfflineDir || e.answers().Knows(id, state.AboutLeaders):
			verdict.OfflineDir = new(candidate.OfflineDir)
		}
		if !candidate.Registered && !candidate.OfflineDir {
			verdict.OfflineDir = nil // nobody can tell whether a dead broker's disks are healthy
		}
		verdicts = append(verdicts, verdict)
	}
	return verdicts
}
