package broker

import (
	"testing"
	"time"

	"kstate/model/znode"
)

// These tests cover the deleted logs and failed log directories of broker 1. Some use newReplicas
// (replicas_test.go), which is the broker's state without a server, and others a running broker in a
// testLab (lab_test.go). In both, the test plays the controller: it builds a request from the epochs that
// it carries, as in currentEpochs.stopReplica(...). A deleted log is kept for one minute.

const oneLogDir, twoLogDirs = 1, 2

func TestDeletedLogIsRenamedUntilDelayEnds(t *testing.T) {
	r := newReplicas(t, oneLogDir)
	applyStates(r, partitionState{tp: tp0, leader: 1})
	renamed := func() []string { return r.disk.Dirs()[0].Deleting }

	got := handle(r, currentEpochs.stopReplica(deleteTP0))
	mustEqual(t, "StopReplica errors", got, partitionCodes(codeNone))
	mustEqual(t, "renamed logs", renamed(), []string{"t-0.00000000000000000000000000000001-delete"})

	r.disk.purge(startTime.Add(time.Minute - time.Nanosecond))
	checkEqual(t, "renamed logs just before the delay ends", len(renamed()), 1)

	r.disk.purge(startTime.Add(time.Minute))
	checkEqual(t, "renamed logs after the delay", len(renamed()), 0)
}

func TestRunningBrokerPurgesDeletedLog(t *testing.T) {
	clock := newManualClock()
	lab := startLab(t, labOptions{clock: clock, brokers: []int32{1}})
	lab.sendLeaderAndISR(partitionState{tp: tp0, id: topicID, leader: 1, replicas: []int32{1}, isr: []int32{1}}, toBrokers(1))
	renamed := func() []string { return lab.broker(1).Snapshot().Dirs[0].Deleting }

	lab.mustCall(1, withoutBrokerEpoch.stopReplica(deleteTP0)) // any broker accepts a request without an epoch
	mustEqual(t, "renamed logs", len(renamed()), 1)

	clock.advance(time.Minute)
	checkEqual(t, "renamed logs after the delay", len(renamed()), 0)
}

// newReplicasOnTwoDirs returns a broker's state with t-0 in the directory d/0, and t-1 in d/1.
func newReplicasOnTwoDirs(t *testing.T) *Replicas {
	t.Helper()
	r := newReplicas(t, twoLogDirs)
	applyStates(r, partitionState{tp: tp0, leader: 1}, partitionState{tp: tp1, leader: 2})

	// Each new log goes to the emptiest directory.
	mustEqual(t, "directory of t-0", r.partitions[tp0].log.dir.path, "d/0")
	mustEqual(t, "directory of t-1", r.partitions[tp1].log.dir.path, "d/1")
	return r
}

func TestFailedDirectoryTakesItsReplicasOffline(t *testing.T) {
	r := newReplicasOnTwoDirs(t)

	failed, fatal := r.FailDir("d/0")
	checkEqual(t, "first directory: failed", failed, true)
	checkEqual(t, "first directory: fatal", fatal, false)
	checkEqual(t, "t-0: offline", r.partitions[tp0].offline, true)
	checkEqual(t, "t-1: offline", r.partitions[tp1].offline, false)

	failed, _ = r.FailDir("d/0")
	checkEqual(t, "same directory again: failed", failed, false)

	failed, _ = r.FailDir("d/7")
	checkEqual(t, "unknown directory: failed", failed, false)

	_, fatal = r.FailDir("d/1")
	checkEqual(t, "last directory: fatal", fatal, true)
}

// A repair takes effect when the broker next starts and mounts the disk.
func TestFailedDirectoryStaysOfflineUntilRemounted(t *testing.T) {
	r := newReplicasOnTwoDirs(t)
	r.FailDir("d/0")
	r.FailDir("d/1")

	r.disk.Repair("d/0")
	if r.disk.find(tp0) != nil {
		t.Error("the log of t-0 is available before the mount, want it offline")
	}

	r.disk.Mount(startTime)
	if r.disk.find(tp0) == nil {
		t.Error("the log of t-0 is offline after the mount, want it available")
	}
	if r.disk.find(tp1) != nil {
		t.Error("the log of t-1 is available, although its directory wasn't repaired")
	}
}

