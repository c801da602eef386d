package whatif

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/model"
)

// A stopTrace records the simulated controller's decisions while a broker shuts down.
type stopTrace struct {
	verdicts map[model.TopicPartition]*model.Verdict // of each partition's successful election, or else its first
	held     []model.TopicPartition                  // still led by the broker after its controlled shutdown
}

// record records an election's verdict. It does nothing if t is nil.
func (t *stopTrace) record(e *model.Elect) {
	if t != nil && (e.Verdict.New != nil || t.verdicts[e.TopicPartition] == nil) {
		t.verdicts[e.TopicPartition] = new(e.Verdict)
	}
}

// TraceStop starts recording the controller's elections so that StopResults can report them.
func (c *Copy) TraceStop() {
	c.trace = &stopTrace{verdicts: map[model.TopicPartition]*model.Verdict{}}
}

// ShutDown sends the controller a ControlledShutdown request on behalf of broker. The broker stays
// registered. Call TraceStop first.
func (c *Copy) ShutDown(broker int32) error {
	answer, err := c.Ask(&model.ControlledShutdown{BrokerID: broker, BrokerEpoch: c.brokerEpoch(broker)})
	response, ok := answer.(*model.ControlledShutdownResponse)
	if err != nil || !ok || response.Error != model.ErrNone {
		return cmp.Or(err, fmt.Errorf("the controller would reject broker %d's shutdown request", broker))
	}
	c.trace.held = response.Remaining
	return nil
}

// StopResults returns the partitions that have changed leader or been harmed since TraceStop was
// called. Kafka's internal topics come last. d must be the result of Compare(before, c).
func (c *Copy) StopResults(before *Copy, d *Difference) (results []model.PreviewResult) {
	harms := map[model.TopicPartition]model.StopHarm{}
	note := func(harm model.StopHarm, list []model.TopicPartition) {
		for _, tp := range list {
			harms[tp] = max(harms[tp], harm)
		}
	}
	note(model.StopRejectsWrites, d.Refusing)
	note(model.StopTakesOffline, d.Offline)
	note(model.StopIsHeldUp, c.trace.held)
	note(model.StopLosesRecords, d.Lost)

	after := c.engine.View()
	for _, x := range model.DiffViews(before.engine.View(), after).Partitions {
		r := model.PreviewResult{TopicPartition: x.TopicPartition, OldLeader: x.Before.Leader(), Harm: harms[x.TopicPartition]}
		if x.After.Leadership == nil || (r.Harm == 0 && x.After.Leader() == r.OldLeader) {
			continue
		}
		if verdict := c.trace.verdicts[x.TopicPartition]; verdict != nil {
			r.Verdict = *verdict
		}
		r.Verdict.Leader = x.After.Leader()
		r.Verdict.New = &x.After.Leadership.LeaderAndIsr
		results = append(results, r)
	}
	slices.SortStableFunc(results, func(a, b model.PreviewResult) int { return model.InternalLast(a.Topic, b.Topic) })
	return results
}
