package triage

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

// These tests check the table problemKinds for consistency. Each kind describes one thing that can go
// wrong in a broker, such as a full disk: the phrases by which it is recognized in a log, the texts
// that the user sees, and the other problems that it can cause.

// The first matching kind wins, so an earlier kind in the table can hide a later one.
func TestEachPhraseFindsItsKind(t *testing.T) {
	for _, kind := range problemKinds {
		if kind.needsDetails {
			continue // a phrase alone doesn't match: the message must fit a regular expression too
		}
		for _, phrase := range kind.phrases {
			if got := kindOf(fillWildcards(phrase)); got != kind {
				t.Errorf("kindOf(%q) = %+v, want the kind %q", phrase, got, kind.title)
			}
		}
	}
}

// kindsOutsideTable are recognized by code of their own rather than by a phrase.
var kindsOutsideTable = []*problemKind{
	// A broker's session, its starts and stops, and its ISRs.
	silentZooKeeper, expiredSession, uncleanStop, unknownExit, startLoop, droppedFollower, staleZnodeVersion,

	// Unfinished topic deletions.
	deletionBehindBroker, deletionBehindReplica, deletionBehindSomeReplica, deletionBehindMove,
	haltedDeletion, runningDeletion, deletionElsewhere,

	// Unfinished reassignments.
	moveBehindBroker, moveWithoutLeader, runningMove, moveElsewhere,
}

func TestEachKindSaysWhatToDo(t *testing.T) {
	for _, kind := range slices.Concat(problemKinds, kindsOutsideTable) {
		if kind.course == harmless {
			continue // healthy brokers log it too, so there is nothing to do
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
		// A problem that is over as soon as it is logged needs no action.
		if kind.next == "" && !endsAtOnce(kind) {
			t.Errorf("%q has no next step", kind.title)
		}
		if strings.Contains(kind.next, "kstate replay") {
			t.Errorf("%q advises kstate replay, whose output the user is reading", kind.title)
		}
		checkPlaceholders(t, kind)
	}
}

var placeholderPattern = regexp.MustCompile(`{(\w*)}`)

// checkPlaceholders checks that each {placeholder} in a kind's texts is a standard one, or is a named group
// of the kind's regular expression, details.
func checkPlaceholders(t *testing.T, kind *problemKind) {
	t.Helper()
	known := []string{"broker", "id", "peer", "partitions", "partition", "topics", "topic", "dir", "clients"}
	if kind.details != nil {
		groupNames := kind.details.SubexpNames()[1:] // the first stands for the whole match
		known = append(known, groupNames...)
	}

	texts := kind.title + kind.cause + kind.next
	for _, match := range placeholderPattern.FindAllStringSubmatch(texts, -1) {
		if name := match[1]; !slices.Contains(known, name) {
			t.Errorf("%q uses the placeholder {%s}, want one of %q", kind.title, name, known)
		}
	}
}

// A summary blames some problems on others. No chain of such causes may lead back to where it started.
func TestNoProblemIsItsOwnCause(t *testing.T) {
	for _, kind := range problemKinds {
		checkNoCycle(t, []*problemKind{kind})
	}
}

// checkNoCycle extends a chain of causes by each possible effect, and fails if a kind comes up again.
func checkNoCycle(t *testing.T, chain []*problemKind) {
	cause := chain[len(chain)-1]
	for _, effect := range problemKinds {
		if effect == cause || !canCause(cause, effect) {
			continue
		}
		if slices.Contains(chain, effect) {
			t.Fatalf("%q follows from itself, by way of %q", effect.title, cause.title)
		}
		checkNoCycle(t, append(slices.Clip(chain), effect))
	}
}

// canCause reports whether cause leads to a symptom, such as failed storage, from which effect follows.
// Both fields are bit sets of symptoms.
func canCause(cause, effect *problemKind) bool {
	sharedSymptoms := cause.links.leadsTo & effect.links.followsFrom
	return sharedSymptoms != 0
}
