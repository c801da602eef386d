package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// LeaderWithoutLog is the kind of finding about a broker that has come back empty while no controller worked.
const LeaderWithoutLog Kind = "leader-without-log"

// bounceRules come before those about the controller: the next one that works makes the loss final.
var bounceRules = []Rule{
	{
		Kind: LeaderWithoutLog, Severity: model.SeverityError, Needs: state.Znodes | state.LiveBrokers | state.States,
		Means: "with `--ask-brokers`: a broker has come back without its data, and no controller has noticed. Once it is a leader " +
			"again, its followers will delete their records",
		Cluster: eachAnswer(func(r *finder, id int32, b *state.BrokerAnswer) {
			if list := r.ledWithoutLog(id, b); list != nil {
				f := r.add(model.Finding{Broker: &id, Reported: naming(list)}, "broker %d has lost its data but is still listed as a leader", id)
				detailed(f, ": once a controller tells it to lead %s, the other replicas will delete their records", NamePartitions(list))
			}
		}),
		Root: kindAndBrokerAsRoot, Explain: holding, BeyondCopies: true,
		Remedies: only(func(adv *adviser, f *model.Finding) Plan {
			id := *f.Broker
			plan := stop(id).adding(" before anything else")
			if controller := adv.status().ID; controller >= 0 && controller != id {
				// A restart of the controller's broker could leave the empty one as the last in an ISR.
				plan = then(plan, moveController())
			}
			return plan.noting(fmt.Sprintf("keep broker %d down until a controller has taken it out of the ISRs", id))
		}),
	},
}

// ledWithoutLog returns the partitions that the broker should be leading but has no log for. It
// includes a partition only if an in-sync follower has records for it.
func (r *finder) ledWithoutLog(id int32, b *state.BrokerAnswer) (list []model.TopicPartition) {
	if b.HasFailedDir() || !r.answers().Knows(id, state.AboutLogs) {
		return nil
	}
	for _, refusal := range b.Refusals {
		tp := refusal.TopicPartition()
		hasRecords := func(follower int32) bool {
			log, _ := r.answers().Log(follower, tp)
			return log.Bytes > 0 && !log.Unserved
		}
		_, found := b.FindLog(tp)
		if !found && r.znodes.Holds(refusal.Observed) && slices.ContainsFunc(r.view.Partition(tp).ISR(), hasRecords) {
			list = append(list, tp)
		}
	}
	return list
}
