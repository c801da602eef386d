package state

import (
	"testing"

	"kstate/model/znode"
)

// BlockedBy lists what holds up a topic's deletion. The test uses a testTree (see fixture_test.go),
// in which the topic t is on brokers 1 to 3.
func TestBlockedBy(t *testing.T) {
	tests := []struct {
		name  string
		setup treeChange // runs after t has been marked for deletion
		want  []string
	}{
		{
			name: "nothing is in the way",
		},
		{
			name:  "topic is gone",
			setup: func(tree *testTree) { tree.Znodes.Remove(znode.TopicPath("t")) },
		},
		{
			name: "marker is gone",
			setup: func(tree *testTree) {
				tree.killBroker(3)
				tree.unmarkForDeletion("t")
			},
		},
		{
			name: "two brokers are down",
			setup: func(tree *testTree) {
				tree.assign("t", `"0":[1,3,2],"1":[3,1]`)
				tree.killBroker(2)
				tree.killBroker(3)
			},
			want: []string{"broker:2", "broker:3"},
		},
		{
			name: "broker is down during a reassignment",
			setup: func(tree *testTree) {
				tree.beginAddingReplica3()
				tree.killBroker(3)
			},
			want: []string{"broker:3", "reassignment:t-0"},
		},
		{
			name: "disabled deletion hides other causes",
			setup: func(tree *testTree) {
				tree.killBroker(3)
				tree.disableTopicDeletion()
			},
			want: []string{"config:delete.topic.enable"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := clusterAfter(func(tree *testTree) { tree.markForDeletion("t") }, tt.setup)

			checkEqual(t, "BlockedBy(t)", s.BlockedBy("t"), tt.want)
			checkEqual(t, "BlockedBy of an unknown topic", s.BlockedBy("typo"), nil)
		})
	}
}
