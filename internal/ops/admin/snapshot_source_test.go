package admin

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// A znode's Pzxid is the last change to its list of children. The dashboard's prober reads through a
// snapshot, and recognizes a rolling restart by the Pzxid of /brokers/ids.
func TestSnapshotSourceKeepsPzxid(t *testing.T) {
	const pzxid = 60
	snap := state.NewSnapshot("")
	snap.Znodes.ApplyWatched(&model.Znode{Path: znode.BrokerIDsPath, Stat: model.Stat{Pzxid: pzxid}}, false)

	read, err := model.ReadZnodes(NewSnapshotSource(snap).Do, "read the brokers", znode.BrokerIDsPath)
	if err != nil {
		t.Fatal(err)
	}

	if got := read[0].Stat.Pzxid; got != pzxid {
		t.Errorf("Pzxid = %d, want %d", got, pzxid)
	}
}
