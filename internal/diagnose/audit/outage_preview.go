package audit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/diagnose/whatif"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
)

// Before an operator stops a broker, the dashboard shows a preview: the elections that would follow,
// and the same verdict that IfDown gives.

// PreviewStop simulates a crash or controlled shutdown of the broker in c.Scope and judges the
// result as IfDown does.
func (a *Result) PreviewStop(ctx context.Context, c command.PreviewElection) *model.ElectionPreview {
	broker := c.Scope.Subject.Broker
	brokers := []int32{broker}
	preview := &model.ElectionPreview{Strategy: c.Strategy, Scope: c.Scope, Stop: &model.StopVerdict{}}

	// The preview needs the simulated elections whatever the verdict is, so the simulation runs first.
	effects, simulationErr := a.previewOnCopy(ctx, preview, brokers)
	reuseSimulation := func([]int32) (*whatif.Difference, error) { return effects, simulationErr }
	outage, verdictErr := a.assessOutage(ctx, brokers, reuseSimulation)

	if verdictErr == nil && !outage.Safe && reasonAddsToPreview(outage, preview, effects) {
		preview.Stop.Objection = outage.Reason
	}
	if c.Strategy != model.ControlledShutdownStrategy && a.Cluster.View().Hosts(broker) > 0 {
		preview.Stop.Stall = crashStall(a.Cluster, broker)
	}

	err := cmp.Or(verdictErr, simulationErr)
	switch {
	case err != nil:
		preview.Stop.Unknown = []string{err.Error()}
	case outage.Safe:
		preview.Stop.Safe = outage.Reason
	default:
		preview.Stop.Unknown = a.unknownHarm(ctx, brokers, effects)
	}
	return preview
}

// reasonAddsToPreview reports whether the reason for an unsafe outage says more than the elections
// in the preview already show.
func reasonAddsToPreview(o *Outage, preview *model.ElectionPreview, effects *whatif.Difference) bool {
	previewShowsHarm := len(preview.Groups) > 0 && preview.Groups[0].Harm != 0
	reasonIsAboutPartitions := len(o.Offline)+len(o.Refusing)+len(o.Lost) > 0
	if !previewShowsHarm || !reasonIsAboutPartitions {
		return true
	}

	// Both describe the same harm, but the reason also explains a loss that isn't certain.
	return len(effects.Guessed) > 0 || whatif.Condition(effects.Losses) != ""
}

// crashStall describes how writes stall between a broker's crash and the resulting elections. Until
// its ZooKeeper session expires, the broker remains a leader and stays in the ISRs.
func crashStall(c *state.Cluster, broker int32) string {
	return "a crash stalls acks=all writes, even where the broker only follows, until its ZooKeeper session expires (" +
		describeSessionTimeout(c, broker) + ")"
}

// describeSessionTimeout returns the broker's ZooKeeper session timeout in words, or Kafka's default
// if the setting is unknown.
func describeSessionTimeout(c *state.Cluster, broker int32) string {
	setting := c.Setting(config.SessionTimeout, "", broker)
	millis, err := strconv.Atoi(strings.TrimSpace(setting.Value))
	switch {
	case err == nil:
		return fmt.Sprintf("%g s", float64(millis)/1000)
	case c.Releases().Has(model.IBP_2_5_IV0):
		return "by default 18 s"
	case c.Releases().Lacks(model.IBP_2_5_IV0):
		return "by default 6 s"
	default:
		return "by default 18 s, or 6 s before Kafka 2.5"
	}
}

// previewOnCopy simulates stopping brokers, stores the resulting elections in preview and returns
// the effects on the cluster.
func (a *Result) previewOnCopy(
	ctx context.Context, preview *model.ElectionPreview, brokers []int32,
) (*whatif.Difference, error) {
	if live, err := a.liveAmong(brokers); len(live) == 0 {
		return nil, cmp.Or(err, errors.New(model.NameBrokers(brokers)+" is not registered"))
	}

	before, err := copyForStop(ctx, a.Snapshot, a.Cluster, brokers)
	if err != nil {
		return nil, err
	}
	defer before.Close()
	after := before.Fork()
	defer after.Close()

	after.TraceStop()
	if preview.Strategy == model.ControlledShutdownStrategy {
		if err := after.ShutDown(brokers[0]); err != nil {
			return nil, err
		}
	}
	if err := after.Change(stopChanges(a.Cluster, brokers)...); err != nil {
		return nil, err
	}

	effects := whatif.Compare(before, after)
	if effects.NoController == nil {
		preview.Summarize(a.Cluster.View(), after.StopResults(before, effects))
	}
	return effects, nil
}

// unknownHarm describes additional harm that stopping the brokers might cause, depending on unknown
// settings or unreadable topics. Only previews need this, because IfDown returns as soon as it
// finds that stopping the brokers is unsafe.
func (a *Result) unknownHarm(ctx context.Context, brokers []int32, effects *whatif.Difference) []string {
	var warnings []string

	// A partition without a leader may have an unclean election if kstate has guessed a setting wrong.
	if len(effects.Offline)+a.Cluster.Health().Offline > 0 {
		for _, variant := range state.Alternatives(a.Snapshot, a.Cluster) {
			otherwise, err := stopOnCopy(ctx, variant.Snapshot, variant.Cluster, brokers)
			if err != nil {
				warnings = append(warnings, err.Error())
			} else if len(otherwise.Lost) > len(effects.Lost) {
				warnings = append(warnings, fmt.Sprintf("%s would lose records unless %s",
					text.Plural(len(otherwise.Lost), "partition"), variant.Assumption))
			}
		}
	}

	if n := len(effects.Unsure); n > 0 {
		warnings = append(warnings, "min.insync.replicas is unknown, so "+text.Plural(n, "partition")+
			" with a smaller ISR might reject acks=all writes")
	}
	if missing := a.Cluster.CheckFacts(state.States); missing != nil {
		warnings = append(warnings, "some topics were skipped: "+missing.Why())
	}
	return warnings
}
