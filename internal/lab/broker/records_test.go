package broker

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model/command"
	"kstate/model/znode"
)

// These tests write records to partition t-0 in a testLab (lab_test.go) and check which brokers end
// up with them. A simulated log holds no data, only a Range of offsets for each leader epoch.

const recordBytes = 100

// setLeader sends a state for t-0 to the given brokers, and updates their metadata caches to match.
func (l *testLab) setLeader(state partitionState, ids []int32) {
	l.t.Helper()
	state.tp = tp0
	state.id = topicID
	l.sendLeaderAndISR(state, ids)
	for _, id := range ids {
		l.putInCache(id, partitionMetadata{Leader: state.leader, LeaderEpoch: state.leaderEpoch})
	}
}

// putInCache replaces t-0 in a broker's metadata cache, leaving the controller and brokers as they are.
func (l *testLab) putInCache(id int32, entry partitionMetadata) {
	l.cluster.update(func() {
		cache := l.cluster.brokers[id].process.replicas.cache
		cache.apply(&metadataUpdate{
			request: &kmsg.UpdateMetadataRequest{ControllerID: cache.controller},
			brokers: cache.brokers,
			topics:  []topicUpdate{{name: tp0.Topic, partitions: []partitionMetadata{entry}}},
		})
	})
}

// produce writes records to t-0 with acks=1.
func (l *testLab) produce(records int64) {
	l.t.Helper()
	_, _, err := l.cluster.Produce(tp0, records, recordBytes)
	must(l.t, err)
}

// mustHaveLogEnds checks the log end offset of t-0 on each broker, in the order of their IDs.
func (l *testLab) mustHaveLogEnds(want ...int64) {
	l.t.Helper()
	var got []int64
	for _, id := range l.cluster.IDs() {
		end, _ := l.broker(id).LogEnd(tp0)
		got = append(got, end)
	}
	mustEqual(l.t, "log end offsets", got, want)
}

// checkStored checks the records of t-0 on a broker's disk.
func (l *testLab) checkStored(id int32, want ...Range) {
	l.t.Helper()
	checkEqual(l.t, fmt.Sprint("records on broker ", id), l.broker(id).Stored(tp0), want)
}

// Broker.Write is a write with acks=all, and Broker.Read returns what a consumer would see.
func TestAcksAllWriteNeedsWholeISR(t *testing.T) {
	lab := startLab(t, labOptions{clock: newManualClock()})
	lab.sendMetadata(toBrokers(1, 2, 3))
	lab.setLeader(partitionState{leader: 1, leaderEpoch: 4, isr: []int32{1, 2, 3}}, toBrokers(1, 2, 3))
	leader := lab.broker(1)
	follower := lab.broker(2)
	acknowledged := Range{Epoch: 4, Start: 0, End: 10}
	const cut = true

	// Cutting a follower off from a broker that isn't the leader does no harm.
	follower.CutFromLeader(3, cut)
	written, err := leader.Write(tp0, 10, recordBytes)
	must(t, err)
	mustEqual(t, "written records", written, acknowledged)
	mustEqual(t, "ISR change expected", leader.ExpectsISRChange(), false)

	// Cutting it off from the leader makes the write fail, and consumers don't see the records.
	follower.CutFromLeader(1, cut)
	if _, err := leader.Write(tp0, 5, recordBytes); err == nil {
		t.Error("Write without broker 2 succeeded, want an error")
	}
	checkEqual(t, "ISR change expected without broker 2", leader.ExpectsISRChange(), true)
	if got, err := leader.Read(tp0); !slices.Equal(got, []Range{acknowledged}) {
		t.Errorf("Read: got %v, %v; want %v", got, err, acknowledged)
	}

	// When broker 2 takes over, the old leader truncates the unacknowledged records.
	lab.setLeader(partitionState{leader: 2, leaderEpoch: 5, partitionEpoch: 1, isr: []int32{1, 2, 3}}, toBrokers(1, 2, 3))
	lab.produce(2)
	lab.checkStored(1, acknowledged, Range{Epoch: 5, Start: 10, End: 12})
}

