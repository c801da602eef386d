package ui

import (
	"testing"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// The reassign tab of the election dialog lists the partitions. After the tab key, the operator types new
// replicas for the selected one.

func TestReassignTabPreviewsAsTargetIsTyped(t *testing.T) {
	t.Parallel()
	const scenario = `brokers 4
topic orders assignment 1,2;2,1
start:
 wait idle
 kill broker 4
 expect eventually broker 4 down
 wait idle
`
	o, _ := startScenario(t, "move", scenario)
	o.resize(120, 36)
	o.pressKeys(keyElect, reassignTab)
	o.waitForInOrder("leave out broker 1", rowWithCells("orders-0", "1", "1,2"), rowWithCells("orders-1", "2", "2,1"))

	o.pressKeys("tab").typeText("2")
	o.waitForInOrder("from broker 1 to broker 2", "replication factor will drop from 2 to 1")
	o.typeText(",1")
	o.waitForText("Broker 1 will remain the leader")
	o.typeText("7")
	o.waitForText("There is no broker 17")

	o.retypeField("4,2")
	o.waitForText("The controller will reject this request")
	checkOmits(t, "a rejected target", o.text(), "y reassign")

	// The target stays when the cursor moves.
	o.retypeField("3,2").pressKeys("down")
	o.waitForInOrder("Reassign orders-1", "Broker 2 will remain the leader")
	o.pressKeys("up")
	o.waitForInOrder("from broker 1 to broker 3", rowWithCells("orders-0", "1 → 3", "1,2 → 3,2"))
	checkContains(t, "the replicas", o.text(),
		"broker 1 leads; will be removed", "broker 2 is in sync ", "broker 3 is new; will catch up and lead",
		"as the first of the new replicas")

	o.pressKeys("y")
	o.waitFor("broker 3 to lead", func() bool { return o.frame.View.Partition(model.TP("orders", 0)).Leader() == 3 })
}

// The answer for "2" may arrive after the operator has typed "2,3". Neither target may then run.
func TestReassignTabIgnoresPreviewOfEarlierTarget(t *testing.T) {
	s := openElectionTab(frame.LabMode, reassignTab).pressKeys("tab").typeText("2")
	answerAnyPreview(s)
	withEarlierPreview := *s.frame
	withEarlierPreview.Preview = new(*s.frame.Preview)
	s.typeText(",3")

	s.setFrame(&withEarlierPreview)
	s.pressKeys("y")

	checkContains(t, "the tab", s.text(), "computing", "the preview wasn't ready")
	checkNothingSent(t, s.commandsWithoutPreviews())
}

func TestReassignTabChoosesPartition(t *testing.T) {
	s := newScreen(frameWithCluster(sampleCluster()), 80, 24).openPage("Topics").pressKeys("down") // select orders

	s.pressKeys(keyElect, reassignTab)
	checkContains(t, "at first", s.text(), "Reassign orders-0")

	s.pressKeys("/").typeText("cli-1").pressKeys("enter")
	checkContains(t, "after a search", s.text(), "Reassign clicks-1")
}

func TestReassignTabTakesPastedTarget(t *testing.T) {
	s := openElectionTab(frame.LabMode, reassignTab).pressKeys("tab")

	s.Paste("3, 1")

	if got := model.JoinIDs(mustHaveSent[command.PreviewElection](t, s).Move.Target); got != "3,1" {
		t.Errorf("got a preview for the target %s, want 3,1", got)
	}
}

func TestReassignTabWithoutPartitions(t *testing.T) {
	s := openElectionTab(frame.LabMode, reassignTab).pressKeys("tab").typeText("3")
	answerAnyPreview(s)

	s.setFrame(frameWithCluster(model.NewCluster()))
	s.pressKeys("down", "enter", "y", "s")

	checkContains(t, "the tab", s.text(), "There are no partitions to reassign.")
	checkNothingSent(t, s.commandsWithoutPreviews())
}

func TestReassignTabAvoidsTopicsBeingDeleted(t *testing.T) {
	deleting := func(topics ...string) *screen {
		c := sampleCluster()
		for _, topic := range topics {
			c.QueueTopicDeletion(topic)
		}
		return newScreen(frameWithCluster(c), 80, 24)
	}

	s := deleting("clicks").pressKeys(keyElect, reassignTab)
	checkContains(t, "from Home", s.text(), "Reassign orders-0")

	s = deleting("clicks").openPage("Topics").pressKeys(keyElect, reassignTab)
	checkContains(t, "from the deleted topic's row", s.text(), "Reassign orders-0")

	s = deleting("clicks", "orders", "unclean").pressKeys(keyElect, reassignTab)
	checkContains(t, "with no other topic", s.text(), "Reassign clicks-0")
}
