//go:build real

package remedies_test

import (
	"errors"
	"fmt"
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
