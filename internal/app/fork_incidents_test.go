package app

// An incident is something that happens to an idle lab, which the tests in fork_test.go then fork.
// It is written in the language of docs/scenarios.md. The lab has brokers 1 to 4, with orders-0 on
// 1, 2, 3 and orders-1 on 2, 3, 1. fork_play_test.go plays the incidents.
type incident struct {
	name    string
	header  string // more header lines; default: "lag 25s"
	setUp   string // lines that run before the action
	action  string
	outcome string // the conditions that eventually hold, one per line

	wantEvent   string // a controller event that the action must cause
	skipJournal bool   // the outcome depends on lab state that a journal doesn't record
}

// Set-ups that several incidents share.
const (
	broker1Down = `
		kill broker 1
		expect eventually broker 1 down`

	// Broker 1 is back in sync, but leads nothing.
	broker1Restarted = broker1Down + `
		expect eventually isr orders-0 2,3
		expect eventually isr orders-1 2,3
		start broker 1
		expect eventually isr orders-0 1,2,3
		expect eventually isr orders-1 1,2,3`

	// The only live replica of u-0 is out of sync.
	partitionOffline = `
		create topic u assignment 1,2
		expect eventually isr u-0 1,2
		kill broker 2
		expect eventually isr u-0 1
		kill broker 1
		expect eventually broker 1 down
		start broker 2
		expect eventually isr orders-0 2,3
		expect eventually isr orders-1 2,3`
)

var incidents = []incident{
	{
		name:      "topic deletion",
		action:    "delete topic orders",
		outcome:   "topic orders absent",
		wantEvent: "TopicDeletionStopReplicaResponseReceived",
	},
	{
		name:      "deletion blocked by dead broker",
		setUp:     broker1Down,
		action:    "delete topic orders",
		outcome:   "replica orders-0@2 ReplicaDeletionSuccessful",
		wantEvent: "TopicDeletion",
	},
	{
		name: "deletion resumes",
		setUp: broker1Down + `
			delete topic orders
			expect eventually replica orders-0@2 ReplicaDeletionSuccessful`,
		action:    "start broker 1",
		outcome:   "topic orders absent",
		wantEvent: "BrokerChange",
	},
	{
		name:      "broker dies",
		action:    "kill broker 1",
		outcome:   "broker 1 down",
		wantEvent: "BrokerChange",
	},
	{
		name:   "broker returns",
		setUp:  broker1Down,
		action: "start broker 1",
		outcome: `
			isr orders-0 1,2,3
			isr orders-1 1,2,3`,
		wantEvent: "AlterPartitionReceived",
	},
	{
		name:   "follower lags",
		header: "lag 2s",
		action: "make broker 3 lagging",
		outcome: `
			isr orders-0 1,2
			isr orders-1 1,2`,
		wantEvent:   "AlterPartitionReceived",
		skipJournal: true,
	},
	{
		name:      "controlled shutdown",
		action:    "shut down broker 1",
		outcome:   "broker 1 down",
		wantEvent: "ControlledShutdown",
	},
	{
		name:      "new topic",
		action:    "create topic new assignment 1,2",
		outcome:   "leader new-0 1",
		wantEvent: "TopicChange",
	},
	{
		name:      "more partitions",
		action:    "grow topic orders to 3",
		outcome:   "partition orders-2 Online",
		wantEvent: "PartitionModifications",
	},
	{
		name: "log directory fails",
		header: `
			lag 25s
			broker 1 dirs 2`,
		action:    "fail log dir of broker 1",
		outcome:   "replica orders-0@1 Offline",
		wantEvent: "LogDirEventNotification",
	},
	{
		name:      "reassignment",
		action:    "reassign orders-0 to 4,2,3",
		outcome:   "leader orders-0 4",
		wantEvent: "ApiPartitionReassignment",
	},
	{
		name:      "reassignment with old brokers",
		header:    "protocol 2.4",
		action:    "reassign orders-0 to 1,2,3,4",
		outcome:   "replica orders-0@4 Online",
		wantEvent: "PartitionReassignmentIsrChange",
	},
	{
		name:      "preferred election",
		setUp:     broker1Restarted,
		action:    "elect preferred partition orders-0",
		outcome:   "leader orders-0 1",
		wantEvent: "OperatorElection",
	},
	{
		name:      "automatic leader rebalance",
		setUp:     broker1Restarted,
		action:    "set auto.leader.rebalance.enable true",
		outcome:   "leader orders-0 1",
		wantEvent: "AutoPreferredReplicaLeaderElection",
	},
	{
		name:      "unclean elections enabled",
		setUp:     partitionOffline,
		action:    "set unclean.leader.election.enable true",
		outcome:   "leader u-0 2",
		wantEvent: "UncleanLeaderElectionEnable",
	},
	{
		name:      "controller moves",
		action:    "move controller",
		outcome:   "epoch 2",
		wantEvent: "Reelect",
	},
	{
		name: "broker session expires",
		setUp: `
			create topic t assignment 4
			expect eventually leader t-0 4
			cut broker 4 from zookeeper`,
		action:      "expire session of broker 4",
		outcome:     "partition t-0 Offline",
		wantEvent:   "BrokerChange",
		skipJournal: true,
	},
	{
		name:      "controller session expires",
		action:    "expire session of controller",
		outcome:   "epoch 2",
		wantEvent: "Expire",
	},
}
