package rules

import (
	"kstate/internal/cluster/state"
	"kstate/model/finding"
)

// Facts holds the information that the rules need in addition to the znodes' contents. Every field
// is optional.
type Facts struct {
	Snapshot        *state.Snapshot    // for zxids, and for remedies that edit znodes
	StartupBlockers []state.ZnodeError // the znodes that would keep every controller from starting
	Losses          []state.Loss       // the losses that kstate saw happen while it was running
	Chroots         []string           // the other chroots under which the source has a cluster

	// Written and Created return the time at which a znode was last written or was created, in Unix
	// milliseconds. They return 0 if the time is unknown.
	Written func(path string) int64
	Created func(path string) int64

	// ObjectionToStop returns a clause that says why "kstate check --if-down" would reject stopping the
	// broker, or "" if it wouldn't. It ignores the broker's partitions. It also ignores the findings about
	// the brokers in repaired, whose faults the caller's remedy fixes.
	ObjectionToStop func(id int32, repaired ...int32) string

	// Only the dashboard knows these.
	Stopped   []int32                 // brokers that were seen to stop but are still registered
	LongStale []int32                 // brokers whose metadata has been stale for BusyGracePeriod without interruption
	Drained   map[int32]finding.Drain // brokers that kstate has moved leadership away from
	Hold      Hold                    // whether kstate's own controller is paused
	Blockers  Blockers                // what each topic deletion is waiting for
}
