package state

import (
	"slices"
	"strings"

	"kstate/internal/util/text"
	"kstate/model"
)

// A LossCondition is a condition under which an election would lose records even though it looks clean in
// ZooKeeper. Whether it holds depends on the controller's in-memory state and the brokers' disks.
type LossCondition uint8

// The conditions.
const (
	NoLossCondition  LossCondition = iota
	IfRequestRemoved               // somebody removed the topic's deletion request after the deletion had begun
	IfLogDeleted                   // the new leader, which is now down, had already deleted its log
	IfRecreated                    // the topic was removed by hand and recreated, so the brokers have old logs
)

// Text describes the condition for topic as a clause beginning with "if". It returns "" for
// NoLossCondition.
func (c LossCondition) Text(topic string) string {
	switch c {
	case IfRequestRemoved:
		return "if a request to delete " + topic + " was removed by hand"
	case IfLogDeleted:
		return "if the new leader deleted its logs for " + topic + " before it went down"
	case IfRecreated:
		return "if " + topic + " was removed by hand and recreated"
	}
	return ""
}

// PossibleLosses lists the topics that would lose records if a condition holds. It is indexed by LossCondition.
type PossibleLosses [IfRecreated + 1][]string

// Add records that topic would lose records under condition c. Duplicates are allowed.
func (p *PossibleLosses) Add(c LossCondition, topic string) { p[c] = append(p[c], topic) }

// Text describes the recorded conditions as clauses beginning with "if", or returns "" if there are none.
func (p *PossibleLosses) Text() string {
	const maxTopicsNamed = 3

	var clauses []string
	for c, topics := range p {
		if topics != nil {
			names := slices.Compact(slices.Sorted(slices.Values(topics)))
			clauses = append(clauses, LossCondition(c).Text(text.FirstOf(names, maxTopicsNamed, " or ")))
		}
	}
	return strings.Join(clauses, ", or ")
}

// ElectionRisks identifies leader elections that may lose records even though they look clean in ZooKeeper.
type ElectionRisks struct {
	cluster     *Cluster
	halfDeleted map[string]Verdict // the result of cluster.HalfDeleted
}

// ElectionRisks returns the cluster's ElectionRisks. It scans every topic, so callers should reuse
// the result, which is valid until the cluster changes.
func (s *Cluster) ElectionRisks() ElectionRisks {
	return ElectionRisks{cluster: s, halfDeleted: s.HalfDeleted()}
}

// HalfDeleted returns the result of Cluster.HalfDeleted, which the caller must not modify.
func (r ElectionRisks) HalfDeleted() map[string]Verdict { return r.halfDeleted }

// LossIfElected returns the condition under which electing the given broker would lose records in
// the leaderless partition tp. It returns NoLossCondition if there is no known risk.
func (r ElectionRisks) LossIfElected(tp model.TopicPartition, leader int32) LossCondition {
	holders := r.mayHaveLastCopy(tp)
	switch {
	case r.cluster.MayReplaceEarlierTopic(tp):
		return IfRecreated
	case len(holders) == 0, slices.Equal(holders, []int32{leader}):
		// There is no sign of a deletion, no log has survived it, or only the new leader's has.
		return NoLossCondition
	case r.cluster.View().IsLive(leader):
		return IfRequestRemoved
	}
	return IfLogDeleted
}

// mayHaveLastCopy returns the replicas of tp whose logs may have survived a topic deletion. It
// returns nil if there is no sign that a deletion has begun. The ISR is no guide to who has the
// data, because its last member has usually been told to delete its log.
func (r ElectionRisks) mayHaveLastCopy(tp model.TopicPartition) []int32 {
	v := r.cluster.View()
	verdict, isSuspected := r.halfDeleted[tp.Topic]
	mayBeDeleting := isSuspected || v.IsQueued(tp.Topic)
	if !mayBeDeleting || !r.cluster.looksDeleted(tp) {
		return nil
	}

	p := v.Partition(tp)
	replicas := p.Assignment.Replicas
	down := model.Without(replicas, v.Live())
	switch {
	case len(down) == 0 && isSuspected && verdict == Undecided:
		// No broker is down, but one that hangs can block a deletion too, and still has its log.
		return model.Without(replicas, p.ISR())
	case verdict == Yes:
		// The deletion is certain, but the proof may come from other partitions. A live broker of this
		// one may not have responded, and so may still have its log.
		hasNoLog := func(id int32) bool { return v.IsLive(id) && !r.cluster.mayKeepLog(id, tp) }
		return slices.DeleteFunc(slices.Clone(replicas), hasNoLog)
	}
	return down
}
