package source_test

// A controller counts as stuck once it has left a request alone for 90 seconds. If a snapshot suggests
// that, Decode waits 3 seconds and reads the cluster again. These tests read a busyCluster (see
// busy_cluster_test.go), which runs on a simulated clock, and whose controller does nothing.

import (
	"testing"
	"time"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/zk/server"
	"kstate/model/znode"
)

// The ages of a request, on either side of the 90 seconds.
const (
	recentRequest = time.Minute
	oldRequest    = 2 * time.Minute
)

// A request's age comes from ZooKeeper's clock. A write between the two reads shows how far that clock
// is off. Without one, a request that is dated in the future has no known age.
func TestDecodeAllowsForClockSkew(t *testing.T) {
	tests := []struct {
		name              string
		skew              time.Duration // of ZooKeeper's clock
		age               time.Duration // of a deletion request
		writeBetweenReads bool
		want              state.TaskStatus // of the deletion
	}{
		{name: "recent request", age: recentRequest, want: state.InProgress},
		{name: "old request", age: oldRequest, want: state.Stuck},
		{name: "ZooKeeper is behind and busy", skew: -time.Hour, writeBetweenReads: true, want: state.InProgress},
		{name: "ZooKeeper is ahead and idle", skew: time.Hour, age: oldRequest, want: state.AgeUnknown},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			withBusyCluster(t, tt.skew, func(t *testing.T, c *busyCluster) {
				deletion := state.TaskID{Kind: state.DeleteTopic, Topic: topicName(0)}
				c.commit(createEmpty(znode.DeleteTopicPath(deletion.Topic)))
				time.Sleep(tt.age)
				first := c.mustSnapshot()
				if tt.writeBetweenReads {
					const otherBroker = 3
					c.commit(c.moveTopicOps(topicName(1), otherBroker)...)
				}

				_, cluster, err := source.Decode(t.Context(), c.live, first)
				if err != nil {
					t.Fatal(err)
				}

				if got := cluster.Backlog().Status(deletion); got != tt.want {
					t.Errorf("got status %d, want %d", got, tt.want)
				}
			})
		})
	}
}

// A manual edit of /controller is reported only by a read at least 3 seconds later. So if one just before
// the second read is reported, Decode has read a third time.
func TestDecodeReadsAgainAfterNewSuspicion(t *testing.T) {
	withBusyCluster(t, noSkew, func(t *testing.T, c *busyCluster) {
		// An old deletion request causes the second read.
		c.commit(createEmpty(znode.DeleteTopicPath(topicName(0))))
		time.Sleep(oldRequest)
		first := c.mustSnapshot()

		// One write that leaves the controller's ID in place is known to be harmless. With two, the
		// first may have named another broker, and made the controller resign.
		const secondBeforeNextRead = 2 * time.Second
		edit := server.Set(znode.ControllerPath, first.Znodes.Znode(znode.ControllerPath).Data, server.AnyVersion)
		time.AfterFunc(secondBeforeNextRead, func() { c.commit(edit, edit) })

		_, cluster, err := source.Decode(t.Context(), c.live, first)
		if err != nil {
			t.Fatal(err)
		}

		if cluster.Backlog().ControllerEdited() == state.RoleUnedited {
			t.Error("ControllerEdited: got RoleUnedited, want the edit to be reported")
		}
	})
}
