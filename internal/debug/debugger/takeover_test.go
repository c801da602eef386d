package debugger_test

import (
	"testing"

	"kstate/internal/zk/server"
	"kstate/model"
)

// A broker registration with a non-numeric ID makes the controller win the election and resign, over and
// over. The operator gets a single notice about it, and the controller starts once the znode is gone.
func TestRepeatedTakeoverFailureIsReportedOnce(t *testing.T) {
	const badZnode = "/brokers/ids/foo"
	cluster := newFakeCluster(1)
	cluster.createZnode(badZnode, []byte("{}"))

	session := startSession(t, cluster, cluster.sessionOptions())
	checkNotice(t, session.waitForFirstNotice(), model.Error, badZnode)

	cluster.change(func() { cluster.store.Apply(noZKSession, server.Delete(badZnode, server.AnyVersion)) })
	if notices := session.waitUntilActive().Notices; len(notices) != 1 {
		t.Errorf("got notices %v, want exactly one", notices)
	}
}
