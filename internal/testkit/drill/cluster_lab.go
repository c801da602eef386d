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
	"kstate/model/command"
	"kstate/model/znode"
)

// OnLab returns a Site with simulated brokers. Their controller is kstate's engine, which runs
// separately and isn't one of the brokers.
func OnLab() Site {
	return Site{start: startLab, settleTime: 2 * pollInterval, busySettleTime: 10 * time.Second, maxWaits: 2}
}

// labCluster implements cluster with kstate's lab. The methods are documented on that interface.
type labCluster struct {
	t            testing.TB
	lab          *labtest.Lab
	conn         *zk.Conn
	controllerID int32
}

func startLab(t testing.TB, brokers []int32, initial software) cluster {
	started := labtest.Start(t, lab.Options{
		Brokers:  len(brokers),
		NoTopics: true,
		Seed:     1,
		// A session lasts at least two ticks, so none expires just because the machine is busy.
		TickTime: time.Minute,
		Setup: func(_ int32, s *broker.Settings) {
			s.Release = initial.release
			s.InterBrokerProtocol = initial.protocol
			s.LogDirs = 2
			s.CatchUp = pollInterval
			s.CatchUpJitter = 0
			s.ReplicaLagTime = time.Second
			s.ControlledShutdownBackoff = pollInterval
		},
	}, labtest.WithProtocol(initial.protocol))
	return &labCluster{
		t:            t,
		lab:          started,
		conn:         labtest.Client(t, started.Cluster().Addr()),
		controllerID: started.AwaitSettled().Controller.ID,
	}
}

func (c *labCluster) broker(id int32) *broker.Broker { return c.lab.Cluster().Cluster().Broker(id) }

// operate executes one of the lab's commands.
func (c *labCluster) operate(cmd command.Command) {
	_, err := c.lab.Cluster().Operate(c.t.Context(), cmd)
	must(c.t, err)
}

func (c *labCluster) changeBehavior(id int32, change func(*broker.Behavior)) {
	behavior := c.broker(id).Behavior()
	change(&behavior)
	c.broker(id).SetBehavior(behavior)
}

func (c *labCluster) zooKeeper() (conn *zk.Conn, address, chroot string) {
	return c.conn, c.lab.Cluster().Addr(), ""
}

func (c *labCluster) address(id int32) string {
	endpoint, _ := c.broker(id).Address()
	return hostPort(endpoint.Host, endpoint.Port)
}

func (c *labCluster) serverLogPath(int32) string { return "" }

// isBusy looks inside the controller and the brokers for unfinished work.
func (c *labCluster) isBusy(h *harness, state zkState) bool {
	if h.controllerHangs {
		return false
	}

	frame, err := c.lab.Session().Frame(c.t.Context()) // the controller's in-memory state
	must(c.t, err)
	if !labtest.Idle(&frame) || !frame.Controller.Self {
		return true
	}

	for _, id := range h.brokers {
		knownToController := frame.View.Broker(id) != nil
		if knownToController != state.isLive(id) {
			return true
		}

		isReachable := state.isLive(id) && h.isResponsive(id) && !c.broker(id).Behavior().ControllerCut
		if !isReachable {
			continue
		}
		if c.broker(id).ExpectsISRChange() || hasQueuedRequests(frame.Channels, id) {
			return true
		}
	}
	return false
}

// hasQueuedRequests reports whether the controller still has requests to send to a broker.
func hasQueuedRequests(channels []model.Channel, id int32) bool {
	return slices.ContainsFunc(channels, func(ch model.Channel) bool { return ch.Broker == id && ch.Depth > 0 })
}

func (c *labCluster) createTopic(name string, assignment [][]int32, config map[string]string) {
	c.operate(command.CreateTopic{Topic: name, Assignment: assignment, Config: config})
}

func (c *labCluster) isRunning(id int32) bool { return c.broker(id).Status().Up }
func (c *labCluster) start(id int32)          { c.operate(command.StartBroker{Broker: id}) }

