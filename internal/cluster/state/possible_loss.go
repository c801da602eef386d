package state

import (
	"slices"
	"strings"

	"kstate/model"
)

// A LossCondition is the case in which a leader that is elected by the znodes lacks records. Only the present
// controller's memory and the brokers' disks show whether it holds.
type LossCondition uint8

// The conditions.
const (
	NoLossCondition LossCondition = iota
	IfRequestRemoved
	IfLogDeleted
	IfRecreated
)

// Text returns the condition for a topic, beginning with "if". It is "" for NoLossCondition.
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

// PossibleLosses has the topics that lose records under each condition.
type PossibleLosses [IfRecreated + 1][]string

// Add notes a topic. It may repeat.
func (p *PossibleLosses) Add(c LossCondition, topic string) { p[c] = append(p[c], topic) }

// Text returns the conditions, each beginning with "if", or "" if there are none.
func (p *PossibleLosses) Text() string {
	const topicsNamed = 3
	var cases []string
	for c, topics := range p {
		if topics != nil {
			names := slices.Compact(slices.Sorted(slices.Values(topics)))
			cases = append(cases, LossCondition(c).Text(model.FirstOf(names, topicsNamed, " or ")))
		}
	}
	return strings.Join(cases, ", or ")
}

// ElectionRisks knows which elections may lose records although the znodes call them clean.
type ElectionRisks struct {
	cluster     *Cluster
	halfDeleted map[string]Verdict
}

// ElectionRisks looks at every topic, so keep the result. It is valid until the cluster changes.
func (s *Cluster) ElectionRisks() ElectionRisks { return ElectionRisks{s, s.HalfDeleted()} }

// LossIfElected returns the condition under which a partition without a leader loses records if it gets this one.
func (r ElectionRisks) LossIfElected(tp model.TopicPartition, leader int32) LossCondition {
	holders := r.mayHaveLastCopy(tp)
	switch {
	case r.cluster.MayReplaceEarlierTopic(tp):
		return IfRecreated
	case len(holders) == 0, slices.Equal(holders, []int32{leader}):
		return NoLossCondition
	case r.cluster.View().IsLive(leader):
		return IfRequestRemoved
	}
	return IfLogDeleted
}

// mayHaveLastCopy lists the replicas that a deletion may not have reached, if one has or may have begun. The ISR proves
// nothing then: its last member was usually told to delete its log, even if it is down now.
func (r ElectionRisks) mayHaveLastCopy(tp model.TopicPartition) []int32 {
	v := r.cluster.View()
	verdict, isListed := r.halfDeleted[tp.Topic]
	if !(isListed || v.IsQueued(tp.Topic)) || !r.cluster.looksDeleted(tp) {
		return nil
	}
	p := v.Partition(tp)
	down := model.Without(p.Assignment.Replicas, v.Live())
	if len(down) == 0 && isListed && verdict == Undecided { // a broker that hangs can block a deletion too
		return model.Without(p.Assignment.Replicas, p.ISR())
	}
	return down
}

// MayReplaceEarlierTopic reports whether a partition has no state yet, while its brokers may have logs with its name.
func (s *Cluster) MayReplaceEarlierTopic(tp model.TopicPartition) bool {
	p := s.View().Partition(tp)
	if p == nil || p.Assignment == nil || p.Leadership != nil || p.IsUnseen() || s.View().IsQueued(tp.Topic) {
		return false
	}
	if leftover := s.Leftover(tp); leftover != NoLeftover {
		return leftover == EarlierTopic
	}
	isExplained := s.IsAdded(tp) || s.unstable.Partition(tp) || !slices.ContainsFunc(p.Assignment.Replicas, s.View().IsLive)
	return !isExplained && s.createsStates(tp.Topic) && s.anyMayHaveLog(tp)
}

// anyMayHaveLog also asks the brokers that are no replicas, because an earlier topic may have had others.
func (s *Cluster) anyMayHaveLog(tp model.TopicPartition) bool {
	return slices.ContainsFunc(slices.Concat(s.View().Live(), s.View().Assignment(tp).Replicas), func(id int32) bool {
		_, found := s.answers.Log(id, tp)
		listsAllLogs := s.View().IsLive(id) && s.answers.Knows(id, AboutLogs) && !s.answers.Brokers[id].HasFailedDir()
		return found || !listsAllLogs
	})
}
