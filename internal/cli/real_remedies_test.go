package cli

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
	. "kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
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
	run   func(p *prover)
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
			p := &prover{t: t, c: c, jars: jars, tools: tools, admin: kadm.NewClient(c.Client()), down: map[int32]bool{}}
			proof.run(p)
			if !slices.Equal(p.followed, proof.kinds) {
				t.Errorf("followed %q, want %q", p.followed, proof.kinds)
			}
		}) {
			return // the cluster may be broken
		}
	}
}

func proveLostWatch(p *prover) {
	w := p.topic("watched", nil, 1, 2)
	p.removeTree(model.DeleteTopicsPath)
	p.c.Put(model.DeleteTopicsPath, "")
	p.holds(w, p.follow(rules.MoveController, rules.ControllerWatchLost, "controller"))
}

func proveThrottle(p *prover) {
	w := p.topic("throttled", map[string]string{"follower.replication.throttled.replicas": "*"}, 1, 2)
	produceMegabytes(p.t, p.c, w.topic, 0, 8)
	p.configs("--bootstrap-server " + p.c.Bootstrap() + " --alter --entity-type brokers --entity-name 3 --add-config follower.replication.throttled.rate=1000")
	p.reassign(w.topic, 3, 1)
	r := p.follow(rules.RemoveThrottle, rules.ReassignmentThrottled, "partition throttled-0")
	p.awaitReplicas(w.topic, 3, 1)
	p.holds(w, r)
}

// proveSlowMove waits for a move that makes progress, and then removes the throttle that it has left behind.
func proveSlowMove(p *prover) {
	w := p.topic("slow", nil, 1, 2)
	// Brokers take the list only from a change, not from the creation.
	p.configs("--bootstrap-server " + p.c.Bootstrap() + " --alter --entity-type topics --entity-name slow --add-config follower.replication.throttled.replicas=*")
	produceMegabytes(p.t, p.c, w.topic, 0, 8)
	limit := func(rate string) {
		p.configs("--bootstrap-server " + p.c.Bootstrap() + " --alter --entity-type brokers --entity-name 3 --add-config follower.replication.throttled.rate=" + rate)
	}
	limit("1001")
	// The broker also logs the limit when it is asked to write it, which is before it has read the znode.
	applied := regexp.MustCompile(`Processing override for entityPath: brokers/3 .*throttled.rate -> 1001`)
	Await(p.t, "that broker 3 has the limit", func() bool {
		log, _ := os.ReadFile(p.c.LogPath(3))
		return applied.Match(log)
	})
	// Without a notification the broker keeps its limit, so kstate sees a plain move that lasts as long as the test needs.
	if _, err := p.c.Conn.Set(p.c.Chroot+model.BrokerConfigPath(3), model.EncodeConfig(nil), -1); err != nil {
		p.t.Fatal(err)
	}
	p.waiting = func() { limit("1000000000") }
	p.reassign(w.topic, 3, 1)
	r := p.follow(rules.AwaitMove, rules.ReassignmentInProgress, "partition slow-0")
	p.awaitReplicas(w.topic, 3, 1)
	p.follow(rules.RemoveThrottle, rules.LeftoverThrottle, "topic slow")
	p.holds(w, r)
}

func proveFewReplicas(p *prover) {
	w := p.topic("lonely", map[string]string{"min.insync.replicas": "2"}, 1)
	p.holds(w, p.follow(rules.AddReplicas, rules.MinISRAboveReplicas, "partition lonely-0"))
}

// proveNoSafeOrder leaves each of brokers 2 and 3 as the last in sync of a partition that allows an unclean election.
func proveNoSafeOrder(p *prover) {
	first, second := p.topic("first", nil, 2, 3), p.topic("second", nil, 3, 1)
	p.stop(1)
	second.succeeds()
	p.stop(3)
	first.succeeds()
	p.start(1)
	p.stop(2)
	p.awaitController()
	for _, w := range []*writer{first, second} { // without a notification, so that the controller does not act on it yet
		allowed := model.EncodeConfig(map[string]string{model.UncleanSetting: "true"})
		Await(p.t, "that "+w.topic+" is offline", func() bool {
			leader, _, _ := p.partition0(w.topic)
			return leader == model.NoLeader
		})
		if _, err := p.c.Conn.Set(p.c.Chroot+model.TopicConfigPath(w.topic), allowed, -1); err != nil {
			p.t.Fatal(err)
		}
	}
	r := p.follow(disableThenStart, rules.BrokerDown, "broker 2")
	p.holds(first, r)
	p.holds(second, r)
}

