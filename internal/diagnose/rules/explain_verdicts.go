package rules

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
)

// This file builds the table of a partition's replicas in "kstate why", which shows the ones that could be
// elected leader. It previews an election and adds what is known about each candidate's broker and log
// directory, from the controller's in-memory state if kstate has it, or else from the brokers' responses.

// replicaVerdicts reports, for each of a partition's replicas, whether it could be elected leader now.
func (e *explanationBuilder) replicaVerdicts(tp model.TopicPartition, p *model.Partition) []finding.ReplicaVerdict {
	hasLeaderAndISR := p.Leadership != nil

	// Kafka considers an unclean election only if no member of the ISR is online.
	const includeShuttingDown = false
	isOnline := func(id int32) bool { return e.view.IsReplicaOnline(id, tp, includeShuttingDown) }
	hasOnlineISR := hasLeaderAndISR && slices.ContainsFunc(p.Leadership.ISR, isOnline)

	// Preview the election that the controller would hold if the partition lost its leader.
	election := e.previewElection(tp, model.OfflineStrategy)

	verdicts := make([]finding.ReplicaVerdict, 0, len(p.Assignment.Replicas))
	for _, candidate := range election.Verdict.Candidates {
		id := candidate.Broker
		replica, _ := p.Replica(id)
		verdicts = append(verdicts, finding.ReplicaVerdict{
			Broker:       id,
			Live:         e.view.IsLive(id),
			ShuttingDown: e.shuttingDownIfKnown(candidate),
			OfflineDir:   e.offlineDirIfKnown(candidate, tp),

			InISR:   candidate.InISR && hasLeaderAndISR,
			Clean:   candidate.Electable(),             // it could win a clean election
			Unclean: candidate.Online && !hasOnlineISR, // it could win an unclean election

			Leader:   p.Leader() == id,
			Adding:   slices.Contains(p.Assignment.Adding, id),
			Removing: slices.Contains(p.Assignment.Removing, id),
			Observer: p.IsObserver(id),
			State:    replica.State.String(),
		})
	}
	return verdicts
}

// shuttingDownIfKnown returns whether the candidate's broker is in controlled shutdown, or nil if that is
// unknown. The znodes don't show it.
func (e *explanationBuilder) shuttingDownIfKnown(candidate model.Candidate) *bool {
	switch {
	case e.knows(state.ControllerMemory):
		return new(candidate.ShuttingDown)
	case !e.view.IsLive(candidate.Broker):
		return new(false) // the broker is already gone
	}
	return nil
}

// offlineDirIfKnown returns whether the candidate's replica of tp is in a failed log directory, or nil if
// that is unknown. The znodes don't show it.
func (e *explanationBuilder) offlineDirIfKnown(candidate model.Candidate, tp model.TopicPartition) *bool {
	id := candidate.Broker
	switch {
	case !candidate.Registered && !candidate.OfflineDir:
		return nil // nobody can tell whether a dead broker's disks are healthy
	case e.knows(state.ControllerMemory):
		return new(candidate.OfflineDir)
	case !e.view.IsLive(id):
		return nil
	case candidate.OfflineDir:
		return new(true)
	case e.hasFailedDirAndNoLog(id, tp):
		return new(true) // one of the broker's directories has failed, and the log is in none of the others
	case e.answers().Knows(id, state.AboutLeaders):
		return new(false) // the broker fully answered kstate's query, and no failure came to light
	}
	return nil
}
