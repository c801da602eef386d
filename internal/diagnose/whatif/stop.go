package whatif

import (
	"fmt"
	"slices"

	"kstate/model"
	"kstate/model/finding"
)

// This file previews what stopping a broker does to each partition. The caller forks a Copy, calls
// TraceStop, stops the broker (with ShutDown first, for a controlled shutdown) and reads StopResults.

// A stopTrace records the simulated controller's decisions while a broker shuts down.
type stopTrace struct {
	// verdicts holds the outcome of each partition's last successful election. If none succeeded, it
	// holds the first attempt.
	verdicts map[model.TopicPartition]*model.Verdict
	// stillLed lists the partitions that the broker still leads after its controlled shutdown.
	stillLed []model.TopicPartition
}

// record stores an election's verdict. It does nothing if t is nil.
func (t *stopTrace) record(election *model.Elect) {
	if t == nil {
		return
	}

	succeeded := election.Verdict.New != nil
	if succeeded || t.verdicts[election.TopicPartition] == nil {
		t.verdicts[election.TopicPartition] = new(election.Verdict)
	}
}

// TraceStop starts recording the controller's elections so that StopResults can report them.
func (c *Copy) TraceStop() {
	c.trace = &stopTrace{verdicts: map[model.TopicPartition]*model.Verdict{}}
}

// ShutDown sends the controller a ControlledShutdown request on behalf of broker. The broker stays
// registered. Call TraceStop first.
func (c *Copy) ShutDown(broker int32) error {
	reply := c.Ask(&model.ControlledShutdown{BrokerID: broker, BrokerEpoch: c.brokerEpoch(broker)})
	response, ok := reply.(*model.ControlledShutdownResponse)
	if !ok || response.Error != model.ErrNone {
		return fmt.Errorf("the controller would reject broker %d's shutdown request", broker)
	}
	c.trace.stillLed = response.Remaining
	return nil
}

// StopResults returns the partitions that have changed leader or been harmed since TraceStop was
// called. Kafka's internal topics come last. d must be the result of Compare(before, c).
func (c *Copy) StopResults(before *Copy, d *Difference) (results []model.PreviewResult) {
	harms := c.trace.worstHarms(d)

	for _, change := range model.DiffViews(before.engine.View(), c.engine.View()).Partitions {
		tp := change.TopicPartition
		if change.After.Leadership == nil {
			continue
		}
		harm, isHarmed := harms[tp]
		oldLeader := change.Before.Leader()
		newLeader := change.After.Leader()
		if !isHarmed && newLeader == oldLeader {
			continue
		}

		// The recorded verdict explains the choice, but the final state has the last word on the result.
		result := model.PreviewResult{TopicPartition: tp, OldLeader: oldLeader, Harm: harm}
		if verdict := c.trace.verdicts[tp]; verdict != nil {
			result.Verdict = *verdict
		}
		result.Verdict.Leader = newLeader
		result.Verdict.New = &change.After.Leadership.LeaderAndIsr
		results = append(results, result)
	}

	slices.SortStableFunc(results, func(a, b model.PreviewResult) int { return finding.InternalLast(a.Topic, b.Topic) })
	return results
}

// worstHarms returns the most severe harm that the stop does to each partition that it harms.
func (t *stopTrace) worstHarms(d *Difference) map[model.TopicPartition]model.StopHarm {
	harms := map[model.TopicPartition]model.StopHarm{}
	add := func(harm model.StopHarm, partitions []model.TopicPartition) {
		for _, tp := range partitions {
			harms[tp] = max(harms[tp], harm)
		}
	}

	add(model.StopRejectsWrites, d.Refusing)
	add(model.StopTakesOffline, d.Offline)
	add(model.StopIsHeldUp, t.stillLed)
	add(model.StopLosesRecords, d.Lost)
	return harms
}
