//go:build real

package incidents_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/logoracle"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/wait"
	"kstate/model"
)

// kstate replay must be able to tell from the brokers' logs alone which deletions and reassignments
// are pending, and which partitions are offline. This test takes a real cluster through random outages
// and admin requests. Whenever the cluster has settled, it compares the log summary with ZooKeeper.

var logsSeed = flag.Uint64("logs-seed", 1, "the seed of TestRealLogSummaryMatchesZooKeeper")

func TestRealLogSummaryMatchesZooKeeper(t *testing.T) {
	for i, version := range []string{"2.4.1", "3.9.2"} {
		t.Run(version, func(t *testing.T) {
			h := &randomHistory{
				productionCluster: startProductionCluster(t, version),
				random:            rand.New(rand.NewPCG(*logsSeed, uint64(i))),
			}

			// Each broker stops twice. A third time within minutes would rightly be reported as a loop.
			for _, id := range slices.Concat(h.shuffledBrokers(), h.shuffledBrokers()) {
				h.playOutage(id)
			}

			seen := h.seen
			if min(seen.deletions, seen.reassignments, seen.offlinePartitions, seen.healthyClusters) == 0 {
				t.Errorf("seed %d covered %+v, want at least one of each", *logsSeed, seen)
			}
		})
	}
}

// A randomHistory applies random outages and admin requests to a cluster.
type randomHistory struct {
	*productionCluster
	random *rand.Rand

	topics        []string // created, and not yet marked for deletion
	topicsCreated int

	// seen counts the situations that checkLogs has covered.
	seen struct{ deletions, reassignments, offlinePartitions, healthyClusters int }
}

// playOutage makes admin requests while a broker goes down, while it is down, and while it returns.
func (h *randomHistory) playOutage(id int32) {
	for len(h.topics) < 3 {
		h.createTopic()
	}

	how := "stop"
	if h.random.IntN(3) == 0 {
		h.TermBroker(id)
	} else {
		how = "kill"
		h.KillBroker(id)
	}
	firstAction := h.reassignTopic() // Kafka accepts a killed broker as a target until its session expires
	h.waitForDeregistration(id)
	h.checkLogs(fmt.Sprintf("%s broker %d, %s", how, id, firstAction))

	// Make the requests in random order, but save one for the broker's return.
	requests := []func() string{h.reassignTopic, h.deleteTopic, h.electLeaders, h.changeController}
	order := h.random.Perm(len(requests))
	savedRequest := requests[order[0]]
	for _, i := range order[1:] {
		action := requests[i]()
		h.checkLogs(action)
	}

	h.StartBroker(id)
	h.WaitBrokers(1, 2, 3)
	lastAction := savedRequest()
	h.waitForRecovery()
	h.checkLogs(fmt.Sprintf("start broker %d, %s", id, lastAction))
}

// checkLogs waits until the cluster has settled after an action, and checks that the summary of the
// brokers' logs agrees with ZooKeeper.
func (h *randomHistory) checkLogs(action string) {
	snap, at := h.waitUntilSettled()
	want := logoracle.Moment{
		After:     action,
		Stamp:     at.Format(logoracle.StampLayout),
		Deletions: snap.DeleteTopics,
		Clean:     len(snap.Brokers) == 3 && h.auditPasses(),
	}
	want.Moves, want.Offline = reassigningAndOffline(&snap)

	h.seen.deletions += len(want.Deletions)
	h.seen.reassignments += len(want.Moves)
	h.seen.offlinePartitions += len(want.Offline)
	if want.Clean {
		h.seen.healthyClusters++
	}

	// The recordings in internal/logs/triage/testdata/history-* are made from this line.
	line, _ := json.Marshal(want)
	h.t.Logf("moment %s", line)

	logs := map[int32]string{}
	for _, id := range h.IDs() {
		data, err := os.ReadFile(h.LogPath(id))
		if err != nil {
			h.t.Fatal(err)
		}
		logs[id] = string(data)
	}
	want.Check(h.t, rand.New(rand.NewPCG(h.random.Uint64(), 0)), logs)
}

func (h *randomHistory) auditPasses() bool {
	return clitest.Kstate(h.t, "audit", "--zookeeper", h.Connect()).Code == clitest.ExitOK
}