// proveStuckMoves moves partitions to brokers 8 and 9, which never start. A remedy covers all moves to one broker.
func proveStuckMoves(p *prover) {
	two := map[string]string{"min.insync.replicas": "2"}
	cancelled, replaced := p.topic("cancelled", two, 1, 2), p.topic("replaced", two, 1, 2)
	wayBack, lowered := p.topic("wayback", two, 1, 3), p.topic("lowered", two, 1, 3)
	p.c.Put(model.ReassignPartitionsPath, `{"version":1,"partitions":[{"topic":"cancelled","partition":0,"replicas":[1,9]},
		{"topic":"replaced","partition":0,"replicas":[3,9]},{"topic":"wayback","partition":0,"replicas":[2,8]}]}`)
	p.awaitISR("replaced", 1, 2, 3)
	p.awaitISR("wayback", 1, 2, 3)
	p.holds(cancelled, p.follow(rules.CancelMove, rules.ReassignmentTargetMissing, "partition cancelled-0"))
	p.holds(replaced, p.follow(rules.ReplaceMove, rules.ReassignmentTargetMissing, "partition replaced-0"))
	p.stop(3)
	lowering := p.follow(rules.LowerMinISR, rules.UnderMinISR, "partition lowered-0")
	lowered.succeeds()
	p.holds(wayBack, p.follow(startThenCancel, rules.ReassignmentTargetMissing, "partition wayback-0"))
	p.holds(lowered, lowering)
}

func proveBrokerDown(p *prover) {
	single, preferred := p.topic("single", nil, 3), p.topic("preferred", nil, 3, 1)
	p.stop(3)
	p.holds(single, p.follow(rules.StartBroker, rules.OfflinePartition, "partition single-0"))
	p.awaitISR("preferred", 1, 3)
	p.holds(preferred, p.follow(rules.ElectPreferred, rules.LeaderNotPreferred, "partition preferred-0"))
}

func proveUneven(p *prover) {
	var writers []*writer
	for i := range 6 {
		writers = append(writers, p.topic(fmt.Sprint("uneven", i), nil, 1, 2, 3))
	}
	r := p.follow(rules.BalanceLeaders, rules.PreferredReplicasUneven, "leadership")
	var leads [3]int
	for _, w := range writers {
		leader, _, _ := p.partition0(w.topic)
		leads[leader-1]++
		p.holds(w, r)
	}
	if leads != [3]int{2, 2, 2} {
		p.t.Errorf("the brokers lead %v", leads)
	}
}

func proveLostDisk(p *prover) {
	w := p.topic("copied", nil, 3, 1)
	p.c.CreateTopic("scratch", [][]int32{{1, 3}}, nil)
	p.stop(3)
	p.removeData(3, "")
	p.c.Put(model.DeleteTopicPath("scratch"), "")
	p.holds(w, p.follow(rules.StartEmptyBroker, rules.DeletionBlocked, "topic scratch"))
}

// proveLastCopy leaves broker 3 as the last in sync, with broker 1 ahead of broker 2, and then loses its disk.
func proveLastCopy(p *prover) {
	unclean, furthest, ledger := p.topic("unclean", nil, 3, 2), p.topic("furthest", nil, 3, 2, 1), p.topic("ledger", nil, 3, 2)
	unclean.atRisk()
	ledger.atRisk()
	p.stop(2)
	furthest.succeeds()
	furthest.atRisk()
	p.stop(1)
	furthest.succeeds()
	p.stop(3)
	p.removeData(3, "")
	p.start(1, 2)
	first := p.follow(rules.ElectUnclean, rules.OfflinePartition, "partition unclean-0")
	unclean.succeeds()
	second := p.follow(reorderThenElect, rules.OfflinePartition, "partition furthest-0 --ask-brokers")
	furthest.succeeds()
	p.holds(ledger, p.follow(electThenEmpty, rules.OfflinePartition, "partition ledger-0"))
	p.holds(unclean, first)
	p.holds(furthest, second)
}

