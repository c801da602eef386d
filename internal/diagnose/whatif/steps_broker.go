package whatif

import (
	"encoding/json"
	"maps"
	"slices"

	"kstate/model"
	"kstate/model/finding"
)

// This file implements the simulation steps in which a broker contacts the controller.

// queueBrokerResponse queues a broker's StopReplica or LeaderAndIsr response as an input for the
// controller. The step maps partition names to error names, as in {"orders-0": "NONE"}.
func (c *Copy) queueBrokerResponse(step *finding.Change) error {
	results, err := parsePartitionErrors(step.Partitions)
	if err != nil {
		return err
	}

	// The controller handles a response according to its request, so make up a matching one.
	responded := &model.Responded{Broker: step.Broker, Request: &model.LeaderAndIsrRequest{}}
	if step.Do == "stop_replica_response" {
		responded.Request = deletionRequestFor(results)
	}
	responded.Response.Partitions = results
	c.world.Push(responded)
	return nil
}

// parsePartitionErrors parses a JSON object that maps partition names to error names. The result is
// sorted by partition name.
func parsePartitionErrors(data json.RawMessage) ([]model.PartitionError, error) {
	var errorNames map[string]string
	if err := json.Unmarshal(data, &errorNames); err != nil {
		return nil, err
	}

	var results []model.PartitionError
	for _, name := range slices.Sorted(maps.Keys(errorNames)) {
		tp, err := model.ParseTopicPartition(name)
		if err != nil {
			return nil, err
		}
		code, err := model.ParseKafkaError(errorNames[name])
		if err != nil {
			return nil, err
		}
		results = append(results, model.PartitionError{TopicPartition: tp, Error: code})
	}
	return results, nil
}

// deletionRequestFor returns the StopReplica request that a topic deletion would send for the
// partitions in results.
func deletionRequestFor(results []model.PartitionError) *model.StopReplicaRequest {
	request := &model.StopReplicaRequest{Callback: true}
	for _, r := range results {
		request.Entries = append(request.Entries, model.StopReplicaEntry{
			TopicPartition: r.TopicPartition,
			LeaderEpoch:    model.EpochDuringDelete,
			Delete:         true,
		})
	}
	slices.SortFunc(request.Entries, func(a, b model.StopReplicaEntry) int { return a.Compare(b.TopicPartition) })
	return request
}

// alterPartition simulates a leader proposing a new ISR, and records the error code in after. The
// request carries the current epochs, unless the step overrides the partition epoch.
func (c *Copy) alterPartition(step *finding.Change, after *After) error {
	tp, err := model.ParseTopicPartition(step.Partition)
	if err != nil {
		return err
	}

	v := c.engine.View()
	entry := model.AlterPartitionEntry{TopicPartition: tp, ISR: step.ISR}
	if current := v.Leadership(tp); current != nil {
		entry.LeaderEpoch = current.LeaderEpoch
		entry.PartitionEpoch = current.PartitionEpoch
	}
	if step.PartitionEpoch != nil {
		entry.PartitionEpoch = *step.PartitionEpoch
	}
	// Version 3 of the request identifies a topic by its ID, not its name.
	if t := v.Topic(tp.Topic); t != nil {
		entry.TopicID = t.ID
	}

	reply := c.sendRequest(&model.AlterPartition{
		Version:     3,
		BrokerID:    step.Broker,
		BrokerEpoch: c.brokerEpoch(step.Broker),
		Partitions:  []model.AlterPartitionEntry{entry},
	})
	response, ok := reply.(*model.AlterPartitionResponse)
	if !ok {
		return nil
	}

	code := response.Error
	if code == model.ErrNone && len(response.Partitions) > 0 {
		code = response.Partitions[0].Error
	}
	after.AlterPartitionError = code.String()
	return nil
}

// controlledShutdown simulates a broker asking to shut down. It records in after either the error
// or the partitions that the broker still leads.
func (c *Copy) controlledShutdown(step *finding.Change, after *After) {
	request := &model.ControlledShutdown{BrokerID: step.Broker, BrokerEpoch: c.brokerEpoch(step.Broker)}
	reply := c.sendRequest(request)
	response, ok := reply.(*model.ControlledShutdownResponse)
	if !ok {
		return
	}
	if response.Error != model.ErrNone {
		after.Error = response.Error.String()
		return
	}

	remaining := []string{} // not nil, so that it is encoded as []
	for _, tp := range response.Remaining {
		remaining = append(remaining, tp.String())
	}
	slices.Sort(remaining)
	after.RemainingLeaders = &remaining
}

// brokerEpoch returns the epoch that the controller has recorded for a broker, or -1 if it doesn't
// know the broker.
func (c *Copy) brokerEpoch(id int32) int64 {
	if b := c.engine.View().Broker(id); b != nil {
		return b.Epoch
	}
	return -1
}