// waitUntilSettled waits until there is a controller and ZooKeeper has stopped changing. It returns
// the settled state, and a time at which that state had held for several seconds.
func (h *randomHistory) waitUntilSettled() (settled realkafka.Step, at time.Time) {
	const quietPeriod = 4 * time.Second
	wait.For(h.t, "the cluster to settle", func() bool {
		time.Sleep(300 * time.Millisecond)
		readAt := time.Now()
		current, err := realkafka.Snapshot(h.Conn, h.Chroot)
		current.Tree = nil // compare only the decoded state, not the raw znodes

		if err != nil || current.Controller == nil || !reflect.DeepEqual(settled, current) {
			settled = current
			at = time.Now().Add(quietPeriod)
		}
		return readAt.After(at)
	})
	return settled, at
}

// reassigningAndOffline returns the partitions that are being reassigned, and those that lack a leader
// although their topic isn't being deleted.
func reassigningAndOffline(snap *realkafka.Step) (reassigning, offline []string) {
	for _, name := range slices.Sorted(maps.Keys(snap.Topics)) {
		topic := snap.Topics[name]
		for _, number := range slices.Sorted(maps.Keys(topic.Partitions)) {
			partition := name + "-" + number
			if len(topic.Adding[number]) > 0 || len(topic.Removing[number]) > 0 {
				reassigning = append(reassigning, partition)
			}
			if snap.Partitions[partition].Leader == model.NoLeader && !slices.Contains(snap.DeleteTopics, name) {
				offline = append(offline, partition)
			}
		}
	}
	return reassigning, offline
}

func (h *randomHistory) shuffledBrokers() []int32 {
	var ids []int32
	for _, index := range h.random.Perm(3) {
		ids = append(ids, int32(index+1))
	}
	return ids
}

// randomAssignment returns the replica lists of two partitions, with a replication factor of 1 or 2.
func (h *randomHistory) randomAssignment() [][]int32 {
	factor := 1 + h.random.IntN(2)
	return [][]int32{h.shuffledBrokers()[:factor], h.shuffledBrokers()[:factor]}
}

func (h *randomHistory) createTopic() {
	h.topicsCreated++
	topic := fmt.Sprint("t", h.topicsCreated)
	h.CreateTopic(topic, h.randomAssignment(), nil)
	h.topics = append(h.topics, topic)
}

// The following methods each make one admin request, and return its description. It doesn't matter if
// Kafka rejects the request, because checkLogs reads the outcome from ZooKeeper.

func (h *randomHistory) reassignTopic() string {
	topic := kmsg.AlterPartitionAssignmentsRequestTopic{Topic: h.topics[h.random.IntN(len(h.topics))]}
	targets := h.randomAssignment()
	for n, replicas := range targets {
		partition := kmsg.AlterPartitionAssignmentsRequestTopicPartition{Partition: int32(n), Replicas: replicas}
		topic.Partitions = append(topic.Partitions, partition)
	}

	request := kmsg.NewPtrAlterPartitionAssignmentsRequest()
	request.Topics = append(request.Topics, topic)
	_, _ = request.RequestWith(clitest.TimeoutContext(h.t), h.Client())
	return fmt.Sprint("move ", topic.Topic, " to ", targets)
}

func (h *randomHistory) deleteTopic() string {
	i := h.random.IntN(len(h.topics))
	topic := h.topics[i]
	h.topics = slices.Delete(h.topics, i, i+1)
	h.Put("/admin/delete_topics/"+topic, "")
	return "delete " + topic
}

func (h *randomHistory) electLeaders() string {
	electionTypes := []string{0: "preferred", 1: "unclean"}
	request := kmsg.NewPtrElectLeadersRequest()
	request.ElectionType = int8(h.random.IntN(len(electionTypes)))
	request.TimeoutMillis = 2000
	_, _ = request.RequestWith(clitest.TimeoutContext(h.t), h.Client())
	return electionTypes[request.ElectionType] + " election"
}

func (h *randomHistory) changeController() string {
	if err := h.Conn.Delete(h.Chroot+"/controller", -1); err != nil {
		h.t.Fatal(err)
	}
	return "new controller"
}
