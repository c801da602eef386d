package audit

import (
	"context"
	"fmt"
	"slices"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file has two ways to predict the effects of stopping brokers. stopOnCopy runs a simulated
// controller. stopByISR reasons from the ISRs alone, for clusters whose controller can't be simulated.

// stopOnCopy simulates stopping the brokers on a copy of the cluster and returns the effects.
func stopOnCopy(
	ctx context.Context, snap *state.Snapshot, whole *state.Cluster, brokers []int32,
) (*whatif.Difference, error) {
	before, err := copyForStop(ctx, snap, whole, brokers)
	if err != nil {
		return nil, err
	}
	defer before.Close()

	after := before.Fork()
	defer after.Close()
	task := after.CountSteps(ctx, "stopping "+model.NameBrokers(brokers)+" on a copy")
	defer task.End()

	if err := after.Change(stopChanges(whole, brokers)...); err != nil {
		return nil, err
	}
	return whatif.Compare(before, after), nil
}

// copyForStop returns a copy of the cluster on which to simulate stopping brokers. It omits topics
// that couldn't be read, which doesn't affect the result for the others.
func copyForStop(
	ctx context.Context, snap *state.Snapshot, whole *state.Cluster, brokers []int32,
) (*whatif.Copy, error) {
	if coverage := whole.Coverage(); coverage.CheckFacts(state.States) != nil {
		wasRead := func(topic string) bool { return coverage.CheckTopicFacts(topic, state.States) == nil }
		snap = snap.OnlyTopics(wasRead)
	}

	sim, err := whatif.AdoptFor(ctx, whatif.OnBrokers(brokers), snap, whole)
	if err != nil {
		err = fmt.Errorf("the controller cannot be copied, so kstate can't predict what it would do: %w", err)
		return nil, source.Unknown(err)
	}
	return sim, nil
}

// stopChanges returns the changes that stop the brokers in a simulation.
func stopChanges(whole *state.Cluster, brokers []int32) []finding.Change {
	var changes []finding.Change
	for _, id := range brokers {
		changes = append(changes, finding.Change{Do: "broker_down", Broker: id})
	}

	// If the controller is among them, its znode goes too, so that another broker takes over.
	if slices.Contains(brokers, whole.Controller().ID) {
		changes = append(changes, finding.Change{Do: "delete", Path: znode.ControllerPath})
	}
	return changes
}

// stopByISR predicts the effect of stopping brokers without a simulation. It assumes that they
// leave every ISR and that a remaining in-sync replica takes over. If none remains, the partition
// goes offline, unless its topic allows an unclean election.
func stopByISR(c *state.Cluster, brokers []int32) *whatif.Difference {
	v := c.View()
	minISR := c.MinISR()
	effects := &whatif.Difference{}

	for t := range v.Topics() {
		for n, p := range t.Partitions() {
			tp := model.TP(t.Name, n)
			remaining := model.Without(p.ISR(), brokers)
			if !p.IsOnline() || len(remaining) == len(p.ISR()) || v.IsQueued(t.Name) {
				continue
			}

			if len(remaining) == 0 {
				if mayElectUncleanly(c, tp, brokers) {
					effects.Lost = append(effects.Lost, tp)
				} else {
					effects.Offline = append(effects.Offline, tp)
				}
				continue
			}

			writes := minISR.TakesWritesWith(v, tp, remaining)
			switch {
			case writes.Obstacle == state.TooFewInSync:
				effects.Refusing = append(effects.Refusing, tp)
			case writes.Missing != nil: // min.insync.replicas is unknown
				shrunk := whatif.Shrunk{TopicPartition: tp, InSync: len(remaining), Missing: writes.Missing}
				effects.Unsure = append(effects.Unsure, shrunk)
			}
		}
	}
	return effects
}

// mayElectUncleanly reports whether tp allows an unclean election, and has a replica that may be up
// once the given brokers have stopped.
func mayElectUncleanly(c *state.Cluster, tp model.TopicPartition, stopped []int32) bool {
	v := c.View()
	mayBeUp := func(id int32) bool { return v.IsLive(id) || !v.ShowsWhoIsDown() }
	hasCandidate := slices.ContainsFunc(model.Without(v.Assignment(tp).Replicas, stopped), mayBeUp)
	return hasCandidate && model.IsOn(c.Setting(model.UncleanSetting, tp.Topic, c.Controller().ID).Value)
}
