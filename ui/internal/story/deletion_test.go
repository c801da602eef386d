package story

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model/finding"
	"kstate/model/frame"
)

// The topic is absent, as it would be after a deletion, but its deletion request is still in ZooKeeper.
func TestLeftBehindDeletionRequestIsNotReportedAsDeleted(t *testing.T) {
	var index Index
	index.deletions.byTopic = map[string]*deletionMilestones{"t": {}}
	f := &frame.Frame{
		Mode:      frame.ObserveMode,
		View:      state.NewCluster(state.DefaultConfig()).View(),
		Attention: &finding.Attention{Deletions: map[string]finding.Deletion{"t": {LeftBehind: true}}},
	}

	deletion, ok := index.Deletion(f, "t")

	if !ok {
		t.Fatal("got no deletion for the topic, want one")
	}
	if deletion.Stage != LeftBehind {
		t.Errorf("Stage = %v, want %v (LeftBehind)", deletion.Stage, LeftBehind)
	}
}

// A new controller takes the partitions of an unfinished deletion through several states before it resumes it.
func TestInheritedDeletionKeepsItsStageDuringFailover(t *testing.T) {
	for hasLeaderlessZnode, want := range map[bool]DeletionStage{true: Inherited, false: Queued} {
		for _, hasLostLeaders := range []bool{true, false} {
			evidence := deletionEvidence{
				isInherited:        true,
				hasLeaderlessZnode: hasLeaderlessZnode,
				hasLostLeaders:     hasLostLeaders,
			}
			if got := evidence.stage(); got != want {
				t.Errorf("%+v: got stage %v, want %v", evidence, got, want)
			}
		}
	}
}

// The findings date a deletion by its marker, which a stepped deletion writes last.
func TestDeletionKeepsItsAgeWhenMarkerIsWrittenLate(t *testing.T) {
	const queuedAt, markerWrittenAt, afterQueuing = 1_000, 50_000, 1
	deletion := Deletion{Since: markerWrittenAt}

	deletion.addMilestones(&deletionMilestones{queuedAt: queuedAt}, afterQueuing)

	if deletion.Since != queuedAt {
		t.Errorf("Since = %d, want %d", deletion.Since, queuedAt)
	}
}
