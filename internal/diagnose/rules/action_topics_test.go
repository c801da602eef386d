package rules

import "testing"

func TestCancellationWarnsOfTheMostCertainDeletion(t *testing.T) {
	suspected := func() map[string]bool { return map[string]bool{"suspected": true} }
	ab := &actionBuilder{knownCluster: &knownCluster{topicsAtRiskOfErasure: suspected}}

	for _, topics := range [][]string{{"certain", "suspected"}, {"suspected", "certain"}} {
		checkContains(t, "caveat with "+topics[0]+" first", ab.deletedLogsCaveat(topics), "the deletion has started")
	}
	checkContains(t, "caveat", ab.deletedLogsCaveat([]string{"suspected"}), "a deletion request was removed")
	checkEqual(t, "caveat without topics", ab.deletedLogsCaveat(nil), "")
}
