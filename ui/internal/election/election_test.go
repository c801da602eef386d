package election

import (
	"slices"
	"testing"

	"kstate/internal/testkit/sample"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/ui/internal/dialogtest"
	"kstate/ui/internal/words"
)

// These tests cover the strategy and scope that the election dialog proposes, and what it says about them.
// Brackets mark its current tab, as in "[1 preferred]". They use three clusters:
//   - sample.Cluster is healthy, and has the topics clicks, orders and unclean, with six partitions in all.
//   - In sample.ElectionFrame, brokers 4, 5 and 12 are down, and another is back and could lead again.
//   - In sample.NeedsUncleanElectionFrame, the only live replica of the offline orders-0 is out of sync.

func TestElectionOpensOnStrategyThatHelps(t *testing.T) {
	t.Run("a preferred replica is back", func(t *testing.T) {
		s := openWithPreview(sample.ElectionFrame())
		dialogtest.CheckContains(t, "the dialog", s.Text(),
			"[1 preferred]", "leaders will change.", "No data loss.", "prefer broker 5, which is down")

		s.Press("y")
		dialogtest.CheckLastSent(t, s, electPreferred)
	})

	t.Run("no in-sync replica is up", func(t *testing.T) {
		s := openWithPreview(sample.NeedsUncleanElectionFrame()).AnswerPreview()
		dialogtest.CheckContains(t, "the dialog", s.Text(), "[2 offline]", "orders-0 will stay offline", "(press 3)")

		s.Press("y", "y")
		dialogtest.CheckNothingSent(t, changesSent(s))
	})

	t.Run("healthy cluster", func(t *testing.T) {
		s := openWithPreview(sample.FrameOf(sample.Cluster())).Press("y")
		dialogtest.CheckContains(t, "after y", s.Text(),
			"No leaders would change. 6 unchanged.", "There is nothing to do.")

		s.Press(offlineTab)
		dialogtest.CheckContains(t, "the offline tab", s.Text(), "What if broker 1 fails?")
	})
}

// The selected row is the scope, unless only other partitions need an election.
func TestElectionScope(t *testing.T) {
	// Only orders-2 needs an election: broker 1 leads it, but it prefers broker 3.
	c := sample.Cluster()
	const leader, leaderEpoch = 1, 1
	isr := []int32{1, 2, 3}
	c.PutLeadership(model.TP("orders", 2), sample.Leadership(leader, leaderEpoch, isr...))
	f := sample.FrameOf(c)

	t.Run("selected topic needs no election", func(t *testing.T) {
		s := openOn(f, words.TopicSubject("clicks")).AnswerPreview()
		dialogtest.CheckContains(t, "the dialog", s.Text(),
			"for all 6 partitions", "No election is needed for topic clicks")
	})

	t.Run("selected topic needs an election", func(t *testing.T) {
		s := openOn(f, words.TopicSubject("orders"))

		s.AnswerPreview().Press("y")

		orders := model.Scope{Subject: model.Subject{Kind: model.TopicSubject, Topic: "orders"}}
		dialogtest.CheckLastSent(t, s, command.RunElection{Strategy: model.PreferredStrategy, Scope: orders})
	})

	t.Run("other topics need one too", func(t *testing.T) {
		c := f.View.Thaw()
		c.PutLeadership(model.TP("clicks", 0), sample.Leadership(2, leaderEpoch, 1, 2))
		c.PutLeadership(model.TP("unclean", 0), sample.Leadership(2, leaderEpoch, 1, 2))

		s := openOn(sample.FrameOf(c), words.TopicSubject("orders")).AnswerPreview()
		dialogtest.CheckContains(t, "one topic", s.Text(),
			"1 leader will change", "Outside this scope: 2 partitions", "Press /")

		s.Press("/").Retype("").Press("enter").AnswerPreview()
		dialogtest.CheckContains(t, "all topics", s.Text(), "3 leaders will change")
		dialogtest.CheckOmits(t, "all topics", s.Text(), "Outside this scope")
	})

	t.Run("typed scope", func(t *testing.T) {
		const typeScopeKey = "/"
		s := openWithPreview(f).Press(typeScopeKey).Type("nope").Press("enter")
		dialogtest.CheckContains(t, "an unknown name", s.Text(), "there is no topic, partition or broker nope")

		s.Retype("broker 3").Press("enter").AnswerPreview()
		dialogtest.CheckContains(t, "a broker", s.Text(),
			"for the partitions on broker 3", "1 leader will change. 3 unchanged.")

		s.Press(typeScopeKey, "enter").AnswerPreview()
		dialogtest.CheckContains(t, "an empty name", s.Text(), "for all 6 partitions")
	})

	t.Run("topic of the selected partition", func(t *testing.T) {
		s := openOn(f, model.PartitionAsSubject(model.TP("unclean", 0))).Press(preferredTab)

		s.Press("/", "down", "down", "enter") // the partition is the first choice

		dialogtest.CheckContains(t, "the dialog", s.Text(), "Elect leaders for topic unclean")
	})
}

