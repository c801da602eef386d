package lab_test

import (
	"strings"
	"testing"

	"kstate/internal/lab"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
)

// The reason why a leader stays must come from znodes that were read.
func TestAnElectionThatChangesNothingNamesTheTrueReason(t *testing.T) {
	t.Parallel()
	d := labtest.Start(t, lab.Options{Brokers: 3})
	d.Up()
	d.Cut(3)
	c := clitest.NewChanger(t, d.Cluster().Addr())
	if o := c.With("", "elect run --topic orders"); o.Code != clitest.ExitFound || !strings.Contains(o.Err, "no leader can be elected now") {
		t.Errorf("there is nothing to confirm: %+v", o)
	}
	r := c.JSON(clitest.ExitFound, "elect run --strategy preferred --topic orders")
	if text := r.Outcome.Text; !strings.Contains(text, "broker 3") || strings.Contains(text, "epoch") {
		t.Errorf("the outcome is %q", text)
	}
}
