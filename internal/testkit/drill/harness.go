package drill

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/model"
	"kstate/model/znode"
)

// A harness operates one cluster and remembers what it has done to it. The oracles compare kstate's
// output with this record. The operations are in the harness_*.go files.
type harness struct {
	t         testing.TB
	site      Site
	cluster   cluster
	zk        zkClient
	zkConnect string          // the ZooKeeper connection string, including any chroot
	brokers   []int32         // all brokers, whether running or not
	diary     strings.Builder // the round's log

	// Faults that are currently in effect.
	paused         set[int32]       // brokers whose process is suspended
	unreachable    set[int32]       // brokers that run, but accept no connection
	reachedInEpoch int32            // the controller epoch in which they became unreachable
	diskless       set[int32]       // brokers that lost their data and haven't been started since
	failedDir      map[int32]string // the failed log directory of each broker that has one
	lostDir        set[int32]       // brokers whose failed directory has also lost its data
	cuts           set[link]
	installed      map[int32]software // empty unless the round upgrades a broker

	// The lab's controller is no broker, so one of them may stand in for it. See harness_controller.go.
	standIn         int32
	controllerHangs bool // the lab's controller is suspended along with standIn

	// The history of the round.
	acked                 set[record]               // records that a leader has acknowledged
	disturbed             set[int32]                // brokers that had a fault, a restart or a throttle
	everWiped             set[int32]                // brokers that lost their data at some time
	mayHaveLostData       set[model.TopicPartition] // those that lost a log, or may have had an unclean election
	withdrawnDeletions    map[string]int32          // by topic, the controller epoch of the withdrawal
	lastRequestedDeletion string
	topicRemovedByHand    bool // whether a topic's znodes were deleted directly in ZooKeeper
}

// newHarness starts a cluster with the given brokers.
func newHarness(t testing.TB, site Site, brokers []int32) *harness {
	c := site.start(t, brokers, site.initial)
	conn, address, chroot := c.zooKeeper()
	return &harness{
		t:         t,
		site:      site,
		cluster:   c,
		zk:        zkClient{conn: conn, chroot: chroot},
		zkConnect: address + chroot,
		brokers:   brokers,

		standIn: noBroker,

		paused:      set[int32]{},
		unreachable: set[int32]{},
		diskless:    set[int32]{},
		failedDir:   map[int32]string{},
		lostDir:     set[int32]{},
		cuts:        set[link]{},
		installed:   map[int32]software{},

		acked:              set[record]{},
		disturbed:          set[int32]{},
		everWiped:          set[int32]{},
		mayHaveLostData:    set[model.TopicPartition]{},
		withdrawnDeletions: map[string]int32{},
	}
}

// logf adds a line to the diary.
func (h *harness) logf(format string, args ...any) {
	fmt.Fprintln(&h.diary, time.Now().Format(time.TimeOnly), fmt.Sprintf(format, args...))
}

// readState reads the cluster's current state from ZooKeeper.
func (h *harness) readState() zkState {
	state, err := h.zk.read()
	must(h.t, err)
	return state
}

func (h *harness) setZnode(path string, data []byte) { must(h.t, h.zk.write(path, data)) }

func (h *harness) znodeExists(path string) bool {
	found, _, err := h.zk.conn.Exists(h.zk.chroot + path)
	must(h.t, err)
	return found
}

// isBroker reports whether id belongs to a broker. The lab's controller has an ID but isn't a broker.
func (h *harness) isBroker(id int32) bool { return slices.Contains(h.brokers, id) }

func (h *harness) isRegistered(id int32) bool { return h.znodeExists(znode.BrokerIDPath(id)) }

// isResponsive reports whether a broker is running, reachable and not suspended. The lab's
// controller counts as responsive unless its stand-in isn't.
func (h *harness) isResponsive(id int32) bool {
	if !h.isBroker(id) {
		return id != noBroker && (h.standIn == noBroker || h.isResponsive(h.standIn))
	}
	return h.cluster.isRunning(id) && !h.paused[id] && !h.unreachable[id]
}

// settle waits until the state in ZooKeeper stops changing, and returns it. It measures time by
// counting polls, so that it waits longer on a slow machine.
func (h *harness) settle() zkState {
	var last zkState
	var unchangedFor, idleFor time.Duration // idle means unchanged and not busy
	waitUntil(h.t, "the cluster has settled", func() bool {
		h.followStandIn()
		state := h.readState()
		if state.equal(last) {
			unchangedFor += pollInterval
			idleFor += pollInterval
		} else {
			last = state
			unchangedFor = 0
			idleFor = 0
		}
		if h.cluster.isBusy(h, state) {
			idleFor = 0
		}
		return idleFor >= h.site.settleTime || unchangedFor >= h.site.busySettleTime
	})
	return last
}

// queryBrokers returns the metadata of each registered broker that is responsive.
func (h *harness) queryBrokers(state zkState) []brokerMetadata {
	var responses []brokerMetadata
	for _, id := range state.live {
		if h.isResponsive(id) {
			metadata, err := fetchMetadata(h.cluster.address(id))
			must(h.t, err)
			responses = append(responses, metadata)
		}
	}
	return responses
}

// brokersAgree reports whether there is a controller, and every registered broker responds with
// metadata that matches ZooKeeper.
func (h *harness) brokersAgree(state zkState) bool {
	responses := h.queryBrokers(state)
	for _, metadata := range responses {
		if !h.metadataMatches(metadata, state) {
			return false
		}
	}
	return len(responses) == len(state.live) && state.controller != noBroker
}

// metadataMatches reports whether a broker and ZooKeeper agree on the controller, the live brokers,
// and the leader and ISR of each partition that has a live leader.
func (h *harness) metadataMatches(metadata brokerMetadata, state zkState) bool {
	if metadata.controller != state.controller {
		return false
	}
	for _, id := range h.brokers {
		listed := metadata.addresses[id] != ""
		if listed != state.isLive(id) {
			return false
		}
	}
	for tp, want := range state.partitions {
		got := metadata.partitions[tp]
		same := got.leader == want.leader && slices.Equal(got.isr, want.isr)
		if state.isLive(want.leader) && !same {
			return false
		}
	}
	return true
}

// isFullyInSync reports whether all brokers are registered and have current metadata, every
// partition has a leader and a full ISR, and no deletion is pending.
func (h *harness) isFullyInSync(state zkState) bool {
	for _, p := range state.partitions {
		if p.leader == noBroker || !slices.Equal(sorted(p.replicas), p.isr) {
			return false
		}
	}
	return slices.Equal(state.live, h.brokers) && len(state.deleting) == 0 && h.brokersAgree(state)
}
