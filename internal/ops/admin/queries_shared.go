package admin

import "time"

// A SharedQueryRound lets the plans of one command share a round of queries. It is not safe for concurrent use.
type SharedQueryRound struct {
	// MaxAge is how long after a round its responses may be used for another plan.
	MaxAge time.Duration

	result  queryResult
	endedAt time.Time // zero if there is nothing to share
}

// isUsable reports whether s has responses for another plan. A nil SharedQueryRound has none.
func (s *SharedQueryRound) isUsable() bool {
	return s != nil && !s.endedAt.IsZero() && time.Since(s.endedAt) < s.MaxAge
}

// saveIfShareable keeps result for later plans, if it is safe to share. It does nothing if s is nil.
func (s *SharedQueryRound) saveIfShareable(result queryResult) {
	if s == nil {
		return
	}

	// A script must stop before a plan that puts a partition's last copy at risk. Each deletion changes which
	// copies those are, so old responses can't show it.
	if result.mayHaveLastCopies() {
		s.endedAt = time.Time{}
		return
	}
	s.result = result
	s.endedAt = time.Now()
}

// mayHaveLastCopies reports whether an unfinished deletion may have left some replica with the last copy
// of a partition's records.
func (r queryResult) mayHaveLastCopies() bool {
	if r.queriedCluster == nil {
		return false
	}
	return len(lastCopiesIn(decodedSnapshot{snap: r.queriedSnapshot, cluster: r.queriedCluster})) > 0
}