// The partitions of startLabWithTwoDirs.
var (
	t0OnTwoBrokers = partitionState{tp: tp0, id: topicID, leader: 1, replicas: []int32{1, 2}, isr: []int32{1, 2}}
	t1OnTwoBrokers = partitionState{tp: tp1, id: topicID, leader: 2, replicas: []int32{1, 2}, isr: []int32{1, 2}}
)

// startLabWithTwoDirs starts a lab in which broker 1 has t-0 and t-1 in different log directories.
func startLabWithTwoDirs(t *testing.T) (lab *testLab, dirOfT0 string) {
	lab = startLab(t, labOptions{settings: Settings{LogDirs: twoLogDirs}})
	lab.sendMetadata(toBrokers(1, 2, 3))
	lab.sendLeaderAndISR(t0OnTwoBrokers, toBrokers(1, 2))
	lab.sendLeaderAndISR(t1OnTwoBrokers, toBrokers(1, 2))
	return lab, lab.replica(1, tp0).Dir
}

func TestLogDirFailureIsAnnounced(t *testing.T) {
	lab, dirOfT0 := startLabWithTwoDirs(t)

	must(t, lab.broker(1).FailLogDir(dirOfT0))

	lab.waitForEvent(1, DirAnnounced)
	notification, _ := lab.znode(znode.LogDirEventNotificationPath + "/log_dir_event_0000000000")
	checkSameJSON(t, "notification", notification, `{"version":1,"broker":1,"event":1}`)

	// A controller reacts by sending the unchanged states, to learn which replicas are offline. A healthy
	// replica answers STALE_CONTROLLER_EPOCH, as in Kafka, because the leader epoch isn't new.
	resp := lab.mustCall(1, lab.epochsFor(1).leaderAndISR(t0OnTwoBrokers, t1OnTwoBrokers))
	checkEqual(t, "errors of t-0 and t-1", codesOf(resp), partitionCodes(codeKafkaStorageError, codeStaleControllerEpoch))
}

func TestRepairedLogDirReturnsAfterRestart(t *testing.T) {
	lab, dirOfT0 := startLabWithTwoDirs(t)
	broker := lab.broker(1)
	must(t, broker.FailLogDir(dirOfT0))
	lab.waitForEvent(1, DirAnnounced)
	// The controller's reaction must not create a second log of t-0 in the healthy directory.
	lab.mustCall(1, lab.epochsFor(1).leaderAndISR(t0OnTwoBrokers, t1OnTwoBrokers))

	must(t, broker.RepairLogDir(dirOfT0))
	checkEqual(t, "t-0 is offline before the restart", lab.replica(1, tp0).Offline, true)

	session := broker.SessionID()
	broker.Kill()
	lab.store.Expire(session)
	must(t, broker.Start(lab.ctx))

	logs := 0
	for _, dir := range broker.Snapshot().Dirs {
		if dir.Failed {
			t.Errorf("%s is still failed after the restart", dir.Path)
		}
		logs += len(dir.Logs)
	}
	checkEqual(t, "logs after the restart", logs, 2)
}

func TestLogDirCannotFailTwice(t *testing.T) {
	lab, dirOfT0 := startLabWithTwoDirs(t)
	must(t, lab.broker(1).FailLogDir(dirOfT0))
	lab.waitForEvent(1, DirAnnounced)

	if err := lab.broker(1).FailLogDir(dirOfT0); err == nil {
		t.Error("FailLogDir of a failed directory succeeded, want an error")
	}
}

func TestUnknownLogDirCannotBeRepaired(t *testing.T) {
	lab := startLab(t, labOptions{brokers: []int32{1}})

	if err := lab.broker(1).RepairLogDir("/nowhere"); err == nil {
		t.Error("RepairLogDir of an unknown directory succeeded, want an error")
	}
}
