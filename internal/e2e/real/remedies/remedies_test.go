//go:build real

package remedies_test

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/twmb/franz-go/pkg/kadm"

	"kstate/internal/diagnose/rules"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/wait"
	"kstate/model"
)

var (
	cancelThenStart  = rules.InOrder(rules.CancelDeletion, rules.StartBroker)
	disableThenStart = rules.InOrder(rules.DisableUnclean, rules.StartBroker)
	startThenCancel  = rules.InOrder(rules.StartBroker, rules.CancelMove)
	reorderThenElect = rules.InOrder(rules.ReorderReplicas, rules.ElectUnclean)
	electThenEmpty   = rules.InOrder(rules.ElectUnclean, rules.StartEmptyBroker)
	moveThenRestart  = rules.InOrder(rules.MoveController, rules.RestartBroker)
	moveThenRecreate = rules.InOrder(rules.MoveController, rules.RecreateTopic)
	removeThenMove   = rules.InOrder(rules.RemoveLogs, rules.MoveController)
)

// proofs each break a healthy cluster of three brokers, follow remedies of these kinds, and leave it healthy.
var proofs = []struct {
	name  string
	kinds []model.RemedyKind
	run   func(p *realtest.Prover)
}{
	{"lost-watch", []model.RemedyKind{rules.MoveController}, proveLostWatch},
	{"throttle", []model.RemedyKind{rules.RemoveThrottle}, proveThrottle},
	{"slow-move", []model.RemedyKind{rules.AwaitMove, rules.RemoveThrottle}, proveSlowMove},
	{"few-replicas", []model.RemedyKind{rules.AddReplicas}, proveFewReplicas},
	{"no-safe-order", []model.RemedyKind{disableThenStart}, proveNoSafeOrder},
	{"stuck-moves", []model.RemedyKind{rules.CancelMove, rules.ReplaceMove, rules.LowerMinISR, startThenCancel}, proveStuckMoves},
	{"broker-down", []model.RemedyKind{rules.StartBroker, rules.ElectPreferred}, proveBrokerDown},
	{"uneven", []model.RemedyKind{rules.BalanceLeaders}, proveUneven},
	{"lost-disk", []model.RemedyKind{rules.StartEmptyBroker}, proveLostDisk},
	{"last-copy", []model.RemedyKind{rules.ElectUnclean, reorderThenElect, electThenEmpty}, proveLastCopy},
	{"removed-state", []model.RemedyKind{moveThenRestart}, proveRemovedState},
	{"earlier-topic", []model.RemedyKind{moveThenRecreate, removeThenMove}, proveEarlierTopic},
	{"offsets-marked", []model.RemedyKind{rules.CancelDeletion, cancelThenStart}, proveOffsetsMarked},
	{"marker-removed", []model.RemedyKind{cancelThenStart}, func(p *realtest.Prover) { proveMarkerRemoved(p, false) }},
	{"marker-removed-after-a-failover", []model.RemedyKind{cancelThenStart}, func(p *realtest.Prover) { proveMarkerRemoved(p, true) }},
	{"restored", nil, proveRestored},
}

func TestEveryTestedRemedyHasAProof(t *testing.T) {
	var proven []model.RemedyKind
	for _, proof := range proofs {
		proven = append(proven, proof.kinds...)
	}
	for _, kind := range rules.TestedKinds {
		if !slices.Contains(proven, kind) {
			t.Errorf("%s is called tested: add it to proofs", kind)
		}
	}
}

