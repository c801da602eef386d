package drill

import (
	"slices"
	"testing"

	"kstate/internal/testkit/labtest"
	"kstate/model"
)

// dashboard watches a whole round.
type dashboard struct {
	t testing.TB
	*labtest.Observer
}

// catchUp waits until the findings and their remedies are those of a tree. It does nothing on a nil dashboard.
func (d *dashboard) catchUp(t zkState) (a *model.Attention) {
	if d == nil {
		return nil
	}
	waitUntil(d.t, "the dashboard has caught up", func() bool {
		a = d.Attention()
		return a != nil && a.View != nil && !a.Trying && t.isShownBy(a.View)
	})
	return a
}

// firstFix returns the first remedy on Home, or nil.
func (d *dashboard) firstFix(t zkState) *model.Remedy {
	for c := range d.catchUp(t).All {
		if len(c.Fix) > 0 {
			return &c.Fix[0].Remedy
		}
	}
	return nil
}

func (t zkState) isShownBy(v *model.View) bool {
	for tp, p := range t.partitions {
		shown := v.Partition(tp)
		if shown == nil || shown.Leader() != p.leader || !slices.Equal(sorted(shown.ISR()), p.isr) {
			return false
		}
	}
	return slices.Equal(v.Live(), t.live) && slices.Equal(v.TopicsToBeDeleted.Slice(), t.deleting)
}
