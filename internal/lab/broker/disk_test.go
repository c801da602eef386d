package broker

import (
	"testing"
	"time"

	"kstate/model"
)

// These tests cover deleted logs and failed log directories, both in a bare Replicas
// (replicas_test.go) and in a running broker of a testLab (lab_test.go).

func TestDeletedLogIsRenamedUntilDelayEnds(t *testing.T) {
	r := newReplicas(t, 1)
	applyStates(r, partitionState{tp: tp0, leader: 1})
	renamed := func() []string { return r.disk.Dirs()[0].Deleting }

	handle(r, currentEpochs.stopReplica(deleteTP0))
	mustEqual(t, "renamed logs", renamed(), []string{"t-0.00000000000000000000000000000001-delete"})

	r.disk.purge(startTime.Add(time.Minute - time.Nanosecond))
	checkEqual(t, "renamed logs just before the delay ends", len(renamed()), 1)

	r.disk.purge(startTime.Add(time.Minute))
	checkEqual(t, "renamed logs after the delay", len(renamed()), 0)
}

func TestRunningBrokerPurgesDeletedLog(t *testing.T) {
	clock := newManualClock()
	lab := startLab(t, labOptions{clock: clock, brokers: []int32{1}})
	lab.sendLeaderAndISR(partitionState{tp: tp0, id: topicID, leader: 1, replicas: []int32{1}, isr: []int32{1}}, 1)
	renamed := func() []string { return lab.broker(1).Snapshot().Dirs[0].Deleting }

	lab.mustCall(1, withoutBrokerEpoch.stopReplica(deleteTP0))
	mustEqual(t, "renamed logs", len(renamed()), 1)

	clock.advance(time.Minute)
	checkEqual(t, "renamed logs after the delay", len(renamed()), 0)
}

func TestFailedDirectoryStaysOfflineUntilRemounted(t *testing.T) {
	// Each new log goes to the emptiest directory.
	r := newReplicas(t, 2)
	applyStates(r, partitionState{tp: tp0, leader: 1}, partitionState{tp: tp1, leader: 2})
	mustEqual(t, "directory of t-0", r.partitions[tp0].log.dir.path, "d/0")
	mustEqual(t, "directory of t-1", r.partitions[tp1].log.dir.path, "d/1")

	failed, fatal := r.FailDir("d/0")
	checkEqual(t, "first directory failed", failed, true)
	checkEqual(t, "losing the first directory is fatal", fatal, false)
	checkEqual(t, "t-0 is offline", r.partitions[tp0].offline, true)
	checkEqual(t, "t-1 is offline", r.partitions[tp1].offline, false)

	failed, _ = r.FailDir("d/0")
	checkEqual(t, "directory failed a second time", failed, false)
	failed, _ = r.FailDir("d/7")
	checkEqual(t, "unknown directory failed", failed, false)
	_, fatal = r.FailDir("d/1")
	checkEqual(t, "losing the last directory is fatal", fatal, true)

	// A repair takes effect when the broker next starts and mounts the disk.
	r.disk.Repair("d/0")
	checkEqual(t, "t-0 is found before the mount", r.disk.find(tp0) != nil, false)
	r.disk.Mount(startTime)
	checkEqual(t, "t-0 is found after the mount", r.disk.find(tp0) != nil, true)
	checkEqual(t, "t-1 is found after the mount", r.disk.find(tp1) != nil, false)
}

func TestLogDirFailureIsAnnounced(t *testing.T) {
	lab := startLab(t, labOptions{settings: Settings{LogDirs: 2}})
	state0 := partitionState{tp: tp0, id: topicID, leader: 1, replicas: []int32{1, 2}, isr: []int32{1, 2}}
	state1 := partitionState{tp: tp1, id: topicID, leader: 2, replicas: []int32{1, 2}, isr: []int32{1, 2}}
	lab.sendMetadata(1, 2, 3)
	lab.sendLeaderAndISR(state0, 1, 2)
	lab.sendLeaderAndISR(state1, 1, 2)
	broker := lab.broker(1)
	dir := lab.replica(1, tp0).Dir

	must(t, broker.FailLogDir(dir))
	lab.waitForEvent(1, DirAnnounced)
	notification, _ := lab.znode(model.LogDirEventNotificationPath + "/log_dir_event_0000000000")
	checkSameJSON(t, "notification", notification, `{"version":1,"broker":1,"event":1}`)

	// A controller reacts by sending the unchanged states, to learn which replicas are offline.
	got := codesOf(lab.mustCall(1, lab.epochsFor(1).leaderAndISR(state0, state1)))
	checkEqual(t, "LeaderAndIsr errors", got, partitionCodes(codeKafkaStorageError, codeStaleControllerEpoch))

	if err := broker.FailLogDir(dir); err == nil {
		t.Error("FailLogDir of a failed directory succeeded, want an error")
	}

	// A repair takes effect only after a restart.
	must(t, broker.RepairLogDir(dir))
	checkEqual(t, "t-0 is offline before the restart", lab.replica(1, tp0).Offline, true)
	session := broker.SessionID()
	broker.Kill()
	lab.store.Expire(session)
	must(t, broker.Start(lab.ctx))

	logs := 0
	for _, dir := range broker.Snapshot().Dirs {
		checkEqual(t, dir.Path+" is failed after the restart", dir.Failed, false)
		logs += len(dir.Logs)
	}
	checkEqual(t, "logs after the restart", logs, 2)

	if err := broker.RepairLogDir("/nowhere"); err == nil {
		t.Error("RepairLogDir of an unknown directory succeeded, want an error")
	}
}
