package model

import "strconv"

// A ControllerRegistration holds the contents of /controller.
type ControllerRegistration struct {
	Version       int32  // format version: 2 since Kafka 3.4, 1 before that, or 0 if missing; ignored by Kafka
	Broker        int32  // ID of the active controller
	Timestamp     string // Unix time in milliseconds, or ""; ignored by Kafka
	KRaftEpoch    int32  // the KRaft controller's epoch during a migration; otherwise -1
	HasKRaftEpoch bool   // the znode has a kraftControllerEpoch field
	Outsider      bool   // the controller is kstate, running without a broker
}

// IsKRaft reports whether a KRaft controller has taken over the cluster. ZooKeeper-mode controllers
// write a KRaft epoch of -1.
// Kafka: KafkaZkClient.setOrCreateEntityConfigs.
func (r *ControllerRegistration) IsKRaft() bool { return r.KRaftEpoch > 0 }

// EncodeController returns the data for /controller in the given format version. Kafka 3.4 and
// later write version 2. Version 1 omits kraftEpoch.
// Kafka: ControllerZNode.encode.
func EncodeController(version, broker int32, timestampMs int64, kraftEpoch int32) []byte {
	var w jsonWriter
	w.open('{').int("version", int64(version)).int("brokerid", int64(broker)).str("timestamp", strconv.FormatInt(timestampMs, 10))
	if version >= 2 {
		w.int("kraftControllerEpoch", int64(kraftEpoch))
	}
	return w.close('}').b
}

// EncodeOutsider is like EncodeController, but for a controller that is not a broker. It adds the
// field "by":"kstate" so that the controller isn't mistaken for a broker that is down. Kafka
// ignores the field.
func EncodeOutsider(id int32, timestampMs int64) []byte {
	var w jsonWriter
	return w.open('{').int("version", 2).int("brokerid", int64(id)).str("timestamp", strconv.FormatInt(timestampMs, 10)).
		int("kraftControllerEpoch", -1).str("by", "kstate").close('}').b
}

// DecodeController returns the active controller's ID from the data in /controller and reports
// whether there is a controller. Invalid JSON counts as no controller and is not an error.
// Kafka: ControllerZNode.decode.
func DecodeController(path string, data []byte) (broker int32, present bool, err error) {
	return decodeBrokerID(path, data, "brokerid")
}

// decodeBrokerID reads one field of a znode. Bad JSON means that there is none.
func decodeBrokerID(path string, data []byte, field string) (broker int32, present bool, err error) {
	root, ok, bad := readLenientJSON(path, data)
	if bad != nil {
		return 0, false, bad
	}
	if !ok {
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
	root, bad := readJSON(path, data)
	if bad != nil {
		return ControllerRegistration{}, bad
	}
	r := newFieldReader(path, &root)
	reg := ControllerRegistration{Broker: r.int32("brokerid"), KRaftEpoch: -1}
	if n := r.obj.get("kraftControllerEpoch"); n != nil {
		reg.KRaftEpoch, reg.HasKRaftEpoch = r.asInt32("kraftControllerEpoch", n), true
	}
	if r.err != nil {
		return ControllerRegistration{}, r.err
	}
	reg.Version = unreadInt32(&root, "version")
	if n := root.get("timestamp"); n != nil && n.kind == jsonString {
		reg.Timestamp = n.text
	}
	by := root.get("by")
	reg.Outsider = by != nil && by.kind == jsonString && by.text == "kstate"
	return reg, nil
}

// unreadInt32 is a field that Kafka writes but does not read. If it is not an int, it is
// 0, and no error.
func unreadInt32(obj *jsonNode, field string) int32 {
	if n := obj.get(field); n != nil && n.kind == jsonInt {
		return int32(n.num)
	}
	return 0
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
	n, bad := parseJavaInt(string(data), 32)
	if bad != "" {
		return 0, &DecodeError{Path: path, Value: shorten(string(data)), Category: bad, Reason: "the epoch is not a decimal number of 32 bits"}
	}
	return int32(n), nil
}
