package admin

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"kstate/model"
)

// setKeepingForeignFields plans new data for a JSON znode. It keeps the fields that kstate does not write, because
// other distributions of Kafka add their own.
func (d *draft) setKeepingForeignFields(before model.Znode, data []byte) {
	var old, written map[string]json.RawMessage
	if json.Unmarshal(before.Data, &old) != nil || json.Unmarshal(data, &written) != nil {
		d.set(before, data)
		return
	}
	maps.DeleteFunc(old, func(name string, _ json.RawMessage) bool { return written[name] != nil })
	if len(old) > 0 {
		kept, _ := json.Marshal(old) // it was JSON before
		data = slices.Concat(bytes.TrimSuffix(data, []byte("}")), []byte(","), kept[1:])
		d.warn("%s has fields that kstate doesn't write and will leave unchanged: %s. If they belong to another Kafka distribution, "+
			"prefer that distribution's own tool",
			before.Path, strings.Join(slices.Sorted(maps.Keys(old)), ", "))
	}
	d.set(before, data)
}
