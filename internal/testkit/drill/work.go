package drill

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"kstate/model"
)

// Job is a kind of routine work.
type Job string

// The jobs.
const (
	Creation       Job = "creation"
	Deletion       Job = "deletion"
	Reassignment   Job = "reassignment"
	Election       Job = "election"
	Drain          Job = "drain"
	RollingRestart Job = "rolling restart"
)

// Requests are the jobs that are one write to ZooKeeper. A drain consists of the last two.
var Requests = []Job{Creation, Deletion, Reassignment, Election}

// Work is a round in which nothing is broken, and kstate is asked in the middle of routine work.
type Work struct {
	Seed uint64
	Jobs []Job
	Held []Job // of the Requests; the controller is held still during each
	// LeaderDies begins the round with the death of a leader while the controller is held still.
	LeaderDies bool

	// Impatient is a kstate for which work is stuck after StuckAfter.
	Impatient  Kstate
	StuckAfter time.Duration
}

type workRound struct {
	*round
	Work
	gen     generator
	created int // topics so far
}

// PlayWork plays a round of work on a new cluster.
func PlayWork(t testing.TB, site Site, kstate Kstate, work Work) Result {
	const brokers, topics = 3, 4
	r := &workRound{Work: work, gen: generator{Rand: rand.New(rand.NewPCG(work.Seed, 1)), brokers: brokers}, created: topics}
	r.round = &round{harness: newHarness(t, site, allLetters[:brokers].ids()), kstate: kstate, violations: map[Oracle]string{}}
	r.ledger = newLedger()
	defer func() {
		if t.Failed() {
			t.Logf("seed %d\n%s", work.Seed, &r.diary)
		}
	}()
	for range topics {
		replicas := pick(r.gen.Rand, 2, 3)
		if work.LeaderDies { // so that only the controller speaks against stopping a second broker
			replicas = brokers
		}
		r.gen.addTopic(replicas, 1)
	}
	r.createTopics(r.gen.plan.topics)
	if work.LeaderDies {
		r.killLeaderWhileHeld()
	}
	for _, i := range r.gen.Perm(len(work.Jobs)) {
		r.auditDuring(work.Jobs[i])
	}
	for _, job := range work.Held {
		r.holdDuring(job)
	}
	return Result{Wrong: r.violations, Diary: r.diary.String()}
}

// begin does a job, or makes its request.
func (r *workRound) begin(job Job) {
	t := r.readState()
	switch job {
	case Creation:
		r.requestTopic()
	case Deletion:
		r.setZnode(model.DeleteTopicPath(pick(r.gen.Rand, t.topics...)), nil)
	case Reassignment:
		var moves []model.PartitionReassignment
		for _, tp := range sortedPartitions(t.partitions) {
			moves = append(moves, model.PartitionReassignment{TopicPartition: tp, Replicas: r.gen.someBrokers(pick(r.gen.Rand, 2, 2, 3)).ids()})
		}
		r.setZnode(model.ReassignPartitionsPath, model.EncodeReassignPartitions(moves))
	case Election:
		r.electPreferred()
	case Drain:
		saved := filepath.Join(r.t.TempDir(), "order.json")
		broker := fmt.Sprint(t.partitions[sortedPartitions(t.partitions)[0]].replicas[0])
		for _, words := range [][]string{{"drain", "--broker", broker, "--save", saved}, {"restore", saved}} {
			r.runCommand(step{Action: stepRun, Argv: slices.Concat([]string{"kstate", "elect"}, words, []string{"--zookeeper", r.zkConnect})})
		}
	case RollingRestart:
		for _, id := range slices.Backward(r.brokers) {
			r.stop(id)
			r.writeAll(r.settle())
			r.start(id)
			r.waitForWork()
		}
	}
}

// requestTopic does not wait for the controller. Kafka: AdminZkClient.createTopicWithAssignment.
func (r *workRound) requestTopic() {
	name := topicName(r.created)
	r.created++
	a := model.TopicAssignment{ID: model.Uuid{1, byte(r.created)}}
	for n := range int32(1 + r.gen.IntN(4)) {
		p := model.PartitionAssignment{Partition: n}
		p.Replicas = r.gen.someBrokers(2).ids()
		a.Partitions = append(a.Partitions, p)
	}
	r.setZnode(model.TopicConfigPath(name), model.EncodeConfig(map[string]string{"min.insync.replicas": "1"}))
	r.setZnode(model.TopicPath(name), model.EncodeTopic(a))
}

func (r *workRound) waitForWork() {
	waitUntil(r.t, "the work has ended", func() bool {
		return !r.znodeExists(model.ReassignPartitionsPath) && !r.znodeExists(model.PreferredReplicaElectionPath) && r.isFullyInSync(r.readState())
	})
}
