package drill

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"kstate/internal/lab"
	"kstate/internal/lab/broker"
	"kstate/internal/testkit/labtest"
	"kstate/model"
)

// OnLab plays on simulated brokers. Their controller is kstate's engine, which is none of them.
func OnLab() Site {
	return Site{start: startLab, settleTime: 2 * pollInterval, busySettleTime: 10 * time.Second, maxWaits: 2}
}

type labCluster struct {
	t          testing.TB
	lab        *labtest.Lab
	conn       *zk.Conn
	controller int32
}

func startLab(t testing.TB, brokers []int32) cluster {
	const tick = time.Minute // no session is shorter than two, so none ends because the machine is busy
	l := labtest.Start(t, lab.Options{Brokers: len(brokers), NoTopics: true, TickTime: tick, Seed: 1,
		Setup: func(_ int32, s *broker.Settings) {
			s.LogDirs = 2
			s.CatchUp, s.CatchUpJitter = pollInterval, 0
			s.ReplicaLagTime = time.Second
			s.ControlledShutdownBackoff = pollInterval
		}})
	return &labCluster{t, l, labtest.Client(t, l.Cluster().Addr()), l.Settled().Controller.ID}
}

func (c *labCluster) broker(id int32) *broker.Broker { return c.lab.Cluster().Cluster().Broker(id) }

func (c *labCluster) operate(command model.Command) {
	_, err := c.lab.Cluster().Operate(c.t.Context(), command)
	must(c.t, err)
}

func (c *labCluster) behave(id int32, change func(*broker.Behavior)) {
	behavior := c.broker(id).Behavior()
	change(&behavior)
	c.broker(id).SetBehavior(behavior)
}

func (c *labCluster) zooKeeper() (*zk.Conn, string, string) {
	return c.conn, c.lab.Cluster().Addr(), ""
}

func (c *labCluster) address(id int32) string {
	e, _ := c.broker(id).Address()
	return hostPort(e.Host, e.Port)
}

func (c *labCluster) createTopic(name string, replicas [][]int32, settings map[string]string) {
	c.operate(model.CreateTopic{Topic: name, Assignment: replicas, Config: settings})
}

func (c *labCluster) isBusy(w *harness, t zkState) bool {
	f, err := c.lab.Session().Frame(c.t.Context())
	must(c.t, err)
	if !labtest.Idle(&f) || !f.Controller.Self {
		return true
	}
	return slices.ContainsFunc(w.brokers, func(id int32) bool {
		registered := slices.Contains(t.live, id)
		if registered != (f.View.Broker(id) != nil) {
			return true
		}
		if !registered || !w.isResponsive(id) || c.broker(id).Behavior().ControllerCut {
			return false
		}
		return c.broker(id).ExpectsISRChange() || slices.ContainsFunc(f.Channels, func(to model.Channel) bool { return to.Broker == id && to.Depth > 0 })
	})
}

func (c *labCluster) serverLogPath(int32) string { return "" }

func (c *labCluster) isRunning(id int32) bool { return c.broker(id).Status().Up }
func (c *labCluster) start(id int32)          { c.operate(model.StartBroker{Broker: id}) }

func (c *labCluster) stop(id int32) {
	_, err := c.broker(id).Stop(c.t.Context())
	must(c.t, err)
}

func (c *labCluster) kill(id int32) {
	c.broker(id).Kill()
	c.setPaused(id, false)
}

func (c *labCluster) setPaused(id int32, paused bool) {
	mode := model.Well
	if paused {
		mode = model.Frozen
	}
	c.behave(id, func(b *broker.Behavior) { b.Mode = mode })
}

func (c *labCluster) withoutController(do func()) {
	c.lab.Pause()
	c.operate(model.ExpireSession{Broker: -1})
	do()
	c.lab.Continue()
}

func (c *labCluster) holdController(steps int, request func()) (release func()) {
	c.lab.Pause()
	if request == nil {
		return c.lab.Continue
	}
	request()
	for f := c.lab.Held(); steps > 0 && f.At != nil; steps-- {
		f = c.lab.Step(model.IOGrain)
	}
	return c.lab.Continue
}

func (c *labCluster) endSession(id int32) {
	c.behave(id, func(b *broker.Behavior) { b.ZooKeeperCut = true })
	store := c.lab.Cluster().Store()
	if stat, _ := store.Exists(model.BrokerIDPath(id)); stat.EphemeralOwner != 0 {
		store.Expire(stat.EphemeralOwner)
	}
}

func (c *labCluster) allowSession(id int32) {
	c.behave(id, func(b *broker.Behavior) { b.ZooKeeperCut = false })
}

func (c *labCluster) setCut(l link, setCut bool) {
	switch {
	case l.traffic == fetchTraffic:
		c.broker(l.from).CutFromLeader(l.to, setCut)
	case l.from == c.controller:
		c.behave(l.to, func(b *broker.Behavior) { b.ControllerCut = setCut })
	}
}

func (c *labCluster) failDir(id int32, dir string)   { must(c.t, c.broker(id).FailLogDir(dir)) }
func (c *labCluster) repairDir(id int32, dir string) { must(c.t, c.broker(id).RepairLogDir(dir)) }
func (c *labCluster) eraseDir(id int32, dir string)  { must(c.t, c.broker(id).EraseLogDir(dir)) }

func (c *labCluster) logsByDir(id int32) map[string][]model.TopicPartition {
	logs := map[string][]model.TopicPartition{}
	for _, dir := range c.broker(id).Dirs() {
		logs[dir.Path] = dir.Logs
	}
	return logs
}

func (c *labCluster) write(leader int32, tp model.TopicPartition, bytes int) (record, error) {
	written, err := c.broker(leader).Write(tp, 1, int64(bytes))
	return recordAt(tp, written.Epoch, written.Start), err
}

func (c *labCluster) read(leader int32, tp model.TopicPartition) (set[record], error) {
	ranges, err := c.broker(leader).Read(tp)
	return recordsOf(tp, ranges), err
}

func (c *labCluster) storedRecords(id int32, tp model.TopicPartition) set[record] {
	return recordsOf(tp, c.broker(id).Stored(tp))
}

func recordAt(tp model.TopicPartition, epoch int32, offset int64) record {
	return record{tp, fmt.Sprintf("offset %d of epoch %d", offset, epoch)}
}

func recordsOf(tp model.TopicPartition, ranges []broker.Range) set[record] {
	records := set[record]{}
	for _, r := range ranges {
		for offset := r.Start; offset < r.End; offset++ {
			records.add(recordAt(tp, r.Epoch, offset))
		}
	}
	return records
}
