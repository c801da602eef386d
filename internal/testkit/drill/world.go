package drill

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/model"
)

// world is a cluster, and what has been done to it.
type world struct {
	t         testing.TB
	site      Site
	cluster   cluster
	znodes    znodes
	zooKeeper string // the connection string
	ids       []int32
	diary     strings.Builder

	hit       set[int32] // by a fault, a restart or a throttle
	paused    set[int32]
	diskless  set[int32] // down, and its data is gone
	emptied   set[int32] // has lost its data at some time
	failedDir map[int32]string
	lostDir   set[int32] // the data of its failed directory is gone
	cuts      set[link]

	acked  set[record]
	harmed set[model.TopicPartition] // has lost a log, or may have had an unclean election

	interrupted   map[string]int32 // the controller epoch in which a topic's deletion request was removed or cancelled
	removedByHand bool             // the znodes of a topic were
}

func newWorld(t testing.TB, site Site, ids []int32) *world {
	c := site.start(t, ids)
	conn, address, chroot := c.zooKeeper()
	return &world{t: t, site: site, cluster: c, znodes: znodes{conn, chroot}, zooKeeper: address + chroot, ids: ids,
		hit: set[int32]{}, paused: set[int32]{}, diskless: set[int32]{}, emptied: set[int32]{}, failedDir: map[int32]string{},
		lostDir: set[int32]{}, cuts: set[link]{}, acked: set[record]{}, harmed: set[model.TopicPartition]{},
		interrupted: map[string]int32{}}
}

func (w *world) note(format string, args ...any) {
	fmt.Fprintln(&w.diary, time.Now().Format(time.TimeOnly), fmt.Sprintf(format, args...))
}

func (w *world) tree() tree {
	t, err := w.znodes.read()
	must(w.t, err)
	return t
}

func (w *world) put(path string, data []byte) { must(w.t, w.znodes.write(path, data)) }

func (w *world) isBroker(id int32) bool { return slices.Contains(w.ids, id) }

// answers tells whether a broker's process works. That of the lab's controller always does.
func (w *world) answers(id int32) bool {
	if !w.isBroker(id) {
		return id != nobody
	}
	return w.cluster.runs(id) && !w.paused[id]
}

func (w *world) registered(id int32) bool { return w.exists(model.BrokerIDPath(id)) }

func (w *world) exists(path string) bool {
	found, _, err := w.znodes.conn.Exists(w.znodes.chroot + path)
	must(w.t, err)
	return found
}

// settle waits until the cluster has stopped changing. It counts polls, which a busy machine stretches.
func (w *world) settle() (last tree) {
	var unchanged, idle time.Duration
	await(w.t, "the cluster has settled", func() bool {
		now := w.tree()
		unchanged += poll
		idle += poll
		if !now.equal(last) {
			last, unchanged, idle = now, 0, 0
		}
		if w.cluster.busy(w, now) {
			idle = 0
		}
		return idle >= w.site.quiet || unchanged >= w.site.quietIfBusy
	})
	return last
}

// views are those of the registered brokers that answer.
func (w *world) views(t tree) (views []view) {
	for _, id := range t.live {
		if w.answers(id) {
			v, err := metadata(w.cluster.address(id))
			must(w.t, err)
			views = append(views, v)
		}
	}
	return views
}

// brokersAgree tells whether all registered brokers answer, and say what ZooKeeper does.
func (w *world) brokersAgree(t tree) bool {
	views := w.views(t)
	for _, v := range views {
		for tp, p := range t.partitions {
			if told := v.partitions[tp]; slices.Contains(t.live, p.leader) && (told.leader != p.leader || !slices.Equal(told.isr, p.isr)) {
				return false
			}
		}
		if v.controller != t.controller || slices.ContainsFunc(w.ids, func(id int32) bool { return slices.Contains(t.live, id) != (v.addresses[id] != "") }) {
			return false
		}
	}
	return len(views) == len(t.live) && t.controller != nobody
}

// whole tells whether all brokers are there, all replicas are in sync, and nothing is under way.
func (w *world) whole(t tree) bool {
	for _, p := range t.partitions {
		if p.leader == nobody || !slices.Equal(sorted(p.replicas), p.isr) {
			return false
		}
	}
	return slices.Equal(t.live, w.ids) && len(t.deleting) == 0 && w.brokersAgree(t)
}