// Every kind of remedy that kstate calls tested is carried out as it is printed, while a producer runs. Its goal
// is reached, writes succeed, also with the next leader, and no record is lost that kstate has not named.
func TestRealRemediesHold(t *testing.T) {
	jars := realkafka.Require(t, "3.9.2")
	c := realkafka.StartCluster(t, jars, realkafka.Options{BrokerConf: map[string]string{
		"offsets.topic.replication.factor": "3", "offsets.topic.num.partitions": "1", "replica.fetch.backoff.ms": "200"}})
	tools := jars.StartToolbox(t)
	for _, proof := range proofs {
		if !t.Run(proof.name, func(t *testing.T) {
			p := &realtest.Prover{T: t, Cluster: c, Jars: jars, Tools: tools, Admin: kadm.NewClient(c.Client()), Down: map[int32]bool{}}
			proof.run(p)
			if !slices.Equal(p.Followed, proof.kinds) {
				t.Errorf("followed %q, want %q", p.Followed, proof.kinds)
			}
		}) {
			return // the cluster may be broken
		}
	}
}

func proveLostWatch(p *realtest.Prover) {
	w := p.Topic("watched", nil, 1, 2)
	p.RemoveTree(model.DeleteTopicsPath)
	p.Cluster.Put(model.DeleteTopicsPath, "")
	p.Holds(w, p.Follow(rules.MoveController, rules.ControllerWatchLost, "controller"))
}

func proveThrottle(p *realtest.Prover) {
	w := p.Topic("throttled", map[string]string{"follower.replication.throttled.replicas": "*"}, 1, 2)
	realtest.ProduceMegabytes(p.T, p.Cluster, w.Topic, 0, 8)
	p.Configs("--bootstrap-server " + p.Cluster.Bootstrap() + " --alter --entity-type brokers --entity-name 3 --add-config follower.replication.throttled.rate=1000")
	p.Reassign(w.Topic, 3, 1)
	r := p.Follow(rules.RemoveThrottle, rules.ReassignmentThrottled, "partition throttled-0")
	p.AwaitReplicas(w.Topic, 3, 1)
	p.Holds(w, r)
}

// proveSlowMove waits for a move that makes progress, and then removes the throttle that it has left behind.
func proveSlowMove(p *realtest.Prover) {
	w := p.Topic("slow", nil, 1, 2)
	// Brokers take the list only from a change, not from the creation.
	p.Configs("--bootstrap-server " + p.Cluster.Bootstrap() + " --alter --entity-type topics --entity-name slow --add-config follower.replication.throttled.replicas=*")
	realtest.ProduceMegabytes(p.T, p.Cluster, w.Topic, 0, 8)
	limit := func(rate string) {
		p.Configs("--bootstrap-server " + p.Cluster.Bootstrap() + " --alter --entity-type brokers --entity-name 3 --add-config follower.replication.throttled.rate=" + rate)
	}
	limit("1001")
	// The broker also logs the limit when it is asked to write it, which is before it has read the znode.
	applied := regexp.MustCompile(`Processing override for entityPath: brokers/3 .*throttled.rate -> 1001`)
	wait.For(p.T, "that broker 3 has the limit", func() bool {
		log, _ := os.ReadFile(p.Cluster.LogPath(3))
		return applied.Match(log)
	})
	// Without a notification the broker keeps its limit, so kstate sees a plain move that lasts as long as the test needs.
	if _, err := p.Cluster.Conn.Set(p.Cluster.Chroot+model.BrokerConfigPath(3), model.EncodeConfig(nil), -1); err != nil {
		p.T.Fatal(err)
	}
	p.Waiting = func() { limit("1000000000") }
	p.Reassign(w.Topic, 3, 1)
	r := p.Follow(rules.AwaitMove, rules.ReassignmentInProgress, "partition slow-0")
	p.AwaitReplicas(w.Topic, 3, 1)
	p.Follow(rules.RemoveThrottle, rules.LeftoverThrottle, "topic slow")
	p.Holds(w, r)
}

func proveFewReplicas(p *realtest.Prover) {
	w := p.Topic("lonely", map[string]string{"min.insync.replicas": "2"}, 1)
	p.Holds(w, p.Follow(rules.AddReplicas, rules.MinISRAboveReplicas, "partition lonely-0"))
}

