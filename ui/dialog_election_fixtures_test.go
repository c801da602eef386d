package ui

import (
	"slices"
	"strings"

	"kstate/model"
)

// This file has the fixtures for the tests of the election dialog. The key V opens that dialog, and a
// digit selects one of its tabs. The dialog then requests a preview, which the test must answer:
//
//	s := openElectionDialog(needsUncleanElectionFrame())
//	s.pressKeys(preferredTab).answerElectionPreview()
//	s.pressKeys("y") // run the election
//
// On a real cluster (admin or control mode), the dialog also requests a plan, by sending the election
// command. There, y sends a Consent to that plan.

// The keys that select the dialog's tabs. The first five are Kafka's election strategies. The others
// reorder replicas, so their previews are answered with answerLeaderPreview.
const (
	preferredTab   = "1"
	offlineTab     = "2" // if no partition is offline, it simulates a broker's crash
	uncleanTab     = "3"
	reassignTab    = "4"
	shutdownTab    = "5" // simulates a broker's controlled shutdown
	balanceTab     = "6"
	drainTab       = "7"
	restoreTab     = "8"
	namedLeaderTab = "9"
)

var electPreferred = model.RunElection{Strategy: model.PreferredStrategy}

// tooLongElectionWarning is a warning that doesn't fit into the dialog.
var tooLongElectionWarning = strings.Repeat("long ", 400)

// openElectionDialog returns an 80x24 screen on which the dialog shows its first preview.
func openElectionDialog(f *model.Frame) *screen {
	return newScreen(f, 80, 24).pressKeys("V").answerElectionPreview()
}

// electionDialogOf returns the top dialog of s, which must be the election dialog.
func electionDialogOf(s *screen) *leaderElectionDialog {
	return s.dialogs.top().(*leaderElectionDialog)
}

// plannedElectionScreen returns the dialog in admin mode, after it has sent PreviewElection and
// electPreferred. The plan for the latter has just arrived, and has not been drawn yet. The function
// change may edit the frame that carries the plan.
func plannedElectionScreen(change func(*model.Frame)) *screen {
	f := electionFrame()
	f.Mode = model.AdminMode
	s := openElectionDialog(f)

	leaderChange := model.LeaderChange{TopicPartition: model.TP("events", 10), OldLeader: 13, Leader: 11}
	plan := &model.Plan{
		Number:   1,
		Confirm:  "all",
		Risk:     model.NoDataLoss,
		Warnings: []string{"broker 11 is slow"},
		Leaders:  &model.LeaderPlan{Changes: []model.LeaderChange{leaderChange}},
	}
	planned := withPlan(s.frame, plan, nil)
	planned.Planned = electPreferred
	change(planned)
	s.setFrame(planned)
	return s
}

// keepElectionPlan is an argument for plannedElectionScreen that changes nothing.
func keepElectionPlan(*model.Frame) {}

// twoUncleanCandidatesFrame shows orders-0 offline. Its replicas on brokers 1 and 2 are up but not in
// the ISR, and the lengths of their logs are unknown.
func twoUncleanCandidatesFrame() *model.Frame {
	const deadBroker = 9
	c := needsUncleanElectionFrame().View.Thaw()
	c.UpdateAssignment(model.TP("orders", 0), model.ReplicaAssignment{Replicas: []int32{deadBroker, 1, 2}})
	return frameWithCluster(c)
}

// electionFrame shows 706 partitions on 20 brokers. Brokers 4, 5 and 12 are down. Broker 11 is back and
// in sync, but leads only partitions that have no other live replica, so a preferred election helps.
func electionFrame() *model.Frame {
	const brokers, returnedBroker = 20, 11
	down := []int32{4, 5, 12}
	topics := []struct {
		name                 string
		partitions, replicas int32
	}{
		{"events", 300, 3},
		{"logs", 200, 2},
		{"payments", 150, 3},
		{"scratch", 50, 1},
		{"tiny", 6, 2},
	}

	c := model.NewCluster()
	c.Epoch = 1
	for id := int32(1); id <= brokers; id++ {
		if !slices.Contains(down, id) {
			c.PutBroker(model.Broker{ID: id, Epoch: 20})
		}
	}

	for _, topic := range topics {
		// As in Kafka, the distance between a partition's replicas changes with each round over the brokers.
		assignment := make([][]int32, topic.partitions)
		for n := range topic.partitions {
			distance := 1 + n/brokers%7
			for r := range topic.replicas {
				assignment[n] = append(assignment[n], (n+r*distance)%brokers+1)
			}
		}
		addTopic(c, topic.name, assignment...)

		for n, replicas := range assignment {
			tp := model.TP(topic.name, int32(n))
			isr := model.Without(replicas, down)
			if len(isr) == 0 {
				c.PutLeadership(tp, leadership(model.NoLeader, 1, replicas[0]))
				c.PutPartitionState(tp, model.OfflinePartition)
				continue
			}
			candidates := append(model.Without(isr, []int32{returnedBroker}), returnedBroker)
			c.PutLeadership(tp, leadership(candidates[0], 1, isr...))
		}
	}
	return frameWithCluster(c)
}
