package ui

import (
	"strings"
	"testing"
	"testing/synctest"

	"kstate/model/frame"
	"kstate/ui/internal/words"
)

// The oracles of TestAllViewsAgreeOnDeletion compare the views of a dashboard with each other, and an
// observer's dashboard with the controller's. Here the deletion of orders waits for broker 3, and each case
// falsifies the data behind one of the observer's views. An oracle must notice.
func TestEachOracleOfDeletionsCanFail(t *testing.T) {
	tests := []struct {
		name          string
		falsify       func(f *frame.Frame)
		wantViolation string
	}{
		{
			name: "the observer has inferred no states",
			falsify: func(f *frame.Frame) {
				onlyFromZnodes := f.Attention.View
				f.View = onlyFromZnodes
			},
			wantViolation: "the lab and the observer differ on orders",
		},
		{
			name:          "Why knows of no deletion",
			falsify:       func(f *frame.Frame) { f.Explanation.State = "not-deleting" },
			wantViolation: "orders is in the queue: true, but Why says",
		},
		{
			name:          "Home has no findings",
			falsify:       func(f *frame.Frame) { f.Attention.Concerns = nil },
			wantViolation: "but is blocked on Home: false",
		},
		{
			name:          "Why also blames a reassignment",
			falsify:       func(f *frame.Frame) { f.Explanation.BlockedBy = []string{"broker:3", "reassignment:orders-0"} },
			wantViolation: "the queue and Why name different blockers of orders",
		},
	}
	synctest.Test(t, func(t *testing.T) {
		c := newScriptedDeletionChecker(t)
		c.apply(killBroker(3), deleteOrders)
		c.askWhy(words.TopicSubject("orders"))
		inLab := readDeletionViews(c.lab, "orders")
		correct := c.observer.frame

		for _, tt := range tests {
			falsified := *correct
			falsified.Explanation = new(*correct.Explanation)
			falsified.Attention = new(*correct.Attention)
			tt.falsify(&falsified)
			c.observer.setFrame(&falsified)
			observed := readDeletionViews(c.observer, "orders")

			c.violations = nil
			c.checkViewsAgree(observed)
			c.compareDashboards(inLab, observed)

			checkContains(t, tt.name, strings.Join(c.violations, "\n"), tt.wantViolation)
		}
	})
}
