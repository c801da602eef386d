package engine_test

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"

	"kstate/model"
)

// This file parses the fields of a traceStep (see cases_ops_test.go) whose JSON form depends on the op.

// parseAssignment reads an object whose keys are partition numbers. The values are lists of
// replicas, or objects with replicas, adding and removing.
func parseAssignment(raw json.RawMessage) ([]model.PartitionAssignment, error) {
	var byNumber map[int32]json.RawMessage
	if err := json.Unmarshal(raw, &byNumber); err != nil {
		return nil, err
	}

	var out []model.PartitionAssignment
	for _, n := range slices.Sorted(maps.Keys(byNumber)) {
		p := model.PartitionAssignment{Partition: n}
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
