package ui

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// These tests cover the strategy and scope that the election dialog proposes, and what it says about them.
// Brackets mark its current tab, as in "[1 preferred]". They use three clusters:
//   - sampleCluster is healthy, and has the topics clicks, orders and unclean, with six partitions in all.
//   - In electionFrame, brokers 4, 5 and 12 are down, and another is back and could lead again.
//   - In needsUncleanElectionFrame, the only live replica of the offline orders-0 is out of sync.

func TestElectionDialogPictures(t *testing.T) {
	outage := electionFrame()
	for _, size := range []terminalSize{{60, 16}, {80, 24}, {120, 36}, {160, 50}} {
		openOn := func(f *frame.Frame) *screen {
			return newScreen(f, size.w, size.h).pressKeys(keyElect).answerElectionPreview()
		}
		var pictures strings.Builder
		addPicture := func(caption string, s *screen) { fmt.Fprintf(&pictures, "%s\n%s\n", caption, s.text()) }

		s := openOn(outage)
		addPicture("three brokers are down", s)
		s.pressKeys("tab")
		addPicture("those that cannot change", s)
		addPicture("healthy", openOn(frameWithCluster(sampleCluster())))

		s = openOn(needsUncleanElectionFrame()).answerElectionPreview()
		addPicture("offline", s)
		addPicture("unclean", s.pressKeys(uncleanTab).answerElectionPreview())

		s.pressKeys(reassignTab, "tab").typeText("2,3")
		answerAnyPreview(s)
		addPicture("reassign", s)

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
		s := openElectionDialog(needsUncleanElectionFrame()).answerElectionPreview()
		checkContains(t, "the dialog", s.text(), "[2 offline]", "orders-0 will stay offline", "(press 3)")

		s.pressKeys("y", "y")
		checkNothingSent(t, s.commandsWithoutPreviews())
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
		checkLastSent(t, s, command.RunElection{Strategy: model.PreferredStrategy, Scope: orders})
	})

	t.Run("typed scope", func(t *testing.T) {
		const typeScopeKey = "/"
		s := openElectionDialog(f).pressKeys(typeScopeKey).typeText("nope").pressKeys("enter")
		checkContains(t, "an unknown name", s.text(), "there is no topic, partition or broker nope")

		s.retypeField("broker 3").pressKeys("enter").answerElectionPreview()
		checkContains(t, "a broker", s.text(), "for the partitions on broker 3", "1 leader will change. 3 unchanged.")

		s.pressKeys(typeScopeKey, "enter").answerElectionPreview()
		checkContains(t, "an empty name", s.text(), "for all 6 partitions")
	})

	t.Run("topic of the selected partition", func(t *testing.T) {
		s := newScreen(f, 80, 24).openPage("Partitions").pressKeys("end", keyElect, preferredTab)

		s.pressKeys("/", "down", "down", "enter") // the partition is the first choice

		checkContains(t, "the dialog", s.text(), "Elect leaders for topic unclean")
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

	s.pressKeys("tab", "end") // go to the end of the unchanged partitions
	checkContains(t, "the dialog", s.text(), "2999 more not shown", "wide-2999 will lose records.")

	s.pressKeys("y", "y") // the second confirms the loss
	onlyLast := model.Scope{Subject: model.PartitionAsSubject(last)}
	checkLastSent(t, s, command.RunElection{Strategy: model.OfflineUncleanStrategy, Scope: onlyLast})
}

func TestElectionIsNotOfferedInObserveMode(t *testing.T) {
	f := electionFrame()
	f.Mode = frame.ObserveMode
	f.ReadOnly = true

	s := openElectionDialog(f)
	checkContains(t, "the dialog", s.text(), "Preview only: observe mode is read-only.")
	checkOmits(t, "the dialog", s.text(), " y elect")

	s.pressKeys("y")
	checkSentExactly(t, s.commands, command.PreviewElection{})
}

func TestElectionNamesPartitionsThatStayOffline(t *testing.T) {
	allReplicasDown := newScreen(electionFrame(), 160, 50).pressKeys(keyElect).answerElectionPreview()
	checkContains(t, "with all replicas down", allReplicasDown.text(),
		"partitions will stay offline", "no live replica to elect. Start brokers 4, 5 and 12.")

	outOfSyncReplicaUp := previewElectionTab(needsUncleanElectionFrame(), offlineTab)
	checkOmits(t, "with an out-of-sync replica up", outOfSyncReplicaUp.text(), "no live replica to elect")
}

func TestLargeElectionDialogListsMore(t *testing.T) {
	// Broker 1 leads two topics of 15 partitions, and a drain moves them all.
	c := sampleCluster()
	for _, topic := range []string{"left", "right"} {
		addTopic(c, topic, slices.Repeat([][]int32{{1, 2}}, 15)...)
	}
	s := newScreen(frameWithCluster(c), 80, 24).pressKeys(keyElect, drainTab).answerLeaderPreview()
	checkContains(t, "a small screen", s.text(), "15 partitions")

	s.resize(200, 50)
	checkContains(t, "a large screen", s.text(), "left-0 ", "right-14 ")

	// The groups without the focus use the rows that are left.
	s = newScreen(needsUncleanElectionFrame(), 200, 50).pressKeys(keyElect, uncleanTab).answerElectionPreview()
	checkContains(t, "the other group", s.text(), "Unchanged: 5", "clicks-1 ")
}

// A topic's row doesn't name the leaders, so topics with one affected partition each aren't summarized.
func TestElectionListsPartitionsOfManySmallTopics(t *testing.T) {
	c := sampleCluster()
	addTopic(c, model.GroupMetadataTopic, []int32{1, 2})
	for i := range 20 {
		addTopic(c, "small"+itoa(i), []int32{1, 2})
	}
	s := newScreen(frameWithCluster(c), 80, 24).pressKeys(keyElect, drainTab).answerLeaderPreview()
	checkContains(t, "the first rows", s.text(), "► clicks-0", "1 → 2")

	s.pressKeys("tab", "end")
	checkContains(t, "the last row", s.text(), "► __consumer_offsets-0")
}
