package model

import "encoding/json"

// A Change is one step in a what-if simulation, such as a broker failure or a znode write. The Do
// field names the action and determines which other fields apply. A JSON snapshot of a cluster (a
// tree file) can also list changes under its "steps" key.
type Change struct {
	Do             string          `json:"do"`
	Broker         int32           `json:"broker"`
	Path           string          `json:"path"`
	Data           *string         `json:"data"`
	Partition      string          `json:"partition"`
	Strategy       string          `json:"strategy"`
	ISR            []int32         `json:"isr"`
	PartitionEpoch *int32          `json:"partition_epoch"`
	Partitions     json.RawMessage `json:"partitions"`
}

// EndsController reports whether c unseats the controller with the given broker ID, either by
// deleting /controller or by stopping that broker.
func (c *Change) EndsController(controller int32) bool {
	return c.Do == "delete" && c.Path == ControllerPath || c.Do == "broker_down" && c.Broker == controller
}

// Content returns the znode data to write, or nil if Data is nil.
func (c *Change) Content() []byte {
	if c.Data == nil {
		return nil
	}
	return []byte(*c.Data)
}
