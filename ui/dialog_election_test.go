package ui

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kstate/model"
)

// These tests cover the strategy and scope that the election dialog proposes, and what it says about them.
// Brackets mark its current tab, as in "[1 preferred]". They use three clusters:
//   - sampleCluster is healthy, and has the topics clicks, orders and unclean, with six partitions in all.
//   - In electionFrame, brokers 4, 5 and 12 are down, and another is back and could lead again.
//   - In needsUncleanElectionFrame, the only live replica of the offline orders-0 is out of sync.

func TestElectionDialogPictures(t *testing.T) {
	outage := electionFrame()
	for _, size := range []terminalSize{{60, 16}, {80, 24}, {120, 36}, {160, 50}} {
		openOn := func(f *model.Frame) *screen {
			return newScreen(f, size.w, size.h).pressKeys(keyElect).answerElectionPreview()
		}
		var pictures strings.Builder
		addPicture := func(caption string, s *screen) { fmt.Fprintf(&pictures, "%s\n%s\n", caption, s.text()) }

		s := openOn(outage)
		addPicture("three brokers are down", s)
		s.pressKeys("enter", keyWhy) // list the next group of partitions, with reasons
		addPicture("those that cannot change, and why", s)
		addPicture("healthy", openOn(frameWithCluster(sampleCluster())))
		addPicture("unclean", openOn(needsUncleanElectionFrame()))

		checkGolden(t, fmt.Sprintf("election_%dx%d", size.w, size.h), pictures.String())
	}
}

func TestElectionOpensOnStrategyThatHelps(t *testing.T) {
	t.Run("a preferred replica is back", func(t *testing.T) {
		s := openElectionDialog(electionFrame())
		checkContains(t, "the dialog", s.text(),
			"[1 preferred]", "leaders will change.", "No data loss.", "prefer broker 5, which is down")

		s.pressKeys("y")
		checkLastSent(t, s, electPreferred)
	})

	t.Run("no in-sync replica is up", func(t *testing.T) {
		s := openElectionDialog(needsUncleanElectionFrame())
		checkContains(t, "the dialog", s.text(), "[3 unclean]", "orders-0 will lose records.")
	})

	t.Run("healthy cluster", func(t *testing.T) {
		s := openElectionDialog(frameWithCluster(sampleCluster())).pressKeys("y")
		checkContains(t, "after y", s.text(), "No leaders would change. 6 unchanged.", "There is nothing to do.")

		s.pressKeys(offlineTab)
		checkContains(t, "the offline tab", s.text(), "what if broker 1 fails?")
	})
}

// The selected row is the scope, unless only other partitions need an election.
func TestElectionScope(t *testing.T) {
	// Only orders-2 needs an election: broker 1 leads it, but it prefers broker 3.
	c := sampleCluster()
	const leader, leaderEpoch = 1, 1
	isr := []int32{1, 2, 3}
	c.PutLeadership(model.TP("orders", 2), leadership(leader, leaderEpoch, isr...))
	f := frameWithCluster(c)

	t.Run("selected topic needs no election", func(t *testing.T) {
		s := newScreen(f, 80, 24).openPage("Topics").pressKeys(keyElect).answerElectionPreview()
		checkContains(t, "the dialog", s.text(), "for all 6 partitions", "No election is needed for topic clicks")
	})

	t.Run("selected topic needs an election", func(t *testing.T) {
		s := newScreen(f, 80, 24).openPage("Topics").pressKeys("down") // select orders

		s.pressKeys(keyElect).answerElectionPreview().pressKeys("y")

		orders := model.Scope{Subject: model.Subject{Kind: model.TopicSubject, Topic: "orders"}}
		checkLastSent(t, s, model.RunElection{Strategy: model.PreferredStrategy, Scope: orders})
	})

	t.Run("typed scope", func(t *testing.T) {
		const typeScopeKey, nextScopeKey = "/", "tab"
		s := openElectionDialog(f).pressKeys(typeScopeKey).typeText("nope").pressKeys("enter")
		checkContains(t, "an unknown name", s.text(), "there is no topic, partition or broker nope")

		s.retypeField("broker 3").pressKeys("enter").answerElectionPreview()
		checkContains(t, "a broker", s.text(), "for the partitions on broker 3", "1 leader will change. 3 unchanged.")

		s.pressKeys(nextScopeKey).answerElectionPreview()
		checkContains(t, "the next scope", s.text(), "for all 6 partitions")
	})
}

// A preview of very many partitions must not hide the last one, which loses records. The election is
// then limited to that partition.
func TestUncleanElectionRunsOnlyForShownLoss(t *testing.T) {
	const deadBroker, leaderEpoch = 9, 1
	last := model.TP("wide", 2999)
	c := sampleCluster()
	addTopic(c, "wide", slices.Repeat([][]int32{{1, deadBroker}}, 3000)...)
	c.PutLeadership(last, leadership(model.NoLeader, leaderEpoch, deadBroker))
	c.PutPartitionState(last, model.OfflinePartition)
	s := previewElectionTab(frameWithCluster(c), uncleanTab)

	s.pressKeys("enter", "end") // go to the end of the unchanged partitions
	checkContains(t, "the dialog", s.text(), "2999 more not shown", "wide-2999 will lose records.")

	s.pressKeys("y")
	onlyLast := model.Scope{Subject: model.PartitionAsSubject(last)}
	checkLastSent(t, s, model.RunElection{Strategy: model.OfflineUncleanStrategy, Scope: onlyLast})
}

func TestElectionIsNotOfferedInObserveMode(t *testing.T) {
	f := electionFrame()
	f.Mode = model.ObserveMode
	f.ReadOnly = true

	s := openElectionDialog(f)
	checkContains(t, "the dialog", s.text(), "Preview only: observe mode is read-only.")
	checkOmits(t, "the dialog", s.text(), " y elect")

	s.pressKeys("y")
	checkSentExactly(t, s.commands, model.PreviewElection{})
}

func TestElectionNamesPartitionsThatStayOffline(t *testing.T) {
	allReplicasDown := newScreen(electionFrame(), 160, 50).pressKeys(keyElect).answerElectionPreview()
	checkContains(t, "with all replicas down", allReplicasDown.text(),
		"partitions will stay offline", "no live replica to elect. Start brokers 4, 5 and 12.")

	outOfSyncReplicaUp := newScreen(needsUncleanElectionFrame(), 160, 50).pressKeys(keyElect).answerElectionPreview()
	checkOmits(t, "with an out-of-sync replica up", outOfSyncReplicaUp.text(), "no live replica to elect")
}
