package ui

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/model"
)

// These tests cover the election dialog (key V): the strategy and scope that it proposes, and that y
// runs only what the operator has seen. Its fixtures are in dialog_election_fixtures_test.go.

func TestElectionDialogPictures(t *testing.T) {
	outage := electionFrame()
	for _, size := range []terminalSize{{60, 16}, {80, 24}, {120, 36}, {160, 50}} {
		openOn := func(f *model.Frame) *screen {
			return newScreen(f, size.w, size.h).pressKeys("V").answerElectionPreview()
		}
		var pictures strings.Builder
		addPicture := func(caption string, s *screen) { fmt.Fprintf(&pictures, "%s\n%s\n", caption, s.text()) }

		s := openOn(outage)
		addPicture("three brokers are down", s)
		addPicture("those that cannot change, and why", s.pressKeys("enter", "w"))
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

func TestElectionKeepsPreviewWhenCurrentTabIsChosen(t *testing.T) {
	s := openElectionDialog(needsUncleanElectionFrame())
	checkContains(t, "the dialog", s.text(), "[3 unclean]")

	s.pressKeys(uncleanTab, "y")

	if got := mustHaveSent[model.RunElection](t, s).Strategy; got != model.OfflineUncleanStrategy {
		t.Errorf("got the strategy %v, want %v", got, model.OfflineUncleanStrategy)
	}
	checkDialogsOpen(t, s, 0)
}

// The selected row is the scope, unless only other partitions need an election.
func TestElectionScope(t *testing.T) {
	// Only orders-2 needs an election: broker 1 leads it, but it prefers broker 3.
	c := sampleCluster()
	c.PutLeadership(model.TP("orders", 2), leadership(1, 1, 1, 2, 3))
	f := frameWithCluster(c)

	t.Run("selected topic needs no election", func(t *testing.T) {
		s := newScreen(f, 80, 24).openPage("Topics").pressKeys("V").answerElectionPreview()
		checkContains(t, "the dialog", s.text(), "for all 6 partitions", "No election is needed for topic clicks")
	})

	t.Run("selected topic needs an election", func(t *testing.T) {
		s := newScreen(f, 80, 24).openPage("Topics").pressKeys("down", "V").answerElectionPreview().pressKeys("y")

		orders := model.Scope{Subject: model.Subject{Kind: model.TopicSubject, Topic: "orders"}}
		checkLastSent(t, s, model.RunElection{Strategy: model.PreferredStrategy, Scope: orders})
	})

	t.Run("typed scope", func(t *testing.T) {
		s := openElectionDialog(f).pressKeys("/").typeText("nope").pressKeys("enter")
		checkContains(t, "an unknown name", s.text(), "there is no topic, partition or broker nope")

		s.pressKeys("ctrl+u").typeText("broker 3").pressKeys("enter").answerElectionPreview()
		checkContains(t, "a broker", s.text(), "for the partitions on broker 3", "1 leader will change. 3 unchanged.")

		s.pressKeys("tab").answerElectionPreview()
		checkContains(t, "the next scope", s.text(), "for all 6 partitions")
	})
}

func TestElectionRunsOnlyAfterItsPreviewIsDrawn(t *testing.T) {
	s := openElectionDialog(electionFrame()).pressKeys(uncleanTab).answerElectionPreview()
	guard := &electionDialogOf(s).guard

	// After a switch of tabs, the frame still has the preview of the unclean election.
	s.pressKeys(preferredTab)
	s.setFrame(s.frame)
	s.pressKeys("y")
	checkLastSent(t, s, model.PreviewElection{Strategy: model.PreferredStrategy})

	// The right preview has arrived, but has not been drawn.
	guard.lastIgnoredAt = time.Time{}
	s.answerElectionPreview().press(keyPress("y"))
	checkLastSentIsNot[model.RunElection](t, s)

	// It has been drawn, but y is still held down.
	guard.lastIgnoredAt = time.Now().Add(time.Minute)
	s.pressKeys("y")
	checkLastSentIsNot[model.RunElection](t, s)

	// A fresh y runs the election.
	guard.lastIgnoredAt = time.Time{}
	s.pressKeys("y")
	mustHaveSent[model.RunElection](t, s)

	// A new dialog must not use the preview of the last one.
	s.pressKeys("V", "y")
	checkLastSentIsNot[model.RunElection](t, s)
}

func TestElectionPreviewIsRenewedWhenClusterChanges(t *testing.T) {
	s := openElectionDialog(frameWithCluster(sampleCluster()))

	s.setFrame(s.frame)
	checkNothingSent(t, s.commands[1:]) // only the first preview was requested

	changed := needsUncleanElectionFrame()
	changed.History = deletionFrame().History
	s.setFrame(changed)
	checkContains(t, "after a change", s.answerElectionPreview().text(), "1 prefers broker 9, which is down")
}

// A preview of very many partitions must not hide the last one, which loses records. The election is
// then limited to that partition.
func TestUncleanElectionRunsOnlyForShownLoss(t *testing.T) {
	const deadBroker = 9
	last := model.TP("wide", 2999)
	c := sampleCluster()
	addTopic(c, "wide", slices.Repeat([][]int32{{1, deadBroker}}, 3000)...)
	c.PutLeadership(last, leadership(model.NoLeader, 1, deadBroker))
	c.PutPartitionState(last, model.OfflinePartition)
	s := newScreen(frameWithCluster(c), 80, 24).pressKeys("V", uncleanTab).answerElectionPreview()

	s.pressKeys("enter", "end") // go to the end of the unchanged partitions
	checkContains(t, "the dialog", s.text(), "2999 more not shown", "wide-2999 will lose records.")

	s.pressKeys("y")
	onlyLast := model.Scope{Subject: model.PartitionAsSubject(last)}
	checkLastSent(t, s, model.RunElection{Strategy: model.OfflineUncleanStrategy, Scope: onlyLast})
}

func TestElectionShowsWhyPreviewWasRefused(t *testing.T) {
	older := model.Notice{Seq: 3, At: testNow, Level: model.Warn, Text: "an older notice"}
	refusal := model.Notice{Seq: 4, At: testNow, Level: model.Warn, Text: "refused: there is no controller to ask"}

	before := offlineFrame()
	before.Notices = []model.Notice{older}
	s := newScreen(before, 80, 24).pressKeys("V")
	checkOmits(t, "before the refusal", s.text(), older.Text)

	after := offlineFrame()
	after.Notices = []model.Notice{older, refusal}
	s.setFrame(after)
	checkContains(t, "after the refusal", s.pressKeys("down").text(), refusal.Text)
}

func TestElectionIsNotOfferedInObserveMode(t *testing.T) {
	f := electionFrame()
	f.Mode = model.ObserveMode
	f.ReadOnly = true

	s := openElectionDialog(f)
	checkContains(t, "the dialog", s.text(), "Preview only: observe mode is read-only.")
	checkOmits(t, "the dialog", s.text(), " y elect")

	s.pressKeys("y")
	checkNothingSent(t, s.commands[1:]) // only the preview was requested
}

func TestElectionNamesPartitionsThatStayOffline(t *testing.T) {
	allReplicasDown := newScreen(electionFrame(), 160, 50).pressKeys("V").answerElectionPreview()
	checkContains(t, "with all replicas down", allReplicasDown.text(),
		"partitions will stay offline", "no live replica to elect. Start brokers 4, 5 and 12.")

	outOfSyncReplicaUp := newScreen(needsUncleanElectionFrame(), 160, 50).pressKeys("V").answerElectionPreview()
	checkOmits(t, "with an out-of-sync replica up", outOfSyncReplicaUp.text(), "no live replica to elect")
}

func TestElectionClearsOldMessageForNewPreview(t *testing.T) {
	t.Parallel()
	const scenario = `brokers 2
topic orders 2x2
start:
 wait idle
 kill broker 1
 expect eventually broker 1 down
 wait idle
`
	o, _ := startScenario(t, "return", scenario)
	o.pressKeys("V", preferredTab)
	o.waitForText("prefers broker 1")
	electionDialogOf(o.screen).message = span{plain, "There is nothing to do."}

	o.sendCommand(model.StartBroker{Broker: 1})
	o.waitForText("1 leader will change")

	checkOmits(t, "the new preview", o.text(), "nothing to do")
}

func BenchmarkElectionDialog(b *testing.B) {
	s := newScreen(hugeFrame(), 160, 50).pressKeys("V")
	b.Run("preview", func(b *testing.B) {
		for b.Loop() {
			s.answerElectionPreview()
		}
	})
	b.Run("frame", func(b *testing.B) {
		for b.Loop() {
			s.setFrame(s.frame)
			s.draw()
		}
	})
}
