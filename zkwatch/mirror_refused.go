package zkwatch

import (
	"errors"
	"time"

	"kstate/model"
)

// A mirror periodically retries the znodes that it isn't authorized to read, a limited number at a time.
const (
	deniedRetryPeriod = 10 * time.Second
	deniedRetryReads  = 100
)

var errAccessGranted = errors.New("it may now read more than before, and reads the cluster again")

// denials tracks a mirror's retries of the znodes that it isn't authorized to read.
type deniedReads struct {
	anyDenied bool // there may be any
	nextIndex int  // how many of them have had their turn
	lifted    bool // one can be read now
}

// recordDenial takes the codes of the last two reads of a znode. Kafka itself hides the brokers' settings,
// which is no reason to poll a cluster.
func (m *Mirror) recordDenial(path string, was, is model.Code) {
	switch {
	case is == model.CodeNoAuth && path != model.ConfigBrokersPath:
		m.denied.anyDenied = true
	case was == model.CodeNoAuth && is == model.CodeOK && m.synced:
		m.denied.lifted = true
	}
}

func (m *Mirror) retryDenied() {
	if !m.denied.anyDenied || !m.synced || m.link == nil || m.bulk.busy() {
		return
	}
	from, n := m.denied.nextIndex, 0
	turn := m.known.paths(func(e znodeState) bool {
		if e.code != model.CodeNoAuth {
			return false
		}
		n++
		return n > from && n <= from+deniedRetryReads
	})
	if m.denied.nextIndex += len(turn); m.denied.nextIndex >= n {
		m.denied.nextIndex = 0
	}
	if from == 0 && len(turn) == n {
		m.denied.anyDenied = false // until an answer is a refusal again
	}
	for _, path := range turn {
		m.queueAt(path, read{})
	}
}

// rereadIfAccessGranted begins a new pass once a refusal is lifted: what lies below that znode has not been
// read or watched, and others were probably opened with it.
func (m *Mirror) rereadIfAccessGranted() {
	if m.denied.lifted && m.link != nil && !m.bulk.busy() {
		m.markStale(errAccessGranted)
		m.beginPass()
	}
}
