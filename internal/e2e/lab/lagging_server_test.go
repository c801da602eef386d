package lab_test

import (
	"strings"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
	"kstate/internal/zk/server"
	"kstate/model"
)

// serveLagging is a follower of an ensemble: only after a sync does it show that broker 2 has died.
func serveLagging(t *testing.T) string {
	var store *server.Store
	var session int64
	store = server.NewStore(server.Options{Intercept: func(r server.Request) server.Verdict {
		if r.Op == server.OpSync {
			store.Apply(session, server.Delete(model.BrokerIDPath(2), -1))
		}
		return server.Verdict{}
	}})
	session, _ = store.CreateSession(time.Hour)
	znodes := clitest.ClusterWith(3, 1, 1, func(_, _ int) ([]int32, int32) { return []int32{1, 2}, 0 })
	controller := server.Znode{Path: model.ControllerPath, Data: model.EncodeController(2, 3, 1, -1), Owner: session}
	if err := store.Load(append(znodes, controller)); err != nil {
		t.Fatal(err)
	}
	return clitest.ServeStore(t, store)
}

func TestDecisionsDoNotTrustALaggingServer(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{
		"check --if-down 1": "do not stop broker 1",
		"reassign --topic orders-of-the-day-0000 --partition 0 --replicas 2,3 --dry-run": "broker 2 is down",
	} {
		o := clitest.Kstate(t, append(strings.Fields(line), "--zookeeper", serveLagging(t))...)
		if o.Code == clitest.ExitOK || !strings.Contains(o.Out+o.Err, want) {
			t.Errorf("%s: exit code %d, want %q in\n%s%s", line, o.Code, want, o.Out, o.Err)
		}
	}
}
