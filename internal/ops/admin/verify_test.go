package admin

import (
	"fmt"
	"testing"
	"time"

	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// If the response to a write is lost, kstate reads the znodes and reaches a verdict: the write was
// applied, it was not, or that is unclear. These tests check that other clients and the controller
// can't mislead it. They use an embedded ZooKeeper (server_test.go) that has the topics t and u.

// unansweredWrite returns kstate's record of a plan that it has just sent, without sending anything. The
// test then makes ZooKeeper's state show whatever it wants kstate to find.
func unansweredWrite(zk *testServer, plan *Plan) *sentWrite {
	return &sentWrite{conn: zk.conn, plan: plan, at: time.Now(), session: zk.conn.State(), zxid: zk.conn.Zxid()}
}

// unansweredWriteOfOtherSession is like unansweredWrite, but kstate has since given up the session.
func unansweredWriteOfOtherSession(zk *testServer, plan *Plan) *sentWrite {
	write := unansweredWrite(zk, plan)
	write.session.SessionID = zk.conn.State().SessionID + 1 // any ID but the current one
	return write
}

func waitForVerdict(t *testing.T, write *sentWrite) verdict {
	result := make(chan verdict, 1)
	write.awaitVerdict(t.Context(), result)
	return <-result
}

func checkVerdict(t *testing.T, got, want verdict) {
	t.Helper()
	names := map[verdict]string{unclear: "unclear", applied: "applied", notApplied: "notApplied"}
	if got != want {
		t.Errorf("got the verdict %s, want %s", names[got], names[want])
	}
}

// The controller removes a request znode once it has handled it. So if the znode is missing, only its
// parent shows whether it has ever existed.
func TestVerdictIsUnclearIfRequestsParentIsUnreadable(t *testing.T) {
	zk := startServer(t, testCluster())
	plan := zk.mustPlan(planDeletion("t"))
	writeOnly := []server.ACL{{Perms: server.PermWrite, Scheme: "world", ID: "anyone"}}
	zk.apply(server.Op{Kind: server.OpSetACL, Path: znode.DeleteTopicsPath, ACL: writeOnly, Version: server.AnyVersion})

	got := waitForVerdict(t, unansweredWrite(zk, plan))

	checkVerdict(t, got, unclear)
}

func TestVerdictWhenAnotherClientWritesSameZnode(t *testing.T) {
	const path = "/config/topics/t"
	ourData := []byte("ours")
	createTheirs := server.Create(path, []byte("theirs"), 0)

	tests := []struct {
		name        string
		ourOp       model.Op
		theirWrites []server.Op
		want        verdict
	}{
		{
			name:        "created with other data",
			ourOp:       model.Op{Kind: model.OpCreate, Path: path, Data: ourData},
			theirWrites: []server.Op{createTheirs},
			want:        unclear,
		},
		{
			name:        "set to other data",
			ourOp:       model.Op{Kind: model.OpSet, Path: path, Data: ourData},
			theirWrites: []server.Op{setOp(path, "theirs")},
			want:        unclear,
		},
		{
			// The data is ours, but the version shows that there was another write.
			name:        "set twice",
			ourOp:       model.Op{Kind: model.OpSet, Path: path, Data: ourData},
			theirWrites: []server.Op{setOp(path, "theirs"), setOp(path, "ours")},
			want:        unclear,
		},
		{
			name:        "deleted instead of set",
			ourOp:       model.Op{Kind: model.OpSet, Path: path, Data: ourData},
			theirWrites: []server.Op{deleteOp(path)},
			want:        unclear,
		},
		{
			// The znode that we wanted gone is gone. It doesn't matter who has deleted it.
			name:        "deleted and created again",
			ourOp:       model.Op{Kind: model.OpDelete, Path: path},
			theirWrites: []server.Op{deleteOp(path), createTheirs},
			want:        applied,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			zk := startServer(t, testCluster(znodes{path: absent}))
			if tt.ourOp.Kind != model.OpCreate {
				zk.apply(createOp(path)) // a new znode has version 0, which our op expects
			}
			write := unansweredOp(t, zk, tt.ourOp)

			zk.apply(tt.theirWrites...)

			checkVerdict(t, waitForVerdict(t, write), tt.want)
		})
	}
}

// unansweredOp is like unansweredWrite, for a plan that consists of op.
func unansweredOp(t *testing.T, zk *testServer, op model.Op) *sentWrite {
	t.Helper()
	read, err := model.ReadZnodes(zk.conn.Do, "plan", op.Path)
	if err != nil {
		t.Fatal(err)
	}

	plan := &Plan{}
	plan.Writes = []command.PlannedWrite{{Op: op, Before: read[0]}}
	return unansweredWrite(zk, plan)
}

