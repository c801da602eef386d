package zkwatch

import (
	"errors"
	"time"

	"kstate/model"
	"kstate/model/znode"
)

// ZooKeeper sends no event when an ACL changes. So a mirror periodically retries the znodes that it
// isn't authorized to read, a limited number at a time. If one has become readable, the mirror reads
// the whole tree again.
const (
	deniedRetryPeriod = 10 * time.Second
	deniedRetryReads  = 100
)

// errAccessGranted is the cause in the Lost status that precedes such a reread.
var errAccessGranted = errors.New("it may now read more than before, and reads the cluster again")

// deniedReads tracks a mirror's retries of the znodes that it isn't authorized to read.
type deniedReads struct {
	needsRetry    bool // there may be denied znodes that are worth retrying
	nextIndex     int  // where the next round of retries starts, counting only the denied znodes
	accessGranted bool // a denied znode has become readable, and the reread hasn't begun yet
}

// recordAccess updates m.denied, given the codes of the previous and the latest read of a znode.
func (m *Mirror) recordAccess(path string, previous, latest model.Code) {
	// Kafka itself hides the brokers' configs, so that denial is no reason to poll a cluster.
	if latest == model.CodeNoAuth && path != znode.ConfigBrokersPath {
		m.denied.needsRetry = true
	}
	if previous == model.CodeNoAuth && latest == model.CodeOK && m.state == copySynced {
		m.denied.accessGranted = true
	}
}

// retryDenied queues reads of the next few denied znodes, if the mirror has nothing else to do.
func (m *Mirror) retryDenied() {
	idle := m.state == copySynced && m.isConnected() && !m.bulk.busy()
	if !m.denied.needsRetry || !idle {
		return
	}

	// Count all denied znodes, but build paths only for the ones in this round.
	start := m.denied.nextIndex
	total := 0
	round := m.known.paths(func(z znodeState) bool {
		if z.code != model.CodeNoAuth {
			return false
		}
		index := total
		total++
		return index >= start && index < start+deniedRetryReads
	})

	m.denied.nextIndex += len(round)
	if m.denied.nextIndex >= total {
		m.denied.nextIndex = 0
	}
	// If this round covers every denied znode, its results decide whether another one is needed.
	if start == 0 && len(round) == total {
		m.denied.needsRetry = false
	}

	for _, path := range round {
		m.queueAt(path, read{kind: readData})
	}
}

// rereadIfAccessGranted begins a new pass over the tree once a denied znode has become readable. Its
// descendants haven't been read or watched, and other znodes were probably opened along with it.
func (m *Mirror) rereadIfAccessGranted() {
	if m.denied.accessGranted && m.isConnected() && !m.bulk.busy() {
		m.markStale(errAccessGranted)
		m.beginPass()
	}
}
