package probe

// A round queries the brokers in a first pass and then rechecks them. newTestRound (helpers_test.go)
// builds one without real brokers, given the numbers of brokers and of topics.

import (
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// controllerZnode returns a /controller that names the given broker.
func controllerZnode(id int32, czxid int64, electedAt time.Time) model.Znode {
	return model.Znode{
		Path: znode.ControllerPath,
		Data: znode.EncodeController(2, id, 1, -1),
		Stat: model.Stat{Czxid: czxid, Ctime: electedAt.UnixMilli(), EphemeralOwner: 1},
	}
}

// A broker is flagged for naming the wrong controller only if it does so in both passes of a round,
// and the real controller has been in office long enough to have announced itself.
func TestWrongControllerIsFlaggedOnlyIfItPersists(t *testing.T) {
	// Controller IDs in a broker's metadata.
	const (
		right = 1
		wrong = 0
		none  = -1
	)
	tests := []struct {
		name        string
		firstPass   int32
		recheck     int32
		justElected bool
		reelected   bool // /controller is replaced during the round
		wantFlagged bool
	}{
		{name: "wrong in both passes", firstPass: wrong, recheck: wrong, wantFlagged: true},
		{name: "wrong in the first pass", firstPass: wrong, recheck: right},
		{name: "wrong in the recheck", firstPass: right, recheck: wrong},
		{name: "broker knows no controller", firstPass: none, recheck: none},
		{name: "controller is new", firstPass: wrong, recheck: wrong, justElected: true},
		{name: "election during the round", firstPass: wrong, recheck: wrong, reelected: true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			electedAt := time.Now().Add(-time.Hour)
			if tt.justElected {
				electedAt = time.Now().Add(time.Hour) // stays recent however slowly the test runs
			}
			controller := controllerZnode(right, 5, electedAt)

			r := newTestRound(&Prober{}, clusterSize{brokers: 2, topics: 1})
			r.cluster.Apply(controller)
			b := r.brokers[0]
			b.Contact = state.Answered
			r.recordController(b.first, tt.firstPass)
			r.recordController(b.current, tt.recheck)

			if tt.reelected {
				controller.Stat.Czxid++
			}
			reread := state.NewCluster(r.cluster.Config())
			reread.Apply(controller)
			r.confirmController(reread)

			checkEqual(t, "flagged", b.OtherController != nil, tt.wantFlagged)
		})
	}
}
