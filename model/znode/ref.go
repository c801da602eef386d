package znode

import (
	"math"
	"strings"

	"kstate/model"
)

// A ZnodeKind identifies a znode's role in Kafka's ZooKeeper layout.
type ZnodeKind uint8

// Kinds of znodes. UnknownZnode covers every path that Kafka does not use.
const (
	UnknownZnode         ZnodeKind = iota
	RootZnode                      // /
	ControllerZnode                // /controller
	ControllerEpochZnode           // /controller_epoch

	BrokersZnode          // /brokers
	BrokerIDsZnode        // /brokers/ids
	BrokerZnode           // /brokers/ids/ID
	BrokerSequenceIDZnode // /brokers/seqid
	TopicsZnode           // /brokers/topics
	TopicZnode            // /brokers/topics/TOPIC
	TopicPartitionsZnode  // /brokers/topics/TOPIC/partitions
	TopicPartitionZnode   // /brokers/topics/TOPIC/partitions/N
	PartitionStateZnode   // /brokers/topics/TOPIC/partitions/N/state

	AdminZnode                    // /admin
	DeleteTopicsZnode             // /admin/delete_topics
	DeleteTopicZnode              // /admin/delete_topics/TOPIC
	ReassignPartitionsZnode       // /admin/reassign_partitions
	PreferredReplicaElectionZnode // /admin/preferred_replica_election

	IsrChangesZnode   // /isr_change_notification
	IsrChangeZnode    // /isr_change_notification/isr_change_N
	LogDirEventsZnode // /log_dir_event_notification
	LogDirEventZnode  // /log_dir_event_notification/log_dir_event_N

	ConfigZnode        // /config
	ConfigTypeZnode    // /config/TYPE
	ConfigEntityZnode  // /config/TYPE/NAME
	ConfigChangesZnode // /config/changes
	ConfigChangeZnode  // /config/changes/config_change_N

	ClusterZnode         // /cluster
	ClusterIDZnode       // /cluster/id
	FeatureZnode         // /feature
	ProducerIDBlockZnode // /latest_producer_id_block
	MigrationZnode       // /migration

	// Each of these kinds covers whole subtrees.
	ConsumersZnode       // /consumers
	DelegationTokenZnode // /delegation_token
	ACLZnode             // /kafka-acl, /kafka-acl-extended and their change notifications
)

var znodeKindNames = [...]string{
	UnknownZnode:                  "unknown",
	RootZnode:                     "root",
	ControllerZnode:               "controller",
	ControllerEpochZnode:          "controller epoch",
	BrokersZnode:                  "brokers",
	BrokerIDsZnode:                "broker ids",
	BrokerZnode:                   "broker",
	BrokerSequenceIDZnode:         "broker sequence id",
	TopicsZnode:                   "topics",
	TopicZnode:                    "topic",
	TopicPartitionsZnode:          "topic partitions",
	TopicPartitionZnode:           "partition",
	PartitionStateZnode:           "partition state",
	AdminZnode:                    "admin",
	DeleteTopicsZnode:             "delete topics",
	DeleteTopicZnode:              "delete topic",
	ReassignPartitionsZnode:       "reassign partitions",
	PreferredReplicaElectionZnode: "preferred replica election",
	IsrChangesZnode:               "ISR change notifications",
	IsrChangeZnode:                "ISR change notification",
	LogDirEventsZnode:             "log dir event notifications",
	LogDirEventZnode:              "log dir event notification",
	ConfigZnode:                   "config",
	ConfigTypeZnode:               "config type",
	ConfigEntityZnode:             "config entity",
	ConfigChangesZnode:            "config changes",
	ConfigChangeZnode:             "config change notification",
	ClusterZnode:                  "cluster",
	ClusterIDZnode:                "cluster id",
	FeatureZnode:                  "feature",
	ProducerIDBlockZnode:          "producer id block",
	MigrationZnode:                "migration",
	ConsumersZnode:                "consumers",
	DelegationTokenZnode:          "delegation token",
	ACLZnode:                      "acl",
}

// String returns a short name for the kind, for use in messages.
func (k ZnodeKind) String() string {
	if int(k) < len(znodeKindNames) {
		return znodeKindNames[k]
	}
	return "unknown"
}

// A CreateMode specifies whether a new znode is persistent, ephemeral or sequential.
type CreateMode uint8

const (
	Persistent CreateMode = iota
	Ephemeral
	PersistentSequential
)

// String returns "persistent", "ephemeral" or "persistent sequential".
func (m CreateMode) String() string {
	switch m {
	case Persistent:
		return "persistent"
	case Ephemeral:
		return "ephemeral"
	}
	return "persistent sequential"
}

