package triage

import (
	"regexp"
	"slices"
	"testing"
)

// The first matching kind wins, so an earlier kind in the table can hide a later one.
func TestEachPhraseFindsItsKind(t *testing.T) {
	for _, kind := range problemKinds {
		for _, phrase := range kind.phrases {
			if got := kindOf(fillWildcards(phrase)); got != kind && !kind.needsDetails {
				t.Errorf("kindOf(%q) = %+v, want the kind %q", phrase, got, kind.title)
			}
		}
	}
}

func TestEachKindSaysWhatToDo(t *testing.T) {
	notInTable := []*problemKind{
		silentZooKeeper, expiredSession, uncleanStop, unknownExit, droppedFollower, staleZnodeVersion, startLoop,
		deletionBehindBroker, deletionBehindReplica, deletionBehindSomeReplica, deletionBehindMove,
		haltedDeletion, runningDeletion, deletionElsewhere,
		moveBehindBroker, moveWithoutLeader, runningMove, moveElsewhere,
	}
	for _, kind := range slices.Concat(problemKinds, notInTable) {
		if kind.course == harmless {
			continue
		}
		if kind.title == "" {
			t.Errorf("the kind with the phrases %q has no title", kind.phrases)
		}
		if kind.cause == "" {
			t.Errorf("%q has no cause", kind.title)
		}
		if kind.severity == "" {
			t.Errorf("%q has no severity", kind.title)
		}
		if kind.next == "" && !endsAtOnce(kind) {
			t.Errorf("%q has no next step", kind.title)
		}
		checkPlaceholders(t, kind)
	}
}

var placeholderPattern = regexp.MustCompile(`{(\w*)}`)

// checkPlaceholders checks that each placeholder in a kind's texts is a standard one, or is captured by
// the kind's details.
func checkPlaceholders(t *testing.T, kind *problemKind) {
	t.Helper()
	known := []string{"broker", "id", "peer", "partitions", "partition", "topics", "topic", "dir", "clients"}
	if kind.details != nil {
		known = append(known, kind.details.SubexpNames()[1:]...)
	}

	for _, match := range placeholderPattern.FindAllStringSubmatch(kind.title+kind.cause+kind.next, -1) {
		if name := match[1]; !slices.Contains(known, name) {
			t.Errorf("%q uses the placeholder {%s}, want one of %q", kind.title, name, known)
		}
	}
}

func TestNoProblemIsItsOwnCause(t *testing.T) {
	for _, kind := range problemKinds {
		checkNoCycle(t, []*problemKind{kind})
	}
}

// checkNoCycle extends a chain of causes by each possible effect, and fails if a kind comes up again.
func checkNoCycle(t *testing.T, chain []*problemKind) {
	cause := chain[len(chain)-1]
	for _, effect := range problemKinds {
		if effect == cause || cause.links.leadsTo&effect.links.followsFrom == 0 {
			continue
		}
		if slices.Contains(chain, effect) {
			t.Fatalf("%q follows from itself, by way of %q", effect.title, cause.title)
		}
		checkNoCycle(t, append(slices.Clip(chain), effect))
	}
}
