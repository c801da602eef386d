package drill

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/model"
)

// harness is a cluster, and what has been done to it.
type harness struct {
	t         testing.TB
	site      Site
	cluster   cluster
	zk        zkClient
	zkConnect string // the connection string
	brokers   []int32
	diary     strings.Builder

	disturbed set[int32] // by a fault, a restart or a throttle
	paused    set[int32]
	diskless  set[int32] // down, and its data is gone
	everWiped set[int32] // has lost its data at some time
	failedDir map[int32]string
	lostDir   set[int32] // the data of its failed directory is gone
	cuts      set[link]

	acked           set[record]
	mayHaveLostData set[model.TopicPartition] // has lost a log, or may have had an unclean election

	withdrawnDeletions map[string]int32 // the controller epoch in which a topic's deletion request was removed or cancelled
	topicRemovedByHand bool             // the znodes of a topic were
}

func newHarness(t testing.TB, site Site, ids []int32) *harness {
	c := site.start(t, ids)
	conn, address, chroot := c.zooKeeper()
	return &harness{t: t, site: site, cluster: c, zk: zkClient{conn, chroot}, zkConnect: address + chroot, brokers: ids,
		disturbed: set[int32]{}, paused: set[int32]{}, diskless: set[int32]{}, everWiped: set[int32]{}, failedDir: map[int32]string{},
		lostDir: set[int32]{}, cuts: set[link]{}, acked: set[record]{}, mayHaveLostData: set[model.TopicPartition]{},
		withdrawnDeletions: map[string]int32{}}
}

func (w *harness) logf(format string, args ...any) {
	fmt.Fprintln(&w.diary, time.Now().Format(time.TimeOnly), fmt.Sprintf(format, args...))
}

func (w *harness) readState() zkState {
	t, err := w.zk.read()
	must(w.t, err)
	return t
}

func (w *harness) setZnode(path string, data []byte) { must(w.t, w.zk.write(path, data)) }

func (w *harness) isBroker(id int32) bool { return slices.Contains(w.brokers, id) }

// isResponsive tells whether a broker's process works. That of the lab's controller always does.
func (w *harness) isResponsive(id int32) bool {
	if !w.isBroker(id) {
		return id != noBroker
	}
	return w.cluster.isRunning(id) && !w.paused[id]
}

func (w *harness) isRegistered(id int32) bool { return w.znodeExists(model.BrokerIDPath(id)) }

func (w *harness) znodeExists(path string) bool {
	found, _, err := w.zk.conn.Exists(w.zk.chroot + path)
	must(w.t, err)
	return found
}

// settle waits until the cluster has stopped changing. It counts polls, which a busy machine stretches.
func (w *harness) settle() (last zkState) {
	var unchanged, idle time.Duration
	waitUntil(w.t, "the cluster has settled", func() bool {
		now := w.readState()
		unchanged += pollInterval
		idle += pollInterval
		if !now.equal(last) {
			last, unchanged, idle = now, 0, 0
		}
		if w.cluster.isBusy(w, now) {
			idle = 0
		}
		return idle >= w.site.settleTime || unchanged >= w.site.busySettleTime
	})
	return last
}

// queryBrokers are those of the registered brokers that answer.
func (w *harness) queryBrokers(t zkState) (queryBrokers []brokerMetadata) {
	for _, id := range t.live {
		if w.isResponsive(id) {
			v, err := fetchMetadata(w.cluster.address(id))
			must(w.t, err)
			queryBrokers = append(queryBrokers, v)
		}
	}
	return queryBrokers
}

// brokersAgree tells whether all registered brokers answer, and say what ZooKeeper does.
func (w *harness) brokersAgree(t zkState) bool {
	views := w.queryBrokers(t)
	for _, v := range views {
		for tp, p := range t.partitions {
			if told := v.partitions[tp]; slices.Contains(t.live, p.leader) && (told.leader != p.leader || !slices.Equal(told.isr, p.isr)) {
				return false
			}
		}
		if v.controller != t.controller || slices.ContainsFunc(w.brokers, func(id int32) bool { return slices.Contains(t.live, id) != (v.addresses[id] != "") }) {
			return false
		}
	}
	return len(views) == len(t.live) && t.controller != noBroker
}

// isFullyInSync tells whether all brokers are there, all replicas are in sync, and nothing is under way.
func (w *harness) isFullyInSync(t zkState) bool {
	for _, p := range t.partitions {
		if p.leader == noBroker || !slices.Equal(sorted(p.replicas), p.isr) {
			return false
		}
	}
	return slices.Equal(t.live, w.brokers) && len(t.deleting) == 0 && w.brokersAgree(t)
}
