//go:build real

package incidents_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"time"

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
// Each request (see logs_requests_test.go) returns its description.
func (h *randomHistory) playOutage(id int32) {
	for len(h.topics) < 3 {
		h.createTopic()
	}

	outage := h.stopOrKill(id)
	firstRequest := h.reassignTopic() // Kafka accepts a killed broker as a target until its session expires
	h.waitForDeregistration(id)
	h.checkLogs(outage + ", " + firstRequest)

	// Make the requests in random order, but save one for the broker's return.
	requests := []func() string{h.reassignTopic, h.deleteTopic, h.electLeaders, h.changeController}
	h.random.Shuffle(len(requests), func(i, j int) { requests[i], requests[j] = requests[j], requests[i] })
	requestOnReturn, requestsWhileDown := requests[0], requests[1:]
	for _, request := range requestsWhileDown {
		description := request()
		h.checkLogs(description)
	}

	h.StartBroker(id)
	h.WaitBrokers(1, 2, 3)
	lastRequest := requestOnReturn()
	h.waitForRecovery()
	h.checkLogs(fmt.Sprintf("start broker %d, %s", id, lastRequest))
}

// stopOrKill shuts a broker down one time in three, and kills it otherwise. It returns a description.
func (h *randomHistory) stopOrKill(id int32) string {
	if h.random.IntN(3) == 0 {
		h.TermBroker(id)
		return fmt.Sprint("stop broker ", id)
	}
	h.KillBroker(id)
	return fmt.Sprint("kill broker ", id)
}

// checkLogs waits until the cluster has settled after an action, and checks that kstate's summary of the
// brokers' logs agrees with ZooKeeper.
func (h *randomHistory) checkLogs(action string) {
	state, settledAt := h.waitUntilSettled()
	reassigning, offline := reassigningAndOffline(state)
	healthy := len(state.Brokers) == 3 && h.auditPasses()

	h.seen.deletions += len(state.DeleteTopics)
	h.seen.reassignments += len(reassigning)
	h.seen.offlinePartitions += len(offline)
	if healthy {
		h.seen.healthyClusters++
	}

	want := logoracle.Moment{
		After:     action,
		Stamp:     settledAt.Format(logoracle.StampLayout), // later log lines are ignored
		Deletions: state.DeleteTopics,
		Moves:     reassigning,
		Offline:   offline,
		Clean:     healthy, // if so, the summary must raise no alarm
	}

	// The recordings in internal/logs/triage/testdata/history-* are made from this line.
	line, _ := json.Marshal(want)
	h.t.Logf("moment %s", line)

	// Check splits each log into files at random points, as log4j's rolling would.
	rollingPoints := rand.New(rand.NewPCG(h.random.Uint64(), 0))
	want.Check(h.t, rollingPoints, h.readBrokerLogs())
}

func (h *randomHistory) readBrokerLogs() map[int32]string {
	logs := map[int32]string{}
	for _, id := range h.IDs() {
		logs[id] = string(clitest.MustReadFile(h.t, h.LogPath(id)))
	}
	return logs
}

// auditPasses asks only ZooKeeper, because the brokers need a login.
func (h *randomHistory) auditPasses() bool {
	return clitest.Kstate(h.t, "audit", "--zookeeper-only", "--zookeeper", h.Connect()).Code == clitest.ExitOK
}

// zooKeeperState holds the decoded znodes of a cluster: its brokers, topics, partitions and requests.
type zooKeeperState = realkafka.Step

// waitUntilSettled waits until there is a controller and ZooKeeper has stopped changing. It returns
// the settled state, and a time at which that state had held for several seconds.
func (h *randomHistory) waitUntilSettled() (zooKeeperState, time.Time) {
	const quietPeriod = 4 * time.Second
	var previous zooKeeperState
	stableSince := time.Now()
	deadline := time.Now().Add(wait.Timeout)
	for {
		time.Sleep(300 * time.Millisecond)
		readAt := time.Now()
		current, err := realkafka.Snapshot(h.Conn, h.Chroot)

		stable := err == nil && current.Controller != nil && reflect.DeepEqual(current, previous)
		if !stable {
			previous = current
			stableSince = time.Now()
		} else if readAt.Sub(stableSince) > quietPeriod {
			return current, stableSince.Add(quietPeriod)
		}

		if time.Now().After(deadline) {
			h.t.Fatalf("the cluster did not settle within %v", wait.Timeout)
		}
	}
}

// reassigningAndOffline returns the partitions that are being reassigned, and those that lack a leader
// although their topic isn't being deleted.
func reassigningAndOffline(state zooKeeperState) (reassigning, offline []string) {
	for _, name := range slices.Sorted(maps.Keys(state.Topics)) {
		topic := state.Topics[name]
		for _, number := range slices.Sorted(maps.Keys(topic.Partitions)) {
			partition := name + "-" + number
			if len(topic.Adding[number]) > 0 || len(topic.Removing[number]) > 0 {
				reassigning = append(reassigning, partition)
			}
			if state.Partitions[partition].Leader == model.NoLeader && !slices.Contains(state.DeleteTopics, name) {
				offline = append(offline, partition)
			}
		}
	}
	return reassigning, offline
}
