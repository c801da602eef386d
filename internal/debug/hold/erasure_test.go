package hold

import "testing"

// The first phase stays unfinished if there is no broker to tell about one of its topics.
func TestErasureOfLogsIsIndependentOfAnUnfinishedErasureOfOffsets(t *testing.T) {
	var e erasure
	e.add(committedOffsets, "t")
	e.permitted = true

	e.add(replicaLogs, "t")
	e.markSent(committedOffsets, "t")

	if e.data != replicaLogs || e.permitted || !e.topics["t"] {
		t.Errorf("got %+v, want an erasure of the logs of t that is not yet permitted", e)
	}
}
