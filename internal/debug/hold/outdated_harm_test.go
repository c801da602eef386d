package hold_test

import (
	"testing"

	"kstate/internal/debug/hold"
	"kstate/model"
)

// This test pairs the controller's kinds of work with changes in the cluster, harmful and harmless.
// A harmful change outdates the pending step, which a keypress must then not take. Otherwise it stays current.
//
// The test uses the rig in rig_test.go, which starts with brokers 1 to 4 and t-0 on brokers 1, 2 and 3.
// pauseAt pauses the controller just before the first step whose text starts with the given prefix.

// Changes during the pause.

func brokerDies(id int32) func(*rig)        { return func(r *rig) { r.kill(id) } }
func brokerRestarts(id int32) func(*rig)    { return func(r *rig) { r.restart(id) } }
func brokerStarts(id int32) func(*rig)      { return func(r *rig) { r.start(id) } }
func znodeIsRemoved(path string) func(*rig) { return func(r *rig) { r.remove(path) } }

// Work for the controller, in addition to that in situations_test.go.

func askNeedlessElection(r *rig) { r.requestElection(model.PreferredElection, t0) }
func dropBroker3FromISR(r *rig)  { r.proposeISR(1, 2) }

// addPartition adds t-1 on brokers 4 and 2.
func addPartition(r *rig) { r.assign([]int32{1, 2, 3}, []int32{4, 2}) }

// killLeaderOfTwoTopics causes the elections of broker 2 for t-0 and broker 4 for u-0.
func killLeaderOfTwoTopics(r *rig) {
	r.createTopic("u", 1, 4)
	r.kill(1)
}

// killLastInSyncOfTwoTopics causes elections for t-0 and u-0 that find no leader.
func killLastInSyncOfTwoTopics(r *rig) {
	r.createTopic("u", 1)
	r.shrinkISRToLeader()
	r.kill(1)
}

func askReassignmentWithUncleanRisk(r *rig) {
	r.configure(model.UncleanSetting, "true")
	r.shrinkISRToLeader()
	askReassignment(r)
}

func killBroker4ThenAskReassignment(r *rig) {
	r.kill(4)
	r.deliverAndPoll()
	askReassignment(r)
}

// completeAdditionOfReplica is like completeReassignment, but keeps all the old replicas.
func completeAdditionOfReplica(r *rig) {
	r.reassignTo(1, 2, 3, 4)
	r.run()
	r.proposeISR(1, 2, 3, 4)
}

