package observe

// These tests check the alerts about a controller that hangs or keeps crashing. With
// startWithIdleController (live_observer_test.go), broker 1 is the controller in name only, and
// the test makes the writes that a real one would make.

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"kstate/model"
	"kstate/model/frame"
)

func TestPendingWorkRaisesAlertUntilItIsDone(t *testing.T) {
	t.Parallel()
	const (
		electionPath  = "/admin/preferred_replica_election"
		isrChangePath = "/isr_change_notification/isr_change_0000000001"
		noPartitions  = `{"version":1,"partitions":[]}`
		firstState    = `{"controller_epoch":3,"leader":1,"version":1,"leader_epoch":0,"isr":[1]}`
	)
	tests := []struct {
		name       string
		addWork    func(*liveObserver)
		doWork     func(*liveObserver)
		wantReason string
	}{
		{
			name:       "topic deletion",
			addWork:    func(live *liveObserver) { live.create(deleteRequestPath, "") },
			doWork:     func(live *liveObserver) { live.set(state0Path, leaderless) },
			wantReason: "has not deleted t",
		},
		{
			name:       "preferred election",
			addWork:    func(live *liveObserver) { live.create(electionPath, noPartitions) },
			doWork:     func(live *liveObserver) { live.delete(electionPath) },
			wantReason: "has not run the requested preferred election",
		},
		{
			name:       "ISR change notification",
			addWork:    func(live *liveObserver) { live.create(isrChangePath, noPartitions) },
			doWork:     func(live *liveObserver) { live.delete(isrChangePath) },
			wantReason: "has not read /isr_change_notification",
		},
		{
			name: "new topic",
			addWork: func(live *liveObserver) {
				live.create("/brokers/topics/new", `{"version":1,"partitions":{"0":[1]}}`)
			},
			doWork:     func(live *liveObserver) { live.createFirstPartition("new", firstState) },
			wantReason: "has not brought all partitions of new online",
		},
		{
			name:       "dead broker",
			addWork:    func(live *liveObserver) { live.delete(broker2Path) },
			doWork:     func(live *liveObserver) { live.set(state1Path, ledByBroker1Alone) },
			wantReason: "has not moved leadership off unregistered broker 2",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			live, events := startWithIdleController(t)

			tt.addWork(live)
			live.waitForFrame("the alert is on", func(f *frame.Frame) bool { return strings.Contains(f.Alert, tt.wantReason) })
			stall := events.waitFor(t, "the start of the stall", func(e Event) bool {
				return e.Type == NotAnsweringEvent && e.What == "on"
			})
			checkContains(t, "Reason", stall.Reason, tt.wantReason)
			checkEqual(t, "Controller", *stall.Controller, 1)
			if stall.Zxid == 0 || stall.At == 0 {
				t.Errorf("got event %+v, want a zxid and a time", stall)
			}

			tt.doWork(live)
			live.waitForFrame("the alert is off", func(f *frame.Frame) bool { return f.Alert == "" })
			events.waitFor(t, "the end of the stall", func(e Event) bool {
				return e.Type == NotAnsweringEvent && e.What == "off"
			})
		})
	}
}

// A healthy controller leaves some work pending for a long time.
func TestBlockedOrSlowWorkRaisesNoAlert(t *testing.T) {
	t.Parallel()
	live, events := startWithIdleController(t)

	// Stop broker 2 and take t offline. Each write comes early, so that it is never pending.
	live.set(state1Path, ledByBroker1Alone)
	live.delete(broker2Path)
	live.set(state0Path, leaderless)
	live.set(state1Path, leaderless)

	// The deletion and the new topic have to wait for broker 2, and a reassignment may take hours.
	live.create(deleteRequestPath, "")
	live.create("/brokers/topics/dead", `{"version":1,"partitions":{"0":[2]}}`)
	live.create("/admin/reassign_partitions", `{"version":1,"partitions":[]}`)

	deletion := events.waitFor(t, "the waiting deletion", func(e Event) bool {
		return e.Type == DeletionEvent && e.State == "waiting"
	})
	checkEqual(t, "BlockedBy", strings.Join(deletion.BlockedBy, ","), "broker:2")
	checkNoAlert(t, live)
}

// One invalid topic config makes all elections of a batch fail. A dead leader then doesn't show
// that the controller hangs.
func TestElectionsBlockedByInvalidConfigRaiseNoAlert(t *testing.T) {
	t.Parallel()
	live, _ := startWithIdleController(t)

	live.create("/config", "")
	live.create("/config/topics", "")
	live.create("/config/topics/bad", `{"version":1,"config":{"unclean.leader.election.enable":"perhaps"}}`)
	live.create("/brokers/topics/bad", `{"version":1,"partitions":{"0":[2]}}`)
	live.createFirstPartition("bad", `{"controller_epoch":3,"leader":2,"version":1,"leader_epoch":0,"isr":[2]}`)
	live.waitForFrame("bad-0 has a state", func(f *frame.Frame) bool { return f.View.Leadership(model.TP("bad", 0)) != nil })

	live.delete(broker2Path)
	live.waitForFrame("broker 2 is gone", func(f *frame.Frame) bool { return !f.View.IsLive(2) })

	checkNoAlert(t, live)
}

// checkNoAlert watches the frames for twice as long as a stall takes to be detected.
func checkNoAlert(t *testing.T, live *liveObserver) {
	t.Helper()
	start := time.Now()
	live.waitForFrame("the time is up", func(f *frame.Frame) bool {
		if f.Alert != "" {
			t.Fatalf("got alert %q, want none", f.Alert)
		}
		return time.Since(start) > 2*testStuckAfter
	})
}

// If no controller can start, each one resigns right after its election. None may be shown as active.
func TestCrashLoopMakesControllerUnstable(t *testing.T) {
	live, events := startWithIdleController(t)

	for epoch := 4; epoch <= 9; epoch++ {
		live.set("/controller_epoch", strconv.Itoa(epoch))
	}

	live.waitForFrame("the alert is on", func(f *frame.Frame) bool {
		return strings.Contains(f.Alert, "NO WORKING CONTROLLER")
	})
	controller := live.frame.Controller
	checkEqual(t, "controller status", controller.Status, "unstable")
	checkEqual(t, "controller ID", controller.ID, -1)
	checkEqual(t, "controller epoch", controller.Epoch, 9)
	events.waitFor(t, "the unstable controller", func(e Event) bool {
		return e.Type == ControllerEvent && e.Status == "unstable"
	})
}

// A crash loop is five elections within ten seconds.
func TestCrashLoopDetectorForgetsOldElections(t *testing.T) {
	updates := []struct {
		atMillis     int64
		epoch        int32
		wantUnstable bool
	}{
		{atMillis: 0, epoch: 3, wantUnstable: false},
		{atMillis: 60_000, epoch: 4, wantUnstable: false},
		{atMillis: 60_500, epoch: 5, wantUnstable: false},
		{atMillis: 61_000, epoch: 9, wantUnstable: true},
		{atMillis: 69_000, epoch: 9, wantUnstable: true},
		{atMillis: 72_000, epoch: 9, wantUnstable: false},
	}

	var detector crashLoopDetector
	for _, u := range updates {
		detector.update(u.epoch, u.atMillis)
		if detector.unstable != u.wantUnstable {
			t.Errorf("epoch %d at %d ms: got unstable = %v, want %v", u.epoch, u.atMillis, detector.unstable, u.wantUnstable)
		}
	}
}
