package source

import (
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
	"kstate/zkwatch"
)

// A znode that has changed since the reader's pass began must be read again. Mzxid dates a change to
// its data, and Pzxid a change to its children.
func TestReaderStoreMarksNewerZnodesDirty(t *testing.T) {
	const passStart, later = 10, 11
	tp := model.TP("t", 0)

	tests := []struct {
		name      string
		path      string
		stat      model.Stat
		wantDirty state.UnstablePaths
	}{
		{
			name: "nothing has changed",
			path: znode.TopicPartitionStatePath(tp),
			stat: model.Stat{Mzxid: passStart, Pzxid: passStart},
		},
		{
			name:      "state was written",
			path:      znode.TopicPartitionStatePath(tp),
			stat:      model.Stat{Mzxid: later, Pzxid: passStart},
			wantDirty: state.UnstablePaths{znode.TopicPartitionPath(tp)},
		},
		{
			name:      "state was removed",
			path:      znode.TopicPartitionPath(tp),
			stat:      model.Stat{Mzxid: passStart, Pzxid: later},
			wantDirty: state.UnstablePaths{znode.TopicPartitionPath(tp)},
		},
		{
			name:      "partition was removed",
			path:      znode.TopicPartitionsPath("t"),
			stat:      model.Stat{Mzxid: passStart, Pzxid: later},
			wantDirty: state.UnstablePaths{znode.TopicPath("t")},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := &reader{extent: ControllerZnodes, snap: state.NewSnapshot(""), passStartZxid: passStart, dirty: newDirtySet()}

			r.store(zkwatch.Znode{Path: tt.path, Stat: tt.stat})

			if got := r.dirty.unstablePaths(); !slices.Equal(got, tt.wantDirty) {
				t.Errorf("got dirty paths %v, want %v", got, tt.wantDirty)
			}
		})
	}
}

// Package probe needs this Pzxid to tell whether a broker has come or gone.
func TestReaderStoreKeepsPzxidOfBrokerList(t *testing.T) {
	const pzxid = 60
	r := &reader{extent: ControllerZnodes, snap: state.NewSnapshot(""), dirty: newDirtySet()}

	r.store(zkwatch.Znode{Path: znode.BrokerIDsPath, Stat: model.Stat{Pzxid: pzxid}})

	if got := r.snap.Znodes.Find(znode.BrokerIDsPath).Pzxid; got != pzxid {
		t.Errorf("got Pzxid %d, want %d", got, pzxid)
	}
}
