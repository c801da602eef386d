package ui

import (
	"strings"
	"testing"
	"testing/synctest"

	"kstate/model"
	"kstate/ui/internal/words"
)

// Each case falsifies a part of the observer's frame, which an oracle must notice.
func TestEachOracleOfDeletionsCanFail(t *testing.T) {
	tests := []struct {
		falsify       func(f *model.Frame)
		wantViolation string
	}{
		{
			falsify:       func(f *model.Frame) { f.View = f.Attention.View }, // without the inferred states
			wantViolation: "differ on orders",
		},
		{
			falsify:       func(f *model.Frame) { f.Explanation.State = "not-deleting" },
			wantViolation: "is in the queue: true, but Why says",
		},
		{
			falsify:       func(f *model.Frame) { f.Attention.Concerns = nil },
			wantViolation: "blocked on Home: false",
		},
		{
			falsify:       func(f *model.Frame) { f.Explanation.BlockedBy = []string{"broker:3", "reassignment:orders-0"} },
			wantViolation: "and Why for",
		},
	}
	synctest.Test(t, func(t *testing.T) {
		c := newDeletionChecker(t, 0)
		c.apply(killBroker(3), deleteOrders)
		c.askWhy(words.TopicSubject("orders"))
		correct := c.observer.frame

		for _, tt := range tests {
			f := *correct
			f.Explanation = new(*f.Explanation)
			f.Attention = new(*f.Attention)
			tt.falsify(&f)
			c.observer.setFrame(&f)

			c.violations = nil
			c.compareDashboards("orders", c.readDeletion(c.lab, "orders"), c.readDeletion(c.observer, "orders"))

			checkContains(t, "the violations", strings.Join(c.violations, "\n"), tt.wantViolation)
		}
	})
}