// proveNoSafeOrder leaves each of brokers 2 and 3 as the last in sync of a partition that allows an unclean election.
func proveNoSafeOrder(p *realtest.Prover) {
	first, second := p.Topic("first", nil, 2, 3), p.Topic("second", nil, 3, 1)
	p.Stop(1)
	second.Succeeds()
	p.Stop(3)
	first.Succeeds()
	p.Start(1)
	p.Stop(2)
	p.AwaitController()
	for _, w := range []*realtest.Writer{first, second} { // without a notification, so that the controller does not act on it yet
		allowed := model.EncodeConfig(map[string]string{model.UncleanSetting: "true"})
		wait.For(p.T, "that "+w.Topic+" is offline", func() bool {
			leader, _, _ := p.Partition0(w.Topic)
			return leader == model.NoLeader
		})
		if _, err := p.Cluster.Conn.Set(p.Cluster.Chroot+model.TopicConfigPath(w.Topic), allowed, -1); err != nil {
			p.T.Fatal(err)
		}
	}
	r := p.Follow(disableThenStart, rules.BrokerDown, "broker 2")
	p.Holds(first, r)
	p.Holds(second, r)
}

// proveStuckMoves moves partitions to brokers 8 and 9, which never start. A remedy covers all moves to one broker.
func proveStuckMoves(p *realtest.Prover) {
	two := map[string]string{"min.insync.replicas": "2"}
	cancelled, replaced := p.Topic("cancelled", two, 1, 2), p.Topic("replaced", two, 1, 2)
	wayBack, lowered := p.Topic("wayback", two, 1, 3), p.Topic("lowered", two, 1, 3)
	p.Cluster.Put(model.ReassignPartitionsPath, `{"version":1,"partitions":[{"topic":"cancelled","partition":0,"replicas":[1,9]},
		{"topic":"replaced","partition":0,"replicas":[3,9]},{"topic":"wayback","partition":0,"replicas":[2,8]}]}`)
	p.AwaitISR("replaced", 1, 2, 3)
	p.AwaitISR("wayback", 1, 2, 3)
	p.Holds(cancelled, p.Follow(rules.CancelMove, rules.ReassignmentTargetMissing, "partition cancelled-0"))
	p.Holds(replaced, p.Follow(rules.ReplaceMove, rules.ReassignmentTargetMissing, "partition replaced-0"))
	p.Stop(3)
	lowering := p.Follow(rules.LowerMinISR, rules.UnderMinISR, "partition lowered-0")
	lowered.Succeeds()
	p.Holds(wayBack, p.Follow(startThenCancel, rules.ReassignmentTargetMissing, "partition wayback-0"))
	p.Holds(lowered, lowering)
}

func proveBrokerDown(p *realtest.Prover) {
	single, preferred := p.Topic("single", nil, 3), p.Topic("preferred", nil, 3, 1)
	p.Stop(3)
	p.Holds(single, p.Follow(rules.StartBroker, rules.OfflinePartition, "partition single-0"))
	p.AwaitISR("preferred", 1, 3)
	p.Holds(preferred, p.Follow(rules.ElectPreferred, rules.LeaderNotPreferred, "partition preferred-0"))
}

func proveUneven(p *realtest.Prover) {
	var writers []*realtest.Writer
	for i := range 6 {
		writers = append(writers, p.Topic(fmt.Sprint("uneven", i), nil, 1, 2, 3))
	}
	r := p.Follow(rules.BalanceLeaders, rules.PreferredReplicasUneven, "leadership")
	var leads [3]int
	for _, w := range writers {
		leader, _, _ := p.Partition0(w.Topic)
		leads[leader-1]++
		p.Holds(w, r)
	}
	if leads != [3]int{2, 2, 2} {
		p.T.Errorf("the brokers lead %v", leads)
	}
}

func proveLostDisk(p *realtest.Prover) {
	w := p.Topic("copied", nil, 3, 1)
	p.Cluster.CreateTopic("scratch", [][]int32{{1, 3}}, nil)
	p.Stop(3)
	p.RemoveData(3, "")
	p.Cluster.Put(model.DeleteTopicPath("scratch"), "")
	p.Holds(w, p.Follow(rules.StartEmptyBroker, rules.DeletionBlocked, "topic scratch"))
}

