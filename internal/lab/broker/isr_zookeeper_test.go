package broker

import (
	"sync/atomic"
	"testing"
	"time"

	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// Below inter-broker protocol 2.7, a leader writes ISR changes to the partition's state znode itself
// and announces them later. In these tests, broker 1 of a testLab (lab_test.go) leads t-0 and adds
// broker 3 to the ISR. The partition epoch is the version of the state znode.

const (
	statePath    = "/brokers/topics/t/partitions/0/state"
	stateVersion = 3 // before the leader writes

	isrCheckInterval = 2500 * time.Millisecond // the default of Settings.ISRCheck
)

var protocol26 = Settings{InterBrokerProtocol: model.IBP_2_6_IV0}

// leadThroughZooKeeper creates the state znode of t-0 with ISR 1, 2 at stateVersion. It then sends
// that state to the brokers as a 2.6 controller would, with the given partition epoch.
func (l *testLab) leadThroughZooKeeper(partitionEpoch int32) {
	l.t.Helper()
	const data = `{"controller_epoch":5,"leader":1,"version":1,"leader_epoch":4,"isr":[1,2]}`
	l.createZnode("/brokers/topics/t", "")
	l.createZnode("/brokers/topics/t/partitions", "")
	l.createZnode("/brokers/topics/t/partitions/0", "")
	l.createZnode(statePath, data)
	for range stateVersion { // each write raises the version
		l.store.Apply(noSession, server.Op{Kind: server.OpSetData, Path: statePath, Data: []byte(data), Version: anyVersion})
	}

	const leaderAndISRVersion = 4 // that of Kafka 2.6
	l.sendMetadata(toBrokers(1, 2, 3))
	state := partitionState{tp: tp0, leader: 1, leaderEpoch: 4, partitionEpoch: partitionEpoch, isr: []int32{1, 2}}
	for _, id := range []int32{1, 2, 3} {
		resp := l.mustCall(id, l.epochsFor(id).leaderAndISRInVersion(leaderAndISRVersion, state))
		mustEqual(l.t, "LeaderAndIsr errors", codesOf(resp), partitionCodes(codeNone))
	}
}

func TestLeaderChangesISRThroughZooKeeper(t *testing.T) {
	clock := newManualClock()
	lab := startLab(t, labOptions{clock: clock, settings: protocol26})

	lab.leadThroughZooKeeper(stateVersion)
	lab.waitForISR(tp0, []int32{1, 2, 3})

	checkExpandedISRIsStored(t, lab)
	checkChangeIsAnnouncedLater(t, lab, clock)
	checkEqual(t, "requests to the controller", len(lab.events(1, Sent)), 0)
}

// The leader changes only the ISR, and takes the znode's new version as the partition epoch.
func checkExpandedISRIsStored(t *testing.T, lab *testLab) {
	data, stat := lab.znode(statePath)
	stored, ok, err := znode.DecodePartitionState("", []byte(data))
	if !ok || err != nil {
		t.Fatalf("can't decode the state %s: %v", data, err)
	}
	checkEqual(t, "stored leader", stored.Leader, 1)
	checkEqual(t, "stored leader epoch", stored.LeaderEpoch, 4)
	checkEqual(t, "stored controller epoch", stored.ControllerEpoch, controllerEpoch)
	checkEqual(t, "stored ISR", stored.ISR, []int32{1, 2, 3})
	checkEqual(t, "znode version", stat.Version, stateVersion+1)
	checkEqual(t, "partition epoch", lab.replica(1, tp0).PartitionEpoch, stateVersion+1)
}

// A change is announced at the first check at which it is more than 5 seconds old.
func checkChangeIsAnnouncedLater(t *testing.T, lab *testLab, clock *manualClock) {
	clock.advance(5 * time.Second)
	mustEqual(t, "notifications after 5s", len(lab.children(znode.IsrChangeNotificationPath)), 0)
	clock.advance(isrCheckInterval)
	lab.waitForEvent(1, ISRAnnounced)

	names := lab.children(znode.IsrChangeNotificationPath)
	mustEqual(t, "notifications", names, []string{"isr_change_0000000000"})
	notification, _ := lab.znode(znode.IsrChangeNotificationPath + "/" + names[0])
	checkEqual(t, "notification", notification, `{"version":1,"partitions":[{"topic":"t","partition":0}]}`)
}

// After more than a minute without an announcement, a change doesn't have to be 5 seconds old.
func TestISRChangeIsAnnouncedAtNextCheckAfterQuietMinute(t *testing.T) {
	clock := newManualClock()
	lab := startLab(t, labOptions{clock: clock, settings: protocol26})
	clock.advance(2 * time.Minute)

	lab.leadThroughZooKeeper(stateVersion)
	lab.waitForISR(tp0, []int32{1, 2, 3})
	clock.advance(isrCheckInterval)

	lab.waitForEvent(1, ISRAnnounced)
}

func TestVersionConflictLeavesISRChangePending(t *testing.T) {
	lab := startLab(t, labOptions{settings: protocol26})

	const outdatedPartitionEpoch = stateVersion - 1
	lab.leadThroughZooKeeper(outdatedPartitionEpoch)
	write := lab.waitForEvent(1, ISRWritten)

	if write.Err == nil {
		t.Error("the write succeeded, want a version conflict")
	}
	checkEqual(t, "partition of the write", write.Partition, tp0)
	checkEqual(t, "ISR", lab.replica(1, tp0).ISR, []int32{1, 2})
	checkEqual(t, "pending ISR", lab.replica(1, tp0).Pending, []int32{1, 2, 3})
	_, stat := lab.znode(statePath)
	checkEqual(t, "znode version", stat.Version, stateVersion)
}

// If the response to a write is lost, the retry gets a version conflict. The leader finds its own
// data in the znode and treats that as success.
func TestISRWriteSurvivesLostResponse(t *testing.T) {
	var brokerWrites atomic.Int32
	loseFirstResponse := func(req server.Request) server.Verdict {
		if req.Op != server.OpSetData || req.Session == noSession { // the test writes without a session
			return server.Verdict{}
		}
		if brokerWrites.Add(1) == 1 {
			return server.Verdict{Cut: server.CutAfter}
		}
		return server.Verdict{}
	}
	lab := startLab(t, labOptions{settings: protocol26, intercept: loseFirstResponse})

	lab.leadThroughZooKeeper(stateVersion)
	lab.waitForISR(tp0, []int32{1, 2, 3})

	_, stat := lab.znode(statePath)
	checkEqual(t, "znode version", stat.Version, stateVersion+1)
	checkEqual(t, "writes by the broker", brokerWrites.Load(), 2)
}
