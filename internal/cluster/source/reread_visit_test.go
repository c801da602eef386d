package source

import (
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/zkwatch"
)

func TestWhatAVisitMarksToBeReadAgain(t *testing.T) {
	const began, later = 10, 11
	tp := model.TP("t", 0)
	partition := state.UnstablePaths{model.TopicPartitionPath(tp)}
	topic := state.UnstablePaths{model.TopicPath("t")}
	for name, c := range map[string]struct {
		path string
		stat model.Stat
		want state.UnstablePaths
	}{
		"nothing has changed":     {model.TopicPartitionStatePath(tp), model.Stat{Mzxid: began, Pzxid: began}, nil},
		"a state was written":     {model.TopicPartitionStatePath(tp), model.Stat{Mzxid: later, Pzxid: began}, partition},
		"a state was removed":     {model.TopicPartitionPath(tp), model.Stat{Mzxid: began, Pzxid: later}, partition},
		"a partition was removed": {model.TopicPartitionsPath("t"), model.Stat{Mzxid: began, Pzxid: later}, topic},
	} {
		r := &reader{extent: ControllerZnodes, snap: state.NewSnapshot(""), passStartZxid: began, dirty: newDirtySet()}
		r.store(zkwatch.Znode{Path: c.path, Stat: c.stat})
		if got := r.dirty.unstablePaths(); !slices.Equal(got, c.want) {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}

func TestAVisitKeepsWhenTheBrokersLastChanged(t *testing.T) {
	r := &reader{extent: ControllerZnodes, snap: state.NewSnapshot(""), dirty: newDirtySet()}
	r.store(zkwatch.Znode{Path: model.BrokerIDsPath, Stat: model.Stat{Pzxid: 60}})
	if got := r.snap.Znodes.Find(model.BrokerIDsPath).Pzxid; got != 60 {
		t.Errorf("Pzxid is %d", got)
	}
}
