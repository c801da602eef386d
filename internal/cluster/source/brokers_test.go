package source

import (
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// The brokers are queried after the znodes have been read. A log for a partition without a state znode
// suggests that the znode was lost, unless the controller has written it in between. dropNewerLogs
// reads the znode again to find out.
func TestDropNewerLogsKeepsFreshPartitionNew(t *testing.T) {
	tests := []struct {
		name       string
		secondRead model.Code
		wantNew    bool // whether t-0 counts as being created
	}{
		{name: "state was written meanwhile", secondRead: model.CodeOK, wantNew: true},
		{name: "state is still missing", secondRead: model.CodeNoNode, wantNew: false},
		{name: "state is unreadable", secondRead: model.CodeNoAuth, wantNew: false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			snap := newSnapshotWithFreshTopic()
			answerWithLog := &state.BrokerAnswer{
				Epoch:   1,
				Contact: state.Answered,
				Dirs:    []state.LogDir{{Path: "/data"}},
				Logs:    map[string][]state.Log{"t": {{Partition: 0}}},
			}
			answers := state.BrokerAnswers{
				At:              snap.Timing.Now,
				ControllerEpoch: 1,
				Brokers:         map[int32]*state.BrokerAnswer{1: answerWithLog},
			}
			readAgain := func(*model.Call) model.Result {
				return model.Result{Ops: []model.OpResult{{Code: tt.secondRead}}}
			}

			dropNewerLogs(answers, state.ClusterOf(snap), readAgain)

			cluster := state.ClusterOf(snap.WithAnswers(answers))
			if got := cluster.IsNew(model.TP("t", 0)); got != tt.wantNew {
				t.Errorf("IsNew(t-0): got %t, want %t", got, tt.wantNew)
			}
		})
	}
}

// newSnapshotWithFreshTopic returns a cluster of one broker. Its topic t is five seconds old, and has
// no state znode yet.
func newSnapshotWithFreshTopic() *state.Snapshot {
	const createdAt = 1_700_000_000_000
	snap := state.NewSnapshot("")
	snap.Pruned = map[string]bool{}
	snap.Timing = state.Timing{Timeouts: state.DefaultTimeouts, Now: createdAt + (5 * time.Second).Milliseconds()}

	persistent := model.Stat{Czxid: 1, Mzxid: 1, Ctime: createdAt, Mtime: createdAt}
	ephemeral := persistent
	ephemeral.EphemeralOwner = 1
	put := func(path, data string, stat model.Stat) {
		snap.Apply(model.Znode{Path: path, Data: []byte(data), Stat: stat})
	}

	for _, path := range znode.PersistentPaths() {
		put(path, "", persistent)
	}
	put(znode.BrokerIDPath(1), `{"version":1,"host":"b1","port":9092,"jmx_port":-1}`, ephemeral)
	put(znode.ControllerEpochPath, "1", persistent)
	put(znode.ControllerPath, `{"version":1,"brokerid":1,"timestamp":"1"}`, ephemeral)
	put(znode.TopicPath("t"), `{"version":1,"partitions":{"0":[1]}}`, persistent)
	return snap
}
