package migrate

import "slices"

// A Quorum holds everything known about the KRaft controllers. The zero value means that their
// addresses are unknown.
type Quorum struct {
	Controllers Controllers
	Leader      *Leader // nil if the active controller didn't respond, directly or through a broker
	Leaderless  bool    // two successive checks found that the quorum has no leader

	LeaderQueryFailure string // why asking a broker for the leader failed, if it did
}

// A Leader holds the quorum's state, as reported by the active KRaft controller.
type Leader struct {
	ID      int32
	Epoch   int32
	Offset  int64   // the metadata log's committed offset; -1 if not known yet
	Brokers []int32 // the brokers that replicate the metadata log

	// These fields come from the metadata log and are nil if it couldn't be read.
	Copied    *bool // the metadata has been copied from ZooKeeper to KRaft
	Finalized *bool // the migration is finalized

	// CreatedWithoutFlag says that the log is that of a new KRaft cluster. kstate reads it only if the
	// leader lacks the migration flag.
	CreatedWithoutFlag *bool

	// ZooKeeperBrokers lists the brokers that are registered with the quorum in ZooKeeper mode, whether
	// they are running or not. Nil means unknown, unlike an empty list. kstate reads them only if the
	// leader lacks the migration flag (zookeeper.metadata.migration.enable) but has not finalized.
	ZooKeeperBrokers *[]int32

	readBeforeCopy bool // /migration recorded no copy yet when kstate read the log
}

// anyIsRunning reports whether any controller is known to be running.
func (q *Quorum) anyIsRunning() bool {
	return q.Leader != nil || q.Controllers.has(Controller.isRunning)
}

// majorityIsRunning reports whether enough controllers are known to be running to elect a leader. Those
// that probably reject the others' login don't count.
func (q *Quorum) majorityIsRunning() bool {
	running := q.Controllers.where(Controller.isRunning)
	ableToVote := len(running) - len(q.Controllers.misconfigured())
	return ableToVote > len(q.Controllers)/2
}

// markActive marks the controller with the given ID as the active one. It copies the list, which
// earlier observations may share.
func (q *Quorum) markActive(id int32) {
	q.Controllers = slices.Clone(q.Controllers)
	for i := range q.Controllers {
		q.Controllers[i].Active = q.Controllers[i].ID == id
	}
}

// isFinalized reports whether the metadata log records that the migration is finalized.
func (q *Quorum) isFinalized() bool { return q.Leader != nil && isTrue(q.Leader.Finalized) }

// leaderLacksFlag reports whether the active controller is known to lack the migration flag.
func (q *Quorum) leaderLacksFlag() bool {
	for _, c := range q.Controllers {
		if c.Active {
			return c.lacksMigrationFlag()
		}
	}

	// If all of them lack the flag, it doesn't matter which one is active, as long as one is.
	total := len(q.Controllers)
	allLackFlag := total > 0 && len(q.Controllers.where(Controller.lacksMigrationFlag)) == total
	return allLackFlag && !q.Leaderless
}

// isTrue and isFalse report whether a fact that may be unknown (nil) is known to have that value.
func isTrue(fact *bool) bool  { return fact != nil && *fact }
func isFalse(fact *bool) bool { return fact != nil && !*fact }
