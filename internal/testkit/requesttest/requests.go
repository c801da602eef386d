package requesttest

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/go-zookeeper/zk"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/wait"
	"kstate/model"
)

// A recording holds the requests that Kafka's own controller sent to three stub brokers, 101 to 103,
// during a fixed script. This file repeats the script with kstate as the controller, and compares the
// requests and the state znodes after each step.

// RecordedRequests lists the releases that have a recording, with their inter-broker protocols.
var RecordedRequests = []struct {
	Release  string
	Protocol model.InterBrokerProtocol
}{
	{"3.9.2", model.IBP_3_9_IV0},
	{"2.8.2", model.IBP_2_8_IV1},
}

// A recordedStep holds the requests since the previous step, and the state znodes at its end.
type recordedStep struct {
	Name       string                         `json:"step"`
	Entries    []requestEntry                 `json:"entries"`
	Partitions map[string]realkafka.Partition `json:"partitions"`
}

// A replay is one run of the script.
type replay struct {
	*StubCluster
	recording []recordedStep
	stepsDone int
}

// CheckRequestsMatchKafka checks that kstate, as the controller, sends the same requests as the given release.
func CheckRequestsMatchKafka(t *testing.T, zooKeeper, release string, protocol model.InterBrokerProtocol) {
	const chroot = "/kafka"
	var recording []recordedStep
	data := clitest.MustReadFile(t, clitest.Testdata+"kafka-"+release+"-requests.json")
	if err := json.Unmarshal(data, &recording); err != nil {
		t.Fatal(err)
	}

	cluster := &StubCluster{
		T:        t,
		ZKAddr:   zooKeeper,
		Chroot:   chroot,
		Conn:     realkafka.Dial(t, zooKeeper),
		Sessions: map[int32]*zk.Conn{},
	}
	cluster.Brokers = StartStubBrokers(t, cluster.RecordRequest, 101, 102, 103)
	controller := clitest.StartControl(t, "--zookeeper", zooKeeper+chroot, "--listener", "127.0.0.1:0",
		"--id", "1", "--inter-broker-protocol", protocol.Release())
	controller.AwaitStderr(`is the controller, epoch 1`)

	r := &replay{StubCluster: cluster, recording: recording}
	r.runScript()
	if r.stepsDone != len(recording) {
		t.Errorf("the script has %d steps, want the recording's %d", r.stepsDone, len(recording))
	}

	controller.Cancel()
	if code := controller.Wait(); code != clitest.ExitOK {
		t.Errorf("exit code = %d, want %d", code, clitest.ExitOK)
	}
}

func (r *replay) runScript() {
	const topicIDOfT, topicIDOfU = 1, 2
	request := func(path, data string) { r.Create(path, data, zk.FlagPersistent) }

	for _, id := range r.Brokers.IDs {
		r.RegisterBroker(id)
	}
	r.checkStep("brokers up")
	r.createTopic("t", topicIDOfT, []int32{101, 102, 103}, []int32{102, 103, 101})
	r.checkStep("topic t created")

	// Restart a broker, and give it its leadership back.
	r.DeregisterBroker(102)
	r.checkStep("102 down")
	r.RegisterBroker(102)
	r.checkStep("102 up")
	r.restoreISRs("t", []int32{101, 102, 103}, []int32{102, 103, 101})
	r.checkStep("102 back in the ISR")
	request("/admin/preferred_replica_election",
		`{"version":1,"partitions":[{"topic":"t","partition":0},{"topic":"t","partition":1}]}`)
	r.checkStep("preferred election")

	// Remove a replica.
	request("/admin/reassign_partitions", `{"version":1,"partitions":[{"topic":"t","partition":0,"replicas":[103,101]}]}`)
	r.checkStep("t-0 reassigned to 103,101")

	// Restart the only replica of a partition.
	r.createTopic("u", topicIDOfU, []int32{102}, []int32{103, 101})
	r.checkStep("topic u created")
	r.DeregisterBroker(102)
	r.checkStep("102 down, u-0 leaderless")
	r.RegisterBroker(102)
	r.checkStep("102 up, u-0 back")

	// Delete a topic while one of its replicas is down.
	r.DeregisterBroker(103)
	r.checkStep("103 down")
	request("/admin/delete_topics/t", "")
	r.checkStep("t deleted while 103 is down")
	r.RegisterBroker(103)
	r.checkStep("103 up, t goes")

	// Add a partition, and delete the topic during a reassignment of that partition.
	r.Set("/brokers/topics/u", TopicZnode(topicIDOfU, []int32{102}, []int32{103, 101}, []int32{101, 103}))
	r.checkStep("u grows")
	request("/admin/reassign_partitions", `{"version":1,"partitions":[{"topic":"u","partition":2,"replicas":[101,102]}]}`)
	r.checkStep("u-2 to 101,102: the new replica never joins the ISR")
	request("/admin/delete_topics/u", "")
	r.checkStep("u deleted while being reassigned")
}

