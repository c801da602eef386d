package audit

import (
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file plays an operator who follows kstate's advice after an accident (accident_test.go), on a
// simulation of the whole cluster:
//
//	acc := newAccident(seed, numberedTopic)
//	advice := rules.AllRemedies(acc.runAudit(t).Findings)
//	after := acc.followRemedy(t, acc.applicableBranch(&advice[0]), startInListedOrder)
//
// An accident holds what kstate can't see: acc.actual is the cluster with the brokers' real configs, and
// acc.lostDisks are the dead brokers that would start empty. The operator goes by a remedy's printed
// steps (Remedy.Order), and not by the plan that kstate has simulated.

// applicableBranch picks among a remedy's alternatives, such as "if broker 3 still has its data" and
// "if it has lost its disk". It returns nil if none matches the lost disks.
func (acc accident) applicableBranch(remedy *finding.Remedy) *finding.Remedy {
	for _, branch := range branchesOf(remedy) {
		if acc.meetsAll(branch.When) {
			return branch
		}
	}
	return nil
}

func (acc accident) meetsAll(conditions []finding.Condition) bool {
	for _, condition := range conditions {
		if condition.Fact == finding.FactOther {
			return false // not about a disk
		}
		needsLostDisk := condition.Fact == finding.FactDiskLost
		hasLostDisk := slices.Contains(acc.lostDisks, *condition.Broker)
		if hasLostDisk != needsLostDisk {
			return false
		}
	}
	return true
}

// followRemedy carries out a remedy, checks what it loses, and returns the resulting cluster.
func (acc accident) followRemedy(t *testing.T, remedy *finding.Remedy, order startOrder) accident {
	changes := acc.changesForRemedy(t, remedy, order)
	snap := acc.actual
	if slices.ContainsFunc(remedy.Order, disablesUncleanInServerProperties) {
		snap = snap.With(override(model.UncleanSetting, "false"))
	}
	before := state.ClusterOf(snap)

	// Without a broker, there is no controller to react.
	allBrokersStayDown := len(before.View().Live()) == 0 && !slices.ContainsFunc(changes, startsBroker)
	if allBrokersStayDown {
		return acc.continuedIn(afterZnodeWrites(snap, changes))
	}

	simulation := simulateChanges(t, snap, before, changes)
	defer simulation.Close()
	acc.checkLosses(t, remedy, before, simulation.Since(before).Losses)
	return acc.continuedIn(simulation.Snapshot())
}

// continuedIn returns the accident at a later state of its cluster. A broker that has started by then
// has a disk again.
func (acc accident) continuedIn(later *state.Snapshot) accident {
	liveBrokers := state.ClusterOf(later).View().Live()
	return accident{
		actual:       later,
		configsKnown: acc.configsKnown,
		lostDisks:    model.Without(acc.lostDisks, liveBrokers),
	}
}

func disablesUncleanInServerProperties(step finding.Action) bool {
	return step.Kind == finding.ActionLook && strings.HasPrefix(step.Do, "make sure that "+model.UncleanSetting)
}

// simulateChanges lets the controller react to the changes. If there is none, the first broker that they
// start takes over. before is snap, decoded.
func simulateChanges(t *testing.T, snap *state.Snapshot, before *state.Cluster, changes []finding.Change) *whatif.Copy {
	if hasController := snap.Znodes.Find(znode.ControllerPath) != nil; hasController {
		simulation, err := whatif.Adopt(snap, before)
		if err != nil {
			t.Fatalf("copying the controller: %v", err)
		}
		if err := simulation.Change(changes...); err != nil {
			t.Fatalf("applying %+v: %v", changes, err)
		}
		return simulation
	}

	firstStart := changes[slices.IndexFunc(changes, startsBroker)]
	restarted := snap.Fork()
	restarted.Config.ControllerID = firstStart.Broker
	simulation, err := whatif.Successor(restarted, before, changes)
	if err != nil {
		t.Fatalf("applying %+v without a controller: %v", changes, err)
	}
	return simulation
}

func startsBroker(change finding.Change) bool { return change.Do == "broker_up" }

// checkLosses checks the partitions that still had records on some disk. They may lose records only
// if the remedy warns of it, and must not lose all of them, as they would to an empty leader.
func (acc accident) checkLosses(t *testing.T, remedy *finding.Remedy, before *state.Cluster, losses []whatif.Loss) {
	for _, loss := range losses {
		intactReplicas := model.Without(before.View().Assignment(loss.TopicPartition).Replicas, acc.lostDisks)
		if len(intactReplicas) == 0 {
			continue
		}

		partition := loss.TopicPartition.String()
		if loss.All {
			t.Errorf("%q loses all records of %s, although brokers %v have some", remedy.Do, partition, intactReplicas)
		}
		if !slices.Contains(remedy.AllLosses, partition) {
			t.Errorf("with lost disks %v, %q loses records of %s, but its only warning is %q",
				acc.lostDisks, remedy.Do, partition, remedy.SideEffects)
		}
	}
}

// afterZnodeWrites returns snap after those of the changes that set a znode.
func afterZnodeWrites(snap *state.Snapshot, changes []finding.Change) *state.Snapshot {
	after := snap.Fork()
	for _, change := range changes {
		if change.Do == "set" {
			after.Znodes.Edit(change.Path).Data = change.Content()
		}
	}
	return after
}
