package shadow

// The tracker runs its own copy of the controller, the engine. These tests check that it recovers
// when that engine has to stop or can't start. The rig is explained in rig_test.go.
//
// After a reconnection, a new engine starts within a second. After a failure, the next attempt waits
// for a backoff, which grows from 5 seconds to 5 minutes.

import (
	"testing"
	"time"

	"kstate/model"
	"kstate/model/znode"
)

func TestTrackerResumesAfterLostConnection(t *testing.T) {
	rig := newRig(t, 1, 2)
	rig.createTopic("t", []int32{1, 2})
	rig.attachTracker()

	rig.feed(Update{SyncStatus: Lost})
	rig.advanceTracker()
	checkEqual(t, "Following while disconnected", rig.tracker.status().Following, false)

	// The tracker learns the result of what it has missed, but reports no transitions for it.
	rig.killBroker(2)
	rig.runController()
	rig.feed(Update{SyncStatus: Synced})
	rig.elapse(time.Second)
	rig.checkTrackerIsActive()
	checkEqual(t, "broker 2 is live in the tracker", rig.trackerView().IsLive(2), false)
	rig.checkNothingReported()

	rig.checkFollows("broker 2 returns", func() { rig.startBroker(2) })
}

// Whatever made the engine fail may be gone after the znodes have been read again.
func TestReconnectEndsRestartBackoff(t *testing.T) {
	rig := newRig(t, 1, 2)
	rig.createTopic("t", []int32{1, 2})
	rig.attachTracker()
	failEngineWithLongestBackoff(rig)

	rig.feed(Update{SyncStatus: Lost}, Update{SyncStatus: Synced})
	checkEqual(t, "Why", rig.tracker.status().Why, whyCatchingUp)

	rig.elapse(2 * time.Second)
	rig.checkTrackerIsActive()
}

// No controller can start while /brokers/ids has a child that is not a number.
func TestInvalidBrokerIDBlocksTrackerUntilRemoved(t *testing.T) {
	const invalidBrokerPath = znode.BrokerIDsPath + "/nobody"
	rig := newRig(t, 1, 2)
	rig.createTopic("t", []int32{1, 2})
	rig.runController()
	rig.create(invalidBrokerPath, nil)

	rig.attachTrackerUnchecked()
	rig.elapse(500 * time.Millisecond)

	rig.checkTrackerIsBlocked("nobody")
	if got := rig.output.Notices; len(got) != 1 || got[0].Level != model.Warn {
		t.Errorf("got notices %v, want one warning", got)
	}

	rig.remove(invalidBrokerPath)
	rig.elapse(20 * time.Second) // longer than the first backoff
	rig.checkTrackerIsActive()
}

// A repair ends even the longest backoff. And although the engine resigns when it can't start, the
// real controller must not be expected to do the same.
func TestRepairedZnodeEndsRestartBackoff(t *testing.T) {
	rig := newRig(t, 1, 2)
	rig.createTopic("t", []int32{1, 2})
	rig.createTopic("healthy", []int32{1, 2})
	rig.attachTracker()
	rig.controllerPaused = true // so that only the engine reads the damage

	// A malformed topic ID makes the next engine fail.
	intact := rig.read(znode.TopicPath("t")).Data
	rig.set(znode.TopicPath("t"), []byte(`{"version":3,"topic_id":"x!","partitions":{"0":[1,2]}}`))
	rig.elapse(time.Second)
	restartEngineWithLongestBackoff(rig)
	rig.elapse(time.Second)
	rig.checkTrackerIsBlocked("topic_id")

	rig.set(znode.TopicPath("t"), intact)
	rig.elapse(10 * time.Second) // far less than the backoff
	rig.checkTrackerIsActive()
	rig.checkNoDivergence()
}

// failEngineWithLongestBackoff stops the engine as if it had failed, and many others before it.
func failEngineWithLongestBackoff(rig *testRig) {
	rig.tracker.restarts.backoff = maxRestartMillis
	rig.tracker.stopFailedEngine()
}

// restartEngineWithLongestBackoff starts a new engine as for a newly elected controller, and forgets
// the old one's output. If the new one fails, the next attempt is 5 minutes away.
func restartEngineWithLongestBackoff(rig *testRig) {
	rig.tracker.stopEngine()
	rig.resetResults()
	rig.tracker.restarts.backoff = maxRestartMillis
	rig.tracker.startEngine(reportTakeover)
}
