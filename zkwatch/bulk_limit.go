package zkwatch

import "sync"

// defaultMultiReadOps is the default of zookeeper.multiRead.maxOps.
const defaultMultiReadOps = 1000

// A multiReadLimit is the number of reads that one multiRead may have on a link.
//
// From 3.8.8, 3.9.7 and 3.10.0 on, a server rejects a multiRead that has too many reads or whose
// results are too large (ZooKeeper: FinalRequestProcessor.processRequest). Operators can lower both
// limits, and a client can't ask for them or tell which one it has exceeded. Fewer reads help with
// both. At a limit of 0, each read gets a request of its own, to which neither applies.
type multiReadLimit struct {
	mu               sync.Mutex
	smallestRejected int // the number of reads in the smallest rejected request, or 0 if there was none
}

func (m *multiReadLimit) get() int {
	m.mu.Lock()
	defer m.mu.Unlock()

	if m.smallestRejected == 0 {
		return defaultMultiReadOps
	}
	return m.smallestRejected / 2
}

// lowerBelow records that the server has rejected a request with that many reads.
func (m *multiReadLimit) lowerBelow(reads int) {
	m.mu.Lock()
	defer m.mu.Unlock()

	if m.smallestRejected == 0 || reads < m.smallestRejected {
		m.smallestRejected = reads
	}
}
