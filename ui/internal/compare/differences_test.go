package compare

import (
	"testing"

	"kstate/model"
	"kstate/ui/internal/sample"
)

func TestCopyOfAStandbyHasNoOtherControllerThanItsOriginal(t *testing.T) {
	original := sample.LabFrame()
	copied := sample.LabFrame()
	original.Mode = model.ControlMode
	original.Controller = model.ControllerStatus{Status: model.ControllerActive, ID: 1, Epoch: -1}
	copied.Original = original
	copied.Event = nil
	if rows := Frames(original, copied).Rows[rankCluster]; rows != nil {
		t.Error(rows)
	}
}
