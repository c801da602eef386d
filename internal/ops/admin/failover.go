package admin

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/znode"
)

// In a failover, a new controller term begins. The new controller elects leaders and resumes pending
// work as it starts. This file defines the kinds of failover, and describes their effects to the
// operator.

// A failoverKind says how a plan replaces the controller, if that is its purpose.
type failoverKind uint8

const (
	noFailover     failoverKind = iota // the plan has another purpose
	brokerElection                     // /controller is deleted, and the brokers elect a controller
	engineTakeover                     // kstate's own controller (the engine) replaces the current one
	droppedStep                        // the paused engine skips its pending step and starts a new term (see PlanDrop)
)

// failoverDetails describes the failover of a plan.
type failoverDetails struct {
	kind         failoverKind
	mayRebalance bool // the new controller may rebalance leaders soon afterwards

	// For engineTakeover and droppedStep.
	engineID int32 // the engine's broker ID

	// For engineTakeover.
	oldController int32        // the broker ID of the replaced controller
	fixes         engine.Fixes // Kafka bugs that the engine lacks, so that it may start where Kafka's controller can't

	// For droppedStep.
	pausedFrame *frame.Frame     // the state of the paused engine
	withdrawal  model.Withdrawal // what the engine undoes in ZooKeeper before the new term
}

// isByEngine reports whether the new controller is kstate's own.
func (f *failoverDetails) isByEngine() bool { return f.kind == engineTakeover || f.kind == droppedStep }

// startsControllerTerm reports whether the plan causes a failover, even if that isn't its purpose.
// For example, cancelling a deletion replaces the controller, but its kind is noFailover.
func (p *Plan) startsControllerTerm() bool {
	return p.failover.isByEngine() || hasOp(p, model.OpDelete, znode.ControllerPath)
}

// describeFailover lists what the new controller will do among the plan's expected results, and adds a
// summary to its Outcome. The plan must already hold the effects of a simulation that started at before.
func describeFailover(p *Plan, before *model.View) {
	var work failoverWork
	work.elections = expectFailoverElections(p, before)
	work.deletions, work.reassignments = expectResumedWork(p, before)

	subject := "The failover"
	switch {
	case p.failover.kind == droppedStep:
		subject = "Starting a new controller epoch"
	case p.failover.mayRebalance:
		subject = "The failover itself" // as opposed to the balancer, which has its own warning
	}
	p.Outcome = strings.TrimSpace(p.Outcome + " " + work.summary(subject))
}

// expectFailoverElections adds an expected result for each leader that will change, and returns their number.
func expectFailoverElections(p *Plan, before *model.View) (elections int) {
	for _, tp := range slices.SortedFunc(maps.Keys(p.effects.partitions), model.TopicPartition.Compare) {
		oldLeader := before.Partition(tp).Leader()
		newLeader := p.effects.partitions[tp].leader
		if newLeader != nil && *newLeader != oldLeader {
			elections++
			p.expectFor(tp, "leader %s -> %s", model.LeaderName(oldLeader), model.LeaderName(*newLeader))
		}
	}
	return elections
}

// expectResumedWork adds an expected result for each topic deletion and partition reassignment that the
// new controller inherits, and returns their numbers.
func expectResumedWork(p *Plan, before *model.View) (deletions, reassignments int) {
	withdrawn := map[model.TopicPartition]bool{}
	for _, r := range p.failover.withdrawal.Reassignments {
		withdrawn[r.TopicPartition] = true
	}

	for topic := range before.Topics() {
		if before.IsQueued(topic.Name) {
			deletions++
			expectResumedDeletion(p, topic.Name)
		}

		for n, partition := range topic.Partitions() {
			tp := model.TP(topic.Name, n)
			if withdrawn[tp] {
				continue
			}

			predicted := p.effects.partitions[tp]
			switch {
			case !slices.Equal(predicted.from, predicted.to):
				reassignments++
				p.addExpectation(reassignmentResult(tp, predicted.from, predicted.to))
			case partition.Assignment.IsBeingReassigned():
				reassignments++
				p.expectFor(tp, "the reassignment to %s will continue", model.IDsOrNone(partition.Assignment.Target()))
			}
		}
	}
	return deletions, reassignments
}

func expectResumedDeletion(p *Plan, topic string) {
	switch p.effects.forecastDeletion(topic) {
	case deletionFinishes:
		p.expect("the deletion of %s will finish", topic)
	case deletionGetsStuck:
		p.expect("the deletion of %s will delete records and then get stuck", topic)
	case deletionMakesNoProgress:
		p.expect("the deletion of %s will make no progress", topic)
	}
}

// failoverWork counts what a new controller does when it starts.
type failoverWork struct{ elections, deletions, reassignments int }

// summary returns a sentence with the given subject, such as "The failover will change 2 leaders and
// resume 1 deletion."
func (w failoverWork) summary(subject string) string {
	var pending []string
	if w.deletions > 0 {
		pending = append(pending, text.Plural(w.deletions, "deletion"))
	}
	if w.reassignments > 0 {
		pending = append(pending, text.Plural(w.reassignments, "reassignment"))
	}
	resumed := strings.Join(pending, " and ")
	leaders := text.Plural(w.elections, "leader")

	switch {
	case w.elections > 0 && len(pending) > 0:
		return fmt.Sprintf("%s will change %s and resume %s.", subject, leaders, resumed)
	case w.elections > 0:
		return fmt.Sprintf("%s will change %s.", subject, leaders)
	case len(pending) > 0:
		return fmt.Sprintf("%s will resume %s.", subject, resumed)
	default:
		return fmt.Sprintf("%s won't change any leaders or resume any deletions or reassignments.", subject)
	}
}

// warnOfBalancer warns if the new controller's automatic leader balancer will move leaders soon after
// the failover. The simulation doesn't show that, because it has no timers.
func warnOfBalancer(p *Plan, s decodedSnapshot) {
	isOn, isKnown := s.snap.Config.Settings.Switch(config.AutoRebalance)
	if !isKnown && !p.failover.isByEngine() {
		isOn = true // assume that a broker has Kafka's default, which kstate's own controller doesn't share
	}
	if !isOn {
		return
	}
	count := countImbalanced(s.cluster)
	if count == 0 {
		return
	}

	p.failover.mayRebalance = true
	warning := balancerWarning(count)
	switch {
	case p.failover.isByEngine():
		p.warn("%s. To prevent that, pass --override %s=false", warning, config.AutoRebalance)
	case isKnown:
		p.warn("%s", warning)
	default:
		p.warn("%s, unless %s is false", warning, config.AutoRebalance)
	}
}

func balancerWarning(leaders int) string {
	return fmt.Sprintf("5 seconds later, the balancer will move up to %s to the preferred replicas",
		text.Plural(leaders, "leader"))
}

// countImbalanced counts the partitions whose preferred replica could lead, but doesn't.
func countImbalanced(c *state.Cluster) (count int) {
	v := c.View()
	allPartitions := engine.PartitionsOf(v, model.Subject{})
	elections, _ := state.ToElect(v, model.PreferredStrategy, allPartitions)
	for _, e := range elections {
		if e.Error == model.ErrNone {
			count++
		}
	}
	return count
}
