package engine_test

import (
	"strconv"

	"kstate/engine"
	"kstate/model"
)

// This file implements the "alter_partition" step of recorded scenarios (see cases_trace_test.go), in
// which a leader proposes a new ISR. Here, broker 1 does so with a stale leader epoch:
//
//	{"op": "alter_partition", "broker": 1, "partitions": [{"tp": "t-0", "isr": [1], "leader_epoch_delta": -1}]}

// A proposedISR is one element of the step's "partitions".
type proposedISR struct {
	TP             string  `json:"tp"`
	ISR            []int32 `json:"isr"`
	Recovery       string  `json:"recovery"`
	UnknownTopicID bool    `json:"unknown_topic_id"` // send an ID that no topic has

	// The epochs to send, relative to the current ones in the controller's memory.
	LeaderEpochDelta    int32 `json:"leader_epoch_delta"`
	PartitionEpochDelta int32 `json:"partition_epoch_delta"`
}

// From this version on, AlterPartition identifies topics by ID rather than by name.
const firstVersionWithTopicIDs = 2

var unknownTopicID = model.Uuid{15: 99}

func buildAlterPartition(l *lab, s *traceStep) (model.Request, responseFormatter, error) {
	epoch, err := l.brokerEpoch(s)
	if err != nil {
		return nil, nil, err
	}
	var proposals []proposedISR
	if err := engine.UnmarshalStrict(s.Partitions, &proposals); err != nil {
		return nil, nil, err
	}

	// Take epochs and topic IDs from the active controller, even if the request goes to another candidate.
	source := l.active()
	if source == nil {
		source = l.candidate(*s.Via) // without an active controller, sendRequest requires "via"
	}
	view := source.engine.View()

	request := &model.AlterPartition{Version: 3, BrokerID: s.Broker, BrokerEpoch: epoch}
	if s.Version != nil {
		request.Version = *s.Version
	}
	topicNames := map[model.Uuid]string{unknownTopicID: "<unknown>"}
	for _, proposal := range proposals {
		entry, err := proposal.toEntry(view)
		if err != nil {
			return nil, nil, err
		}
		if request.Version >= firstVersionWithTopicIDs {
			name := entry.TopicPartition.Topic
			entry.TopicPartition.Topic = ""
			if topic := view.Topic(name); topic != nil {
				entry.TopicID = topic.ID
			}
			topicNames[entry.TopicID] = name
			if proposal.UnknownTopicID {
				entry.TopicID = unknownTopicID
			}
		}
		request.Partitions = append(request.Partitions, entry)
	}

	format := func(r model.Response) engine.Object {
		return formatAlterPartition(r.(*model.AlterPartitionResponse), request.Version, topicNames)
	}
	return request, format, nil
}

// toEntry returns the proposal as part of a request that identifies topics by name.
func (p proposedISR) toEntry(view *model.View) (model.AlterPartitionEntry, error) {
	tp, err := model.ParseTopicPartition(p.TP)
	if err != nil {
		return model.AlterPartitionEntry{}, err
	}
	recovery, err := parseRecoveryState(p.Recovery)
	if err != nil {
		return model.AlterPartitionEntry{}, err
	}

	entry := model.AlterPartitionEntry{
		TopicPartition: tp,
		ISR:            p.ISR,
		Recovery:       recovery,
		LeaderEpoch:    p.LeaderEpochDelta,
		PartitionEpoch: p.PartitionEpochDelta,
	}
	if current := view.Leadership(tp); current != nil {
		entry.LeaderEpoch += current.LeaderEpoch
		entry.PartitionEpoch += current.PartitionEpoch
	}
	return entry, nil
}

// parseRecoveryState accepts a state's name, or any number to put on the wire.
func parseRecoveryState(text string) (model.RecoveryState, error) {
	switch text {
	case "", "RECOVERED":
		return model.Recovered, nil
	case "RECOVERING":
		return model.Recovering, nil
	}
	number, err := strconv.ParseInt(text, 10, 8)
	return model.RecoveryState(number), err
}

// formatAlterPartition converts a response to the JSON that the scenarios record, which names topics
// in every version.
func formatAlterPartition(
	response *model.AlterPartitionResponse, version int16, topicNames map[model.Uuid]string,
) engine.Object {
	partitions := engine.Object{}
	for _, p := range response.Partitions {
		object := engine.Object{"error": p.Error.String()}
		if p.Error == model.ErrNone && p.Leadership != nil {
			object["leader"] = p.Leadership.Leader
			object["leader_epoch"] = p.Leadership.LeaderEpoch
			object["isr"] = engine.NonNil(p.Leadership.ISR)
			object["partition_epoch"] = p.Leadership.PartitionEpoch
			object["recovery"] = p.Leadership.Recovery.String()
		}

		tp := p.TopicPartition
		if version >= firstVersionWithTopicIDs {
			tp.Topic = topicNames[p.TopicID]
		}
		partitions[tp.String()] = object
	}
	return engine.Object{"top_error": response.Error.String(), "partitions": partitions}
}
