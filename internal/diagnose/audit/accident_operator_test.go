package audit

import (
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
)

// This file plays an operator who follows kstate's advice after an accident (accident_test.go), on a
// simulation of the whole cluster:
//
//	acc := newAccident(seed, numberedTopic)
//	advice := rules.Advice(acc.runAudit(t).Findings)
//	acc = acc.followRemedy(t, acc.applicableBranch(&advice[0]), startInListedOrder)
//
// The operator goes by the printed steps alone, and not by the plan that kstate has simulated.

// applicableBranch returns the branch of a remedy whose conditions match the lost disks, or nil.
func (acc accident) applicableBranch(remedy *model.Remedy) *model.Remedy {
	for _, branch := range branchesOf(remedy) {
		if acc.meetsAll(branch.When) {
			return branch
		}
	}
	return nil
}

func (acc accident) meetsAll(conditions []model.Condition) bool {
	for _, condition := range conditions {
		if condition.Fact == model.FactOther {
			return false // not about a disk
		}
		needsLostDisk := condition.Fact == model.FactDiskLost
		hasLostDisk := slices.Contains(acc.lostDisks, *condition.Broker)
		if hasLostDisk != needsLostDisk {
			return false
		}
	}
	return true
}

// followRemedy carries out a remedy, checks what it loses, and returns the resulting cluster.
func (acc accident) followRemedy(t *testing.T, remedy *model.Remedy, order startOrder) accident {
	if slices.ContainsFunc(remedy.Order, disablesUncleanInServerProperties) {
		acc.actual = acc.actual.With(override(model.UncleanSetting, "false"))
	}
	changes := acc.changesForRemedy(t, remedy, order)

	before := state.ClusterOf(acc.actual)
	simulation, hasController := acc.simulate(t, before, changes)
	if !hasController {
		return acc.afterZnodeWrites(changes)
	}
	defer simulation.Close()

	acc.checkLosses(t, remedy, before, simulation.Since(before).Losses)

	acc.actual = simulation.Snapshot()
	liveBrokers := state.ClusterOf(acc.actual).View().Live()
	acc.lostDisks = model.Without(acc.lostDisks, liveBrokers)
	return acc
}

func disablesUncleanInServerProperties(step model.Action) bool {
	return step.Kind == model.ActionLook && strings.HasPrefix(step.Do, "make sure that "+model.UncleanSetting)
}

// simulate lets the controller react to the changes. If there is none, the first broker to start takes
// over. If no broker starts either, there is nothing to simulate.
func (acc accident) simulate(
	t *testing.T, before *state.Cluster, changes []model.Change,
) (simulation *whatif.Copy, hasController bool) {
	if simulation, err := whatif.Adopt(acc.actual, before); err == nil {
		if err := simulation.Change(changes...); err != nil {
			t.Fatalf("applying %+v: %v", changes, err)
		}
		return simulation, true
	}

	firstStart := slices.IndexFunc(changes, startsBroker)
	if firstStart < 0 {
		return nil, false
	}
	snap := acc.actual.Fork()
	snap.Config.ControllerID = changes[firstStart].Broker
	simulation, err := whatif.Successor(snap, before, changes)
	if err != nil {
		t.Fatalf("applying %+v without a controller: %v", changes, err)
	}
	return simulation, true
}

func startsBroker(change model.Change) bool { return change.Do == "broker_up" }

// checkLosses checks the partitions that still had records on some disk. They may lose records only
// if the remedy warns of it, and must not lose all of them, as they would to an empty leader.
func (acc accident) checkLosses(t *testing.T, remedy *model.Remedy, before *state.Cluster, losses []whatif.Loss) {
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
			t.Errorf("with lost disks %v, %q loses records of %s, but warns only of %q",
				acc.lostDisks, remedy.Do, partition, remedy.Price)
		}
	}
}

// afterZnodeWrites applies only the changes that set a znode, since no broker is up.
func (acc accident) afterZnodeWrites(changes []model.Change) accident {
	acc.actual = acc.actual.Fork()
	for _, change := range changes {
		if change.Do == "set" {
			acc.actual.Znodes.Edit(change.Path).Data = change.Content()
		}
	}
	return acc
}