// proveLastCopy leaves broker 3 as the last in sync, with broker 1 ahead of broker 2, and then loses its disk.
func proveLastCopy(p *realtest.Prover) {
	unclean, furthest, ledger := p.Topic("unclean", nil, 3, 2), p.Topic("furthest", nil, 3, 2, 1), p.Topic("ledger", nil, 3, 2)
	unclean.AtRisk()
	ledger.AtRisk()
	p.Stop(2)
	furthest.Succeeds()
	furthest.AtRisk()
	p.Stop(1)
	furthest.Succeeds()
	p.Stop(3)
	p.RemoveData(3, "")
	p.Start(1, 2)
	first := p.Follow(rules.ElectUnclean, rules.OfflinePartition, "partition unclean-0")
	unclean.Succeeds()
	second := p.Follow(reorderThenElect, rules.OfflinePartition, "partition furthest-0 --ask-brokers")
	furthest.Succeeds()
	p.Holds(ledger, p.Follow(electThenEmpty, rules.OfflinePartition, "partition ledger-0"))
	p.Holds(unclean, first)
	p.Holds(furthest, second)
}

// proveRemovedState shows why its remedy is not called tested, that its price is true, and that the next audit cures that.
func proveRemovedState(p *realtest.Prover) {
	w := p.Topic("meters", nil, 2, 3)
	aged := time.After(11 * time.Second) // a state that is created sooner looks like the first
	for range 4 {                        // raises the leader epoch above what the restarts reach
		p.ChangeLeader(w.Topic)
	}
	<-aged
	p.RemoveTree(model.TopicPartitionPath(model.TP(w.Topic, 0)))
	r := p.Follow(moveThenRestart, rules.PartitionNotInitialized, "partition meters-0")
	for range 10 { // time to catch up
		w.Succeeds()
	}
	_, isr, _ := p.Partition0(w.Topic)
	if len(isr) != 1 || !strings.Contains(r.Price, "will stay out of sync until") {
		p.T.Fatalf("the ISR is %v, and the price %q", isr, r.Price)
	}
	p.FollowAdvice("raise the leader epoch")
	p.Holds(w, r)
}

func proveEarlierTopic(p *realtest.Prover) {
	p.Flags = []string{"--ask-brokers"} // in ZooKeeper it looks like any new topic
	for i, kind := range []model.RemedyKind{moveThenRecreate, removeThenMove} {
		w := p.Topic(fmt.Sprint("carts", i), map[string]string{"retention.ms": "7200000"}, 2, 3)
		p.RemoveTree(model.TopicPath(w.Topic))
		p.AwaitForgotten(w.Topic)
		p.Cluster.Put(model.TopicPath(w.Topic), string(model.EncodeTopic(model.TopicAssignment{Version: 3, ID: model.Uuid{7, byte(i)},
			Partitions: []model.PartitionAssignment{{ReplicaAssignment: model.ReplicaAssignment{Replicas: []int32{2, 3}}}}})))
		r := p.Follow(kind, rules.PartitionNotInitialized, "partition "+w.Topic+"-0")
		if data, _, _ := p.Cluster.Conn.Get(p.Cluster.Chroot + model.TopicConfigPath(w.Topic)); !strings.Contains(string(data), "7200000") {
			p.T.Errorf("the settings are now %s", data)
		}
		p.Holds(w, r)
	}
}

