package admin

import (
	"testing"
	"time"

	"kstate/internal/zk/server"
	"kstate/model"
)

// If the response to a write is lost, kstate reads the znodes and reaches a verdict: the write was
// applied, it was not, or that is unclear. These tests check that other clients and the controller
// can't mislead it. For the embedded ZooKeeper, see server_test.go.

var verdictNames = map[verdict]string{unclear: "unclear", applied: "applied", notApplied: "notApplied"}

// pretendSent returns the record of a plan that has just been sent. It doesn't write anything.
func pretendSent(zk *testServer, plan *Plan) *sentWrite {
	return &sentWrite{conn: zk.conn, plan: plan, at: time.Now(), session: zk.conn.State(), zxid: zk.conn.Zxid()}
}

func checkVerdict(t *testing.T, write *sentWrite, want verdict) {
	t.Helper()
	found := make(chan verdict, 1)
	write.awaitVerdict(t.Context(), found)
	if got := <-found; got != want {
		t.Errorf("got the verdict %s, want %s", verdictNames[got], verdictNames[want])
	}
}

func TestLostResponseIsResolvedFromZnodes(t *testing.T) {
	changes := map[string]PlanFunc{
		"create": planSmallTopic("new"),
		"set":    planAddPartitions("t", 3),
		"delete": planControllerMove,
	}
	for name, change := range changes {
		t.Run(name+" not applied", func(t *testing.T) {
			zk := startServer(t, testCluster())
			plan := zk.mustPlan(change)
			zk.cutNextWrite(server.CutBefore)

			checkError(t, zk.execute(plan), "the cluster shows that nothing was written")
		})

		t.Run(name+" applied", func(t *testing.T) {
			zk := startServer(t, testCluster())
			plan := zk.mustPlan(change)
			zk.cutNextWrite(server.CutAfter)

			if err := zk.execute(plan); err != nil {
				t.Errorf("got error %v, want success", err)
			}
		})
	}
}

// The controller may remove a request before kstate can look for it. So a missing request doesn't
// prove that nothing was written.
func TestLostResponseToRequestThatIsMissing(t *testing.T) {
	t.Run("never created", func(t *testing.T) {
		zk := startServer(t, testCluster())
		plan := zk.mustPlan(planDeletion("t"))
		zk.cutNextWrite(server.CutBefore)

		err := mustBeWriteError(t, zk.execute(plan))

		checkContains(t, "reason", err.Why, "the cluster shows that nothing was written")
		if err.Unknown {
			t.Error("the outcome is unknown, want a definite failure")
		}
	})

	t.Run("already removed", func(t *testing.T) {
		zk := startServer(t, testCluster())
		plan := zk.mustPlan(planDeletion("t"))
		zk.cutNextWrite(server.CutAfter)
		zk.afterCut(deleteOp("/admin/delete_topics/t"))

		err := mustBeWriteError(t, zk.execute(plan))

		checkContains(t, "reason", err.Why, "the cluster does not show whether")
		if !err.Unknown {
			t.Error("the failure is definite, want an unknown outcome")
		}
	})
}

// Only its parent shows whether a missing request has ever existed.
func TestVerdictIsUnclearIfRequestsParentIsUnreadable(t *testing.T) {
	zk := startServer(t, testCluster())
	plan := zk.mustPlan(planDeletion("t"))
	writeOnly := []server.ACL{{Perms: server.PermWrite, Scheme: "world", ID: "anyone"}}
	zk.apply(server.Op{Kind: server.OpSetACL, Path: model.DeleteTopicsPath, ACL: writeOnly, Version: server.AnyVersion})

	checkVerdict(t, pretendSent(zk, plan), unclear)
}

