package observe

// These tests check what a deletionWatch reports once a deletion's request has vanished. They use
// the helpers of deletion_test.go.

import (
	"slices"
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

func TestWatchFollowsDeletionBeyondItsRequest(t *testing.T) {
	const otherRequestPath = "/admin/delete_topics/u"
	request := written(deleteRequestPath, "")
	begins := written(state0Path, leaderless)
	withdrawn := removed(deleteRequestPath)
	finishes := removed(topicPath)

	tests := []struct {
		name    string
		changes []model.Znode
		want    []string
	}{
		{
			name:    "controller finishes a begun deletion anyway",
			changes: []model.Znode{request, begins, withdrawn, finishes},
			want:    []string{"t queued", "t withdrawn", "t done"},
		},
		{
			name:    "controller had only read the request",
			changes: []model.Znode{request, withdrawn, begins, finishes},
			want:    []string{"t queued", "t dropped", "t done"},
		},
		{
			name:    "topic is removed under the next controller, which never saw the request",
			changes: []model.Znode{request, begins, withdrawn, written("/controller_epoch", "4"), finishes},
			want:    []string{"t queued", "t withdrawn"},
		},
		{
			name:    "deletion is requested again",
			changes: []model.Znode{request, begins, withdrawn, request, finishes, withdrawn},
			want:    []string{"t queued", "t withdrawn", "t running", "t running", "t done"},
		},
		{
			name:    "another request vanishes just after a deletion has begun",
			changes: []model.Znode{request, begins, written(otherRequestPath, ""), removed(otherRequestPath)},
			want:    []string{"t queued", "u queued", "t running", "u withdrawn"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			cluster := newClusterWithController()
			for _, path := range []string{topicPath, znode.TopicPath("u")} {
				cluster.Apply(model.Znode{Path: path, Data: []byte(testCluster[topicPath]), Stat: model.Stat{Czxid: 1}})
			}
			var got []string
			watch := newDeletionWatch(cluster, func(status DeletionStatus, _ int64) {
				got = append(got, status.Topic+" "+string(status.State))
			})

			for _, change := range tt.changes {
				cluster.Apply(change)
				watch.noteChange(znode.ParsePath(change.Path), change.Missing, 0)
			}

			if !slices.Equal(got, tt.want) {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}
