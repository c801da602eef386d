package hold_test

import (
	"testing"

	"kstate/model"
)

// A broker's death ends a pause, because its partitions need the controller. Hold.DeadBroker reports such a
// broker: one that hosts replicas and has died during the current pause.
//
// The rig (see rig_test.go) has brokers 1 to 4, and partition t-0 on brokers 1, 2 and 3, led by broker 1.
// Its controller moves only when told to: run lets it work until it is idle, and pauseBefore steps it up to
// the named step and leaves it paused there. noticeChanges lets the Hold see what has just happened.

func TestDeadBrokerIgnoresDeathBeforePause(t *testing.T) {
	r := newRig(t)
	r.killBroker(1)
	r.noticeChanges()
	r.pause()
	wantEqual(t, "after a death before the pause", r.hold.DeadBroker(), model.NoBroker)

	r.pauseBefore(endOf("BrokerChange"))
	r.killBroker(2)
	r.noticeChanges()
	wantEqual(t, "after a death during the pause", r.hold.DeadBroker(), 2)
}

func TestDeadBrokerIgnoresDeathDuringEarlierPause(t *testing.T) {
	r := newRig(t)
	r.pause()
	r.killBroker(3)
	r.noticeChanges()
	wantEqual(t, "during the pause", r.hold.DeadBroker(), 3)

	r.unpause()
	wantEqual(t, "after the pause", r.hold.DeadBroker(), model.NoBroker)

	r.pause()
	wantEqual(t, "during the next pause", r.hold.DeadBroker(), model.NoBroker)
}

func TestDeadBrokerReportsFollowerButNotEmptyBroker(t *testing.T) {
	const follower, emptyBroker = 3, 4
	r := newRig(t)
	r.pause()

	r.killBroker(emptyBroker, follower)
	r.noticeChanges()

	wantEqual(t, "DeadBroker", r.hold.DeadBroker(), follower)
}

func TestDeadBrokerIgnoresRestartThatControllerHasSeen(t *testing.T) {
	r := newRig(t)
	r.pauseWhileHandlingRestartOfBroker3()
	wantEqual(t, "after its return", r.hold.DeadBroker(), model.NoBroker)

	r.killBroker(3)
	r.noticeChanges()
	wantEqual(t, "after its second death", r.hold.DeadBroker(), 3)
}
