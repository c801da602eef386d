package znode

import "strings"

// Other applications may share Kafka's ZooKeeper, and even paths such as /config. kstate can't tell
// which of their data is secret, so it never shows, records or copies any of it.

// HasForeignData reports whether any data at path must belong to another application, because Kafka
// stores none there. The path must not include the chroot.
func HasForeignData(path string) bool {
	switch ref := ParsePath(path); ref.Kind {
	case UnknownKind:
		return path != TopicDeletionFlagPath
	case RootKind, BrokersKind, AdminKind, ConfigKind, ConfigTypeKind, ClusterKind:
		return true // to Kafka, these are only parents
	case ConsumersKind:
		return !hasConsumerData(ref.Name)
	}
	return false
}

// hasConsumerData reports whether Kafka's old consumers store data at a path below /consumers. They
// use GROUP/ids/CONSUMER, GROUP/offsets/TOPIC/PARTITION and GROUP/owners/TOPIC/PARTITION.
// Kafka: ZKGroupDirs, ZKGroupTopicDirs.
func hasConsumerData(subpath string) bool {
	_, belowGroup, _ := strings.Cut(subpath, "/")
	directory, entry, _ := strings.Cut(belowGroup, "/")
	name, belowName, _ := strings.Cut(entry, "/")

	switch directory {
	case "ids":
		return name != "" && belowName == ""
	case "offsets", "owners":
		_, isPartition := ParseNumber(belowName)
		return isPartition
	}
	return false
}

// IsForeignRoot reports whether path is a top-level znode that doesn't belong to Kafka.
func IsForeignRoot(path string) bool {
	isUnknown := ParsePath(path).Kind == UnknownKind && path != TopicDeletionFlagPath
	return isUnknown && ParentPath(path) == "/"
}
