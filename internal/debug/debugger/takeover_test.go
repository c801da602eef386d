package debugger_test

import (
	"strings"
	"testing"

	"kstate/internal/zk/server"
	"kstate/model"
)

// A znode that no controller can start beside makes it win and lose the role in
// a loop; the operator is told once why, and it works once the znode is gone.
func TestWhyNoControllerStartsIsSaidOnce(t *testing.T) {
	o := newFakeCluster(1)
	o.createZnode(model.BrokerIDsPath+"/foo", []byte("{}"))
	f := startSession(t, o, o.sessionOptions())
	n := f.waitForNotice(0)
	if !strings.Contains(n.Text, "/brokers/ids/foo") || n.Level != model.Error {
		t.Fatalf("notice %q at level %s", n.Text, n.Level)
	}
	o.change(func() { o.store.Apply(0, server.Delete(model.BrokerIDsPath+"/foo", server.AnyVersion)) })
	x := f.waitFor("it is the controller", isActiveAndIdle)
	if got := len(x.Notices); got != 1 {
		t.Errorf("%d notices: %v", got, x.Notices)
	}
}
