package lab_test

import (
	"testing"

	"github.com/go-zookeeper/zk"

	"kstate/internal/testkit/labtest"
	"kstate/model/znode"
)

// Like a real ZooKeeper, the lab's server requires an ACL on every new znode.
func TestLabZooKeeperRejectsEmptyACL(t *testing.T) {
	t.Parallel()
	client := labtest.Client(t, startLab(t).addr())
	var emptyACL []zk.ACL

	_, err := client.Create(znode.DeleteTopicPath("unclean"), nil, zk.FlagPersistent, emptyACL)

	if err == nil {
		t.Error("ZooKeeper accepted a znode with an empty ACL, want an error")
	}
}