// proveRemovedState shows why its remedy is not called tested, that its price is true, and that the next audit cures that.
func proveRemovedState(p *prover) {
	w := p.topic("meters", nil, 2, 3)
	aged := time.After(11 * time.Second) // a state that is created sooner looks like the first
	for range 4 {                        // raises the leader epoch above what the restarts reach
		p.changeLeader(w.topic)
	}
	<-aged
	p.removeTree(model.TopicPartitionPath(model.TP(w.topic, 0)))
	r := p.follow(moveThenRestart, rules.PartitionNotInitialized, "partition meters-0")
	for range 10 { // time to catch up
		w.succeeds()
	}
	_, isr, _ := p.partition0(w.topic)
	if len(isr) != 1 || !strings.Contains(r.Price, "followers stay out of sync") {
		p.t.Fatalf("the ISR is %v, and the price %q", isr, r.Price)
	}
	p.followAdvice("raise the leader epoch")
	p.holds(w, r)
}

func proveEarlierTopic(p *prover) {
	p.flags = []string{"--ask-brokers"} // in ZooKeeper it looks like any new topic
	for i, kind := range []model.RemedyKind{moveThenRecreate, removeThenMove} {
		w := p.topic(fmt.Sprint("carts", i), map[string]string{"retention.ms": "7200000"}, 2, 3)
		p.removeTree(model.TopicPath(w.topic))
		p.awaitForgotten(w.topic)
		p.c.Put(model.TopicPath(w.topic), string(model.EncodeTopic(model.TopicAssignment{Version: 3, ID: model.Uuid{7, byte(i)},
			Partitions: []model.PartitionAssignment{{ReplicaAssignment: model.ReplicaAssignment{Replicas: []int32{2, 3}}}}})))
		r := p.follow(kind, rules.PartitionNotInitialized, "partition "+w.topic+"-0")
		if data, _, _ := p.c.Conn.Get(p.c.Chroot + model.TopicConfigPath(w.topic)); !strings.Contains(string(data), "7200000") {
			p.t.Errorf("the settings are now %s", data)
		}
		p.holds(w, r)
	}
}

func proveOffsetsMarked(p *prover) {
	const group, offsets = "readers", model.GroupMetadataTopic
	w := p.topic("read", nil, 1, 2, 3)
	var commit kadm.Offsets
	commit.AddOffset(w.topic, 0, 3, -1)
	Await(p.t, "a commit", func() bool { return p.admin.CommitAllOffsets(Soon(p.t), group, commit) == nil })
	p.stop(3)
	var r model.Remedy
	for _, kind := range []model.RemedyKind{rules.CancelDeletion, cancelThenStart} {
		// Only a controller that finds the request when it takes over does not begin.
		if _, err := p.c.Conn.Multi(&zk.DeleteRequest{Path: p.c.Chroot + model.ControllerPath, Version: -1},
			&zk.CreateRequest{Path: p.c.Chroot + model.DeleteTopicPath(offsets), Acl: zk.WorldACL(zk.PermAll)}); err != nil {
			p.t.Fatal(err)
		}
		r = p.follow(kind, rules.InternalTopicDeleting, "topic "+offsets)
		w.succeeds()
	}
	p.changeLeader(offsets)
	Await(p.t, "the committed offset", func() bool {
		fetched, err := p.admin.FetchOffsets(Soon(p.t), group)
		at, _ := fetched.Lookup(w.topic, 0)
		return err == nil && at.At == 3
	})
	p.holds(w, r)
}

// proveRestored takes the znodes of a topic back to before a reassignment, with the version of its state.
func proveRestored(p *prover) {
	w := p.topic("restored", nil, 1, 2)
	topicPath, statePath := p.c.Chroot+model.TopicPath(w.topic), p.c.Chroot+model.TopicPartitionStatePath(model.TP(w.topic, 0))
	oldTopic, _, topicErr := p.c.Conn.Get(topicPath)
	oldState, _, stateErr := p.c.Conn.Get(statePath)
	p.reassign(w.topic, 3, 2)
	p.awaitReplicas(w.topic, 3, 2)
	w.succeeds()
	_, err := p.c.Conn.Multi(&zk.SetDataRequest{Path: topicPath, Data: oldTopic, Version: -1}, &zk.DeleteRequest{Path: statePath, Version: -1},
		&zk.CreateRequest{Path: statePath, Data: oldState, Acl: zk.WorldACL(zk.PermAll)})
	if err = errors.Join(topicErr, stateErr, err); err != nil {
		p.t.Fatal(err)
	}
	p.followAdvice("leave all brokers and the controller running", "--ask-brokers")
	p.followAdvice("move the controller to another broker, then restart", "--ask-brokers")
	p.holds(w, model.Remedy{})
}
