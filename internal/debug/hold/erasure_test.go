package hold

import "testing"

// A topic deletion erases committed offsets in one phase and logs in the next, and each phase needs the
// operator's permission. The first stays unfinished if there is no broker to tell about one of its topics.
func TestLogErasureIgnoresUnfinishedOffsetErasure(t *testing.T) {
	var e erasure
	e.add(committedOffsets, "t")
	e.permitted = true

	e.add(replicaLogs, "t")
	e.markSent(committedOffsets, "t")

	if e.data != replicaLogs {
		t.Errorf("got phase %d, want replicaLogs (%d)", e.data, replicaLogs)
	}
	if e.permitted {
		t.Error("the permission to erase offsets also covers the logs, want it to lapse")
	}
	if !e.topics["t"] {
		t.Errorf("got the pending topics %v, want t", e.topics)
	}
}