// checkStep compares the requests since the previous step, and the state znodes, with the next step of
// the recording, which must have the given name.
func (r *replay) checkStep(name string) {
	r.T.Helper()
	if r.stepsDone >= len(r.recording) || r.recording[r.stepsDone].Name != name {
		r.T.Fatalf("step %d of the recording is not %q", r.stepsDone, name)
	}
	step := r.recording[r.stepsDone]
	r.stepsDone++
	wantRequests := formatEntries(step.Entries)
	wantStates := FormatStates(step.Partitions)

	// Wait for everything that is expected, and then for any extra requests. If the first wait times
	// out, the checks below report why.
	wait.Within(wait.Timeout, func() bool {
		missing := Difference(wantRequests, r.RequestLines())
		return len(missing) == 0 && slices.Equal(r.readStates(), wantStates)
	})
	r.awaitBarrier()

	gotRequests := r.RequestLines()
	for _, line := range Difference(wantRequests, gotRequests) {
		r.T.Errorf("%s: only Kafka sends\n%s", name, line)
	}
	for _, line := range Difference(gotRequests, wantRequests) {
		r.T.Errorf("%s: only kstate sends\n%s", name, line)
	}
	if got := r.readStates(); !slices.Equal(got, wantStates) {
		r.T.Errorf("%s: state znodes:\n got %q\nwant %q", name, got, wantStates)
	}

	r.Mu.Lock()
	r.Seen = nil
	r.Mu.Unlock()
}

// barrierPrefix starts the names of the topics that awaitBarrier creates. Comparisons ignore them.
const barrierPrefix = "barrier-"

// awaitBarrier creates a topic, and waits until each live broker has received its metadata. Requests
// arrive in order, so by then the brokers have also received all earlier ones.
func (r *replay) awaitBarrier() {
	r.T.Helper()
	const leader = 101
	topic := fmt.Sprintf("%s%d", barrierPrefix, r.stepsDone)
	unusedTopicID := byte(100 + r.stepsDone)
	r.createTopic(topic, unusedTopicID, []int32{leader})

	wait.For(r.T, "each broker has the metadata of "+topic, func() bool {
		r.Mu.Lock()
		defer r.Mu.Unlock()
		updated := map[int32]bool{}
		for _, entry := range r.Seen {
			if entry.Request == "UpdateMetadata" && entry.TP == topic+"-0" && entry.Leader == leader {
				updated[entry.Broker] = true
			}
		}
		return len(updated) == len(r.Sessions)
	})
}

// readStates returns the state znodes as text, except those of barrier topics.
func (r *replay) readStates() []string {
	r.T.Helper()
	snapshot, err := realkafka.Snapshot(r.Conn, r.Chroot)
	if err != nil {
		r.T.Fatal(err)
	}
	maps.DeleteFunc(snapshot.Partitions, func(tp string, _ realkafka.Partition) bool {
		return strings.HasPrefix(tp, barrierPrefix)
	})
	return FormatStates(snapshot.Partitions)
}
