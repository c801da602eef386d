package leaders

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
)

// In an unclean election, Kafka elects the first live replica, and the others truncate their logs to match. Whoever
// asks for one accepts the loss of what only the dead brokers have, not of what a live replica has. So kstate first
// moves the replica that would lose least to the front. Where the logs are unknown, Kafka's choice stands.

// longestLogs builds a plan that elects a leader for each offline partition in scope.
func (p *planner) longestLogs() {
	cmd := &p.plan.Command
	p.selectScope()
	p.plan.What = "elect the longest live logs for " + describeScope(cmd)
	p.plan.Outcome = "no partition can get a leader from an unclean election"

	elections, _ := state.ToElect(p.View, model.OfflineUncleanStrategy, p.scope)
	if p.Asked != nil && p.Asked.BrokerAnswers().Asked() {
		cmd.BetterLeaders = p.BetterLeaders(elections)
	}

	for i := range elections {
		election := &elections[i]
		tp := election.TopicPartition
		change, why := p.ChangeFor(model.OfflineUncleanStrategy, election, cmd.BetterLeaders)
		switch {
		case election.Error != model.ErrNone:
			p.skipUnmet(tp, election.Why)
		case why != "":
			p.skipUnmet(tp, why)
		case p.whyUnfit(tp, change.Leader) != "":
			p.skipUnmet(tp, p.whyUnfit(tp, change.Leader))
		case change.Unclean && !cmd.Unclean:
			p.skipUnmet(tp, "no live replica is in sync any more")
		default:
			p.plan.Changes = append(p.plan.Changes, change)
		}
	}
}

// BetterLeaders returns the replica to elect for each unclean election in which Kafka's choice would lose more.
func (c Cluster) BetterLeaders(elections []model.PreviewResult) map[model.TopicPartition]int32 {
	if c.Asked == nil {
		return nil
	}

	better := map[model.TopicPartition]int32{}
	for i := range elections {
		election := &elections[i]
		if election.Error != model.ErrNone || !election.Verdict.Unclean {
			continue
		}
		if logs, found := c.Asked.BetterLeader(election.TopicPartition, election.Verdict.Leader); found {
			better[election.TopicPartition] = logs.Best()
		}
	}
	return better
}

// ChangeFor is like OfElection, but elects the partition's entry in better, if it has one, and says what an unclean
// election loses. If that replica can't be put first, whySkipped says so, and the partition must be left alone.
func (c Cluster) ChangeFor(
	s model.Strategy, election *model.PreviewResult, better map[model.TopicPartition]int32,
) (change command.LeaderChange, whySkipped string) {
	tp := election.TopicPartition
	change = OfElection(c.View, s, election)
	if !change.Unclean {
		return change, ""
	}

	if best, found := better[tp]; found && best != change.Leader && slices.Contains(change.From, best) {
		if c.Unorderable(tp) != "" {
			return change, c.whyNotFirst(tp, best, change.Leader)
		}
		change.Leader = best
		change.To = withFirst(change.From, best)
	}
	change.Loss = c.lossOf(tp, change.Leader)
	return change, ""
}

// lossOf describes what an unclean election of leader would lose, or returns "" if the brokers haven't shown that.
func (c Cluster) lossOf(tp model.TopicPartition, leader int32) string {
	if c.Asked == nil {
		return ""
	}
	if logs, known := c.Asked.LongestLog(tp, leader); known {
		return logs.String()
	}
	return ""
}

// whyNotFirst explains why best can't be elected instead of Kafka's choice, and what the operator can do.
func (c Cluster) whyNotFirst(tp model.TopicPartition, best, kafkasChoice int32) string {
	options := fmt.Sprintf("--topic %s --partition %d", finding.QuoteTopic(tp.Topic), tp.Partition)

	part := c.View.Partition(tp)
	switch {
	case !IsMoving(part):
		return fmt.Sprintf(cannotBePutFirst, best, c.Unorderable(tp), kafkasChoice, options)
	case slices.Contains(part.Assignment.Adding, best):
		const why = "a reassignment is adding it, and cancelling that would delete its log"
		return fmt.Sprintf(cannotBePutFirst, best, why, kafkasChoice, options)
	}
	return fmt.Sprintf(cancelFirst, best, kafkasChoice, options)
}

// The reasons for not running an unclean election.
const (
	cancelFirst = "broker %d would lose less than broker %d, but a reassignment fixes the order of the replicas. " +
		"Cancel it first: kstate reassign --cancel %s --bootstrap-server HOST:PORT"
	cannotBePutFirst = "broker %d would lose less, but can't be put first: %s. " +
		"Stop broker %d during the election, or accept the loss: " +
		"kstate elect run --strategy unclean --leader %[3]d %s --bootstrap-server HOST:PORT"
)
