package admin

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"kstate/model"
)

// setKeepingForeignFields is like set, but for a znode that holds a JSON object. It keeps the old
// fields that data lacks, because other distributions of Kafka add their own.
func (d *draft) setKeepingForeignFields(before model.Znode, data []byte) {
	foreign := foreignFields(before.Data, data)
	if len(foreign) == 0 {
		d.set(before, data)
		return
	}

	// Join the two objects as text, so that kstate's fields keep their order: {"a":1} and {"b":2}
	// become {"a":1,"b":2}.
	foreignJSON, _ := json.Marshal(foreign) // the values were valid JSON before
	head := bytes.TrimSuffix(data, []byte("}"))
	tail := bytes.TrimPrefix(foreignJSON, []byte("{"))
	d.set(before, slices.Concat(head, []byte(","), tail))

	const warning = "%s has fields that kstate doesn't write and will leave unchanged: %s. " +
		"If they belong to another Kafka distribution, prefer that distribution's own tool"
	d.warn(warning, before.Path, strings.Join(slices.Sorted(maps.Keys(foreign)), ", "))
}

// foreignFields returns the fields of oldData that newData lacks, or nil unless both are JSON objects.
func foreignFields(oldData, newData []byte) map[string]json.RawMessage {
	var oldFields, newFields map[string]json.RawMessage
	if json.Unmarshal(oldData, &oldFields) != nil || json.Unmarshal(newData, &newFields) != nil {
		return nil
	}
	for name := range newFields {
		delete(oldFields, name)
	}
	return oldFields
}
