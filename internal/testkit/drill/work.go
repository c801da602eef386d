package drill

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"kstate/model"
	"kstate/model/znode"
)

// A Job is a kind of routine work on a cluster.
type Job string

const (
	Creation       Job = "creation"     // create a topic
	Deletion       Job = "deletion"     // delete a topic
	Reassignment   Job = "reassignment" // reassign all partitions
	Election       Job = "election"     // hold a preferred leader election
	Drain          Job = "drain"        // move leadership off a broker and back, with kstate elect
	RollingRestart Job = "rolling restart"
)

// RequestJobs are the jobs that consist of writing a request to ZooKeeper for the controller.
var RequestJobs = []Job{Creation, Deletion, Reassignment, Election}

// Work describes a round that runs kstate in the middle of routine work. kstate must not mistake
// the work for a fault, but it must notice if the work is stuck because the controller is held, that
// is, suspended with its ZooKeeper session intact.
type Work struct {
	Seed       uint64
	Jobs       []Job // jobs that run normally, in random order
	HeldJobs   []Job // jobs during which the controller is held; each must be a request to the controller
	LeaderDies bool  // whether the round begins by killing a leader while the controller is held

	// ImpatientKstate is a kstate with shortened timeouts, which considers work stuck after StuckAfter.
	ImpatientKstate Kstate
	StuckAfter      time.Duration
}

// A workRound is a round that plays a Work instead of a Plan. Its checks are in oracles_work.go.
type workRound struct {
	*round
	Work
	gen           generator
	topicsCreated int
}

// PlayWork plays a round of routine work on a new cluster.
func PlayWork(t testing.TB, site Site, kstate Kstate, work Work) Result {
	const brokers, topics = 3, 4
	r := &workRound{
		round:         newRound(t, site, kstate, allLetters[:brokers].ids()),
		Work:          work,
		gen:           generator{Rand: rand.New(rand.NewPCG(work.Seed, 1)), brokers: brokers},
		topicsCreated: topics,
	}
	defer func() {
		if t.Failed() {
			t.Logf("seed %d\n%s", work.Seed, &r.diary)
		}
	}()

	for range topics {
		replicationFactor := pick(r.gen.Rand, 2, 3)
		if work.LeaderDies {
			// Make the held controller the only reason why a second broker can't be stopped.
			replicationFactor = brokers
		}
		r.gen.addTopic(replicationFactor, 1)
	}
	r.createTopics(r.gen.plan.topics)

	if work.LeaderDies {
		r.killLeaderWhileHeld()
	}
	for _, i := range r.gen.Perm(len(work.Jobs)) {
		r.auditDuring(work.Jobs[i])
	}
	for _, job := range work.HeldJobs {
		r.holdDuring(job)
	}
	return Result{Violations: r.violations, Diary: r.diary.String()}
}

// begin starts a job. For a request to the controller, it returns as soon as the request is written.
func (r *workRound) begin(job Job) {
	state := r.readState()
	switch job {
	case Creation:
		r.requestTopic()
	case Deletion:
		r.setZnode(znode.DeleteTopicPath(pick(r.gen.Rand, state.topics...)), nil)
	case Reassignment:
		r.requestReassignment(state)
	case Election:
		r.electPreferred()
	case Drain:
		first := sortedPartitions(state.partitions)[0]
		r.drainAndRestore(state.partitions[first].replicas[0])
	case RollingRestart:
		for _, id := range slices.Backward(r.brokers) {
			r.stop(id)
			r.writeAll(r.settle())
			r.start(id)
			r.waitForWork()
		}
	}
}

// requestTopic writes the znodes of a new topic with one to four partitions.
// Kafka: AdminZkClient.createTopicWithAssignment.
func (r *workRound) requestTopic() {
	name := topicName(r.topicsCreated)
	r.topicsCreated++

	assignment := znode.TopicAssignment{ID: model.Uuid{1, byte(r.topicsCreated)}}
	for partition := range int32(1 + r.gen.IntN(4)) {
		assignment.Partitions = append(assignment.Partitions, znode.PartitionAssignment{
			Partition:         partition,
			ReplicaAssignment: model.ReplicaAssignment{Replicas: r.gen.someBrokers(2).ids()},
		})
	}

	r.setZnode(znode.TopicConfigPath(name), znode.EncodeConfig(map[string]string{"min.insync.replicas": "1"}))
	r.setZnode(znode.TopicPath(name), znode.EncodeTopic(assignment))
}

// requestReassignment asks the controller to move every partition to random brokers.
func (r *workRound) requestReassignment(state zkState) {
	var moves []znode.PartitionReassignment
	for _, tp := range sortedPartitions(state.partitions) {
		target := r.gen.someBrokers(pick(r.gen.Rand, 2, 2, 3))
		moves = append(moves, znode.PartitionReassignment{TopicPartition: tp, Replicas: target.ids()})
	}
	r.setZnode(znode.ReassignPartitionsPath, znode.EncodeReassignPartitions(moves))
}

// drainAndRestore moves leadership off a broker, and then restores the original replica order.
func (r *workRound) drainAndRestore(id int32) {
	savedOrder := filepath.Join(r.t.TempDir(), "order.json")
	commands := [][]string{
		{"kstate", "elect", "drain", "--broker", fmt.Sprint(id), "--save", savedOrder, "--zookeeper", r.zkConnect},
		{"kstate", "elect", "restore", savedOrder, "--zookeeper", r.zkConnect},
	}
	for _, argv := range commands {
		r.runCommand(step{Action: stepRun, Argv: argv})
	}
}

// waitForWork waits until no request is pending and the cluster is fully in sync.
func (r *workRound) waitForWork() {
	waitUntil(r.t, "the work has ended", func() bool {
		isPending := r.znodeExists(znode.ReassignPartitionsPath) || r.znodeExists(znode.PreferredReplicaElectionPath)
		return !isPending && r.isFullyInSync(r.readState())
	})
}
