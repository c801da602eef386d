package server

import (
	"sync/atomic"
	"time"

	"kstate/internal/util/cow"
)

// This file keeps the statistics that four-letter commands such as "srvr" and "mntr" report.

// serverStats holds the server's packet counts and request latencies.
type serverStats struct {
	received, sent      atomic.Int64
	requests, totalNano atomic.Int64
	minNano, maxNano    atomic.Int64 // 0 before the first request
}

// connStats holds one connection's start time and packet counts.
type connStats struct {
	since          time.Time
	received, sent atomic.Int64
}

func (t *serverStats) recordLatency(d time.Duration) {
	nanos := max(int64(d), 1)
	t.requests.Add(1)
	t.totalNano.Add(nanos)

	// Each loop repeats if another connection has changed the value in the meantime.
	for {
		lowest := t.minNano.Load()
		isLowest := lowest == 0 || nanos < lowest
		if !isLowest || t.minNano.CompareAndSwap(lowest, nanos) {
			break
		}
	}
	for {
		highest := t.maxNano.Load()
		if nanos <= highest || t.maxNano.CompareAndSwap(highest, nanos) {
			break
		}
	}
}

// latencyMillis summarizes the request latencies, in milliseconds.
type latencyMillis struct {
	min, max int64
	avg      float64
}

func (t *serverStats) latency() latencyMillis {
	const nanosPerMilli = 1e6
	var l latencyMillis
	if n := t.requests.Load(); n > 0 {
		l.avg = float64(t.totalNano.Load()) / float64(n) / nanosPerMilli
	}
	l.min = t.minNano.Load() / nanosPerMilli
	l.max = t.maxNano.Load() / nanosPerMilli
	return l
}

// storeStats holds the store statistics that ZooKeeper's four-letter commands report.
type storeStats struct {
	zxid                             int64
	nodes, ephemerals, watches       int
	sessions, watchPaths, watchConns int
	bytes                            int64
}

func (s *Store) stats() storeStats {
	s.mu.Lock()
	defer s.mu.Unlock()
	stats := storeStats{
		zxid:       s.zxid,
		nodes:      s.content.Len(),
		ephemerals: cow.Len(&s.content.ephemerals),
		bytes:      s.content.bytes,
		sessions:   len(s.sessions),
		watchPaths: len(s.watchersByPath),
		watchConns: len(s.watchers),
	}
	for _, state := range s.watchers {
		stats.watches += len(state.bitsByPath)
	}
	return stats
}
