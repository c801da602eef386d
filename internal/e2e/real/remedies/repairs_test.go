//go:build real

package remedies_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/twmb/franz-go/pkg/kadm"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/wait"
	"kstate/model"
)

// repairCase is a fault, with the remedy that edits a znode, a setting or an ACL against it.
type repairCase struct {
	name       string            // also of its topic
	covers     string            // the functions or the kinds of rules that propose the edits
	minVersion string            // the first release on which it can happen
	assignment [][]int32         // nil: one partition on brokers 3, 2 and 1
	config     map[string]string // nil: retention.ms=-1
	run        func(r *repairer)
}

var repairs = slices.Concat(configRepairs, topicRepairs, requestRepairs, controllerRepairs, aclRepairs, stateRepairs)

// Running brokers hide a bad repair, because they remember settings, partitions and epochs. So after all rows the
// controller moves and each broker restarts, and then every topic must take writes and have all its records.
func TestRealRemediesSurviveRestarts(t *testing.T) {
	for _, release := range []string{"3.9.2", "2.4.1"} {
		t.Run(release, func(t *testing.T) { runRepairs(t, realkafka.Require(t, release)) })
	}
}

func runRepairs(t *testing.T, jars *realkafka.Jars) {
	c := realkafka.StartCluster(t, jars, realkafka.Options{BrokerConf: map[string]string{
		"log.retention.check.interval.ms": "1000", "replica.fetch.backoff.ms": "200", "controlled.shutdown.retry.backoff.ms": "500"}})
	p := &realtest.Prover{T: t, Cluster: c, Jars: jars, Admin: kadm.NewClient(c.Client()), Down: map[int32]bool{}}
	var repaired []*repairer
	for _, row := range repairs {
		if jars.Version < row.minVersion { // the fault does not exist there
			continue
		}
		passed := t.Run(row.name, func(t *testing.T) {
			p.T = t
			r := &repairer{Prover: p, topic: row.name}
			r.createTopic(row.assignment, row.config)
			row.run(r)
			r.writeRecords()
			r.waitUntilHealthy()
			repaired = append(repaired, r)
		})
		if !passed {
			return // the cluster may be broken
		}
	}
	p.T = t
	restartEverything(p)
	for _, r := range repaired {
		t.Run(r.topic+"-after-restarts", func(t *testing.T) {
			p.T = t
			r.writeRecords()
			r.checkRecordsKept()
		})
	}
}

// restartEverything returns when each broker has applied the retention. A topic that has lost its setting shows that.
func restartEverything(p *realtest.Prover) {
	r := &repairer{Prover: p, topic: "unprotected"}
	r.createTopic([][]int32{{1}, {2}, {3}}, nil)
	r.overwriteConfig("")
	r.moveController()
	for _, id := range p.Cluster.IDs() {
		p.Stop(id)
		p.Start(id)
		r.waitUntilHealthy()
	}
	wait.For(p.T, "that the brokers delete old records", func() bool {
		starts, err := p.Admin.ListStartOffsets(clitest.Soon(p.T), r.topic)
		own := starts[r.topic]
		return err == nil && min(own[0].Offset, own[1].Offset, own[2].Offset) > 0
	})
}

var twoPartitions = [][]int32{{3, 2, 1}, {3, 2, 1}}

// stray is a row for a znode that only has to go.
func stray(name, covers, path, data string) repairCase {
	return repairCase{name: name, covers: covers, run: func(r *repairer) {
		r.Cluster.Put(path, data)
		r.applyRemedy("delete " + path)
	}}
}

