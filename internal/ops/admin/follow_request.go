package admin

import (
	"time"
)

const (
	// requestEffectDelay is how long to wait for a request's effect once the request is gone.
	requestEffectDelay = time.Second

	// unseenRequestTimeout is how long to wait for a request to appear. After that, the controller
	// is assumed to have removed it before it could be read.
	unseenRequestTimeout = 3 * time.Second
)

// A requestTracker tracks a request znode, such as /admin/reassign_partitions, which the controller
// deletes when it has finished the work.
type requestTracker struct {
	wasSeen      bool
	missingSince time.Time // zero while the znode exists
}

// observe records whether the znode exists.
func (r *requestTracker) observe(exists bool, now time.Time) {
	if exists {
		r.wasSeen = true
		r.missingSince = time.Time{}
	} else if r.missingSince.IsZero() {
		r.missingSince = now
	}
}

// isOver reports whether the request has been missing for so long that its effects must be visible.
func (r *requestTracker) isOver(now time.Time) bool {
	if r.missingSince.IsZero() {
		return false
	}
	if r.wasSeen {
		return now.Sub(r.missingSince) >= requestEffectDelay
	}
	return now.Sub(r.missingSince) >= unseenRequestTimeout
}
