package rules

import (
	"encoding/json"
	"maps"

	"kstate/model"
	"kstate/model/znode"
)

// This file builds the plan that changes a topic's replica assignment by editing its znode. It is for the cases
// in which a reassignment can't do that.

// rewriteAssignment returns a plan that edits a topic's znode. It calls modify on each existing
// partition's assignment, then appends the added partitions.
func (ab *actionBuilder) rewriteAssignment(
	description, topic string,
	modify func(partition int32, a *model.ReplicaAssignment),
	added ...znode.PartitionAssignment,
) Plan {
	path := znode.TopicPath(topic)
	oldFields, ok := ab.znodeJSONFields(path)
	if !ok {
		return ab.writeZnode(description, path, nil) // the operator has to supply the whole value
	}

	var assignment znode.TopicAssignment
	for n, p := range ab.view.Topic(topic).Partitions() {
		edited := znode.PartitionAssignment{Partition: n, ReplicaAssignment: *p.Assignment}
		modify(n, &edited.ReplicaAssignment)
		assignment.Partitions = append(assignment.Partitions, edited)
	}
	assignment.Partitions = append(assignment.Partitions, added...)
	return ab.writeZnode(description, path, encodeTopicInFormatOf(oldFields, assignment))
}

// znodeJSONFields returns the top-level fields of the JSON in the znode at path. It returns false if
// there is no snapshot or the JSON can't be parsed.
func (ab *actionBuilder) znodeJSONFields(path string) (fields map[string]json.RawMessage, ok bool) {
	if ab.facts.Snapshot == nil {
		return nil, false
	}
	err := json.Unmarshal(ab.facts.Snapshot.Znodes.Znode(path).Data, &fields)
	return fields, err == nil
}

// encodeTopicInFormatOf returns the JSON of a topic znode with the given assignment. The result has the same fields
// as the old znode, so it keeps the format version and any fields added by other Kafka distributions.
func encodeTopicInFormatOf(oldFields map[string]json.RawMessage, assignment znode.TopicAssignment) []byte {
	var newFields map[string]json.RawMessage
	_ = json.Unmarshal(znode.EncodeTopic(assignment), &newFields) // EncodeTopic returns valid JSON

	merged := maps.Clone(oldFields)
	for name, value := range newFields {
		if oldFields[name] != nil && name != "version" {
			merged[name] = value
		}
	}

	data, _ := json.Marshal(merged) // every value came from valid JSON
	return data
}
