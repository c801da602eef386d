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

// repair is a fault, with the remedy that edits a znode, a setting or an ACL against it.
type repair struct {
	name       string            // also of its topic
	covers     string            // the functions or the kinds of rules that propose the edits
	since      string            // the first release on which it can happen
	assignment [][]int32         // nil: one partition on brokers 3, 2 and 1
	settings   map[string]string // nil: retention.ms=-1
	run        func(r *repairer)
}

var repairs = slices.Concat(settingRepairs, topicRepairs, requestRepairs, controllerRepairs, aclRepairs, stateRepairs)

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
		if jars.Version < row.since { // the fault does not exist there
			continue
		}
		passed := t.Run(row.name, func(t *testing.T) {
			p.T = t
			r := &repairer{Prover: p, topic: row.name}
			r.createTopic(row.assignment, row.settings)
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

var throttled = map[string]string{"retention.ms": "-1", "follower.replication.throttled.replicas": "*"}

var settingRepairs = []repair{
	{name: "invalid-retention", covers: "correctSettings", run: func(r *repairer) {
		r.overwriteConfig(`"retention.ms":"365d"`)
		r.applyRemedy("retention.ms", "-1")
	}},
	{name: "invalid-policy", covers: "correctSettings", settings: map[string]string{"cleanup.policy": "compact"}, run: func(r *repairer) {
		r.overwriteConfig(`"cleanup.policy":"compacted"`)
		r.applyRemedy("cleanup.policy", "compact")
	}},
	{name: "invalid-others", covers: "correctSettings", run: func(r *repairer) {
		r.overwriteConfig(`"retention.ms":"-1","segment.ms":"1d","min.insync.replicas":"all","delete.retention.ms":"1y","min.compaction.lag.ms":"1y"`)
		r.applyRemedy("segment.ms", "31536000000", "31536000000", "2", "86400000")
	}},
	{name: "broken-config", covers: "ConfigUnparsable correctInvalidSettings", run: func(r *repairer) {
		r.applyRemedy("write the configuration", r.overwriteZnode(model.TopicConfigPath(r.topic), `{"version":1,"config":{"retention.ms":-1}}`))
	}},
	{name: "orphan-config", covers: "OrphanTopicConfig", run: func(r *repairer) {
		r.Cluster.Put(model.TopicConfigPath("gone"), string(model.EncodeConfig(nil)))
		r.applyRemedy("delete /config/topics/gone")
	}},
	{name: "fatal-orphan-config", covers: "removeFatalSettings", since: "3.6", run: func(r *repairer) {
		r.Cluster.Put(model.TopicConfigPath("gone"), `{"version":1,"config":{"retention.ms":"soon"}}`)
		r.applyRemedy("delete /config/topics/gone")
	}},
	{name: "throttle", covers: "removeRateLimits LeftoverThrottle", assignment: [][]int32{{1, 2}}, settings: throttled, run: func(r *repairer) {
		realtest.ProduceMegabytes(r.T, r.Cluster, r.topic, 0, 8)
		_, err := r.Admin.AlterBrokerConfigs(clitest.Soon(r.T), []kadm.AlterConfig{{Name: "follower.replication.throttled.rate", Value: new("1000")}}, 3)
		must(r.T, err)
		r.writeRecords()
		r.Reassign(r.topic, 3, 1)
		r.applyRemedy("remove the follower throttle from")
		r.applyRemedy("remove follower.replication.throttled.replicas")
	}},
	{name: "minimum-too-high", covers: "lowerMinISR", run: func(r *repairer) {
		_, err := r.Admin.AlterTopicConfigs(clitest.Soon(r.T), []kadm.AlterConfig{{Name: "min.insync.replicas", Value: new("4")}}, r.topic)
		must(r.T, err)
		r.applyRemedy("set min.insync.replicas=3")
	}},
	{name: "unclean-imminent", covers: "disableUncleanOnAll", assignment: [][]int32{{3, 2}}, run: func(r *repairer) {
		r.Stop(2)
		r.writeRecords()
		r.Stop(3)
		r.Start(2)
		r.AwaitController()
		r.overwriteConfig(`"retention.ms":"-1","unclean.leader.election.enable":"true"`)
		r.applyRemedy("set unclean.leader.election.enable=false")
		r.moveController()
		r.applyRemedy("start broker 3")
	}},
}

var twoPartitions = [][]int32{{3, 2, 1}, {3, 2, 1}}

func withoutSecondPartition(t *model.TopicAssignment) { t.Partitions = t.Partitions[:1] }

var topicRepairs = []repair{
	{name: "broken-topic", covers: "repairTopic", run: func(r *repairer) {
		r.applyRemedy("with each partition's replicas", r.overwriteZnode(model.TopicPath(r.topic), "{"))
	}},
	{name: "lost-id", covers: "restoreTopicID", since: "2.8", run: func(r *repairer) {
		r.Cluster.CreateTopic("with-id", [][]int32{{1, 2, 3}}, nil)
		r.applyRemedy("topic_id", r.editTopic(func(t *model.TopicAssignment) { t.ID = model.Uuid{} }))
	}},
	{name: "no-replicas", covers: "assignReplicas", run: func(r *repairer) {
		r.applyRemedy("write replicas", r.editTopic(func(t *model.TopicAssignment) { t.Partitions[0].Replicas = nil }))
	}},
	{name: "move-to-nobody", covers: "eraseChosenMoves", run: func(r *repairer) {
		r.editTopic(func(t *model.TopicAssignment) { t.Partitions[0].Removing = t.Partitions[0].Replicas })
		r.applyRemedy("remove adding_replicas")
	}},
	{name: "orphan-in-use", covers: "addOrphansBack", assignment: twoPartitions, run: func(r *repairer) {
		r.editTopic(withoutSecondPartition)
		r.applyRemedy(r.topic) // whatever comes first
	}},
	{name: "orphan-forgotten", covers: "addOrphansBack", assignment: twoPartitions, run: func(r *repairer) {
		r.editTopic(withoutSecondPartition)
		r.moveController()
		r.applyRemedy(r.topic)
	}},
	{name: "orphan-unused", covers: "settleOrphan", run: func(r *repairer) {
		r.Cluster.Put(model.ParentPath(r.statePath(1)), "")
		r.Cluster.Put(r.statePath(1), r.state(0, 1))
		r.applyRemedy("delete " + model.ParentPath(r.statePath(1)))
	}},
}

// stray is a row for a znode that only has to go.
func stray(name, covers, path, data string) repair {
	return repair{name: name, covers: covers, run: func(r *repairer) {
		r.Cluster.Put(path, data)
		r.applyRemedy("delete " + path)
	}}
}

var requestRepairs = []repair{
	stray("broken-election", "withdrawRequest", model.PreferredReplicaElectionPath, `{"version":1}`),
	{name: "broken-reassignment", covers: "withdrawRequest", run: func(r *repairer) {
		r.Cluster.Put(model.ReassignPartitionsPath, "{")
		r.applyRemedy("delete " + model.ReassignPartitionsPath)
		r.Cluster.Put(model.ReassignPartitionsPath, `{"version":1,"partitions":[{"topic":"`+r.topic+`","partition":0,"replicas":[3,1,2]}]}`)
		r.AwaitReplicas(r.topic, 3, 1, 2)
	}},
	stray("empty-migration", "continueMigration", model.MigrationPath, ""),
	{name: "impossible-election", covers: "withdrawRequest", run: func(r *repairer) {
		r.putTopicZnode("nowhere", "9")
		r.Cluster.Put(model.PreferredReplicaElectionPath, `{"version":1,"partitions":[{"topic":"nowhere","partition":0}]}`)
		r.applyRemedy("delete " + model.PreferredReplicaElectionPath)
		r.RemoveTree(model.TopicPath("nowhere"))
	}},
	{name: "marker-with-child", covers: "DeleteMarkerNotRemovable", run: func(r *repairer) {
		r.putTopicZnode("marked", "1")
		marker := model.DeleteTopicPath("marked")
		_, err := r.Cluster.Conn.Multi(r.createRequest(marker, ""), r.createRequest(marker+"/child", ""))
		must(r.T, err)
		r.applyRemedy("delete " + marker + "/child")
		r.applyRemedy("move the controller")
	}},
	{name: "retired-broker", covers: "removeFromAssignments", run: func(r *repairer) {
		r.putTopicZnode("blocked", "1,9")
		r.Cluster.Put(model.DeleteTopicPath("blocked"), "")
		r.applyRemedy("remove broker 9 from")
	}},
	{name: "half-deleted", covers: "unblockTopic", run: func(r *repairer) {
		r.putTopicZnode("half", "9")
		r.Cluster.Put(model.DeleteTopicPath("half"), "")
		r.AwaitController()
		r.overwriteZnode(model.TopicPath("half"), `{"version":1,"partitions":{"0":"x"}}`)
		r.applyRemedy("delete " + model.TopicPath("half"))
	}},
}

var controllerRepairs = []repair{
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

var aclRepairs = []repair{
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

var stateRepairs = []repair{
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
	{name: "low-leader-epoch", covers: "raiseLeaderEpochs", since: "2.8", assignment: [][]int32{{3, 2}}, run: func(r *repairer) {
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
