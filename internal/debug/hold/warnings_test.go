package hold_test

import (
	"strings"
	"testing"

	"kstate/model"
)

func TestDeadBrokerIgnoresADeathDuringAnEarlierPause(t *testing.T) {
	r := newRig(t)
	r.held = true
	r.kill(3)
	r.notice()
	wantEqual(t, "during the pause", r.DeadBroker(), int32(3))

	r.held = false
	wantEqual(t, "after the pause", r.DeadBroker(), int32(model.NoBroker))

	r.held = true
	wantEqual(t, "during the next pause", r.DeadBroker(), int32(model.NoBroker))
}

func TestTieredStorageWarningWaitsUntilReplicasStop(t *testing.T) {
	r := newRig(t)
	r.configure("remote.storage.enable", "true")
	r.mark("t")

	// The brokers have been told to forget the topic, but not to stop its replicas.
	r.holdAt("move replica")

	lost := r.Request().Lost
	if !strings.Contains(lost, "committed offsets") || strings.Contains(lost, "tiered storage") {
		t.Errorf("got the warning %q, want one about the offsets but not about tiered storage", lost)
	}
}