// Mode returns the mode in which Kafka creates znodes of kind k. Kinds that cover a whole subtree,
// such as ACLZnode, count as persistent.
func (k ZnodeKind) Mode() CreateMode {
	switch k {
	case ControllerZnode, BrokerZnode:
		return Ephemeral
	case IsrChangeZnode, LogDirEventZnode, ConfigChangeZnode:
		return PersistentSequential
	}
	return Persistent
}

// A ZnodeRef is a parsed znode path. Only the fields that apply to its Kind are set.
type ZnodeRef struct {
	Kind      ZnodeKind
	Topic     string // for TopicZnode and its descendants, DeleteTopicZnode, and a topic's ConfigEntityZnode
	Partition int32  // for TopicPartitionZnode and PartitionStateZnode
	Broker    int32  // for BrokerZnode
	Entity    string // entity type, e.g. "topics", for ConfigTypeZnode and ConfigEntityZnode
	// Name is the entity name for a ConfigEntityZnode and the sequence number for a notification.
	// For ConsumersZnode and DelegationTokenZnode, it is the path below the subtree's root. For
	// ACLZnode, it is the whole path without the leading slash.
	Name string
}

// TopicPartition returns the partition that a TopicPartitionZnode or PartitionStateZnode belongs to.
func (r ZnodeRef) TopicPartition() model.TopicPartition { return model.TP(r.Topic, r.Partition) }

// ParsePath classifies a znode by its path, which must not include the chroot. A path that Kafka
// would not write, such as /brokers/ids/07, has kind UnknownZnode. ParsePath does not allocate.
func ParsePath(path string) ZnodeRef {
	if path == "/" {
		return ZnodeRef{Kind: RootZnode}
	}
	if !strings.HasPrefix(path, "/") || strings.HasSuffix(path, "/") || strings.Contains(path, "//") {
		return ZnodeRef{Kind: UnknownZnode}
	}

	// Each helper parses the part of the path below its subtree's root. No name in the path is
	// empty, so an empty subpath means the root itself.
	name, subpath, _ := strings.Cut(path[1:], "/")
	switch name {
	case "brokers":
		return parseBrokersPath(subpath)
	case "admin":
		return parseAdminPath(subpath)
	case "config":
		return parseConfigPath(subpath)
	case "isr_change_notification":
		return parseNotificationPath(subpath, isrChangePrefix, IsrChangesZnode, IsrChangeZnode)
	case "log_dir_event_notification":
		return parseNotificationPath(subpath, logDirEventPrefix, LogDirEventsZnode, LogDirEventZnode)
	case "cluster":
		if subpath == "id" {
			return ZnodeRef{Kind: ClusterIDZnode}
		}
		return parseLeafPath(subpath, ClusterZnode)
	case "controller":
		return parseLeafPath(subpath, ControllerZnode)
	case "controller_epoch":
		return parseLeafPath(subpath, ControllerEpochZnode)
	case "feature":
		return parseLeafPath(subpath, FeatureZnode)
	case "latest_producer_id_block":
		return parseLeafPath(subpath, ProducerIDBlockZnode)
	case "migration":
		return parseLeafPath(subpath, MigrationZnode)
	case "consumers":
		return ZnodeRef{Kind: ConsumersZnode, Name: subpath}
	case "delegation_token":
		return ZnodeRef{Kind: DelegationTokenZnode, Name: subpath}
	case "kafka-acl", "kafka-acl-changes", "kafka-acl-extended", "kafka-acl-extended-changes":
		return ZnodeRef{Kind: ACLZnode, Name: path[1:]}
	}
	return ZnodeRef{Kind: UnknownZnode}
}

// parseLeafPath classifies a znode of the given kind, below which any path is unknown.
func parseLeafPath(subpath string, kind ZnodeKind) ZnodeRef {
	if subpath != "" {
		return ZnodeRef{Kind: UnknownZnode}
	}
	return ZnodeRef{Kind: kind}
}

// parseBrokersPath classifies /brokers and its descendants.
func parseBrokersPath(subpath string) ZnodeRef {
	if subpath == "" {
		return ZnodeRef{Kind: BrokersZnode}
	}

	name, rest, _ := strings.Cut(subpath, "/")
	switch name {
	case "topics":
		return parseTopicsPath(rest)
	case "seqid":
		return parseLeafPath(rest, BrokerSequenceIDZnode)
	case "ids":
		if rest == "" {
			return ZnodeRef{Kind: BrokerIDsZnode}
		}
		if id, ok := ParseZnodeNumber(rest); ok {
			return ZnodeRef{Kind: BrokerZnode, Broker: id}
		}
	}
	return ZnodeRef{Kind: UnknownZnode}
}

