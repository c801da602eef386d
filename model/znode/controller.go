package znode

import (
	"strconv"

	"kstate/internal/util/text"
)

// A ControllerRegistration holds the contents of /controller.
type ControllerRegistration struct {
	Version       int32  // format version: 2 since Kafka 3.4, 1 before that, or 0 if missing; ignored by Kafka
	Broker        int32  // ID of the active controller
	Timestamp     string // Unix time in milliseconds, or ""; ignored by Kafka
	KRaftEpoch    int32  // the KRaft controller's epoch during a migration; otherwise -1
	HasKRaftEpoch bool   // the znode has a kraftControllerEpoch field
	Brokerless    bool   // the controller is kstate, running without a broker
}

// noKRaftEpoch is the KRaft epoch that a ZooKeeper-mode controller writes.
const noKRaftEpoch = -1

// IsKRaft reports whether a KRaft controller has taken over the cluster. ZooKeeper-mode controllers
// write a KRaft epoch of -1.
// Kafka: KafkaZkClient.setOrCreateEntityConfigs.
func (r *ControllerRegistration) IsKRaft() bool { return r.KRaftEpoch > 0 }

// EncodeController returns the data for /controller in the given format version. Kafka 3.4 and
// later write version 2. Version 1 omits kraftEpoch.
// Kafka: ControllerZNode.encode.
func EncodeController(version, broker int32, timestampMs int64, kraftEpoch int32) []byte {
	var w jsonWriter
	w.open('{')
	w.int("version", int64(version))
	w.int("brokerid", int64(broker))
	w.str("timestamp", strconv.FormatInt(timestampMs, 10))
	if version >= 2 {
		w.int("kraftControllerEpoch", int64(kraftEpoch))
	}
	return w.close('}').buf
}

// EncodeBrokerless is like EncodeController, but for a controller that is not a broker. It adds the
// field "by":"kstate" so that the controller isn't mistaken for a broker that is down. Kafka
// ignores the field.
func EncodeBrokerless(id int32, timestampMs int64) []byte {
	var w jsonWriter
	w.open('{')
	w.int("version", 2)
	w.int("brokerid", int64(id))
	w.str("timestamp", strconv.FormatInt(timestampMs, 10))
	w.int("kraftControllerEpoch", noKRaftEpoch)
	w.str("by", "kstate")
	return w.close('}').buf
}

// DecodeController returns the active controller's ID from the data in /controller and reports
// whether there is a controller. Invalid JSON counts as no controller and is not an error.
// Kafka: ControllerZNode.decode.
func DecodeController(path string, data []byte) (broker int32, present bool, err error) {
	return decodeBrokerIDField(path, data, "brokerid")
}

// decodeBrokerIDField returns the broker ID in the named field of a znode. For invalid JSON, present
// is false and err is nil.
func decodeBrokerIDField(path string, data []byte, field string) (broker int32, present bool, err error) {
	root, isJSON, jsonErr := readLenientJSON(path, data)
	if jsonErr != nil {
		return 0, false, jsonErr
	}
	if !isJSON {
		return 0, false, nil
	}

	r := newFieldReader(path, &root)
	broker = r.int32(field)
	if r.err != nil {
		return 0, false, r.err
	}
	return broker, true, nil
}

// DecodeControllerRegistration decodes all the fields of /controller, as a broker does before
// taking over. Unlike DecodeController, it returns an error for invalid JSON.
// Kafka: ControllerZNode.decodeController.
func DecodeControllerRegistration(path string, data []byte) (ControllerRegistration, error) {
	root, jsonErr := readJSON(path, data)
	if jsonErr != nil {
		return ControllerRegistration{}, jsonErr
	}

	r := newFieldReader(path, &root)
	reg := ControllerRegistration{Broker: r.int32("brokerid"), KRaftEpoch: noKRaftEpoch}
	if epoch := r.obj.get("kraftControllerEpoch"); epoch != nil {
		reg.KRaftEpoch = r.asInt32("kraftControllerEpoch", epoch)
		reg.HasKRaftEpoch = true
	}
	if r.err != nil {
		return ControllerRegistration{}, r.err
	}

	// Kafka doesn't read the remaining fields, so they can't cause an error.
	reg.Version = int32FieldOrZero(&root, "version")
	reg.Timestamp = stringFieldOrEmpty(&root, "timestamp")
	reg.Brokerless = stringFieldOrEmpty(&root, "by") == "kstate"
	return reg, nil
}

// int32FieldOrZero returns the value of a field that Kafka doesn't read, or 0 if the field is
// missing or not an int.
func int32FieldOrZero(obj *jsonNode, field string) int32 {
	if n := obj.get(field); n != nil && n.kind == jsonInt {
		return int32(n.num)
	}
	return 0
}

// stringFieldOrEmpty returns the value of a field that Kafka doesn't read, or "" if the field is
// missing or not a string.
func stringFieldOrEmpty(obj *jsonNode, field string) string {
	if n := obj.get(field); n != nil && n.kind == jsonString {
		return n.text
	}
	return ""
}

// EncodeControllerEpoch returns the data for /controller_epoch, which is a plain decimal number.
// Kafka: ControllerEpochZNode.encode.
func EncodeControllerEpoch(epoch int32) []byte { return strconv.AppendInt(nil, int64(epoch), 10) }

// DecodeControllerEpoch returns the epoch stored in /controller_epoch.
// Kafka: ControllerEpochZNode.decode.
func DecodeControllerEpoch(path string, data []byte) (int32, error) {
	if data == nil {
		return 0, &DecodeError{Path: path, Category: NullPayload}
	}

	epoch, problem := parseJavaInt(string(data), 32)
	if problem != "" {
		return 0, &DecodeError{
			Path:     path,
			Value:    text.ShortenForError(string(data)),
			Category: problem,
			Reason:   "the epoch is not a decimal number of 32 bits",
		}
	}
	return int32(epoch), nil
}
