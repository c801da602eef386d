package source

import (
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// snapshotOfNewTopic has a topic t that is five seconds old, and has no state yet.
func snapshotOfNewTopic() *state.Snapshot {
	const created = 1_700_000_000_000
	snap := state.NewSnapshot("")
	snap.Pruned = map[string]bool{}
	snap.Timing = state.Timing{Timeouts: state.DefaultTimeouts, Now: created + (5 * time.Second).Milliseconds()}
	put := func(path, data string, session int64) {
		stat := model.Stat{Czxid: 1, Mzxid: 1, Ctime: created, Mtime: created, EphemeralOwner: session}
		snap.Apply(model.Znode{Path: path, Data: []byte(data), Stat: stat})
	}
	for _, path := range model.PersistentPaths() {
		put(path, "", 0)
	}
	put(model.BrokerIDPath(1), `{"version":1,"host":"b1","port":9092,"jmx_port":-1}`, 1)
	put(model.ControllerEpochPath, "1", 0)
	put(model.ControllerPath, `{"version":1,"brokerid":1,"timestamp":"1"}`, 1)
	put(model.TopicPath("t"), `{"version":1,"partitions":{"0":[1]}}`, 0)
	return snap
}

func TestLogsThatAreNewerThanTheSnapshotProveNoLostState(t *testing.T) {
	for name, c := range map[string]struct {
		secondRead model.Code
		isNew      bool
	}{
		"the state was written meanwhile": {model.CodeOK, true},
		"the state is still missing":      {model.CodeNoNode, false},
		"the state cannot be read":        {model.CodeNoAuth, false},
	} {
		snap := snapshotOfNewTopic()
		answers := state.BrokerAnswers{At: snap.Timing.Now, ControllerEpoch: 1, Brokers: map[int32]*state.BrokerAnswer{
			1: {Epoch: 1, Contact: state.Answered, Dirs: []state.LogDir{{Path: "/data"}}, Logs: map[string][]state.Log{"t": {{Partition: 0}}}},
		}}
		dropNewerLogs(answers, state.ClusterOf(snap), func(*model.Call) model.Result {
			return model.Result{Ops: []model.OpResult{{Code: c.secondRead}}}
		})
		if isNew := state.ClusterOf(snap.WithAnswers(answers)).IsNew(model.TP("t", 0)); isNew != c.isNew {
			t.Errorf("%s: t-0 is being created: %t, want %t", name, isNew, c.isNew)
		}
	}
}