// parseTopicsPath classifies /brokers/topics and its descendants.
func parseTopicsPath(subpath string) ZnodeRef {
	if subpath == "" {
		return ZnodeRef{Kind: TopicsZnode}
	}

	topic, belowTopic, _ := strings.Cut(subpath, "/")
	switch belowTopic {
	case "":
		return ZnodeRef{Kind: TopicZnode, Topic: topic}
	case "partitions":
		return ZnodeRef{Kind: TopicPartitionsZnode, Topic: topic}
	}

	belowPartitions, ok := strings.CutPrefix(belowTopic, "partitions/")
	if !ok {
		return ZnodeRef{Kind: UnknownZnode}
	}
	number, belowNumber, _ := strings.Cut(belowPartitions, "/")
	partition, ok := ParseZnodeNumber(number)
	if !ok {
		return ZnodeRef{Kind: UnknownZnode}
	}

	switch belowNumber {
	case "":
		return ZnodeRef{Kind: TopicPartitionZnode, Topic: topic, Partition: partition}
	case "state":
		return ZnodeRef{Kind: PartitionStateZnode, Topic: topic, Partition: partition}
	}
	return ZnodeRef{Kind: UnknownZnode}
}

// parseAdminPath classifies /admin and its descendants.
func parseAdminPath(subpath string) ZnodeRef {
	if subpath == "" {
		return ZnodeRef{Kind: AdminZnode}
	}

	name, rest, _ := strings.Cut(subpath, "/")
	switch name {
	case "delete_topics":
		if rest == "" {
			return ZnodeRef{Kind: DeleteTopicsZnode}
		}
		if !strings.Contains(rest, "/") {
			return ZnodeRef{Kind: DeleteTopicZnode, Topic: rest}
		}
	case "reassign_partitions":
		return parseLeafPath(rest, ReassignPartitionsZnode)
	case "preferred_replica_election":
		return parseLeafPath(rest, PreferredReplicaElectionZnode)
	}
	return ZnodeRef{Kind: UnknownZnode}
}

// parseConfigPath classifies /config and its descendants.
func parseConfigPath(subpath string) ZnodeRef {
	if subpath == "" {
		return ZnodeRef{Kind: ConfigZnode}
	}

	name, rest, _ := strings.Cut(subpath, "/")
	switch name {
	case "changes":
		return parseNotificationPath(rest, configChangePrefix, ConfigChangesZnode, ConfigChangeZnode)
	case ConfigTypeTopics, ConfigTypeClients, ConfigTypeUsers, ConfigTypeBrokers, ConfigTypeIPs:
		return parseConfigTypePath(name, rest)
	}
	return ZnodeRef{Kind: UnknownZnode}
}

// parseConfigTypePath classifies /config/TYPE and its descendants.
func parseConfigTypePath(entityType, entityName string) ZnodeRef {
	if entityName == "" {
		return ZnodeRef{Kind: ConfigTypeZnode, Entity: entityType}
	}

	// Only users have nested entities, as in /config/users/USER/clients/CLIENT.
	if entityType != ConfigTypeUsers && strings.Contains(entityName, "/") {
		return ZnodeRef{Kind: UnknownZnode}
	}

	ref := ZnodeRef{Kind: ConfigEntityZnode, Entity: entityType, Name: entityName}
	if entityType == ConfigTypeTopics {
		ref.Topic = entityName
	}
	return ref
}

// parseNotificationPath classifies a znode that holds notifications, and its children. Each child's
// name consists of namePrefix and a sequence number.
func parseNotificationPath(subpath, namePrefix string, parentKind, childKind ZnodeKind) ZnodeRef {
	if subpath == "" {
		return ZnodeRef{Kind: parentKind}
	}

	sequence, hasPrefix := strings.CutPrefix(subpath, namePrefix)
	if !hasPrefix || sequence == "" || strings.Contains(sequence, "/") {
		return ZnodeRef{Kind: UnknownZnode}
	}
	return ZnodeRef{Kind: childKind, Name: sequence}
}

// ParseZnodeNumber parses a decimal number and reports whether it is in the form that Kafka writes.
// Unlike ParseID, it rejects a plus sign, leading zeros and "-0".
func ParseZnodeNumber(s string) (int32, bool) {
	digits, negative := strings.CutPrefix(s, "-")
	if digits == "" || len(digits) > maxInt32Digits {
		return 0, false
	}
	if digits[0] == '0' && s != "0" {
		return 0, false
	}

	// Package strconv would allocate an error for text that isn't a number.
	var n int64
	for i := range len(digits) {
		if !isASCIIDigit(digits[i]) {
			return 0, false
		}
		n = n*10 + int64(digits[i]-'0')
	}
	if negative {
		n = -n
	}
	return int32(n), n >= math.MinInt32 && n <= math.MaxInt32
}
