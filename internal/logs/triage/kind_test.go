package triage

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

// A row that stands too late in the table would never be reached.
func TestEachPhraseFindsItsKind(t *testing.T) {
	for _, kind := range problemKinds {
		for _, phrase := range kind.phrases {
			if got := kindOf(strings.ReplaceAll(phrase, "*", " x ")); got != kind && !kind.needsDetails {
				t.Errorf("%q is taken for %+v", phrase, got)
			}
		}
	}
}

func TestEachKindSaysWhatToDo(t *testing.T) {
	placeholder := regexp.MustCompile(`{(\w*)}`)
	told := []*problemKind{silentZooKeeper, expiredSession, uncleanStop, unknownExit, droppedFollower, staleZnodeVersion, startLoop,
		deletionBehindBroker, deletionBehindReplica, deletionBehindSomeReplica, deletionBehindMove, haltedDeletion, runningDeletion, deletionElsewhere,
		moveBehindBroker, moveWithoutLeader, runningMove, moveElsewhere}
	for _, kind := range slices.Concat(problemKinds, told) {
		if kind.course == harmless {
			continue
		}
		overAtOnce := kind.course == transient && kind.repeatsWithin == 0 && kind.end.check == nil
		if kind.title == "" || kind.cause == "" || kind.severity == "" || kind.next == "" && !overAtOnce {
			t.Errorf("%q lacks a title, a cause, a severity or a next step", kind.title)
		}
		names := []string{"broker", "id", "peer", "partitions", "partition", "topics", "topic", "dir", "clients"}
		if kind.details != nil {
			names = append(names, kind.details.SubexpNames()[1:]...)
		}
		for _, m := range placeholder.FindAllStringSubmatch(kind.title+kind.cause+kind.next, -1) {
			if !slices.Contains(names, m[1]) {
				t.Errorf("%q: nothing fills %s", kind.title, m[0])
			}
		}
	}
}

func TestNoProblemIsItsOwnCause(t *testing.T) {
	var follow func(path []*problemKind)
	follow = func(path []*problemKind) {
		last := path[len(path)-1]
		for _, kind := range problemKinds {
			if kind == last || last.links.leadsTo&kind.links.followsFrom == 0 {
				continue
			}
			if slices.Contains(path, kind) {
				t.Fatalf("%q follows from itself, by way of %q", kind.title, last.title)
			}
			follow(append(slices.Clip(path), kind))
		}
	}
	for _, kind := range problemKinds {
		follow([]*problemKind{kind})
	}
}
