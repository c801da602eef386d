package ui

import (
	"cmp"
	"slices"
	"strings"

	"kstate/model"
	"kstate/model/finding"
	"kstate/ui/internal/graph"
)

// These oracles of TestAllViewsAgreeOnDeletion check that an observer, which sees only ZooKeeper, shows the
// same about a deletion as the lab's dashboard, which belongs to the controller.
//
// An observer can't see that a write was rejected, or that a broker has not responded to StopReplica.
// c.unseen records whether either has happened. Only then may the observer be vaguer than the lab, in the ways
// that observerAllowances lists. deletion_replicas_test.go compares the states of single replicas.

// observerAllowances says in which ways the observer may differ from the lab about one topic.
type observerAllowances struct {
	unknownStates       bool // it shows the states of all partitions and replicas as unknown
	unknownDeletedCount bool // it shows the number of deleted replicas as unknown
	cautiousBlockers    bool // it may name fewer blockers, or mark them as a guess
	assumedRetry        bool // it may assume a retry of the deletion that in fact waits for a broker's response
}

func (c *deletionChecker) allowancesFor(observed deletionViews) observerAllowances {
	missedSomething := !c.unseen.isEmpty()
	return observerAllowances{
		unknownStates:       missedSomething && !observed.knowsStates(),
		unknownDeletedCount: missedSomething && observed.lacksDeletedCount(),
		cautiousBlockers:    missedSomething,
		assumedRetry:        c.hasUnansweredReplica(observed.topic),
	}
}

func (v deletionViews) knowsStates() bool { return v.queue.Census.Known }

// lacksDeletedCount reports whether the graphs show counts, but none for the deleted replicas.
func (v deletionViews) lacksDeletedCount() bool {
	return v.graphs.Known && !v.graphs.Knows(graph.OfReplicas(model.ReplicaDeletionSuccessful))
}

// compareDashboards checks that the observer's views of a topic differ from the lab's only as allowed.
func (c *deletionChecker) compareDashboards(inLab, observed deletionViews) {
	topic := inLab.topic
	allowed := c.allowancesFor(observed)

	// Even without the states, the observer must know the queue, unless the request is gone from ZooKeeper.
	if allowed.unknownStates {
		if observed.isQueued != inLab.isQueued && c.isMarkedForDeletion(topic) {
			c.reportDifference(topic, "is queued", observed.isQueued, inLab.isQueued)
		}
		return
	}

	c.compareProgress(inLab, observed, allowed)
	if inLab.isQueued && observed.knowsStates() {
		c.compareBlockers(inLab, observed, allowed)
		if !allowed.unknownDeletedCount {
			c.compareReplicas(topic)
		}
	}
}

func (c *deletionChecker) reportDifference(topic, what string, observed, want any) {
	c.violationf("the lab and the observer differ on %s: %s: got %v, want %v", topic, what, observed, want)
}

// compareProgress compares the two deletion queues, and the partitions' states.
func (c *deletionChecker) compareProgress(inLab, observed deletionViews, allowed observerAllowances) {
	check := func(what string, got, want any) {
		if got != want {
			c.reportDifference(inLab.topic, what, got, want)
		}
	}

	check("is queued", observed.isQueued, inLab.isQueued)
	check("is started", observed.isStarted(), inLab.isStarted())
	check("knows the states", observed.knowsStates(), inLab.knowsStates())
	for _, state := range model.PartitionStates {
		box := graph.OfPartitions(state)
		check(state.String(), observed.countOnGraph(box), inLab.countOnGraph(box))
	}
	if !allowed.unknownDeletedCount {
		check("lacks the count of deleted replicas", observed.lacksDeletedCount(), inLab.lacksDeletedCount())
	}

	wantIneligible := inLab.isIneligible()
	if allowed.unknownDeletedCount {
		// To the observer, the deletion seems to wait for a response, which doesn't make it ineligible.
		wantIneligible = false
	}
	if !allowed.assumedRetry {
		check("is ineligible", observed.isIneligible(), wantIneligible)
	}
}

// compareBlockers checks that the observer names what the deletion is waiting for.
func (c *deletionChecker) compareBlockers(inLab, observed deletionViews, allowed observerAllowances) {
	nothing := &finding.Blockers{}
	got := cmp.Or(observed.queue.BlockedBy, nothing)
	want := cmp.Or(inLab.queue.BlockedBy, nothing)

	areEqual := slices.Equal(got.Brokers, want.Brokers) && got.Other == want.Other
	c.scoreBlockers(areEqual) // the test also limits how often they may differ

	isCautious := blockersAreSubset(got, want) || blockersAreGuessed(got)
	isExcused := allowed.cautiousBlockers && isCautious
	if !areEqual && !isExcused {
		c.violationf("%s is waiting for %+v, but the observer names %+v", inLab.topic, *want, *got)
	}
}

func blockersAreSubset(some, all *finding.Blockers) bool {
	if extra := model.Without(some.Brokers, all.Brokers); len(extra) > 0 {
		return false
	}
	return some.Other == "" || some.Other == all.Other
}

// blockersAreGuessed reports whether blockers are flagged as doubtful, or worded so: "a broker's response (probably)".
func blockersAreGuessed(blockers *finding.Blockers) bool {
	return blockers.Doubted || strings.Contains(blockers.Other, "probably")
}
