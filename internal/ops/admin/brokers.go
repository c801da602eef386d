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
//
// Planner.queried is the cluster's state including those responses, or nil if there are none.
// Planner.queryFailure says why responses are missing, and its field Total means that no broker responded.

// brokerResponses returns the brokers' responses for the current plan, which may be empty.
func (p *Planner) brokerResponses() state.BrokerAnswers {
	if p.queried == nil {
		return state.BrokerAnswers{}
	}
	return p.queried.BrokerAnswers()
}

// warnOfUnhealthyBrokers warns of the brokers that couldn't be queried, and of those that would fail to do
// their part in any change.
func (d *draft) warnOfUnhealthyBrokers() {
	if failure := d.planner.queryFailure; failure.Total {
		d.warn("this plan rests on the znodes alone, because %s", failure)
	} else if failure.Why != "" {
		d.warn("%s", failure) // only some brokers have responded
	}

	cluster := d.planner.queried
	if cluster == nil {
		return
	}
	for _, id := range cluster.BrokerAnswers().IDs() {
		fitness := cluster.MayLead(id) // its Why is a clause that names the broker and its problem
		isSilentController := cluster.Condition(id) == state.BrokerSilent && id == cluster.Controller().ID
		switch {
		case isSilentController:
			d.warn("%s, and it is the controller. See: kstate why controller", fitness.Why)
		case fitness.Objection() != "":
			d.warn("%s. See: kstate why broker %d", fitness.Why, id)
		}
	}
}

// ErrBrokersUnchecked is wrapped by the error of a change that needs the operator's confirmation,
// because kstate couldn't query any broker.
var ErrBrokersUnchecked = errors.New("the brokers could not be queried, so a hung one could become a leader")

// checkBrokersWereQueried returns an error if the plan chooses leaders or replicas although no broker has
// responded. It allows other changes, because they may be needed to repair a cluster whose brokers all hang.
func (c *Operation) checkBrokersWereQueried() error {
	reassignment := &c.plan.reassignment
	choosesReplicas := len(reassignment.partitions) > 0 && !reassignment.onlyCancels
	choosesLeaders := c.plan.batches != nil
	if (choosesReplicas || choosesLeaders) && c.admin.Planner.queryFailure.Total {
		return source.Unknown(fmt.Errorf("nothing was written: %w", ErrBrokersUnchecked))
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
	if d.planner.queried == nil {
		return ""
	}
	return d.planner.queried.ReplicaMayLead(tp, broker).Objection()
}

// addNoteOnUncheckedLeaders notes that the new leaders are unchecked, if kstate didn't try to query the brokers.
// If it tried and failed, warnOfUnhealthyBrokers says so.
func (d *draft) addNoteOnUncheckedLeaders() {
	notAttempted := d.planner.queried == nil && !d.planner.queryFailure.Total
	if notAttempted {
		// The note ends with "brokers were not queried (--ask-brokers)".
		d.addNote("ZooKeeper does not show whether the new leaders can lead; %s", state.NotAsked)
	}
}

// warnOfUncheckableLeaders warns of the live new leaders that haven't responded. A change that runs in
// several batches can't check them between two batches either.
func (d *draft) warnOfUncheckableLeaders(v *model.View, changes []command.LeaderChange) {
	if d.planner.queryFailure.Total {
		return // warnOfUnhealthyBrokers reports that no broker has responded
	}

	responses := d.planner.brokerResponses()
	newLeaders := leaders.Targets(changes)
	var unchecked []int32
	for _, id := range newLeaders {
		if v.IsLive(id) && !responses.HasAnswered(id) {
			unchecked = append(unchecked, id)
		}
	}
	if len(unchecked) > 0 {
		d.warn("kstate can't query %s between batches (--ask-brokers). "+
			"A broker that dies or hangs in the meantime can still be elected until ZooKeeper shows it as down or "+
			"out of sync", model.NameBrokers(unchecked))
	}
}

// addNoteOnBypassedAuthorization notes what a write to ZooKeeper bypasses, if the brokers may enforce anything.
func (d *draft) addNoteOnBypassedAuthorization() {
	if d.brokersMayHaveAuthorizerOrPolicy() {
		d.addNote("kstate writes directly to ZooKeeper, which bypasses the brokers' policies and Kafka's ACLs")
	}
}

// brokersMayHaveAuthorizerOrPolicy reports true unless the brokers are known to have neither.
func (d *draft) brokersMayHaveAuthorizerOrPolicy() bool {
	settings := d.planner.Settings.Broker
	if config.HasGuards(settings.Texts()) {
		return true // the known settings name one
	}

	responses := d.planner.brokerResponses()
	if len(responses.Brokers) == 0 {
		return !settings.Complete() // an unknown setting may name one
	}
	for _, id := range responses.IDs() {
		if hasNeither := responses.Brokers[id].Unguarded; !hasNeither {
			return true
		}
	}
	return false
}
