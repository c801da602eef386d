package triage

import (
	"strings"

	"kstate/internal/logs/logtext"
	"kstate/model"
)

// This file reads the lines that a broker logs when it handles the controller's requests. They are
// not problems, but they can show that an earlier problem has ended. In particular, many problems
// end when a replica is reset, which means that the broker sets it up again or removes it.

// readFetcherRemoval reads "Removed fetcher for partitions Set(a-0, a-1)". A broker logs this for
// each new state from the controller, so these replicas have been reset.
// Kafka: AbstractFetcherManager.removeFetcherForPartitions.
func (r *Reader) readFetcherRemoval(text string, _ []string) {
	r.broker.endProblems(requestAccepted, anyPeer, r.line.At)

	isSeparator := func(c rune) bool { return strings.ContainsRune("(), ", c) }
	for word := range strings.FieldsFuncSeq(text, isSeparator) {
		if logtext.LeadingPartition(word) == word {
			tp := logtext.Partition(word)
			r.recordReset(tp)
			delete(r.broker.truncations, tp)
		}
	}
}

// readNewRole reads the only line at INFO in which a broker shows that a partition has a new leader.
// An example is "Leader a-0 with topic id Some(x) starts at leader epoch 8 from offset 0, ISR [3,2]".
// The topic ID and the ISR may be missing.
// Kafka: Partition.makeLeader, makeFollower.
func (r *Reader) readNewRole(text string, m []string) {
	head, state, _ := strings.Cut(text, " starts at ")
	head, _, _ = strings.Cut(head, " with topic id ")
	lastWord := head[strings.LastIndexByte(head, ' ')+1:]
	name := logtext.LeadingPartition(lastWord)
	if name == "" || strings.Contains(state, "Current leader is -") { // a negative ID means no leader
		return
	}

	tp := logtext.Partition(name)
	r.recordReset(tp)
	if !r.history.watches(tp.Topic) {
		return
	}

	epoch := logtext.Number(m[1])
	_, isrText, _ := strings.Cut(state, " ISR [")
	isr := logtext.Numbers(logtext.Leading(isrText, logtext.ListCharacters))
	if isr != nil || epoch != r.history.roles[tp].epoch {
		r.history.roles[tp] = role{line: r.history.lineNumber, epoch: epoch, isr: isr}
	}
}

// readLogReplacement reads that a replica is being deleted, or has moved to another directory.
// Kafka: LogManager.asyncDelete, replaceCurrentWithFutureLog.
func (r *Reader) readLogReplacement(_ string, m []string) { r.recordReset(logtext.Partition(m[1])) }

// recordReset records that the current broker's replica of tp was reset. It ignores resets during a
// shutdown, which stops every replica but repairs none.
func (r *Reader) recordReset(tp model.TopicPartition) {
	if r.history.watches(tp.Topic) && !r.broker.lastRun.beganToStop() {
		r.broker.resetLines[tp] = r.history.lineNumber
	}
}

// readMetadataUpdate reads that the broker has applied an UpdateMetadata request. Kafka has logged
// this since 2.6.
// Kafka: ZkMetadataCache.updateMetadata.
func (r *Reader) readMetadataUpdate(_ string, m []string) {
	controllerEpoch := logtext.Number(m[2])
	r.broker.endProblems(requestAccepted, anyPeer, r.line.At)
	r.history.recordRequestEpoch(controllerEpoch, r.line.At)
}

// readThreadShutdown reads that a thread has ended. If it is a replica fetcher, the broker has
// stopped fetching from that leader, so no further request to the leader can time out.
// Kafka: AbstractFetcherManager.shutdownIdleFetcherThreads.
func (r *Reader) readThreadShutdown(text string, _ []string) {
	t := r.history.latest[tallyKey{kind: failedFetch, broker: r.broker, peer: peerIn(text)}]
	if t == nil || !strings.HasPrefix(text, "[ReplicaFetcher ") {
		return
	}

	t.lastWasUnanswered = false
	if !r.broker.lastRun.beganToStop() {
		r.broker.endProblems(fetcherStopped, t.peer, r.line.At)
	}
}
