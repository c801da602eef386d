package panes

import (
	"strings"
	"testing"

	"kstate/model"
)

func TestFixCostIsNotGreenIfLogsMustBeSaved(t *testing.T) {
	fix := &model.Fix{Tried: true, Remedy: model.Remedy{Tested: true, Order: []model.Action{{Kind: model.ActionStart}}}}
	if cost := FixCostLabel(fix, &model.Concern{}); !strings.Contains(cost.Text, "no data loss") {
		t.Errorf("a plain start: %s", cost.Text)
	}
	fix.Order = append(fix.Order, model.Action{Kind: model.ActionSaveLogs})
	if cost := FixCostLabel(fix, &model.Concern{}); strings.Contains(cost.Text, "no data loss") {
		t.Errorf("a start that truncates the last copy: %s", cost.Text)
	}
}
