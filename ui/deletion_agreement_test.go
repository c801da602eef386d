package ui

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/rounds"
	"kstate/internal/util/text"
	"kstate/model"
)

// Whatever interrupts a topic's deletion, all views of the controller's dashboard and of an observer's
// must agree on its progress and on what blocks it. This test makes random changes to a cluster
// (deletion_changes_test.go), and compares the views after each (deletion_oracles_test.go).
func TestAllViewsAgreeOnDeletion(t *testing.T) {
	var score blockerScore

	// This call returns once all of its parallel subtests have ended.
	t.Run("seeds", func(t *testing.T) {
		for seed := range rounds.Tiered(20, 30, 200) {
			t.Run(text.Itoa(seed), func(t *testing.T) {
				t.Parallel()
				synctest.Test(t, func(t *testing.T) { checkRandomDeletions(t, seed, &score) })
			})
		}
	})

	checkObserverUsuallyNamesBlockers(t, &score)
}

// checkRandomDeletions runs one seed, and adds its comparisons of blockers to score.
func checkRandomDeletions(t *testing.T, seed int, score *blockerScore) {
	const changesPerSeed = 12
	c := newDeletionChecker(t, seed)

	var changes []string
	for range changesPerSeed {
		changes = append(changes, c.makeRandomChange())
		c.advance(observerSettleTime)

		c.checkAllViews()
		if len(c.violations) > 0 {
			t.Errorf("after %s:\n%s\n%s",
				strings.Join(changes, "; "), strings.Join(c.violations, "\n"), labtest.Tail(c.observer.frame, 40))
			break
		}
	}

	score.compared.Add(c.blockersCompared)
	score.equal.Add(c.blockersEqual)
}

// A blockerScore counts how often the two dashboards named the same blockers, over all seeds.
type blockerScore struct {
	compared, equal atomic.Int64
}

// An observer can't see that a broker doesn't respond, so it may miss blockers, but not too often.
func checkObserverUsuallyNamesBlockers(t *testing.T, score *blockerScore) {
	const (
		minComparisons = 20 // with fewer, a percentage means little
		wantPercent    = 60
	)
	compared, equal := score.compared.Load(), score.equal.Load()
	t.Logf("the observer named the controller's blockers in %d of %d comparisons", equal, compared)
	if compared < minComparisons {
		return
	}
	if got := 100 * equal / compared; got < wantPercent {
		t.Errorf("the observer named the blockers in %d%% of the comparisons, want at least %d%%", got, wantPercent)
	}
}

// A deletionChecker is a deletionRig with oracles, which collect violations instead of failing the test.
type deletionChecker struct {
	*deletionRig
	random     *rand.Rand
	violations []string

	// How often the blockers on the two dashboards were compared, and found equal.
	blockersCompared int64
	blockersEqual    int64

	unseen unseenByObserver
}

// newDeletionChecker starts a rig. The seed is for its random changes.
func newDeletionChecker(t *testing.T, seed int) *deletionChecker {
	return &deletionChecker{
		deletionRig: newDeletionRig(t),
		random:      rand.New(rand.NewPCG(uint64(seed), 114)),
		unseen:      unseenByObserver{unanswered: map[model.Replica]bool{}},
	}
}

// newScriptedDeletionChecker starts a rig for a test that makes no random changes.
func newScriptedDeletionChecker(t *testing.T) *deletionChecker { return newDeletionChecker(t, 0) }

// scoreBlockers counts one comparison of blockers for checkObserverUsuallyNamesBlockers.
func (c *deletionChecker) scoreBlockers(areEqual bool) {
	c.blockersCompared++
	if areEqual {
		c.blockersEqual++
	}
}

func (c *deletionChecker) violationf(format string, args ...any) {
	c.violations = append(c.violations, fmt.Sprintf(format, args...))
}
