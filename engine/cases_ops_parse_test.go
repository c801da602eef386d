package engine_test

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"

	"kstate/engine"
	"kstate/model"
	"kstate/model/znode"
)

// This file defines the JSON form of a step in a recorded scenario (see cases_trace_test.go), and
// parses the fields whose form depends on the op.

// A traceStep is one step of a case. Op determines which of the arguments apply.
type traceStep struct {
	Op     string        `json:"op"` // see lab.performStep
	Note   string        `json:"note"`
	Assert engine.Object `json:"assert"` // see cases_asserts_test.go
	Trace  engine.Object `json:"trace"`  // see lab.observedTrace

	DoNotWait   bool `json:"do_not_wait"`  // go on to the next step without running the controller
	AnswerLater bool `json:"answer_later"` // a later "await_response" step checks the response

	// Arguments about brokers and partitions.
	Broker     int32           `json:"broker"`
	Port       *int32          `json:"port"`
	Rack       *string         `json:"rack"`
	Partition  string          `json:"partition"`
	Partitions json.RawMessage `json:"partitions"`
	ISR        []int32         `json:"isr"`

	// Arguments about topics and other znodes.
	Topic       string          `json:"topic"`
	TopicID     bool            `json:"topic_id"` // whether a new topic's znode has an ID
	DropTopicID bool            `json:"drop_topic_id"`
	Assignment  json.RawMessage `json:"assignment"`
	Config      json.RawMessage `json:"config"`
	Path        string          `json:"path"`
	Data        json.RawMessage `json:"data"`
	Recursive   bool            `json:"recursive"`
	Notify      *bool           `json:"notify"` // whether an ISR change has a notification; true by default

	// Arguments of requests to the controller.
	Via         *int32 `json:"via"`          // the recipient; the active controller by default
	BrokerEpoch string `json:"broker_epoch"` // "current", "older", "newer" or "unknown"
	Type        string `json:"type"`         // the election type
	Version     *int16 `json:"version"`

	// Arguments of faults.
	API   string   `json:"api"`
	APIs  []string `json:"apis"`
	ZkOp  string   `json:"zk_op"`
	Error string   `json:"error"`
	Times *int     `json:"times"`
}

// times returns how often the step's fault occurs.
func (s *traceStep) times() int {
	if s.Times == nil {
		return 1
	}
	return *s.Times
}

// parseAssignment reads an object whose keys are partition numbers. The values are lists of
// replicas, or objects with replicas, adding and removing.
func parseAssignment(raw json.RawMessage) ([]znode.PartitionAssignment, error) {
	var byNumber map[int32]json.RawMessage
	if err := json.Unmarshal(raw, &byNumber); err != nil {
		return nil, err
	}

	var out []znode.PartitionAssignment
	for _, n := range slices.Sorted(maps.Keys(byNumber)) {
		p := znode.PartitionAssignment{Partition: n}
		if json.Unmarshal(byNumber[n], &p.Replicas) != nil {
			if err := json.Unmarshal(byNumber[n], &p.ReplicaAssignment); err != nil {
				return nil, err
			}
		}
		out = append(out, p)
	}
	return out, nil
}

func parseConfig(raw json.RawMessage) (map[string]string, error) {
	if raw == nil {
		return nil, nil
	}

	out := map[string]string{}
	return out, json.Unmarshal(raw, &out)
}

// partitionList reads a list of partitions.
func partitionList(raw json.RawMessage) ([]model.TopicPartition, error) {
	var names []string
	if err := json.Unmarshal(raw, &names); err != nil {
		return nil, err
	}

	out := make([]model.TopicPartition, 0, len(names))
	for _, n := range names {
		tp, err := model.ParseTopicPartition(n)
		if err != nil {
			return nil, err
		}
		out = append(out, tp)
	}
	return out, nil
}

// orderedKeys are the keys of a JSON object, in their order in the text.
func orderedKeys(raw json.RawMessage) ([]string, error) {
	d := json.NewDecoder(bytes.NewReader(raw))
	if _, err := d.Token(); err != nil {
		return nil, err
	}

	var out []string
	for d.More() {
		key, err := d.Token()
		if err != nil {
			return nil, err
		}
		out = append(out, key.(string))
		var value json.RawMessage
		if err := d.Decode(&value); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// reassignTargets reads an object of partitions and their brokers, in order. null cancels
// a reassignment.
func reassignTargets(raw json.RawMessage) ([]model.ReassignmentTarget, error) {
	var byName map[string][]int32
	if err := json.Unmarshal(raw, &byName); err != nil {
		return nil, err
	}

	names, err := orderedKeys(raw)
	if err != nil {
		return nil, err
	}

	var out []model.ReassignmentTarget
	for _, n := range names {
		tp, err := model.ParseTopicPartition(n)
		if err != nil {
			return nil, err
		}
		out = append(out, model.ReassignmentTarget{TopicPartition: tp, Target: byName[n], Cancel: byName[n] == nil})
	}
	return out, nil
}
