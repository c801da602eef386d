package hold_test

import (
	"testing"

	"kstate/internal/debug/hold"
	"kstate/model"
	"kstate/model/znode"
)

// This test pairs the controller's kinds of work with changes in the cluster, harmful and harmless.
// A harmful change outdates the pending step, which a keypress must then not take. Otherwise it stays current.
//
// The test uses the rig in rig_test.go, which starts with brokers 1 to 4 and t-0 on brokers 1, 2 and 3.
// Broker 1 leads t-0, brokers 2 and 3 follow it, and broker 4 has no replica.
// pauseBefore steps the controller up to the named step, and leaves it paused there.

// Changes during the pause.

func brokerDies(id int32) func(*rig)        { return func(r *rig) { r.killBroker(id) } }
func brokerRestarts(id int32) func(*rig)    { return func(r *rig) { r.restartBroker(id) } }
func brokerStarts(id int32) func(*rig)      { return func(r *rig) { r.startBroker(id) } }
func znodeIsRemoved(path string) func(*rig) { return func(r *rig) { r.deleteZnode(path) } }

// Work for the controller, in addition to that in situations_test.go.

func requestNeedlessElection(r *rig) { r.clientRequestsElection(model.PreferredElection, t0) }
func dropBroker3FromISR(r *rig)      { r.leaderProposesISR(1, 2) }

// addPartition adds t-1 on brokers 4 and 2.
func addPartition(r *rig) { r.addPartitionT1(onBrokers(4, 2)) }

// killLeaderOfTwoTopics causes the elections of broker 2 for t-0 and broker 4 for u-0.
func killLeaderOfTwoTopics(r *rig) {
	r.createTopic("u", onBrokers(1, 4))
	r.killBroker(1)
}

// killLastInSyncOfTwoTopics causes elections for t-0 and u-0 that find no leader.
func killLastInSyncOfTwoTopics(r *rig) {
	r.createTopic("u", onBrokers(1))
	r.shrinkISRToLeader()
	r.killBroker(1)
}

func requestReassignmentWithUncleanRisk(r *rig) {
	r.configure(model.UncleanSetting, "true")
	r.shrinkISRToLeader()
	r.clientReassignsT0To(4, 2)
}

func killBroker4ThenRequestReassignment(r *rig) {
	r.killBroker(4)
	r.noticeChanges()
	r.clientReassignsT0To(4, 2)
}

// completeAdditionOfReplica is like completeReassignment, but keeps all the old replicas.
func completeAdditionOfReplica(r *rig) {
	r.clientReassignsT0To(1, 2, 3, 4)
	r.run()
	r.leaderProposesISR(1, 2, 3, 4)
}

// The harm that an outdated step would do, as a phrase in its Cost.
const (
	harmless           = "" // the step stays current
	leavesNoLeader     = "without a working leader"
	electsAnyway       = "carry out the election"
	losesRecords       = "lose records"
	movesToDeadBroker  = "to a broker that is down"
	removesOldReplicas = "remove the old replicas"
	deletesSomeLogs    = "delete only some of the logs"
)

