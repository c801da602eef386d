package admin

import (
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

// A failoverKind says how a plan whose purpose is a failover brings it about.
type failoverKind uint8

const (
	noFailover     failoverKind = iota // the plan has another purpose
	brokerElection                     // /controller is deleted, and the brokers elect a controller
	engineTakeover                     // kstate's own controller (the engine) replaces the current one
	droppedStep                        // the engine drops its paused step and succeeds itself (see PlanDrop)
)

// failoverDetails describes the failover of a plan.
type failoverDetails struct {
	kind         failoverKind
	mayRebalance bool // the new controller may rebalance leaders soon afterwards

	engineID      int32 // the engine's broker ID, for engineTakeover and droppedStep
	oldController int32 // the broker ID of the replaced controller, for engineTakeover

	fixes engine.Fixes // for engineTakeover; they may let the engine start where Kafka's controller can't

	// For droppedStep.
	pausedFrame *frame.Frame     // the frame with the step to drop
	withdrawal  model.Withdrawal // the requests to withdraw before the step is dropped
}

// isByEngine reports whether the new controller is kstate's own.
func (f *failoverDetails) isByEngine() bool { return f.kind == engineTakeover || f.kind == droppedStep }

// startsControllerTerm reports whether the plan causes a failover, even if that isn't its purpose.
// For example, cancelling a deletion replaces the controller, but its kind is noFailover.
func (p *Plan) startsControllerTerm() bool {
	return p.failover.isByEngine() || hasOp(p, model.OpDelete, znode.ControllerPath)
}

// describeFailover lists the leaders that will change, and the deletions and reassignments that the
// new controller inherits. It sums them up in the plan's Outcome.
func describeFailover(p *Plan, before *model.View) {
	var work failoverWork
	for _, tp := range slices.SortedFunc(maps.Keys(p.effects.partitions), model.TopicPartition.Compare) {
		oldLeader := before.Partition(tp).Leader()
		newLeader := p.effects.partitions[tp].leader
		if newLeader != nil && *newLeader != oldLeader {
			work.elections++
			p.expectFor(tp, "leader %s -> %s", model.LeaderName(oldLeader), model.LeaderName(*newLeader))
		}
	}

	withdrawn := map[model.TopicPartition]bool{}
	for _, r := range p.failover.withdrawal.Reassignments {
		withdrawn[r.TopicPartition] = true
	}
	for t := range before.Topics() {
		if before.IsQueued(t.Name) {
			work.deletions++
			p.expect("the deletion of %s will %s", t.Name, p.effects.deletionOf(t.Name))
		}
		for n, partition := range t.Partitions() {
			tp := model.TP(t.Name, n)
			if withdrawn[tp] {
				continue
			}
			if e := p.effects.partitions[tp]; !slices.Equal(e.from, e.to) {
				work.reassignments++
				p.addExpectation(reassignmentResult(tp, e.from, e.to))
			} else if partition.Assignment.IsBeingReassigned() {
				work.reassignments++
				p.expectFor(tp, "the reassignment to %s will continue", model.IDsOrNone(partition.Assignment.Target()))
			}
		}
	}

	subject := "The failover"
	switch {
	case p.failover.kind == droppedStep:
		subject = "Starting a new controller epoch"
	case p.failover.mayRebalance:
		subject = "The failover itself"
	}
	p.Outcome = strings.TrimSpace(p.Outcome + " " + subject + " " + work.predicate() + ".")
}

// failoverWork counts what a new controller does when it starts.
type failoverWork struct{ elections, deletions, reassignments int }

// predicate completes a sentence about the failover, as in "will change 2 leaders and resume 1 deletion".
func (w failoverWork) predicate() string {
	var resumed []string
	if w.deletions > 0 {
		resumed = append(resumed, text.Plural(w.deletions, "deletion"))
	}
	if w.reassignments > 0 {
		resumed = append(resumed, text.Plural(w.reassignments, "reassignment"))
	}

	var actions []string
	if w.elections > 0 {
		actions = append(actions, "change "+text.Plural(w.elections, "leader"))
	}
	if len(resumed) > 0 {
		actions = append(actions, "resume "+strings.Join(resumed, " and "))
	}
	if len(actions) == 0 {
		return "won't change any leaders or resume any deletions or reassignments"
	}
	return "will " + strings.Join(actions, " and ")
}

// warnOfBalancer warns that a new controller's automatic balancer will move leaders soon after the
// failover. The preflight doesn't show that, because its copy has no timers.
func warnOfBalancer(p *Plan, s decodedSnapshot) {
	// If the setting is unknown, assume that a broker has it on. kstate's own controller doesn't.
	on, known := s.snap.Config.Settings.Switch(config.AutoRebalance)
	assumedOn := !known && !p.failover.isByEngine()
	if !on && !assumedOn {
		return
	}
	count := countImbalanced(s.cluster)
	if count == 0 {
		return
	}

	p.failover.mayRebalance = true
	switch {
	case p.failover.isByEngine():
		p.warn("%s. To prevent that, pass --override %s=false", balancerWarning(count), config.AutoRebalance)
	case known:
		p.warn("%s", balancerWarning(count))
	default:
		p.warn("%s, unless %s is false", balancerWarning(count), config.AutoRebalance)
	}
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

func balancerWarning(leaders int) string {
	return "5 seconds later, the balancer will move up to " +
		text.Plural(leaders, "leader") + " to the preferred replicas"
}
