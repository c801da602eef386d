package admin

import (
	"errors"
	"fmt"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/diagnose/leaders"
	"kstate/model"
	"kstate/model/command"
)

// ZooKeeper doesn't show everything, for example that a broker hangs or has lost a log directory. Unless
// the operator forbids it, kstate therefore queries the brokers before each plan (see queries.go). This file
// holds the checks and warnings that use their responses. Without responses, a check passes.

// hasBrokerResponses reports whether the current plan can use the brokers' responses, which are in
// p.queriedCluster.
func (p *Planner) hasBrokerResponses() bool { return p.queriedCluster != nil }

// allBrokerQueriesFailed reports whether kstate has tried to query the brokers, and learned nothing from any.
func (p *Planner) allBrokerQueriesFailed() bool { return p.queryFailure.Total }

// brokerResponses returns the brokers' responses for the current plan, which may be empty.
func (p *Planner) brokerResponses() state.BrokerAnswers {
	if !p.hasBrokerResponses() {
		return state.BrokerAnswers{}
	}
	return p.queriedCluster.BrokerAnswers()
}

// warnOfUnhealthyBrokers warns of the brokers that couldn't be queried, and of those that would fail to do
// their part in any change.
func (d *draft) warnOfUnhealthyBrokers() {
	p := d.planner
	switch {
	case p.allBrokerQueriesFailed():
		d.warn("this plan rests on the znodes alone, because %s", p.queryFailure)
	case p.queryFailure.Why != "": // only some have failed
		d.warn("%s", p.queryFailure)
	}

	for _, id := range p.brokerResponses().IDs() {
		d.warnIfBrokerUnhealthy(p.queriedCluster, id)
	}
}

// warnIfBrokerUnhealthy warns of a silent controller, or of a broker with a defect that rules it out as a leader.
func (d *draft) warnIfBrokerUnhealthy(cluster *state.Cluster, id int32) {
	fitness := cluster.MayLead(id)
	hasDefect := fitness.Objection() != ""
	isSilentController := cluster.Condition(id) == state.BrokerSilent && id == cluster.Controller().ID
	switch {
	case isSilentController:
		d.warn("%s, and it is the controller. See: kstate why controller", fitness.Why)
	case hasDefect:
		d.warn("%s. See: kstate why broker %d", fitness.Why, id)
	}
}

// ErrBrokersUnchecked is wrapped by the error of a change that kstate won't make, or not unattended,
// because it couldn't query any broker.
var ErrBrokersUnchecked = errors.New("the brokers could not be queried")

// checkBrokersWereQueried returns an error if the plan chooses leaders or replicas although no broker has
// responded. It allows other changes, because they may be needed to repair a cluster whose brokers all hang.
// Cancelling a deletion has a stricter check, in cancel_unqueried.go.
func (op *Operation) checkBrokersWereQueried() error {
	reassignment := &op.plan.reassignment
	choosesReplicas := len(reassignment.partitions) > 0 && !reassignment.onlyCancels
	if (choosesReplicas || op.plan.changesLeaders()) && op.admin.Planner.allBrokerQueriesFailed() {
		err := fmt.Errorf("nothing was written: %w, so a hung one could become a leader", ErrBrokersUnchecked)
		return source.Unknown(err)
	}
	return nil
}

// newLeadersCheckName is the name under which a plan lists the check of its new leaders.
const newLeadersCheckName = "the new leaders are able to lead"

// checkPreferredLeader refuses a new replica list whose first replica must not lead. That replica would be
// elected when the old leader leaves, or by the automatic balancer. The advice is a sentence such as
// "Put another broker first".
func (d *draft) checkPreferredLeader(tp model.TopicPartition, replicas []int32, advice string) {
	preferred := replicas[0]
	if why := d.leaderObjection(tp, preferred); why != "" && !d.refused() {
		d.refuse(newLeadersCheckName, "broker %d must not become the leader of %s: %s. %s", preferred, tp, why, advice)
	}
}

// leaderObjection returns why a replica must not become the leader, or "" if no reason is known.
func (d *draft) leaderObjection(tp model.TopicPartition, broker int32) string {
	if !d.planner.hasBrokerResponses() {
		return ""
	}
	return d.planner.queriedCluster.ReplicaMayLead(tp, broker).Objection()
}

// addNoteIfBrokersNotQueried notes that the new leaders are unchecked, if kstate didn't try to query the brokers.
// If it tried and failed, warnOfUnhealthyBrokers says so.
func (d *draft) addNoteIfBrokersNotQueried() {
	triedToQuery := d.planner.hasBrokerResponses() || d.planner.allBrokerQueriesFailed()
	if !triedToQuery {
		d.addNote("ZooKeeper does not show whether the new leaders can lead; %s", state.NotAsked)
	}
}

// warnOfUnmonitoredBrokers warns of the live new leaders that haven't responded, because kstate won't be able
// to monitor them between two batches.
func (d *draft) warnOfUnmonitoredBrokers(v *model.View, changes []command.LeaderChange) {
	if d.planner.allBrokerQueriesFailed() {
		return // warnOfUnhealthyBrokers reports that no broker has responded
	}

	responses := d.planner.brokerResponses()
	var unmonitored []int32
	for _, id := range leaders.Targets(changes) {
		if v.IsLive(id) && !responses.HasAnswered(id) {
			unmonitored = append(unmonitored, id)
		}
	}
	if len(unmonitored) > 0 {
		d.warn("kstate can't query %s between batches (--ask-brokers). "+
			"A broker that dies or hangs in the meantime can still be elected until ZooKeeper shows it as down or "+
			"out of sync", model.NameBrokers(unmonitored))
	}
}

// addNoteOnBypassedAuthorization notes what a write to ZooKeeper bypasses, if the brokers may enforce anything.
func (d *draft) addNoteOnBypassedAuthorization() {
	if !d.planner.rulesOutAuthorizerAndPolicy() {
		d.addNote("kstate writes directly to ZooKeeper, which bypasses the brokers' policies and Kafka's ACLs")
	}
}

// rulesOutAuthorizerAndPolicy reports whether the brokers are known to have neither an authorizer nor a policy.
func (p *Planner) rulesOutAuthorizerAndPolicy() bool {
	settings := p.Settings.Broker
	if config.HasGuards(settings.Texts()) {
		return false // the known settings name one
	}

	responses := p.brokerResponses().Brokers
	if len(responses) == 0 {
		return settings.Complete() // otherwise an unknown setting may name one
	}
	for _, response := range responses {
		if !response.Unguarded {
			return false
		}
	}
	return true
}