func (c *labCluster) stop(id int32) {
	_, err := c.broker(id).Stop(c.t.Context())
	must(c.t, err)
}

func (c *labCluster) kill(id int32) {
	c.broker(id).Kill()
	c.setPaused(id, false) // otherwise the broker would still be frozen after a restart
}

func (c *labCluster) setPaused(id int32, paused bool) {
	mode := command.Well
	if paused {
		mode = command.Frozen
	}
	c.changeBehavior(id, func(b *broker.Behavior) { b.Mode = mode })
}

func (c *labCluster) setUnreachable(id int32, unreachable bool) {
	mode := command.Well
	if unreachable {
		mode = command.Misadvertised
	}
	c.changeBehavior(id, func(b *broker.Behavior) { b.Mode = mode })
}

func (c *labCluster) withoutController(do func()) {
	c.lab.Pause()
	c.operate(command.ExpireSession{Broker: -1}) // -1 selects the controller's session
	do()
	c.lab.Continue()
}

func (c *labCluster) holdController(steps int, request func()) (release func()) {
	c.lab.Pause()
	if request == nil {
		return c.lab.Continue
	}

	request()
	frame := c.lab.AwaitPendingStep()
	for range steps {
		if frame.PendingStep == nil { // the controller has no next step
			break
		}
		frame = c.lab.Step(model.IOGrain)
	}
	return c.lab.Continue
}

func (c *labCluster) endSession(id int32) {
	c.changeBehavior(id, func(b *broker.Behavior) { b.ZooKeeperCut = true })

	store := c.lab.Cluster().Store()
	registration, _ := store.Exists(znode.BrokerIDPath(id))
	if registration.EphemeralOwner != 0 {
		store.Expire(registration.EphemeralOwner)
	}
}

func (c *labCluster) allowSession(id int32) {
	c.changeBehavior(id, func(b *broker.Behavior) { b.ZooKeeperCut = false })
}

// setCut ignores controller traffic that starts at a broker, because no lab broker is the controller.
func (c *labCluster) setCut(l link, cut bool) {
	switch {
	case l.traffic == fetchTraffic:
		c.broker(l.from).CutFromLeader(l.to, cut)
	case l.from == c.controllerID:
		c.changeBehavior(l.to, func(b *broker.Behavior) { b.ControllerCut = cut })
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

func (c *labCluster) install(id int32, s software) {
	must(c.t, c.broker(id).Install(s.release, s.protocol))
}

func (c *labCluster) setDiskBytes(id int32, bytes int64) {
	c.changeBehavior(id, func(b *broker.Behavior) { b.DiskBytes = bytes })
}

func (c *labCluster) fullestDirBytes(id int32) (bytes int64) {
	for _, dir := range c.broker(id).Dirs() {
		bytes = max(bytes, dir.Bytes)
	}
	return bytes
}

func (c *labCluster) write(leader int32, tp model.TopicPartition, bytes int) (record, error) {
	written, err := c.broker(leader).Write(tp, 1, int64(bytes))
	return recordAt(tp, written.Epoch, written.Start), err
}

func (c *labCluster) read(leader int32, tp model.TopicPartition) (set[record], error) {
	ranges, err := c.broker(leader).Read(tp)
	return recordsInRanges(tp, ranges), err
}

func (c *labCluster) storedRecords(id int32, tp model.TopicPartition) set[record] {
	return recordsInRanges(tp, c.broker(id).Stored(tp))
}

// recordAt identifies a record by its leader epoch and offset, because simulated records have no value.
func recordAt(tp model.TopicPartition, epoch int32, offset int64) record {
	return record{tp: tp, id: fmt.Sprintf("offset %d of epoch %d", offset, epoch)}
}

func recordsInRanges(tp model.TopicPartition, ranges []broker.Range) set[record] {
	records := set[record]{}
	for _, r := range ranges {
		for offset := r.Start; offset < r.End; offset++ {
			records.add(recordAt(tp, r.Epoch, offset))
		}
	}
	return records
}
