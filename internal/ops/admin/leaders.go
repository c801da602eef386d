package admin

import (
	"fmt"

	"kstate/internal/diagnose/leaders"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
)

// This file plans preferred and unclean leader elections. Each exported method starts a draft (a plan under
// construction) and calls draft.elect, which reads the partitions, forecasts the result of each election and
// splits the elections into batches. Nothing is written here. A failed check refuses the plan, and is not an error.

// Elect plans a preferred or unclean election for the given partitions of topic. If partitions is empty, it
// covers the whole topic. If topic is empty, it covers every partition that needs an election.
//
// The via argument names the brokers that will receive the request. If it is empty, the plan writes
// a znode instead, which works only for preferred elections.
//
// An unclean election chooses the live replica that would lose the fewest records, if the brokers' responses show it.
//
// Kafka: PreferredReplicaLeaderElectionCommand, LeaderElectionCommand.
func (p *Planner) Elect(strategy model.Strategy, topic string, partitions []int32, via changeRoute) (*Plan, error) {
	return p.electInScope(strategy, electionScope{topic: topic, partitions: partitions, broker: model.NoBroker}, via)
}

// electInScope is like Elect, but takes a scope. It must select by topic and partitions, not by broker or by list.
func (p *Planner) electInScope(strategy model.Strategy, scope electionScope, via changeRoute) (*Plan, error) {
	d := p.newDraft(electionTitle(strategy, scope), scope.topic)
	d.elect(strategy, scope, via)
	return d.finish()
}

func electionTitle(strategy model.Strategy, scope electionScope) string {
	isUnclean := strategy == model.OfflineUncleanStrategy
	switch {
	case isUnclean && scope.topic == "":
		return "elect unclean leaders for all partitions without a leader"
	case isUnclean:
		return "elect unclean leaders for topic " + scope.topic
	case len(scope.partitions) == 1:
		return "elect the preferred leader for " + model.TP(scope.topic, scope.partitions[0]).String()
	case scope.topic != "":
		return "elect preferred leaders for topic " + scope.topic
	}
	return "elect preferred leaders for all partitions"
}

// ElectListed is like Elect but accepts partitions from any topics. The list must be sorted and non-empty.
func (p *Planner) ElectListed(strategy model.Strategy, list []model.TopicPartition, via changeRoute) (*Plan, error) {
	// If there is only one topic, the operator confirms the plan by typing its name.
	confirmWord := ""
	if list[0].Topic == list[len(list)-1].Topic {
		confirmWord = list[0].Topic
	}

	title := fmt.Sprintf("elect %s leaders for %s", strategy, text.FirstOf(list, maxListed, ", "))
	d := p.newDraft(title, confirmWord)
	d.elect(strategy, electionScope{listed: list, broker: model.NoBroker}, via)
	return d.finish()
}

// ElectOnBroker plans a preferred leader election for every partition that has a replica on broker id.
func (p *Planner) ElectOnBroker(id int32) (*Plan, error) {
	d := p.newDraft(fmt.Sprintf("elect preferred leaders for all partitions on broker %d", id), "")
	d.elect(model.PreferredStrategy, electionScope{broker: id}, viaZooKeeper)
	return d.finish()
}

// elect plans, in batches, the elections that the partitions in scope need.
func (d *draft) elect(strategy model.Strategy, scope electionScope, via changeRoute) {
	isUnclean := strategy == model.OfflineUncleanStrategy
	if isUnclean {
		d.plan.Risk = command.MayLoseData
		d.plan.lossIsRequested = true // asking for an unclean election accepts its loss
	}

	d.referToKafkasTool(strategy, scope)
	cluster := d.surveyElection(scope)
	if d.refused() {
		return
	}
	if isUnclean && !d.requireRequest(via, "an unclean election") {
		return
	}

	forecast := d.forecastElections(cluster, strategy, scope)
	d.addElectionForecast(cluster.View, forecast)
	leaderPlan := forecast.leaderPlan
	d.plan.Leaders = leaderPlan
	d.plan.Instead = describeLosslessAlternative(cluster.View, leaderPlan)
	if d.refused() {
		return
	}
	if len(leaderPlan.Changes) == 0 {
		d.plan.Nothing = whyNoElection(forecast)
		return
	}

	// Kafka elects the first live replica, so electing another takes a reorder. The old order is saved in a file.
	if reordersReplicas := leaders.Saves(leaderPlan); reordersReplicas {
		d.addNote("kstate will put the replica that loses least first, where Kafka would elect another")
		const defaultOrderFile = ""
		d.planOrderFile(cluster.View, leaderPlan, defaultOrderFile)
	}

	// After the last batch, the run reads the cluster again to see whether any election is still needed.
	findRemaining := func(later *draft) (*model.View, *command.LeaderPlan) {
		after := later.surveyElection(scope)
		return after.View, later.forecastElections(after, strategy, scope).leaderPlan
	}
	d.planBatches(cluster, leaderPlan.Changes, via, findRemaining)
}
