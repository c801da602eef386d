package admin

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// The dashboard's prober reads through a snapshot, and recognises a rolling restart by this value.
func TestSnapshotSourceShowsWhenChildrenLastChanged(t *testing.T) {
	snap := state.NewSnapshot("")
	snap.Znodes.ApplyWatched(&model.Znode{Path: model.BrokerIDsPath, Stat: model.Stat{Pzxid: 60}}, false)
	list, err := model.ReadZnodes(OfSnapshot(snap).Do, "read the brokers", model.BrokerIDsPath)
	if err != nil || list[0].Stat.Pzxid != 60 {
		t.Errorf("%+v, %v", list, err)
	}
}