func TestStepIsOutdatedOnlyByHarmfulChange(t *testing.T) {
	const (
		newReplicaOnline = "move replica t-0@4 NewReplica -> OnlineReplica"
		createStateOfT1  = "call create /brokers/topics/t/partitions/1/state"
	)
	tests := []struct {
		name     string
		cause    func(*rig) // gives the controller work
		pauseAt  string
		change   func(*rig) // happens during the pause
		wantCost string     // part of the harm that the step would do; empty if it stays current
	}{
		// Requested elections. Broker 2 is their candidate, unless they are needless.
		{
			name:  "preferred election, candidate dies",
			cause: requestPreferredElection, pauseAt: "begin", change: brokerDies(2),
			wantCost: "without a working leader",
		},
		{
			name:  "preferred election, follower dies",
			cause: requestPreferredElection, pauseAt: "begin", change: brokerDies(3),
		},
		{
			name:  "needless election, follower dies",
			cause: askNeedlessElection, pauseAt: "begin", change: brokerDies(2),
		},
		{
			name:  "preferred election is withdrawn",
			cause: askPreferredByZnode, pauseAt: stateWrite, change: znodeIsRemoved(model.PreferredReplicaElectionPath),
			wantCost: "carry out the election",
		},
		{
			name:  "preferred election is withdrawn too late",
			cause: askPreferredByZnode, pauseAt: "send", change: znodeIsRemoved(model.PreferredReplicaElectionPath),
		},
		{
			name:  "unclean election, in-sync replica returns",
			cause: askUnclean, pauseAt: "begin", change: brokerStarts(1),
			wantCost: "lose records",
		},
		{
			name:  "unclean election, candidate dies",
			cause: askUnclean, pauseAt: stateWrite, change: brokerDies(2),
			wantCost: "without a working leader",
		},

		// Reactions to brokers, ISRs and topics.
		{
			name:  "two elections, candidate of the first dies",
			cause: killLeaderOfTwoTopics, pauseAt: "elect u-0", change: brokerDies(2),
			wantCost: "without a working leader",
		},
		{
			name:  "two elections without a candidate, replica dies",
			cause: killLastInSyncOfTwoTopics, pauseAt: "elect u-0", change: brokerDies(2),
		},
		{
			name:  "dead follower leaves the ISR, leader dies",
			cause: brokerDies(3), pauseAt: stateWrite, change: brokerDies(1),
		},
		{
			name:  "live follower leaves the ISR, leader dies",
			cause: dropBroker3FromISR, pauseAt: stateWrite, change: brokerDies(1),
			wantCost: "without a working leader",
		},
		{
			name:  "new partition, leader dies",
			cause: addPartition, pauseAt: createStateOfT1, change: brokerDies(4),
			wantCost: "without a working leader",
		},
		{
			name:  "new partition, follower dies",
			cause: addPartition, pauseAt: createStateOfT1, change: brokerDies(2),
		},

		// Reassignments. Broker 4 gets the new replica.
		{
			name:  "reassignment, new replica dies",
			cause: askReassignment, pauseAt: "begin", change: brokerDies(4),
			wantCost: "to a broker that is down",
		},
		{
			name:  "reassignment, old replica dies",
			cause: askReassignment, pauseAt: "begin", change: brokerDies(3),
		},
		{
			name:  "written reassignment, old replica dies",
			cause: askReassignment, pauseAt: stateWrite, change: brokerDies(3),
		},
		{
			name:  "reassignment, last in-sync replica dies",
			cause: askReassignmentWithUncleanRisk, pauseAt: "begin", change: brokerDies(1),
			wantCost: "lose records",
		},
		{
			name:  "reassignment is queued behind the death of its new replica",
			cause: killBroker4ThenAskReassignment, pauseAt: "begin", change: brokerDies(3),
		},
		{
			name:  "end of a reassignment, new replica restarts",
			cause: completeReassignment, pauseAt: newReplicaOnline, change: brokerRestarts(4),
			wantCost: "remove the old replicas",
		},
		{
			name:  "end of a reassignment that removes nothing, new replica restarts",
			cause: completeAdditionOfReplica, pauseAt: newReplicaOnline, change: brokerRestarts(4),
		},

		// Deletions. At the "end" of the event, the brokers have been told to delete the logs.
		{
			name:  "deletion, replica dies",
			cause: askDeletion, pauseAt: stateWrite, change: brokerDies(3),
			wantCost: "delete only some of the logs",
		},
		{
			name:  "deletion, unrelated broker dies",
			cause: askDeletion, pauseAt: stateWrite, change: brokerDies(4),
		},
		{
			name:  "deletion, replica restarts",
			cause: askDeletion, pauseAt: stateWrite, change: brokerRestarts(2),
		},
		{
			name:  "logs are deleted, replica dies",
			cause: askDeletion, pauseAt: "end", change: brokerDies(3),
		},
		{
			name:  "logs are deleted, deletion is withdrawn",
			cause: askDeletion, pauseAt: "end", change: znodeIsRemoved(model.DeleteTopicPath("t")),
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := newRig(t)
			tt.cause(r)
			r.pauseAt(tt.pauseAt)

			tt.change(r)
			r.deliverAndPoll()
			r.Judge() // reviews only the next step, which must not hide the harm of later ones

			cost := ""
			if outdated := r.Outdated(); outdated != nil {
				cost = outdated.Cost
			}
			wantPhrase(t, "Cost", cost, tt.wantCost)

			r.Release(hold.ByKeypress)
			r.deliverAndPoll()
			wantEqual(t, "a keypress takes the step", r.Judge() == hold.Proceed, tt.wantCost == "")
		})
	}
}
