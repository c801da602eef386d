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
