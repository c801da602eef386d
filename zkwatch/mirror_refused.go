package zkwatch

import (
	"errors"
	"time"

	"kstate/model"
)

// A mirror periodically retries the znodes that it isn't authorized to read, a limited number at a time.
const (
	retryRefusedPeriod = 10 * time.Second
	retryRefusedReads  = 100
)

var errAllowed = errors.New("it may now read more than before, and reads the cluster again")

// denials tracks a mirror's retries of the znodes that it isn't authorized to read.
type denials struct {
	some   bool // there may be any
	tried  int  // how many of them have had their turn
	lifted bool // one can be read now
}

// noteRefusal takes the codes of the last two reads of a znode. Kafka itself hides the brokers' settings,
// which is no reason to poll a cluster.
func (m *Mirror) noteRefusal(path string, was, is model.Code) {
	switch {
	case is == model.CodeNoAuth && path != model.ConfigBrokersPath:
		m.denied.some = true
	case was == model.CodeNoAuth && is == model.CodeOK && m.synced:
		m.denied.lifted = true
	}
}

func (m *Mirror) retryRefused() {
	if !m.denied.some || !m.synced || m.link == nil || m.bulk.busy() {
		return
	}
	from, n := m.denied.tried, 0
	turn := m.known.paths(func(e seen) bool {
		if e.code != model.CodeNoAuth {
			return false
		}
		n++
		return n > from && n <= from+retryRefusedReads
	})
	if m.denied.tried += len(turn); m.denied.tried >= n {
		m.denied.tried = 0
	}
	if from == 0 && len(turn) == n {
		m.denied.some = false // until an answer is a refusal again
	}
	for _, path := range turn {
		m.add(path, read{})
	}
}

// readAgainIfAllowed begins a new pass once a refusal is lifted: what lies below that znode has not been
// read or watched, and others were probably opened with it.
func (m *Mirror) readAgainIfAllowed() {
	if m.denied.lifted && m.link != nil && !m.bulk.busy() {
		m.fallBehind(errAllowed)
		m.beginPass()
	}
}
