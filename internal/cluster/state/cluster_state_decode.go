package state

import (
	"errors"

	"kstate/model"
	"kstate/model/znode"
)

// A decodedState is the content of a partition state znode. The zero value means that there is no
// such znode. If the partition is missing from its topic's assignment, the value waits in
// topicEntry.strays until the partition is assigned.
type decodedState struct {
	leadership *model.LeaderIsrAndControllerEpoch

	// If leadership is nil although the znode may exist, these fields say why.
	whyUnreadable  string // why the state can't be read or decoded
	readFailed     bool   // reading the znode or a parent failed, so the content may well be valid
	ignoredByKafka bool   // the content is not a JSON object, so Kafka ignores the znode
}

// decodeState decodes a partition's state znode. A missing znode yields the zero value. If the data
// isn't a JSON object, Kafka ignores the znode, so the partition stays in NewPartition. If the data
// is an object with invalid fields, the result is marked as unreadable.
func decodeState(z *model.Znode) (decodedState, error) {
	switch {
	case z.Missing:
		return decodedState{}, nil
	case z.Err != "":
		return decodedState{whyUnreadable: "it cannot be read: " + z.Err, readFailed: true}, nil
	}

	leadership, present, err := znode.DecodePartitionState(z.Path, z.Data)
	if err == nil && !present {
		err = znode.WhyNotJSON(z.Path, z.Data)
	}
	if err != nil {
		return decodedState{whyUnreadable: err.Error(), ignoredByKafka: isNotJSONObject(err)}, err
	}

	leadership.PartitionEpoch = z.Stat.Version
	return decodedState{leadership: &leadership}, nil
}

// isNotJSONObject reports whether err means that a znode's content is not a JSON object at all.
func isNotJSONObject(err error) bool {
	decodeErr, ok := errors.AsType[*znode.DecodeError](err)
	if !ok {
		return false
	}
	isOtherJSONValue := decodeErr.Category == znode.NotObject && decodeErr.Field == ""
	return decodeErr.Category == znode.NotJSON || isOtherJSONValue || decodeErr.Category == znode.NullPayload
}
