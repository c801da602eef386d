package model

import "encoding/json"

// Change is something that happens to a cluster. A tree file can list such steps, and its format
// says which fields each Do has.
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

// EndsController tells whether the change takes the role from the controller with this id.
func (c *Change) EndsController(controller int32) bool {
	return c.Do == "delete" && c.Path == ControllerPath || c.Do == "broker_down" && c.Broker == controller
}

// Content is the data to write; nil if there is none.
func (c *Change) Content() []byte {
	if c.Data == nil {
		return nil
	}
	return []byte(*c.Data)
}
