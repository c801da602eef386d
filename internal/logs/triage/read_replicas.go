package triage

import (
	"strings"

	"kstate/internal/logs/logtext"
	"kstate/model"
)

// What a broker logs when it handles the controller's requests.

// readFetcherRemoval reads the line that a broker logs for each new state from the controller. That ends a failure.
// Kafka: AbstractFetcherManager.removeFetcherForPartitions.
func (r *Reader) readFetcherRemoval(text string, _ []string) {
	r.broker.endProblems(requestAccepted, unknown, r.line.At)
	for name := range strings.FieldsFuncSeq(text, func(c rune) bool { return strings.ContainsRune("(), ", c) }) {
		if logtext.LeadingPartition(name) == name {
			tp := logtext.Partition(name)
			r.noteReset(tp)
			delete(r.broker.truncations, tp)
		}
	}
}

// noteReset passes over a controlled shutdown, which stops each replica and repairs none.
func (r *Reader) noteReset(tp model.TopicPartition) {
	if r.history.watches(tp.Topic) && r.broker.lastRun.stoppingAt == 0 {
		r.broker.resetLines[tp] = r.history.lineNumber
	}
}

// readNewRole reads the only line at INFO by which a broker shows a new leader. Kafka: Partition.makeLeader, makeFollower.
func (r *Reader) readNewRole(text string, m []string) {
	head, rest, _ := strings.Cut(text, " starts at ")
	head, _, _ = strings.Cut(head, " with topic id ")
	name := logtext.LeadingPartition(head[strings.LastIndexByte(head, ' ')+1:])
	if name == "" || strings.Contains(rest, "Current leader is -") {
		return
	}
	tp := logtext.Partition(name)
	r.noteReset(tp)
	if !r.history.watches(tp.Topic) {
		return
	}
	_, isr, _ := strings.Cut(rest, " ISR [")
	taken := role{line: r.history.lineNumber, epoch: logtext.Number(m[1]), isr: logtext.Numbers(logtext.Leading(isr, logtext.ListCharacters))}
	if taken.isr != nil || taken.epoch != r.history.roles[tp].epoch {
		r.history.roles[tp] = taken
	}
}

// readLogReplacement reads that a replica is deleted, or has moved to another directory.
// Kafka: LogManager.asyncDelete, replaceCurrentWithFutureLog.
func (r *Reader) readLogReplacement(_ string, m []string) { r.noteReset(logtext.Partition(m[1])) }

// readMetadataUpdate reads a line that Kafka has since 2.6. Kafka: ZkMetadataCache.updateMetadata.
func (r *Reader) readMetadataUpdate(_ string, m []string) {
	r.broker.endProblems(requestAccepted, unknown, r.line.At)
	r.history.recordRequestEpoch(logtext.Number(m[2]), r.line.At)
}

// readThreadShutdown reads that a follower no longer fetches from a leader, so no further request to it can time out.
// Kafka: AbstractFetcherManager.shutdownIdleFetcherThreads.
func (r *Reader) readThreadShutdown(text string, _ []string) {
	t := r.history.latest[tallyKey{kind: failedFetch, broker: r.broker, peer: peerIn(text)}]
	if t == nil || !strings.HasPrefix(text, "[ReplicaFetcher ") {
		return
	}
	t.endsUnanswered = false
	if r.broker.lastRun.stoppingAt == 0 {
		r.broker.endProblems(fetcherStopped, t.peer, r.line.At)
	}
}
