package rules

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file answers questions about failed log directories. A broker's notification in ZooKeeper says only
// that some directory has failed. To learn which replicas it held, kstate needs the broker's response to a
// query about its logs.

// isrMaybeOnFailedDirs returns the members of tp's ISR whose replicas may be in a failed log directory.
func (c *knownCluster) isrMaybeOnFailedDirs(tp model.TopicPartition) (ids []int32) {
	for _, id := range c.view.Partition(tp).ISR() {
		if c.mayBeOnFailedDir(id, tp) {
			ids = append(ids, id)
		}
	}
	return ids
}

// mayBeOnFailedDir reports whether the broker's replica of tp may be in a failed log directory,
// although it isn't known to be offline.
func (c *knownCluster) mayBeOnFailedDir(id int32, tp model.TopicPartition) bool {
	hasSuspectDir := c.hasUnidentifiedFailedDir(id) || c.hasFailedDirAndNoLog(id, tp)
	if !hasSuspectDir {
		return false
	}

	// A replica that is in sync with a leader evidently works.
	p := c.view.Partition(tp)
	return p.Leader() == model.NoLeader || !slices.Contains(p.ISR(), id)
}

// hasUnidentifiedFailedDir reports whether a broker has reported a failed log directory and it is
// unknown which replicas the directory held.
func (c *knownCluster) hasUnidentifiedFailedDir(id int32) bool {
	return c.znodes.ReportedFailedDir(id) && !c.answers().Knows(id, state.AboutLogs)
}

// hasFailedDirAndNoLog reports whether a broker has a failed log directory, and no log for tp in its
// working ones. The controller doesn't always learn that such a replica is offline, for example while a
// reassignment is adding it.
func (c *knownCluster) hasFailedDirAndNoLog(id int32, tp model.TopicPartition) bool {
	response := c.answerOf(id)
	if response == nil || !response.HasFailedDir() {
		return false
	}
	if c.view.OnOfflineDir(id, tp) {
		return false // the replica is already known to be offline
	}

	_, hasLog := response.FindLog(tp)
	return !hasLog && c.answers().Knows(id, state.AboutLogs)
}

// logDirEvidence returns evidence that a broker has a failed log directory.
func (c *knownCluster) logDirEvidence(id int32) finding.Evidence {
	response := c.answerOf(id)
	if response == nil {
		return memoryEvidence("broker %d reported a failed log directory", id)
	}

	for _, dir := range response.Dirs {
		if dir.Failed {
			return brokerSays(id, "its log directory %s has failed", dir.Path)
		}
	}

	// The broker has named no failed directory. That leaves the cluster metadata, which any broker serves.
	return brokerSays(c.firstResponder(), "broker %d is up but has offline replicas", id)
}

// A dirFailure is a log directory failure notification that the controller hasn't read yet.
type dirFailure struct {
	path   string // of the notification's znode
	broker int32
}

// dirFailures returns the pending notifications that can be decoded.
func (c *knownCluster) dirFailures() (failures []dirFailure) {
	for _, z := range c.znodesOf(znode.LogDirEventKind) {
		if id, ok, err := znode.DecodeLogDirEvent(z.Path, z.Data); err == nil && ok {
			failures = append(failures, dirFailure{path: z.Path, broker: id})
		}
	}
	return failures
}