func TestVerdictWhenAnotherClientWritesSameZnode(t *testing.T) {
	const path = "/config/topics/t"
	recreate := []server.Op{deleteOp(path), server.Create(path, []byte("theirs"), 0)}
	tests := []struct {
		name        string
		ourWrite    model.OpKind // its data is "ours"
		theirWrites []server.Op
		want        verdict
	}{
		{"created with other data", model.OpCreate, recreate, unclear},
		{"set to other data", model.OpSet, []server.Op{setOp(path, "theirs")}, unclear},
		{"set twice", model.OpSet, []server.Op{setOp(path, "theirs"), setOp(path, "ours")}, unclear},
		{"deleted instead of set", model.OpSet, []server.Op{deleteOp(path)}, unclear},
		{"deleted and created again", model.OpDelete, recreate, applied},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			// Start with a fresh znode, so that its version is the 0 that our write expects.
			zk := startServer(t, testCluster(znodes{path: absent}))
			zk.apply(createOp(path))
			read, err := model.ReadZnodes(zk.conn.Do, "plan", path)
			if err != nil {
				t.Fatal(err)
			}
			before := read[0]
			before.Missing = tt.ourWrite == model.OpCreate

			plan := &Plan{}
			plan.Writes = []model.PlannedWrite{{Op: model.Op{Kind: tt.ourWrite, Path: path, Data: []byte("ours")}, Before: before}}
			write := pretendSent(zk, plan)
			write.zxid = 0 // every change counts as later than our write
			zk.apply(tt.theirWrites...)

			checkVerdict(t, write, tt.want)
		})
	}
}

func TestVerdictIsNotMisledByOtherClients(t *testing.T) {
	// Our new topic has its replica on broker 1, and the ID from fixedTopicID.
	const ourID, otherID = "AAAAAAAAAAAAAAAAAAAACQ", "AAAAAAAAAAAAAAAAAAAAAQ"
	creation := planCreation(model.CreateTopic{Topic: "new", Assignment: [][]int32{{1}}})
	createConfig := server.Create("/config/topics/new", model.EncodeConfig(nil), 0)
	createTopic := func(id, replicas string) []server.Op {
		data := `{"version":3,"topic_id":"` + id + `","partitions":{"0":[` + replicas + `]}}`
		return []server.Op{createConfig, server.Create("/brokers/topics/new", []byte(data), 0)}
	}

	tests := []struct {
		name        string
		change      PlanFunc
		laterWrites []server.Op
		want        verdict
	}{
		// A new sibling hides whether our request has come and gone.
		{"sibling of a deletion", planDeletion("t"), []server.Op{createOp("/admin/delete_topics/u")}, unclear},
		{"sibling of an election", planElection("t"), []server.Op{createOp("/admin/other")}, unclear},
		{"sibling of a reassignment", planReassignment(moveTo("u-0", 1)), []server.Op{createOp("/admin/other")}, unclear},

		{"leader rebalance", planElection("t"), []server.Op{setOp(stateOfT0, partitionState(1, "1,2"))}, notApplied},
		{"only the topic's config", creation, []server.Op{createConfig}, notApplied},
		{"topic with another ID", creation, createTopic(otherID, "1"), unclear},
		{"topic with other replicas", creation, createTopic(ourID, "2"), unclear},
		{"our topic in other JSON", creation, createTopic(ourID, "1"), applied},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			zk := startServer(t, testCluster())
			write := pretendSent(zk, zk.mustPlan(tt.change))

			zk.apply(tt.laterWrites...)

			checkVerdict(t, write, tt.want)
		})
	}
}

// A write that the network has delayed can arrive as long as its session lasts.
func TestVerdictWaitsForWriteThatMayStillArrive(t *testing.T) {
	zk := startServer(t, testCluster())
	write := pretendSent(zk, zk.mustPlan(planDeletion("t")))
	write.session.SessionID++ // the write was sent in a session that kstate has given up
	zk.syncs.Store(0)

	time.AfterFunc(3*rereadInterval, func() { zk.store.Apply(0, createOp(model.DeleteTopicPath("t"))) })

	checkVerdict(t, write, applied)
	if zk.syncs.Load() == 0 {
		t.Error("got no sync before the verdict, want at least one")
	}
}

// If the controller is a kstate, the outage that has ended our session may have ended its session too.
// That would also have removed /controller.
func TestVerdictIsUnclearIfKstateControllerMayHaveExpired(t *testing.T) {
	zk := startServer(t, testCluster(znodes{model.ControllerPath: string(model.EncodeOutsider(1000, 1))}))
	write := pretendSent(zk, zk.mustPlan(planControllerMove))
	write.session.SessionID++ // the write was sent in another session,
	write.session.Timeout = 0 // which has ended

	zk.apply(deleteOp(model.ControllerPath))

	checkVerdict(t, write, unclear)
}
