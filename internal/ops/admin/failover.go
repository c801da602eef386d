package admin

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/engine"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/znode"
)

// In a failover, a new controller term begins. The new controller elects leaders and resumes pending
// work as it starts. This file defines the kinds of failover, and describes their effects to the
// operator.

// A failoverKind says how a plan replaces the controller, if that is its purpose.
type failoverKind uint8

const (
	noIntendedFailover failoverKind = iota // the plan has another purpose, even if it causes a failover
	brokerElection                         // /controller is deleted, and the brokers elect a controller
	engineTakeover                         // kstate's own controller (the engine) replaces the current one
	droppedStep                            // the paused engine skips a step and starts a new term (see PlanDrop)
)

// failoverDetails describes the failover of a plan.
type failoverDetails struct {
	kind               failoverKind
	hasBalancerWarning bool // the plan warns that leaders will move again after the failover; see warnOfBalancer

	// For engineTakeover and droppedStep.
	engineID int32 // the engine's broker ID

	// For engineTakeover.
	oldController int32        // the broker ID of the replaced controller
	fixes         engine.Fixes // the engine's fixes for Kafka's bugs, which the simulation must apply too

	// For droppedStep.
	pausedFrame *frame.Frame     // the state of the paused engine
	withdrawal  model.Withdrawal // what the engine undoes in ZooKeeper before the new term
}

// isByEngine reports whether the new controller is kstate's own.
func (f *failoverDetails) isByEngine() bool { return f.kind == engineTakeover || f.kind == droppedStep }

// startsControllerTerm reports whether the plan causes a failover, even if that isn't its purpose.
// For example, cancelling a deletion replaces the controller as a side effect.
func (p *Plan) startsControllerTerm() bool {
	return p.failover.isByEngine() || hasOp(p, model.OpDelete, znode.ControllerPath)
}

// describeFailover lists what the new controller will do among the plan's expected results, and adds a
// summary to its Outcome. The plan must already hold the effects of a simulation that started at before.
func describeFailover(p *Plan, before *model.View) {
	elections := failoverElections(p, before)
	resumed := workResumedAfterFailover(p, before)
	for _, e := range slices.Concat(elections, resumed.results) {
		p.addExpectation(e)
	}

	subject := "The failover"
	switch {
	case p.failover.kind == droppedStep:
		subject = "Starting a new controller epoch"
	case p.failover.hasBalancerWarning:
		subject = "The failover itself" // as opposed to the balancer
	}
	p.Outcome = strings.TrimSpace(p.Outcome + " " + summarizeFailover(subject, len(elections), resumed))
}

// failoverElections returns an expected result for each leader that will change.
func failoverElections(p *Plan, before *model.View) (results []command.Expectation) {
	for _, tp := range slices.SortedFunc(maps.Keys(p.effects.partitions), model.TopicPartition.Compare) {
		oldLeader := before.Partition(tp).Leader()
		newLeader := p.effects.partitions[tp].leader
		if newLeader != nil && *newLeader != oldLeader {
			change := fmt.Sprintf("leader %s -> %s", model.LeaderName(oldLeader), model.LeaderName(*newLeader))
			results = append(results, command.ExpectationFor(tp, change))
		}
	}
	return results
}

// resumedWork describes the topic deletions and partition reassignments that a new controller inherits.
type resumedWork struct {
	deletions, reassignments int
	results                  []command.Expectation // one for each of them, topic by topic
}

func workResumedAfterFailover(p *Plan, before *model.View) (work resumedWork) {
	withdrawn := map[model.TopicPartition]bool{}
	for _, r := range p.failover.withdrawal.Reassignments {
		withdrawn[r.TopicPartition] = true
	}

	for topic := range before.Topics() {
		if before.IsQueued(topic.Name) { // for deletion
			work.deletions++
			result := describeResumedDeletion(topic.Name, p.effects.forecastDeletion(topic.Name))
			work.results = append(work.results, command.Expectation{Text: result})
		}

		for n, partition := range topic.Partitions() {
			tp := model.TP(topic.Name, n)
			if withdrawn[tp] {
				continue
			}

			predicted := p.effects.partitions[tp]
			switch {
			case !slices.Equal(predicted.from, predicted.to):
				work.reassignments++
				work.results = append(work.results, reassignmentResult(tp, predicted.from, predicted.to))
			case partition.Assignment.IsBeingReassigned():
				work.reassignments++
				target := model.IDsOrNone(partition.Assignment.Target())
				result := fmt.Sprintf("the reassignment to %s will continue", target)
				work.results = append(work.results, command.ExpectationFor(tp, result))
			}
		}
	}
	return work
}

func describeResumedDeletion(topic string, forecast deletionForecast) string {
	switch forecast {
	case deletionFinishes:
		return fmt.Sprintf("the deletion of %s will finish", topic)
	case deletionGetsStuck:
		return fmt.Sprintf("the deletion of %s will delete records and then get stuck", topic)
	default:
		return fmt.Sprintf("the deletion of %s will make no progress", topic)
	}
}

// summarizeFailover returns a sentence with the given subject, such as "The failover will change 2 leaders
// and resume 1 deletion."
func summarizeFailover(subject string, elections int, work resumedWork) string {
	var pending []string
	if work.deletions > 0 {
		pending = append(pending, text.Plural(work.deletions, "deletion"))
	}
	if work.reassignments > 0 {
		pending = append(pending, text.Plural(work.reassignments, "reassignment"))
	}
	resumed := strings.Join(pending, " and ")
	leaders := text.Plural(elections, "leader")

	switch {
	case elections > 0 && len(pending) > 0:
		return fmt.Sprintf("%s will change %s and resume %s.", subject, leaders, resumed)
	case elections > 0:
		return fmt.Sprintf("%s will change %s.", subject, leaders)
	case len(pending) > 0:
		return fmt.Sprintf("%s will resume %s.", subject, resumed)
	default:
		return fmt.Sprintf("%s won't change any leaders or resume any deletions or reassignments.", subject)
	}
}