func TestFailedLogDirKeepsRecordsUntilErased(t *testing.T) {
	const dir = "/lab/broker-1/0"
	lab := startLab(t, labOptions{brokers: []int32{1}, settings: Settings{LogDirs: 2}})
	lab.sendMetadata(toBrokers(1))
	lab.setLeader(partitionState{leader: 1, isr: []int32{1}}, toBrokers(1))
	lab.produce(10)
	broker := lab.broker(1)

	if err := broker.EraseLogDir(dir); err == nil {
		t.Error("EraseLogDir of a directory in use succeeded, want an error")
	}

	must(t, broker.FailLogDir(dir))
	lab.checkStored(1, Range{Epoch: 0, Start: 0, End: 10})

	must(t, broker.EraseLogDir(dir))
	checkEqual(t, "ranges left after EraseLogDir", len(broker.Stored(tp0)), 0)
}

func TestUncleanElectionTruncatesFollower(t *testing.T) {
	lab := startLab(t, labOptions{clock: newManualClock()})
	lab.sendMetadata(toBrokers(1, 2, 3))
	lab.setLeader(partitionState{leader: 3, leaderEpoch: 1, isr: []int32{1, 2, 3}}, toBrokers(1, 2, 3))

	// The followers stop fetching one after the other.
	lab.produce(100)
	lab.broker(1).SetBehavior(Behavior{Mode: command.Lagging})
	lab.produce(300)
	lab.broker(2).SetBehavior(Behavior{Mode: command.Lagging})
	lab.produce(600)
	lab.mustHaveLogEnds(100, 400, 1000)

	// The leader dies, and the replica with the shortest log takes over.
	lab.broker(3).Kill()
	lab.setLeader(partitionState{leader: 1, leaderEpoch: 2, partitionEpoch: 1, isr: []int32{1}}, toBrokers(1, 2))
	lab.produce(7)

	// Broker 2 fetches again, and gives up the 300 records that the new leader never had.
	lab.broker(2).SetBehavior(Behavior{})
	lab.mustHaveLogEnds(107, 107, 1000)
}

func TestThrottleSlowsNewFollower(t *testing.T) {
	clock := newManualClock()
	lab := startLab(t, labOptions{clock: clock})

	// Throttle broker 3's replica to 2000 bytes, or 20 records, per second.
	topicConfig := map[string]string{"follower.replication.throttled.replicas": "0:3"}
	brokerConfig := map[string]string{"follower.replication.throttled.rate": "2000"}
	znodes := map[string][]byte{
		znode.TopicConfigPath(tp0.Topic): znode.EncodeConfig(topicConfig),
		znode.BrokerConfigPath(3):        znode.EncodeConfig(brokerConfig),
	}
	readZnode := func(path string) []byte { return znodes[path] }
	lab.cluster.update(func() { lab.cluster.cfg.Znode = readZnode })

	// Broker 3 starts to fetch when the log already has 1000 records.
	state := partitionState{leader: 1, leaderEpoch: 1, isr: []int32{1, 2}}
	lab.sendMetadata(toBrokers(1, 2, 3))
	lab.setLeader(state, toBrokers(1, 2))
	lab.produce(1000)
	lab.setLeader(state, toBrokers(3))

	clock.advance(10 * time.Second)
	lab.mustHaveLogEnds(1000, 1000, 200) // 10 seconds at 20 records each
	checkEqual(t, "proposed ISR while broker 3 lags", lab.replica(1, tp0).Pending, nil)

	// At one byte per second, a single record uses up the quota for long. A higher rate still applies at once.
	setRate := func(rate string) {
		brokerConfig["follower.replication.throttled.rate"] = rate
		lab.cluster.update(func() { znodes[znode.BrokerConfigPath(3)] = znode.EncodeConfig(brokerConfig) })
	}
	setRate("1")
	clock.advance(150 * time.Second)
	starved, _ := lab.broker(3).LogEnd(tp0)
	setRate("2000")
	clock.advance(2 * time.Second)
	if got, _ := lab.broker(3).LogEnd(tp0); got < starved+20 {
		t.Errorf("2 s after raising the rate, the log has grown from %d to %d, want by at least 20", starved, got)
	}

	// Remove the throttle.
	lab.cluster.update(func() { clear(znodes) })
	clock.advance(time.Second)
	lab.mustHaveLogEnds(1000, 1000, 1000)
	checkEqual(t, "proposed ISR without the throttle", lab.replica(1, tp0).Pending, []int32{1, 2, 3})
}