func TestStepIsOutdatedOnlyByHarmfulChange(t *testing.T) {
	const (
		newReplicaOnline = "move replica t-0@4 NewReplica -> OnlineReplica"
		createStateOfT1  = "call create /brokers/topics/t/partitions/1/state"
	)
	tests := []struct {
		name        string
		cause       func(*rig) // gives the controller work
		pauseBefore string
		change      func(*rig) // happens during the pause
		wantHarm    string     // what the step would do
	}{
		// Requested elections. Broker 2 is their candidate, unless they are needless.
		{
			name:  "preferred election, candidate dies",
			cause: requestPreferredElection, pauseBefore: startOfEvent, change: brokerDies(2),
			wantHarm: leavesNoLeader,
		},
		{
			name:  "preferred election, follower dies",
			cause: requestPreferredElection, pauseBefore: startOfEvent, change: brokerDies(3),
			wantHarm: harmless,
		},
		{
			name:  "needless election, follower dies",
			cause: requestNeedlessElection, pauseBefore: startOfEvent, change: brokerDies(2),
			wantHarm: harmless,
		},
		{
			name:  "preferred election is withdrawn",
			cause: requestPreferredElectionByZnode, pauseBefore: leaderAndISRWrite,
			change:   znodeIsRemoved(znode.PreferredReplicaElectionPath),
			wantHarm: electsAnyway,
		},
		{
			name:  "preferred election is withdrawn too late",
			cause: requestPreferredElectionByZnode, pauseBefore: nextRequestToBroker,
			change:   znodeIsRemoved(znode.PreferredReplicaElectionPath),
			wantHarm: harmless,
		},
		{
			name:  "unclean election, in-sync replica returns",
			cause: requestUncleanElection, pauseBefore: startOfEvent, change: brokerStarts(1),
			wantHarm: losesRecords,
		},
		{
			name:  "unclean election, candidate dies",
			cause: requestUncleanElection, pauseBefore: leaderAndISRWrite, change: brokerDies(2),
			wantHarm: leavesNoLeader,
		},

		// Reactions to brokers, ISRs and topics.
		{
			name:  "two elections, candidate of the first dies",
			cause: killLeaderOfTwoTopics, pauseBefore: electionOf(u0), change: brokerDies(2),
			wantHarm: leavesNoLeader,
		},
		{
			// Broker 2 was out of sync, so the elections find no leader with or without it.
			name:  "two elections without a candidate, replica dies",
			cause: killLastInSyncOfTwoTopics, pauseBefore: electionOf(u0), change: brokerDies(2),
			wantHarm: harmless,
		},
		{
			// Broker 3 is dead, so the ISR gives up no replica that could take over.
			name:  "dead follower leaves the ISR, leader dies",
			cause: brokerDies(3), pauseBefore: leaderAndISRWrite, change: brokerDies(1),
			wantHarm: harmless,
		},
		{
			// Here it does give one up: broker 3 could have taken over.
			name:  "live follower leaves the ISR, leader dies",
			cause: dropBroker3FromISR, pauseBefore: leaderAndISRWrite, change: brokerDies(1),
			wantHarm: leavesNoLeader,
		},
		{
			name:  "new partition, leader dies",
			cause: addPartition, pauseBefore: createStateOfT1, change: brokerDies(4),
			wantHarm: leavesNoLeader,
		},
		{
			name:  "new partition, follower dies",
			cause: addPartition, pauseBefore: createStateOfT1, change: brokerDies(2),
			wantHarm: harmless,
		},

		// Reassignments. Broker 4 gets the new replica.
		{
			name:  "reassignment, new replica dies",
			cause: requestReassignment, pauseBefore: startOfEvent, change: brokerDies(4),
			wantHarm: movesToDeadBroker,
		},
		{
			name:  "reassignment, old replica dies",
			cause: requestReassignment, pauseBefore: startOfEvent, change: brokerDies(3),
			wantHarm: harmless,
		},
		{
			name:  "written reassignment, old replica dies",
			cause: requestReassignment, pauseBefore: leaderAndISRWrite, change: brokerDies(3),
			wantHarm: harmless,
		},
		{
			name:  "reassignment, last in-sync replica dies",
			cause: requestReassignmentWithUncleanRisk, pauseBefore: startOfEvent, change: brokerDies(1),
			wantHarm: losesRecords,
		},
		{
			// The controller will know that broker 4 is dead by the time it handles the request.
			name:  "reassignment is queued behind the death of its new replica",
			cause: killBroker4ThenRequestReassignment, pauseBefore: startOfEvent, change: brokerDies(3),
			wantHarm: harmless,
		},
		{
			name:  "end of a reassignment, new replica restarts",
			cause: completeReassignment, pauseBefore: newReplicaOnline, change: brokerRestarts(4),
			wantHarm: removesOldReplicas,
		},
		{
			name:  "end of a reassignment that removes nothing, new replica restarts",
			cause: completeAdditionOfReplica, pauseBefore: newReplicaOnline, change: brokerRestarts(4),
			wantHarm: harmless,
		},

		// Deletions. By the end of the event, the brokers have been told to delete the logs.
		{
			name:  "deletion, replica dies",
			cause: requestDeletion, pauseBefore: leaderAndISRWrite, change: brokerDies(3),
			wantHarm: deletesSomeLogs,
		},
		{
			name:  "deletion, unrelated broker dies",
			cause: requestDeletion, pauseBefore: leaderAndISRWrite, change: brokerDies(4),
			wantHarm: harmless,
		},
		{
			// Broker 2 is up again, so it can still delete its log.
			name:  "deletion, replica restarts",
			cause: requestDeletion, pauseBefore: leaderAndISRWrite, change: brokerRestarts(2),
			wantHarm: harmless,
		},
		{
			name:  "logs are deleted, replica dies",
			cause: requestDeletion, pauseBefore: endOfEvent, change: brokerDies(3),
			wantHarm: harmless,
		},
		{
			name:  "logs are deleted, deletion is withdrawn",
			cause: requestDeletion, pauseBefore: endOfEvent, change: znodeIsRemoved(znode.DeleteTopicPath("t")),
			wantHarm: harmless,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := newRig(t)
			tt.cause(r)
			r.pauseBefore(tt.pauseBefore)

			tt.change(r)
			r.noticeChanges()
			// The debugger asks for a verdict on the next step alone. Whatever that is, the Hold's cached
			// review of that one step must not hide the harm of later steps.
			_ = r.hold.Judge()

			cost := harmless
			if outdated := r.hold.Outdated(); outdated != nil {
				cost = outdated.Cost
			}
			wantPhrase(t, "Cost", cost, tt.wantHarm)

			wantVerdict := hold.Stop
			if tt.wantHarm == harmless {
				wantVerdict = hold.Proceed
			}
			r.announceKeypress()
			r.noticeChanges()
			wantEqual(t, "verdict after a keypress", r.hold.Judge(), wantVerdict)
		})
	}
}
