package znode

import (
	"slices"
	"strings"

	"kstate/internal/util/text"
	"kstate/model"
)

// Paths of a Kafka cluster's znodes, relative to its chroot.
// Kafka: kafka.zk.ZkData (one object per znode).
const (
	// The controller.
	ControllerPath      = "/controller"
	ControllerEpochPath = "/controller_epoch"

	// Brokers and topics.
	BrokersPath          = "/brokers"
	BrokerIDsPath        = "/brokers/ids"
	BrokerSequenceIDPath = "/brokers/seqid"
	TopicsPath           = "/brokers/topics"

	// Requests and notifications for the controller.
	AdminPath                    = "/admin"
	DeleteTopicsPath             = "/admin/delete_topics"
	ReassignPartitionsPath       = "/admin/reassign_partitions"
	PreferredReplicaElectionPath = "/admin/preferred_replica_election"
	IsrChangeNotificationPath    = "/isr_change_notification"
	LogDirEventNotificationPath  = "/log_dir_event_notification"

	// Dynamic configs.
	ConfigPath        = "/config"
	ConfigTopicsPath  = "/config/topics"
	ConfigClientsPath = "/config/clients"
	ConfigUsersPath   = "/config/users"
	ConfigBrokersPath = "/config/brokers"
	ConfigIPsPath     = "/config/ips"
	ConfigChangesPath = "/config/changes"

	// Other cluster-wide state.
	ClusterPath           = "/cluster"
	ClusterIDPath         = "/cluster/id"
	FeaturePath           = "/feature"
	ProducerIDBlockPath   = "/latest_producer_id_block"
	MigrationPath         = "/migration"
	TopicDeletionFlagPath = "/topic_deletion_flag" // only in LinkedIn's fork of Kafka
	ConsumersPath         = "/consumers"

	// Delegation tokens and ACLs.
	DelegationTokenPath        = "/delegation_token"
	DelegationTokensPath       = "/delegation_token/tokens"
	DelegationTokenChangesPath = "/delegation_token/token_changes"
	ACLPath                    = "/kafka-acl"
	ACLChangesPath             = "/kafka-acl-changes"
	ExtendedACLPath            = "/kafka-acl-extended"
	PrefixedACLPath            = "/kafka-acl-extended/prefixed"
	ExtendedACLChangesPath     = "/kafka-acl-extended-changes"
)

// Name prefixes of sequential znodes. ZooKeeper appends a ten-digit sequence number.
const (
	isrChangePrefix    = "isr_change_"
	logDirEventPrefix  = "log_dir_event_"
	configChangePrefix = "config_change_"
)

// DefaultEntity is the entity name under which a config type's defaults are stored, as in
// /config/brokers/<default>.
const DefaultEntity = "<default>"

// Entity types whose configs are stored in ZooKeeper.
// Kafka: ConfigType.ALL.
const (
	ConfigTypeTopics  = "topics"
	ConfigTypeClients = "clients"
	ConfigTypeUsers   = "users"
	ConfigTypeBrokers = "brokers"
	ConfigTypeIPs     = "ips"
)

// PersistentPaths returns the znodes that every broker creates at startup if they are missing, in
// creation order.
// Kafka: ZkData.PersistentZkPaths.
func PersistentPaths() []string {
	return []string{
		ConsumersPath,
		BrokerIDsPath,
		TopicsPath,
		ConfigChangesPath,
		DeleteTopicsPath,
		BrokerSequenceIDPath,
		IsrChangeNotificationPath,
		ProducerIDBlockPath,
		LogDirEventNotificationPath,
		ConfigTopicsPath,
		ConfigClientsPath,
		ConfigUsersPath,
		ConfigBrokersPath,
		ConfigIPsPath,
	}
}

// SecureRootPaths returns the roots of the subtrees that get restrictive ACLs when
// zookeeper.set.acl is enabled.
// Kafka: ZkData.SecureRootPaths.
func SecureRootPaths() []string {
	return []string{
		AdminPath,
		BrokersPath,
		ClusterPath,
		ConfigPath,
		ControllerPath,
		ControllerEpochPath,
		IsrChangeNotificationPath,
		ProducerIDBlockPath,
		LogDirEventNotificationPath,
		DelegationTokenPath,
		ExtendedACLPath,
		MigrationPath,
		FeaturePath,
		ACLPath,
		ACLChangesPath,
		PrefixedACLPath,
		ExtendedACLChangesPath,
	}
}

// SensitiveRootPaths returns the roots of the subtrees that are not world-readable when
// zookeeper.set.acl is enabled.
// Kafka: ZkData.SensitiveRootPaths.
func SensitiveRootPaths() []string {
	return []string{ConfigUsersPath, ConfigBrokersPath, DelegationTokensPath}
}

// IsSensitivePath reports whether path starts with one of SensitiveRootPaths. As in Kafka, this is
// a plain string prefix test, so the match may end in the middle of a name.
func IsSensitivePath(path string) bool {
	return slices.ContainsFunc(SensitiveRootPaths(), func(root string) bool { return strings.HasPrefix(path, root) })
}

// BrokerIDPath returns the path of a broker's registration znode.
func BrokerIDPath(broker int32) string { return BrokerIDsPath + "/" + text.Itoa(broker) }