func TestVerdictIsNotMisledByOtherClients(t *testing.T) {
	ourID, otherID := fixedTopicID(), model.Uuid{15: 1} // the test's planner always draws fixedTopicID
	planOurTopic := planCreation(command.CreateTopic{Topic: "new", Assignment: [][]int32{{1}}})
	createConfig := server.Create("/config/topics/new", znode.EncodeConfig(nil), 0)
	createTopic := func(id model.Uuid, broker int32) server.Op {
		data := fmt.Appendf(nil, `{"version":3,"topic_id":"%s","partitions":{"0":[%d]}}`, id, broker)
		return server.Create("/brokers/topics/new", data, 0)
	}

	tests := []struct {
		name        string
		ourChange   PlanFunc
		laterWrites []server.Op // what ZooKeeper receives before kstate looks
		want        verdict
	}{
		// The controller deletes a request znode once it has handled it, so only the parent shows whether
		// ours has come and gone. Another client's znode under the same parent hides that evidence.
		{
			name:        "sibling of a deletion",
			ourChange:   planDeletion("t"),
			laterWrites: []server.Op{createOp("/admin/delete_topics/u")},
			want:        unclear,
		},
		{
			name:        "sibling of an election",
			ourChange:   planElection("t"),
			laterWrites: []server.Op{createOp("/admin/other")},
			want:        unclear,
		},
		{
			name:        "sibling of a reassignment",
			ourChange:   planReassignment(moveTo("u-0", 1)),
			laterWrites: []server.Op{createOp("/admin/other")},
			want:        unclear,
		},

		// Here the znodes show what was written.
		{
			// The leader is the one we wanted, but /admin shows that our request has never existed.
			name:        "leader rebalance",
			ourChange:   planElection("t"),
			laterWrites: []server.Op{setOp(stateOfT0, partitionState(1, "1,2"))},
			want:        notApplied,
		},
		{
			// Our transaction would have created the topic's znode too.
			name:        "only the topic's config",
			ourChange:   planOurTopic,
			laterWrites: []server.Op{createConfig},
			want:        notApplied,
		},
		{
			name:        "topic with another ID",
			ourChange:   planOurTopic,
			laterWrites: []server.Op{createConfig, createTopic(otherID, 1)},
			want:        unclear,
		},
		{
			name:        "topic with other replicas",
			ourChange:   planOurTopic,
			laterWrites: []server.Op{createConfig, createTopic(ourID, 2)},
			want:        unclear,
		},
		{
			// Only our write can have had that ID, even if the znode isn't byte for byte what we sent.
			name:        "our topic, formatted differently",
			ourChange:   planOurTopic,
			laterWrites: []server.Op{createConfig, createTopic(ourID, 1)},
			want:        applied,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			zk := startServer(t, testCluster())
			write := unansweredWrite(zk, zk.mustPlan(tt.ourChange))

			zk.apply(tt.laterWrites...)

			checkVerdict(t, waitForVerdict(t, write), tt.want)
		})
	}
}

// A write that the network has delayed can arrive as long as its session lasts.
func TestVerdictWaitsForWriteThatMayStillArrive(t *testing.T) {
	zk := startServer(t, testCluster())
	write := unansweredWriteOfOtherSession(zk, zk.mustPlan(planDeletion("t")))
	zk.syncs.Store(0)
	deliverWrite := func() { zk.store.Apply(noSession, createOp(znode.DeleteTopicPath("t"))) }
	time.AfterFunc(3*rereadInterval, deliverWrite) // late enough for kstate's first reads to miss it

	got := waitForVerdict(t, write)

	checkVerdict(t, got, applied)
	if zk.syncs.Load() == 0 {
		t.Error("got no sync before the verdict, want at least one")
	}
}

// If the controller is a kstate, the outage that has ended our session may have ended its session too.
// That would also have removed /controller.
func TestVerdictIsUnclearIfKstateControllerMayHaveExpired(t *testing.T) {
	const kstateID, electedAt = 1000, 1
	kstateAsController := string(znode.EncodeBrokerless(kstateID, electedAt))
	zk := startServer(t, testCluster(znodes{znode.ControllerPath: kstateAsController}))
	write := unansweredWriteOfOtherSession(zk, zk.mustPlan(planControllerMove))
	write.session.Timeout = 0 // that session has expired

	zk.apply(deleteOp(znode.ControllerPath))

	checkVerdict(t, waitForVerdict(t, write), unclear)
}
