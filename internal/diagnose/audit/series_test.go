package audit

import (
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

func TestEachOfManyPartitionsKeepsItsLongestLog(t *testing.T) {
	const partitions = 30
	c := healthy()
	c.Znodes.Remove(model.TopicPath("u"))
	c.Znodes.Remove(model.BrokerIDPath(3))
	c.lead("t", -1, 1, "3")
	snap := withMorePartitions(c.Snapshot, partitions)
	var short, long []state.Log
	for n := range int32(partitions) {
		short = append(short, state.Log{Partition: n, End: 100})
		long = append(long, state.Log{Partition: n, End: 400})
	}
	snap.Brokers = answers(map[int32]map[string][]state.Log{1: {"t": short}, 2: {"t": long}})
	if whole, _, _ := strings.Cut(auditText(t, snap), "gone for good"); strings.Count(whole, "kstate elect run --leader 2 ") != partitions {
		t.Error(whole)
	}
	_, text := fullAudit(t, snap)
	says(t, text, "will be lost (stored on broker 3)", "1. run an unclean election that picks the replica with the most records", "--limit 0", "2. start an empty broker")
}
