package triage

import (
	"cmp"
	"slices"
	"strings"
)

// This file lets the tests in package triage_test go through the table of problem kinds. Each kind
// describes one thing that can go wrong in a broker, such as a full disk: the phrases by which it is
// recognized in a log, and the evidence that it is over.
//
// All sample lines come from the log of broker 3. Where they name a partition it is a-1, and broker 2 is
// the peer that it has trouble with. An "x" is filler.

// A KindCase shows how one kind of problem begins and ends in a log.
type KindCase struct {
	Title    string
	NextStep string

	Line    string // a line that reports the problem, with its level
	EndLine string // a message that ends it, without a level; empty if there is none

	EndsBySilence  bool // Kafka repeats Line for as long as the problem lasts
	EndsByElection bool // EndLine is the election of a new controller
	EndsAtOnce     bool // the problem is over as soon as it is logged
}

// KindCases returns a case for each kind of problem that a log line reports. It leaves out harmless
// kinds, and lost records, which have no end.
func KindCases() []KindCase {
	// These kinds are recognized by code of their own, so the table problemKinds doesn't list them.
	outsideTable := []*problemKind{silentZooKeeper, expiredSession, unknownExit, droppedFollower, staleZnodeVersion}

	var cases []KindCase
	for _, kind := range slices.Concat(problemKinds, outsideTable) {
		if kind.course == harmless || kind.losesRecords {
			continue
		}

		// A kind ends as a whole, or partition by partition. The sample for the first way takes precedence.
		sampleEnd := cmp.Or(sampleEnds[kind.end.line], samplePartitionEnds[kind.end.perPartition])
		cases = append(cases, KindCase{
			Title:          kind.title,
			NextStep:       kind.next,
			Line:           sampleLineFor(kind),
			EndLine:        sampleEnd,
			EndsBySilence:  kind.isRepeated(),
			EndsByElection: kind.end.line == controllerElected,
			EndsAtOnce:     endsAtOnce(kind),
		})
	}
	return cases
}

// endsAtOnce reports whether a problem is a one-off event: it goes away by itself, Kafka doesn't repeat
// its line, and no custom check has to confirm that it is over.
func endsAtOnce(kind *problemKind) bool {
	hasCustomEndCheck := kind.end.check != nil
	return kind.course == transient && !kind.isRepeated() && !hasCustomEndCheck
}

// sampleLineFor returns a line that reports a problem of this kind. Unless sampleLines has one, it
// builds the line around the kind's first phrase.
func sampleLineFor(kind *problemKind) string {
	for _, sample := range sampleLines {
		if sample.title == kind.title {
			return sample.line
		}
	}
	return "ERROR x " + fillWildcards(kind.phrases[0]) + " for partition a-1 to node 2"
}

// fillWildcards returns a text that matches a phrase, in which "*" stands for anything.
func fillWildcards(phrase string) string { return strings.ReplaceAll(phrase, "*", " x ") }

// sampleLines holds a line for each kind that needs more than a phrase. Most kinds have no Go name, so
// they are identified by their titles, placeholders included. If you change a title, change it here too.
var sampleLines = []struct{ title, line string }{
	{
		title: "{broker} heard nothing from ZooKeeper for a while",
		line:  "WARN Client session timed out, have not heard from server in 9000ms",
	},
	{
		title: "the ZooKeeper session of {broker} expired",
		line:  "INFO [ZooKeeperClient] Session expired.",
	},
	{
		title: "{peer} dropped out of the ISR of {partitions}",
		line:  "INFO [Partition a-1 broker=3] Shrinking ISR from 3,2 to 3",
	},
	{
		title: "{broker} could not write the ISR of {partitions}",
		line:  "INFO [Partition a-1 broker=3] Cached zkVersion 4 not equal to that in zookeeper",
	},
	{
		title: "{broker} exited with an error",
		line:  "ERROR Exiting Kafka",
	},
	{
		title: "the machine of {broker} cannot resolve its own name, {host}",
		line:  "ERROR x\njava.net.UnknownHostException: k3: k3: unknown",
	},
	{
		title: "{broker} refused writes of a producer to {partitions}",
		line:  "ERROR Error processing append operation: ProducerFencedException",
	},
	{
		title: "{partitions} refused writes with acks=all: too few replicas were in sync",
		line:  "ERROR NotEnoughReplicas: min.isr requirement of 2 for partition a-1",
	},
	{
		title: "{topics} could not be created: {needed} brokers were needed, and the number of live ones was {live}",
		line:  "INFO Error processing create topic request for topic a factor: 3 larger than available brokers: 1",
	},
	{
		title: "the controller could not reach {peer}",
		line:  "WARN [RequestSendThread controllerId=3] Controller 3's connection to broker k2:9092 (id: 2 rack: null) was unsuccessful",
	},
}

// sampleEnds holds a message for each event that ends a whole problem.
var sampleEnds = map[endLine]string{
	zooKeeperConnected: "Session establishment complete on server zk",
	brokerRegistered:   "Registered broker 3 at path /brokers/ids/3",
	peerReached:        "[RequestSendThread controllerId=3] Controller 3 connected to k2:9092 (id: 2 rack: null) for sending state change requests",
	fetcherStopped:     "[ReplicaFetcher replicaId=3, leaderId=2, fetcherId=0] Shutdown completed",
	controllerElected:  "[Controller id=3] 3 successfully elected as the controller",
	requestAccepted:    "[Broker id=3] Add 1 partitions and deleted 0 partitions from metadata cache in response to UpdateMetadata request sent by controller 1 epoch 1",
	moveAccepted:       "[Controller id=3] Handling reassignment of partition a-1 to new replicas 3",
}

// samplePartitionEnds holds a message for each event that ends a problem of partition a-1.
var samplePartitionEnds = map[partitionEnd]string{
	leaderElected:  "[Broker id=3] Follower a-1 starts at leader epoch 8 from offset 0",
	leaderFollowed: "Log for partition a-1 is renamed to /d/a-1.x-delete and is scheduled for deletion",
	replicaReset:   "[ReplicaFetcherManager on broker 3] Removed fetcher for partitions Set(a-1)",
	followerInSync: "[Broker id=3] Leader a-1 with topic id Some(x) starts at leader epoch 8 from offset 0, ISR [3,2], adding replicas []",
	enoughInSync:   "[Partition a-1 broker=3] ISR updated to 3,2 and version updated to 36",
}