func proveOffsetsMarked(p *realtest.Prover) {
	const group, offsets = "readers", model.GroupMetadataTopic
	w := p.Topic("read", nil, 1, 2, 3)
	var commit kadm.Offsets
	commit.AddOffset(w.Topic, 0, 3, -1)
	wait.For(p.T, "a commit", func() bool { return p.Admin.CommitAllOffsets(clitest.Soon(p.T), group, commit) == nil })
	p.Stop(3)
	var r model.Remedy
	for _, kind := range []model.RemedyKind{rules.CancelDeletion, cancelThenStart} {
		// Only a controller that finds the request when it takes over does not begin.
		if _, err := p.Cluster.Conn.Multi(&zk.DeleteRequest{Path: p.Cluster.Chroot + model.ControllerPath, Version: -1},
			&zk.CreateRequest{Path: p.Cluster.Chroot + model.DeleteTopicPath(offsets), Acl: zk.WorldACL(zk.PermAll)}); err != nil {
			p.T.Fatal(err)
		}
		r = p.Follow(kind, rules.InternalTopicDeleting, "topic "+offsets)
		w.Succeeds()
	}
	p.ChangeLeader(offsets)
	wait.For(p.T, "the committed offset", func() bool {
		fetched, err := p.Admin.FetchOffsets(clitest.Soon(p.T), group)
		at, _ := fetched.Lookup(w.Topic, 0)
		return err == nil && at.At == 3
	})
	p.Holds(w, r)
}

// proveMarkerRemoved removes the marker of a deletion that waits for broker 3, which has the last copy.
func proveMarkerRemoved(p *realtest.Prover, afterFailover bool) {
	w := p.Topic("unmarked", map[string]string{"min.insync.replicas": "3"}, 1, 2, 3) // so broker 3 misses no record
	p.Stop(3)
	p.Cluster.Put(model.DeleteTopicPath(w.Topic), "")
	awaitLogs := func(want int) {
		wait.For(p.T, fmt.Sprint(want, " logs on the live brokers"), func() bool {
			dirs, err := p.Admin.DescribeAllLogDirs(clitest.Soon(p.T), nil)
			logs := 0
			dirs.Each(func(dir kadm.DescribedLogDir) { logs += len(dir.Topics[w.Topic]) })
			return err == nil && logs == want
		})
	}
	awaitLogs(0)
	if afterFailover { // which makes them create empty ones
		p.RemoveTree(model.ControllerPath)
		awaitLogs(2)
	}
	p.RemoveTree(model.DeleteTopicPath(w.Topic))

	// The znodes look like those of a takeover that is under way, so a new controller first gets its time.
	wait.For(p.T, "the end of the takeover", func() bool { return !strings.Contains(p.Why("topic "+w.Topic).Out, "only just elected") })
	p.Why("topic "+w.Topic).Check(p.T, clitest.ExitFound, "kstate audit --ask-brokers", "")
	p.Flags = []string{"--ask-brokers"}
	p.Holds(w, p.Follow(cancelThenStart, rules.OfflinePartition, "topic "+w.Topic))
}

// proveRestored takes the znodes of a topic back to before a reassignment, with the version of its state.
func proveRestored(p *realtest.Prover) {
	w := p.Topic("restored", nil, 1, 2)
	topicPath, statePath := p.Cluster.Chroot+model.TopicPath(w.Topic), p.Cluster.Chroot+model.TopicPartitionStatePath(model.TP(w.Topic, 0))
	oldTopic, _, topicErr := p.Cluster.Conn.Get(topicPath)
	oldState, _, stateErr := p.Cluster.Conn.Get(statePath)
	p.Reassign(w.Topic, 3, 2)
	p.AwaitReplicas(w.Topic, 3, 2)
	w.Succeeds()
	_, err := p.Cluster.Conn.Multi(&zk.SetDataRequest{Path: topicPath, Data: oldTopic, Version: -1}, &zk.DeleteRequest{Path: statePath, Version: -1},
		&zk.CreateRequest{Path: statePath, Data: oldState, Acl: zk.WorldACL(zk.PermAll)})
	if err = errors.Join(topicErr, stateErr, err); err != nil {
		p.T.Fatal(err)
	}
	p.FollowAdvice("leave all brokers and the controller running", "--ask-brokers")
	p.FollowAdvice("move the controller to another broker, then restart", "--ask-brokers")
	p.Holds(w, model.Remedy{})
}
