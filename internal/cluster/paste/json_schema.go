package paste

import (
	"encoding/json"
	"errors"

	"kstate/model"
)

// metadataJSON is the combined JSON schema of kcat -L -J and kstate topics describe --json.
// Pointers distinguish a missing field from a zero value.
type metadataJSON struct {
	ControllerID *int32
	Brokers      *[]brokerJSON
	Topics       []topicJSON
}

type brokerJSON struct {
	ID   *int32
	Name string // "host:port"
}

type topicJSON struct {
	Topic, Error   string
	TopicID        model.Uuid `json:"topic_id"`
	PartitionCount int        `json:"partition_count"`
	Configs        map[string]string
	Deleting       bool
	Partitions     []partitionJSON
}

type partitionJSON struct {
	Partition, Leader   *int32
	Replicas, ISR, ISRs idsJSON // kstate writes "isr", and kcat writes "isrs"
	Adding, Removing    idsJSON
	State, Error        string
}

// isFromKcat reports whether m comes from kcat, which lists the brokers, rather than from kstate.
func (m *metadataJSON) isFromKcat() bool { return m.Brokers != nil }

// isSupported reports whether m appears to come from a supported tool. Other tools also print JSON
// with "brokers" or "topics" fields.
func (m *metadataJSON) isSupported() bool {
	if m.isFromKcat() {
		for _, b := range *m.Brokers {
			if b.ID == nil || b.Name == "" {
				return false
			}
		}
	}

	for _, t := range m.Topics {
		if t.Partitions != nil || t.Error != "" || t.PartitionCount > 0 {
			return true
		}
	}

	// An explicitly empty list is a cluster without topics.
	return m.Topics != nil && len(m.Topics) == 0
}

// idsJSON is a list of broker IDs, encoded either as [1,2] or in kcat's form, [{"id":1},{"id":2}].
// It is nil if the field is missing or null.
type idsJSON []int32

func (l *idsJSON) UnmarshalJSON(data []byte) error {
	ids, err := decodeIDs(data)
	if err != nil || ids == nil {
		return err
	}

	*l = idsJSON{}
	for _, id := range ids {
		if id == nil {
			return errors.New("a broker has no id")
		}
		*l = append(*l, *id)
	}
	return nil
}

// decodeIDs decodes either form of an idsJSON. An element is nil if it has no ID.
func decodeIDs(data []byte) (ids []*int32, err error) {
	var objects []struct{ ID *int32 }
	if err := json.Unmarshal(data, &objects); err != nil || objects == nil {
		err = json.Unmarshal(data, &ids)
		return ids, err
	}

	ids = make([]*int32, len(objects))
	for i, object := range objects {
		ids[i] = object.ID
	}
	return ids, nil
}
