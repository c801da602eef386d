package audit

import (
	"errors"
	"strings"
	"testing"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
)

func judged(t *testing.T, snap *state.Snapshot) *Result {
	a := auditOf(t, snap)
	r := &Result{a, a.Check()}
	a.AddRemedies(r.Findings)
	return r
}

func keptChanging(c *cluster) {
	c.UnstablePaths = state.UnstablePaths{model.TopicPartitionPath(model.TP("t", 0))}
}

func TestWhatKeptChangingIsANoteAndHidesNoOutage(t *testing.T) {
	c := healthy()
	keptChanging(c)
	c.assign("t", 1, `"0":[1,2]`)
	torn := judged(t, c.Fork())
	if len(torn.Findings) != 1 || !torn.Findings[0].Is(rules.StillChanging) {
		t.Errorf("torn: %+v", torn.Findings)
	}
	o, err := torn.IfDown(t.Context(), 1)
	if _, unknown := errors.AsType[*source.UnknownError](err); !unknown || !strings.Contains(err.Error(), "kept changing") {
		t.Errorf("stopping its leader: %+v, %v", o, err)
	}
	c.lead("t", 1, 1, "1,2")
	if o, err := judged(t, c.Fork()).IfDown(t.Context(), 3); err != nil || !o.Safe {
		t.Errorf("stopping another broker: %+v, %v", o, err)
	}
	c.assign("t", 1, `"0":[4]`)
	c.lead("t", -1, 1, "4")
	if list := auditOf(t, c.Snapshot).Check(); rules.First(list, rules.OfflinePartition) == nil {
		t.Errorf("offline: %+v", list)
	}
}