var controllerRepairs = []repairCase{
	stray("no-broker-id", "BrokerIDNotInteger", model.BrokerIDsPath+"/one", ""),
	{name: "broken-registration", covers: "BrokerZnodeUnparsable", run: func(r *repairer) {
		_, err := r.Cluster.Conn.Create(r.Cluster.Chroot+model.BrokerIDPath(9), []byte("{"), zk.FlagEphemeral, zk.WorldACL(zk.PermAll))
		must(r.T, err)
		r.applyRemedy("delete " + model.BrokerIDPath(9))
	}},
	{name: "lasting-registration", covers: "BrokerZnodePersistent", run: func(r *repairer) {
		r.recreateZnode(model.BrokerIDPath(3), r.readZnode(model.BrokerIDPath(3)))
		r.applyRemedy("delete " + model.BrokerIDPath(3))
	}},
	{name: "lasting-controller", covers: "ControllerZnodePersistent", run: func(r *repairer) {
		r.recreateZnode(model.ControllerPath, `{"version":1,"brokerid":9,"timestamp":"1"}`)
		r.applyRemedy("delete /controller")
	}},
	{name: "broken-controller", covers: "ControllerZnodeUnparsable", run: func(r *repairer) {
		r.overwriteZnode(model.ControllerPath, "{}")
		r.applyRemedy("delete /controller")
	}},
	{name: "lost-epoch", covers: "raiseEpoch", run: func(r *repairer) {
		r.repairEpoch(func() { r.RemoveTree(model.ControllerEpochPath) })
	}},
	{name: "earlier-epoch", covers: "raiseEpoch", run: func(r *repairer) {
		r.repairEpoch(func() { r.overwriteZnode(model.ControllerEpochPath, "0") })
	}},
}

// repairEpoch lets the brokers hear epochs that no state has, and checks that they obey the controller afterwards.
func (r *repairer) repairEpoch(damage func()) {
	for range 3 {
		r.moveController()
	}
	damage()
	r.applyRemedy("to /controller_epoch")
	later := &repairer{Prover: r.Prover, topic: "after-" + r.topic}
	later.createTopic(nil, nil)
}

const openACL = "world:anyone:cdrwa"

// lock lets only a tool change a znode.
func (r *repairer) lock(path string) {
	r.digestLogin = "tool:secret"
	user, password, _ := strings.Cut(r.digestLogin, ":")
	_, err := r.Cluster.Conn.SetACL(r.Cluster.Chroot+path, append(zk.DigestACL(zk.PermAll, user, password), zk.WorldACL(zk.PermRead)...), -1)
	must(r.T, err)
}

var aclRepairs = []repairCase{
	{name: "locked-markers", covers: "openMarkers", run: func(r *repairer) {
		r.putTopicZnode("doomed", "1")
		r.lock(model.DeleteTopicsPath)
		r.applyRemedy("the same ACL as", openACL)
		r.Cluster.Put(model.DeleteTopicPath("doomed"), "")
	}},
	{name: "locked-state", covers: "openToBrokers", run: func(r *repairer) {
		r.lock(r.statePath(0))
		r.Stop(3)
		r.applyRemedy("give all brokers write", openACL)
		r.writeRecords()
		r.Start(3)
	}},
}

const brokenState = `{"version":1}`

