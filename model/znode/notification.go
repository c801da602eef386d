package znode

import "kstate/model"

// EncodeIsrChange returns the data for an ISR change notification.
// Kafka: IsrChangeNotificationSequenceZNode.encode.
func EncodeIsrChange(list []model.TopicPartition) []byte { return encodePartitionList(list) }

// DecodeIsrChange returns the partitions listed in an ISR change notification, in order and without
// duplicates. Invalid JSON is treated as an empty list.
// Kafka: IsrChangeNotificationSequenceZNode.decode.
func DecodeIsrChange(path string, data []byte) ([]model.TopicPartition, error) {
	return decodePartitionList(path, data)
}

// EncodeLogDirEvent returns the data for a notification that a log directory has failed on the
// given broker. The event type is always 1, the only one that Kafka defines.
// Kafka: LogDirEventNotificationSequenceZNode.encode.
func EncodeLogDirEvent(broker int32) []byte {
	const logDirFailureEvent = 1

	var w jsonWriter
	w.open('{')
	w.int("version", 1)
	w.int("broker", int64(broker))
	w.int("event", logDirFailureEvent)
	return w.close('}').buf
}

// DecodeLogDirEvent returns the broker ID in a log directory failure notification and reports
// whether a notification is present. It ignores the event type. Invalid JSON counts as no
// notification and is not an error.
// Kafka: LogDirEventNotificationSequenceZNode.decode.
func DecodeLogDirEvent(path string, data []byte) (broker int32, present bool, err error) {
	return decodeBrokerIDField(path, data, "broker")
}
