package analysis_test

import (
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/debug/analysis"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/znode"
)

var (
	topicT    = model.Subject{Kind: model.TopicSubject, Topic: "t"}
	brokerOne = model.Subject{Kind: model.BrokerSubject, Broker: 1}
)

// A workerFixture is a Worker, together with the cluster that it analyses. The cluster has the brokers 1 and
// 2, and the partition t-0 with the replicas 1 and 2. Broker 1 is the controller, and broker 2 leads t-0.
//
// It must be used within a synctest bubble. For example:
//
//	w := newWorkerFixture(t, frame.ObserveMode)
//	w.killBroker2()
//	answers := w.analyze(analysis.Subjects{Explain: topicT})
type workerFixture struct {
	*analysis.Worker
	mode          frame.Mode
	snapshotCount atomic.Int32 // how many snapshots the worker has requested

	mu           sync.Mutex
	tree         znodes.Tree
	cluster      *state.Cluster
	snapshotErr  error         // the Err field of each snapshot
	snapshotGate chan struct{} // if not nil, taking a snapshot blocks until it is closed
}

func newWorkerFixture(t *testing.T, mode frame.Mode) *workerFixture {
	w := newFixtureWithoutWorker(mode)
	w.Worker = analysis.Start(t.Context(), w.snapshot)
	return w
}

func newFixtureWithoutWorker(mode frame.Mode) *workerFixture {
	w := &workerFixture{mode: mode, tree: znodes.New(), cluster: state.NewCluster(state.DefaultConfig())}
	w.startBroker("1")
	w.startBroker("2")
	w.setZnode("/controller", `{"version":1,"brokerid":1,"timestamp":"1"}`)
	w.setZnode("/controller_epoch", "1")
	w.setZnode("/brokers/topics/t", `{"version":1,"partitions":{"0":[1,2]}}`)
	w.setZnode(statePath, `{"controller_epoch":1,"leader":2,"version":1,"leader_epoch":0,"isr":[1,2]}`)
	return w
}

const statePath = "/brokers/topics/t/partitions/0/state"

// snapshot is how the worker reads the cluster.
func (w *workerFixture) snapshot(*frame.Frame) analysis.Snapshot {
	w.snapshotCount.Add(1)
	controller := engine.DefaultConfig(1)
	controller.AutoRebalance = false

	w.mu.Lock()
	snap := analysis.Snapshot{
		Snapshot:   *state.SnapshotOf(w.tree.Fork(), nil),
		Err:        w.snapshotErr,
		Controller: controller,
	}
	gate := w.snapshotGate
	w.mu.Unlock()

	if gate != nil {
		<-gate
	}
	return snap
}

// blockSnapshots makes the snapshots that begin from now on wait until release is called.
func (w *workerFixture) blockSnapshots() (release func()) {
	gate := make(chan struct{})
	w.mu.Lock()
	defer w.mu.Unlock()
	w.snapshotGate = gate
	return func() { close(gate) }
}

func (w *workerFixture) failSnapshots(err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.snapshotErr = err
}

func (w *workerFixture) applyZnode(node model.Znode) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.tree.Apply(&node)
	w.cluster.Apply(node)
}

func (w *workerFixture) setZnode(path, data string) {
	node := model.Znode{Path: path, Data: []byte(data), Stat: model.Stat{Czxid: 1}}
	if path == znode.ControllerPath || strings.HasPrefix(path, znode.BrokerIDsPath) {
		node.Stat.EphemeralOwner = 7 // any session
	}
	w.applyZnode(node)
}

func (w *workerFixture) startBroker(id string) {
	w.setZnode("/brokers/ids/"+id, `{"version":4,"jmx_port":-1,"endpoints":["PLAINTEXT://b`+id+`:9092"],`+
		`"listener_security_protocol_map":{"PLAINTEXT":"PLAINTEXT"}}`)
}

func (w *workerFixture) killBroker2() {
	w.applyZnode(model.Znode{Path: "/brokers/ids/2", Missing: true})
}

func (w *workerFixture) requestDeletionOfT() { w.setZnode("/admin/delete_topics/t", "") }

// presentFrame returns a frame of the cluster as it is now.
func (w *workerFixture) presentFrame() *frame.Frame {
	controller := w.cluster.Controller()
	controller.Self = !w.mode.Observes()
	return &frame.Frame{Mode: w.mode, View: w.cluster.Freeze(), Controller: controller}
}

// pastFrame returns the same cluster, but labelled as the moment before the given record of the history.
func (w *workerFixture) pastFrame(record int) *frame.Frame {
	f := w.presentFrame()
	f.Past = &frame.Past{Record: record}
	return f
}

// analyze submits the present, and waits for the answers.
func (w *workerFixture) analyze(subjects analysis.Subjects) analysis.Answers {
	w.Submit(w.presentFrame(), subjects)
	return w.waitForAnswers()
}

// waitForAnswers lets the worker do all that it can, and returns its answers.
func (w *workerFixture) waitForAnswers() analysis.Answers {
	time.Sleep(time.Minute)
	answers, _ := w.Answers()
	return answers
}

func checkEqual[T comparable](t *testing.T, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s: got %+v, want %+v", what, got, want)
	}
}
