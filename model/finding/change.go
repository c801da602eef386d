package finding

import (
	"encoding/json"

	"kstate/model/znode"
)

// A Change is one step in a what-if simulation, such as a broker failure or a znode write. The Do
// field names the action and determines which other fields apply. A JSON snapshot of a cluster (a
// tree file) can also list changes under its "steps" key.
//
// For example, this step stops broker 2:
//
//	{"do": "broker_down", "broker": 2}
type Change struct {
	Do     string `json:"do"`     // the action, such as "broker_down", "set" or "elect"
	Broker int32  `json:"broker"` // the broker that is affected, or that sends a request or response

	// These fields apply to the znode actions "create", "set" and "delete". The action
	// "remove_logs" also uses Path, to name the topic by its znode.
	Path string  `json:"path"`
	Data *string `json:"data"` // the data to write; nil for null

	// These fields apply to elections and ISR changes.
	Partition      string  `json:"partition"`       // e.g. "orders-0"
	Strategy       string  `json:"strategy"`        // for "elect": "unclean", or else a preferred election
	ISR            []int32 `json:"isr"`             // for "alter_partition": the proposed ISR
	PartitionEpoch *int32  `json:"partition_epoch"` // for "alter_partition": nil to use the current epoch

	// Partitions applies to the actions on several partitions, and its format depends on the action.
	// For example, it is a list of names for "elect", and maps names to replicas for "reassign".
	Partitions json.RawMessage `json:"partitions"`
}

// EndsController reports whether c unseats the controller with the given broker ID, either by
// deleting /controller or by stopping that broker.
func (c *Change) EndsController(controller int32) bool {
	deletesZnode := c.Do == "delete" && c.Path == znode.ControllerPath
	stopsBroker := c.Do == "broker_down" && c.Broker == controller
	return deletesZnode || stopsBroker
}

// Content returns the znode data to write, or nil if Data is nil.
func (c *Change) Content() []byte {
	if c.Data == nil {
		return nil
	}
	return []byte(*c.Data)
}
