package compare

import (
	"testing"

	"kstate/internal/testkit/sample"
	"kstate/model"
	"kstate/model/frame"
)

// When kstate stands by for another controller, a simulated copy of the cluster has to run a
// controller of its own. That is expected, so it must not be listed as a difference.
func TestFramesIgnoresNewControllerInCopyOfStandby(t *testing.T) {
	original := sample.LabFrame()
	original.Mode = frame.ControlMode
	original.Controller = model.ControllerStatus{Status: model.ControllerActive, ID: 1, Epoch: -1}

	copied := sample.LabFrame() // kstate is its controller
	copied.Original = original
	copied.Event = nil

	if got := Frames(original, copied).Rows[rankCluster]; got != nil {
		t.Errorf("got cluster-wide differences %q, want none", got)
	}
}
