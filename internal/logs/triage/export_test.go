package triage

import (
	"slices"
	"strings"
)

// KindCase is how a kind of problem begins and ends.
type KindCase struct {
	Title, Next string
	Line, End   string // End is empty if no line ends it
	BySilence   bool
	AtOnce      bool
}

// sampleLines are for the kinds that one of their phrases does not trigger, by a part of the title.
var sampleLines = map[string]string{
	"heard nothing from":      "WARN Client session timed out, have not heard from server in 9000ms",
	"session of {broker}":     "INFO [ZooKeeperClient] Session expired.",
	"dropped out of the ISR":  "INFO [Partition a-1 broker=3] Shrinking ISR from 3,2 to 3",
	"could not write the ISR": "INFO [Partition a-1 broker=3] Cached zkVersion 4 not equal to that in zookeeper",
	"exited with an error":    "ERROR Exiting Kafka",
	"resolve its own name":    "ERROR x\njava.net.UnknownHostException: k3: k3: unknown",
	"writes of a producer":    "ERROR Error processing append operation: ProducerFencedException",
	"writes with acks=all":    "ERROR NotEnoughReplicas: min.isr requirement of 2 for partition a-1",
	"{topics} could not be":   "INFO Error processing create topic request for topic a factor: 3 larger than available brokers: 1",
	"could not reach {peer}":  "WARN [RequestSendThread controllerId=3] Controller 3's connection to broker k2:9092 (id: 2 rack: null) was unsuccessful",
}

var sampleEnds = map[endLine]string{
	zooKeeperConnected: "Session establishment complete on server zk",
	brokerRegistered:   "Registered broker 3 at path /brokers/ids/3",
	peerReached:        "[RequestSendThread controllerId=3] Controller 3 connected to k2:9092 (id: 2 rack: null) for sending state change requests",
	fetcherStopped:     "[ReplicaFetcher replicaId=3, leaderId=2, fetcherId=0] Shutdown completed",
	controllerElected:  "[Controller id=3] 3 successfully elected as the controller",
	requestAccepted:    "[Broker id=3] Add 1 partitions and deleted 0 partitions from metadata cache in response to UpdateMetadata request sent by controller 1 epoch 1",
	moveAccepted:       "[Controller id=3] Handling reassignment of partition a-1 to new replicas 3",
}

var samplePartitionEnds = map[partitionEnd]string{
	leaderElected:  "[Broker id=3] Follower a-1 starts at leader epoch 8 from offset 0",
	leaderFollowed: "Log for partition a-1 is renamed to /d/a-1.x-delete and is scheduled for deletion",
	replicaReset:   "[ReplicaFetcherManager on broker 3] Removed fetcher for partitions Set(a-1)",
	followerInSync: "[Broker id=3] Leader a-1 with topic id Some(x) starts at leader epoch 8 from offset 0, ISR [3,2], adding replicas []",
	enoughInSync:   "[Partition a-1 broker=3] ISR updated to 3,2 and version updated to 36",
}

// KindCases leaves out lost records, which have no end, and the two kinds that are told from starts.
func KindCases() (cases []KindCase) {
	for _, kind := range slices.Concat(problemKinds, []*problemKind{silentZooKeeper, expiredSession, unknownExit, droppedFollower, staleZnodeVersion}) {
		if kind.course == harmless || kind.losesRecords {
			continue
		}
		c := KindCase{Title: kind.title, Next: kind.next, End: sampleEnds[kind.end.line] + samplePartitionEnds[kind.end.perPartition], BySilence: kind.repeatsWithin > 0,
			AtOnce: kind.course == transient && kind.repeatsWithin == 0 && kind.end.check == nil}
		if kind.phrases != nil {
			c.Line = "ERROR x " + strings.ReplaceAll(kind.phrases[0], "*", " x ") + " for partition a-1 to node 2"
		}
		for title, line := range sampleLines {
			if strings.Contains(kind.title, title) {
				c.Line = line
			}
		}
		cases = append(cases, c)
	}
	return cases
}
