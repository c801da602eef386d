package hold_test

import (
	"testing"

	"kstate/internal/debug/hold"
	"kstate/model"
)

// A new Hold can adopt a controller in the middle of an event. It must then show the operator the same request
// as the rig's Hold, which has followed the controller all along.
//
// The rig (see rig_test.go) has brokers 1 to 4, and partition t-0 on brokers 1, 2 and 3, led by broker 1.
// Its controller moves only when told to: run lets it work until it is idle, and pauseBefore steps it up to
// the named step and leaves it paused there.

// adoptController returns a new Hold for the rig's controller. stateAtEventStart is the controller's in-memory
// state from before its current event, or nil if that is unknown.
func (r *rig) adoptController(stateAtEventStart *model.View) *hold.Hold {
	adopter := hold.New(hold.Options{Engine: r.engine, IsHeld: func() bool { return true }})
	adopter.Adopt(stateAtEventStart, r.engine.View().Brokers())
	return adopter
}

func TestAdoptFindsNoRequestIfThereIsNone(t *testing.T) {
	t.Run("controller is idle", func(t *testing.T) {
		r := newRig(t)

		adopter := r.adoptController(nil)

		wantEqual(t, "request", adopter.Request(), nil)
	})

	t.Run("controller is handling a broker's death", func(t *testing.T) {
		r := newRig(t)
		r.killBroker(3)
		r.pauseBefore(nextZooKeeperCall)

		adopter := r.adoptController(r.hold.ViewAtEventStart())

		wantEqual(t, "request", adopter.Request(), nil)
	})
}

func TestAdoptRecoversReassignmentInProgress(t *testing.T) {
	// A follower is down, and a client asks to move t-0.
	r := newRig(t)
	r.pause()
	r.killBroker(3)
	r.run()
	r.clientReassignsT0To(4, 2)

	// Until the new assignment is written, the controller's current state is enough.
	r.pauseBefore(nextZooKeeperCall)
	adopter := r.adoptController(nil)
	wantEqual(t, "request before the assignment is written", adopter.Request(), r.heldRequest())

	// Afterwards, only the earlier state has the assignment that abandoning would restore.
	r.pauseBefore(leaderAndISRWrite)
	adopter = r.adoptController(r.hold.ViewAtEventStart())
	wantEqual(t, "request after the assignment is written", adopter.Request(), r.heldRequest())
}