// A preview of very many partitions must not hide the last one, which loses records. The election is
// then limited to that partition.
func TestUncleanElectionRunsOnlyForShownLoss(t *testing.T) {
	const deadBroker, leaderEpoch = 9, 1
	last := model.TP("wide", 2999)
	c := sample.Cluster()
	sample.AddTopic(c, "wide", slices.Repeat([][]int32{{1, deadBroker}}, 3000)...)
	c.PutLeadership(last, sample.Leadership(model.NoLeader, leaderEpoch, deadBroker))
	c.PutPartitionState(last, model.OfflinePartition)
	s := previewTab(sample.FrameOf(c), uncleanTab)

	s.Press("tab", "end") // go to the end of the unchanged partitions
	dialogtest.CheckContains(t, "the dialog", s.Text(), "2999 more not shown", "wide-2999 will lose records.")

	s.Press("y", "y") // the second confirms the loss
	onlyLast := model.Scope{Subject: model.PartitionAsSubject(last)}
	dialogtest.CheckLastSent(t, s, command.RunElection{Strategy: model.OfflineUncleanStrategy, Scope: onlyLast})
}

func TestElectionIsNotOfferedInObserveMode(t *testing.T) {
	f := sample.ElectionFrame()
	f.Mode = frame.ObserveMode
	f.ReadOnly = true

	s := openWithPreview(f)
	dialogtest.CheckContains(t, "the dialog", s.Text(), "Preview only: observe mode is read-only.")
	dialogtest.CheckOmits(t, "the dialog", s.Text(), " y elect")

	s.Press("y")
	dialogtest.CheckSentExactly(t, s.Commands, command.PreviewElection{})
}

func TestElectionNamesPartitionsThatStayOffline(t *testing.T) {
	allReplicasDown := open(sample.ElectionFrame()).Resize(160, 50).AnswerPreview()
	dialogtest.CheckContains(t, "with all replicas down", allReplicasDown.Text(),
		"partitions will stay offline", "no live replica to elect. Start brokers 4, 5 and 12.")

	outOfSyncReplicaUp := previewTab(sample.NeedsUncleanElectionFrame(), offlineTab)
	dialogtest.CheckOmits(t, "with an out-of-sync replica up", outOfSyncReplicaUp.Text(), "no live replica to elect")
}

func TestLargeElectionDialogListsMore(t *testing.T) {
	// Broker 1 leads two topics of 15 partitions, and a drain moves them all.
	c := sample.Cluster()
	for _, topic := range []string{"left", "right"} {
		sample.AddTopic(c, topic, slices.Repeat([][]int32{{1, 2}}, 15)...)
	}
	s := open(sample.FrameOf(c)).Press(drainTab).AnswerPreview()
	dialogtest.CheckContains(t, "a small screen", s.Text(), "15 partitions")

	s.Resize(200, 50)
	dialogtest.CheckContains(t, "a large screen", s.Text(), "left-0 ", "right-14 ")

	// The groups without the focus use the rows that are left.
	s = open(sample.NeedsUncleanElectionFrame()).Resize(200, 50).Press(uncleanTab).AnswerPreview()
	dialogtest.CheckContains(t, "the other group", s.Text(), "Unchanged: 5", "clicks-1 ")
}

// A topic's row doesn't name the leaders, so topics with one affected partition each aren't summarized.
func TestElectionListsPartitionsOfManySmallTopics(t *testing.T) {
	c := sample.Cluster()
	sample.AddTopic(c, model.GroupMetadataTopic, []int32{1, 2})
	for i := range 20 {
		sample.AddTopic(c, "small"+text.Itoa(i), []int32{1, 2})
	}
	s := open(sample.FrameOf(c)).Press(drainTab).AnswerPreview()
	dialogtest.CheckContains(t, "the first rows", s.Text(), "► clicks-0", "1 → 2")

	s.Press("tab", "end")
	dialogtest.CheckContains(t, "the last row", s.Text(), "► __consumer_offsets-0")
}
