package shadow

// The tracker runs its own copy of the controller, the engine. These tests check that it recovers
// when that engine has to stop or can't start. The rig is explained in rig_test.go. elapse takes
// milliseconds.

import (
	"testing"

	"kstate/internal/zk/server"
	"kstate/model"
)

func TestTrackerResumesAfterLostConnection(t *testing.T) {
	rig := newRig(t, 1, 2)
	rig.createTopic("t", []int32{1, 2})
	rig.attachTracker()

	rig.feed(Update{Mark: Lost})
	rig.advanceTracker()
	checkEqual(t, "Following while disconnected", rig.tracker.status().Following, false)

	// The tracker learns the result of what it has missed, but reports no transitions for it.
	rig.killBroker(2)
	rig.runController()
	rig.feed(Update{Mark: Synced})
	rig.elapse(1_000)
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
	rig.tracker.restarts.backoff = maxRestartMillis
	rig.tracker.stopFailedEngine()

	rig.feed(Update{Mark: Lost}, Update{Mark: Synced})
	checkEqual(t, "Why", rig.tracker.status().Why, whyCatchingUp)

	rig.elapse(2_000)
	rig.checkTrackerIsActive()
}

// No controller can start while /brokers/ids has a child that is not a number.
func TestInvalidBrokerIDBlocksTrackerUntilRemoved(t *testing.T) {
	const invalidBrokerPath = model.BrokerIDsPath + "/nobody"
	rig := newRig(t, 1, 2)
	rig.createTopic("t", []int32{1, 2})
	rig.runController()
	rig.create(invalidBrokerPath, nil)

	// Attach the tracker by hand, because attachTracker requires it to follow.
	rig.watch(rig)
	rig.store.Walk("/", func(path string, _ []byte, _ server.Stat) bool {
		rig.unreadPaths = append(rig.unreadPaths, path)
		return true
	})
	rig.deliverChanges()
	rig.feed(Update{Mark: Synced})
	rig.elapse(500)

	rig.checkTrackerIsBlocked("nobody")
	if got := rig.output.Notices; len(got) != 1 || got[0].Level != model.Warn {
		t.Errorf("got notices %v, want one warning", got)
	}

	rig.remove(invalidBrokerPath)
	rig.elapse(20_000)
	rig.checkTrackerIsActive()
}

// A repair ends even the longest backoff. And although the engine resigns when it can't start, the
// real controller must not be expected to do the same.
func TestRepairedZnodeEndsRestartBackoff(t *testing.T) {
	rig := newRig(t, 1, 2)
	rig.createTopic("t", []int32{1, 2})
	rig.createTopic("u", []int32{1, 2})
	rig.attachTracker()
	rig.controllerPaused = true

	// Restart the engine on a malformed topic ID, as if it had failed many times before.
	intact := rig.read(model.TopicPath("t")).Data
	rig.set(model.TopicPath("t"), []byte(`{"version":3,"topic_id":"x!","partitions":{"0":[1,2]}}`))
	rig.elapse(1_000)
	rig.tracker.stopEngine()
	rig.resetResults()
	rig.tracker.restarts.backoff = maxRestartMillis
	rig.tracker.startEngine(reportTakeover)
	rig.elapse(1_000)
	rig.checkTrackerIsBlocked("topic_id")

	rig.set(model.TopicPath("t"), intact)
	rig.elapse(10_000)
	rig.checkTrackerIsActive()
	rig.checkNoDivergence()
}