// TopicPath returns the path of the znode that holds a topic's replica assignment.
func TopicPath(topic string) string { return TopicsPath + "/" + topic }

// TopicPartitionsPath returns the path of the parent of a topic's partition znodes.
func TopicPartitionsPath(topic string) string { return TopicsPath + "/" + topic + "/partitions" }

// TopicPartitionPath returns the path of a partition's znode, which is the parent of its state znode.
func TopicPartitionPath(tp model.TopicPartition) string {
	return TopicsPath + "/" + tp.Topic + "/partitions/" + text.Itoa(tp.Partition)
}

// TopicPartitionStatePath returns the path of the znode that holds a partition's leader and ISR.
func TopicPartitionStatePath(tp model.TopicPartition) string {
	return TopicsPath + "/" + tp.Topic + "/partitions/" + text.Itoa(tp.Partition) + "/state"
}

// DeleteTopicPath returns the path of the marker znode that requests a topic's deletion.
func DeleteTopicPath(topic string) string { return DeleteTopicsPath + "/" + topic }

// ConfigEntityPath returns the path of an entity's config znode. The name of a user, client or IP
// address must already be percent-encoded. For ConfigTypeUsers, name may have the form
// "user/clients/client".
func ConfigEntityPath(entityType, name string) string {
	return ConfigPath + "/" + entityType + "/" + name
}

// TopicConfigPath returns the path of a topic's config znode.
func TopicConfigPath(topic string) string { return ConfigTopicsPath + "/" + topic }

// BrokerConfigPath returns the path of the znode that holds a broker's dynamic config.
func BrokerConfigPath(broker int32) string { return ConfigBrokersPath + "/" + text.Itoa(broker) }

// BrokerDefaultConfigPath returns the path of the znode that holds the default dynamic config for
// all brokers.
func BrokerDefaultConfigPath() string { return ConfigBrokersPath + "/" + DefaultEntity }

// IsrChangePath returns the path of an ISR change notification. The sequence argument is the part of the
// znode's name after "isr_change_". Pass "" to get the path for creating a new sequential znode.
func IsrChangePath(sequence string) string {
	return IsrChangeNotificationPath + "/" + isrChangePrefix + sequence
}

// LogDirEventPath returns the path of a log directory failure notification. The sequence argument
// works as in IsrChangePath.
func LogDirEventPath(sequence string) string {
	return LogDirEventNotificationPath + "/" + logDirEventPrefix + sequence
}

// ConfigChangePath returns the path of a config change notification. The sequence argument works as
// in IsrChangePath.
func ConfigChangePath(sequence string) string {
	return ConfigChangesPath + "/" + configChangePrefix + sequence
}

// PathsOf returns the paths of the znodes that describe the subject.
func PathsOf(s model.Subject) []string {
	tp := model.TP(s.Topic, s.Partition)
	switch s.Kind {
	case model.TopicSubject:
		return []string{TopicPath(s.Topic), TopicConfigPath(s.Topic), DeleteTopicPath(s.Topic)}
	case model.PartitionSubject:
		return []string{TopicPartitionStatePath(tp), TopicPath(s.Topic)}
	case model.ReplicaSubject:
		return []string{TopicPartitionStatePath(tp), BrokerIDPath(s.Broker)}
	case model.BrokerSubject:
		return []string{BrokerIDPath(s.Broker)}
	case model.ControllerSubject:
		return []string{ControllerPath, ControllerEpochPath}
	}
	return nil
}

// ParentPath returns the path of a znode's parent, or "" if path is "/" or contains no slash.
func ParentPath(path string) string {
	lastSlash := strings.LastIndexByte(path, '/')
	switch {
	case lastSlash < 0 || path == "/":
		return ""
	case lastSlash == 0:
		return "/"
	}
	return path[:lastSlash]
}

// ChildPath returns the path of the named child of parent.
func ChildPath(parent, name string) string {
	if parent == "/" {
		return "/" + name
	}
	return parent + "/" + name
}

// ChildName returns the part of path after the last slash.
func ChildName(path string) string { return path[strings.LastIndexByte(path, '/')+1:] }

// LabChrootPrefix is the prefix of the chroot that a lab (kstate's simulated cluster) creates when
// it runs on an existing ZooKeeper. Searches for a Kafka cluster skip these znodes.
const LabChrootPrefix = "/kstate-lab-"

// JoinChroot returns path prefixed with chroot, ignoring trailing slashes in chroot. A chroot of ""
// or "/" leaves path unchanged.
func JoinChroot(chroot, path string) string {
	chroot = strings.TrimRight(chroot, "/")
	switch {
	case chroot == "":
		return path
	case path == "/" || path == "":
		return chroot
	}
	return chroot + path
}

// StripChroot returns path relative to chroot and reports whether path is inside the chroot. The
// chroot itself becomes "/". It is the inverse of JoinChroot.
func StripChroot(chroot, path string) (string, bool) {
	chroot = strings.TrimRight(chroot, "/")
	rest, hasPrefix := strings.CutPrefix(path, chroot)
	switch {
	case !hasPrefix || path == "":
		return "", false
	case rest == "":
		return "/", true
	case rest[0] != '/':
		// The prefix ends in the middle of a name: /kafka2 is not inside /kafka.
		return "", false
	}
	return rest, true
}