var stateRepairs = []repairCase{
	{name: "edited-state", covers: "writeReported", run: func(r *repairer) {
		r.overwriteZnode(r.statePath(0), r.state(0, 1))
		r.applyRemedy("write the brokers' view of the leader and ISR")
	}},
	{name: "empty-isr", covers: "forceElection", run: func(r *repairer) {
		r.overwriteZnode(r.statePath(0), r.state(1))
		r.moveController()
		r.applyRemedy("make the replica with the most records the only ISR member", r.state(2, 3))
	}},
	{name: "broken-states", covers: "correctBlockers writeLastState", assignment: twoPartitions, run: func(r *repairer) {
		r.overwriteZnode(r.statePath(0), brokenState)
		r.overwriteZnode(r.statePath(1), brokenState)
		r.applyRemedy("correct "+r.statePath(0), r.state(1, 3, 2, 1))
		r.applyRemedy("write its last leader and ISR", r.state(1, 3, 2, 1))
	}},
	{name: "given-up-state", covers: "removeState", assignment: [][]int32{{3, 2}}, run: func(r *repairer) {
		r.overwriteZnode(r.statePath(0), brokenState)
		r.applyRemedy("delete " + r.statePath(0))
	}},
	{name: "low-leader-epoch", covers: "raiseLeaderEpochs", minVersion: "2.8", assignment: [][]int32{{3, 2}}, run: func(r *repairer) {
		for range 4 { // raises the leader epoch above what the restarts reach
			r.ChangeLeader(r.topic)
		}
		r.writeRecords()
		time.Sleep(11 * time.Second) // a state that is created sooner looks like the first
		r.RemoveTree(model.ParentPath(r.statePath(0)))
		r.applyRemedy("to clear the old leader epoch")
		// The state of an earlier row was created again, too. Until that partition is in sync, the advice includes it.
		wait.For(r.T, "that the other topics are in sync", func() bool {
			return r.InSyncEverywhere(2, r.topic) && r.InSyncEverywhere(3, r.topic)
		})
		r.applyRemedy("raise the leader epoch")
	}},
	{name: "missing-topic", covers: "createZnodesOf", run: func(r *repairer) {
		config, topic := r.readZnode(model.TopicConfigPath(r.topic)), r.readZnode(model.TopicPath(r.topic))
		r.RemoveTree(model.TopicPath(r.topic))
		r.RemoveTree(model.TopicConfigPath(r.topic))
		r.applyRemedy("create "+model.TopicPath(r.topic), config, topic, r.state(1_000_000, 3, 2, 1))
	}},
	{name: "restored", covers: "fenceController writeMovedReplicas", assignment: [][]int32{{1, 2}}, run: func(r *repairer) {
		r.restoreAfterMove()
		r.applyRemedy("write the brokers' replica lists to")
		r.applyRemedy("so that they accept the restored znodes")
	}},
	{name: "restored-and-changed", covers: "writeLargestLog", assignment: [][]int32{{1, 2}}, run: func(r *repairer) {
		for r.Cluster.ControllerID() == 3 {
			r.moveController()
		}
		r.restoreAfterMove()
		r.Stop(3)
		r.applyRemedy("which has the largest log")
		r.applyRemedy("so that they accept the restored znodes")
		r.applyRemedy("start broker 3")
	}},
}

// restoreAfterMove takes the znodes of the topic back to before its move to brokers 3 and 2.
func (r *repairer) restoreAfterMove() {
	topic, state := r.readZnode(model.TopicPath(r.topic)), r.readZnode(r.statePath(0))
	r.Reassign(r.topic, 3, 2)
	r.AwaitReplicas(r.topic, 3, 2)
	r.writeRecords()
	if r.Jars.Version < "2.7" {
		// The leader announces the ISR of the move up to 7.5 s later. The controller would then read the state in the
		// middle of the repair, and tell it to the brokers. Kafka: ReplicaManager.maybePropagateIsrChanges.
		time.Sleep(10 * time.Second)
	}
	r.overwriteZnode(model.TopicPath(r.topic), topic)
	r.recreateZnode(r.statePath(0), state)
}

// state is the value of a state znode. The first of the ISR leads.
func (r *repairer) state(leaderEpoch int32, isr ...int32) string {
	leader := append(isr, model.NoLeader)[0]
	return fmt.Sprintf(`{"version":1,"controller_epoch":%s,"leader":%d,"leader_epoch":%d,"isr":[%s]}`,
		r.readZnode(model.ControllerEpochPath), leader, leaderEpoch, model.JoinIDs(isr))
}

// createAndRemove returns the run function for a znode that shouldn't exist, and only has to be deleted.
func createAndRemove(path, data string) func(*repairer) {
	return func(r *repairer) {
		r.Cluster.Put(path, data)
		r.applyRemedy("delete " + path)
	}
}
