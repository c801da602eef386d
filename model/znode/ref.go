package znode

import (
	"math"
	"strings"

	"kstate/model"
)

// A Kind identifies a znode's role in Kafka's ZooKeeper layout.
type Kind uint8

// Kinds of znodes. UnknownKind covers every path that Kafka does not use.
const (
	UnknownKind         Kind = iota
	RootKind                 // /
	ControllerKind           // /controller
	ControllerEpochKind      // /controller_epoch

	BrokersKind          // /brokers
	BrokerIDsKind        // /brokers/ids
	BrokerKind           // /brokers/ids/ID
	BrokerSequenceIDKind // /brokers/seqid
	TopicsKind           // /brokers/topics
	TopicKind            // /brokers/topics/TOPIC
	TopicPartitionsKind  // /brokers/topics/TOPIC/partitions
	TopicPartitionKind   // /brokers/topics/TOPIC/partitions/N
	PartitionStateKind   // /brokers/topics/TOPIC/partitions/N/state

	AdminKind                    // /admin
	DeleteTopicsKind             // /admin/delete_topics
	DeleteTopicKind              // /admin/delete_topics/TOPIC
	ReassignPartitionsKind       // /admin/reassign_partitions
	PreferredReplicaElectionKind // /admin/preferred_replica_election

	IsrChangesKind   // /isr_change_notification
	IsrChangeKind    // /isr_change_notification/isr_change_N
	LogDirEventsKind // /log_dir_event_notification
	LogDirEventKind  // /log_dir_event_notification/log_dir_event_N

	ConfigKind        // /config
	ConfigTypeKind    // /config/TYPE
	ConfigEntityKind  // /config/TYPE/NAME
	ConfigChangesKind // /config/changes
	ConfigChangeKind  // /config/changes/config_change_N

	ClusterKind         // /cluster
	ClusterIDKind       // /cluster/id
	FeatureKind         // /feature
	ProducerIDBlockKind // /latest_producer_id_block
	MigrationKind       // /migration

	// Each of these kinds covers whole subtrees.
	ConsumersKind       // /consumers
	DelegationTokenKind // /delegation_token
	ACLKind             // /kafka-acl, /kafka-acl-extended and their change notifications
)

var kindNames = [...]string{
	UnknownKind:                  "unknown",
	RootKind:                     "root",
	ControllerKind:               "controller",
	ControllerEpochKind:          "controller epoch",
	BrokersKind:                  "brokers",
	BrokerIDsKind:                "broker ids",
	BrokerKind:                   "broker",
	BrokerSequenceIDKind:         "broker sequence id",
	TopicsKind:                   "topics",
	TopicKind:                    "topic",
	TopicPartitionsKind:          "topic partitions",
	TopicPartitionKind:           "partition",
	PartitionStateKind:           "partition state",
	AdminKind:                    "admin",
	DeleteTopicsKind:             "delete topics",
	DeleteTopicKind:              "delete topic",
	ReassignPartitionsKind:       "reassign partitions",
	PreferredReplicaElectionKind: "preferred replica election",
	IsrChangesKind:               "ISR change notifications",
	IsrChangeKind:                "ISR change notification",
	LogDirEventsKind:             "log dir event notifications",
	LogDirEventKind:              "log dir event notification",
	ConfigKind:                   "config",
	ConfigTypeKind:               "config type",
	ConfigEntityKind:             "config entity",
	ConfigChangesKind:            "config changes",
	ConfigChangeKind:             "config change notification",
	ClusterKind:                  "cluster",
	ClusterIDKind:                "cluster id",
	FeatureKind:                  "feature",
	ProducerIDBlockKind:          "producer id block",
	MigrationKind:                "migration",
	ConsumersKind:                "consumers",
	DelegationTokenKind:          "delegation token",
	ACLKind:                      "acl",
}

// String returns a short name for the kind, for use in messages.
func (k Kind) String() string {
	if int(k) < len(kindNames) {
		return kindNames[k]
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
// such as ACLKind, count as persistent.
func (k Kind) Mode() CreateMode {
	switch k {
	case ControllerKind, BrokerKind:
		return Ephemeral
	case IsrChangeKind, LogDirEventKind, ConfigChangeKind:
		return PersistentSequential
	}
	return Persistent
}

// A Ref is a parsed znode path. Only the fields that apply to its Kind are set.
type Ref struct {
	Kind      Kind
	Topic     string // for TopicKind and its descendants, DeleteTopicKind, and a topic's ConfigEntityKind
	Partition int32  // for TopicPartitionKind and PartitionStateKind
	Broker    int32  // for BrokerKind
	Entity    string // entity type, e.g. "topics", for ConfigTypeKind and ConfigEntityKind
	// Name is the entity name for a ConfigEntityKind and the sequence number for a notification.
	// For ConsumersKind and DelegationTokenKind, it is the path below the subtree's root. For
	// ACLKind, it is the whole path without the leading slash.
	Name string
}

// TopicPartition returns the partition that a TopicPartitionKind or PartitionStateKind belongs to.
func (r Ref) TopicPartition() model.TopicPartition { return model.TP(r.Topic, r.Partition) }

// ParsePath classifies a znode by its path, which must not include the chroot. A path that Kafka
// would not write, such as /brokers/ids/07, has kind UnknownKind. ParsePath does not allocate.
func ParsePath(path string) Ref {
	if path == "/" {
		return Ref{Kind: RootKind}
	}
	if !strings.HasPrefix(path, "/") || strings.HasSuffix(path, "/") || strings.Contains(path, "//") {
		return Ref{Kind: UnknownKind}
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
		return parseNotificationPath(subpath, isrChangePrefix, IsrChangesKind, IsrChangeKind)
	case "log_dir_event_notification":
		return parseNotificationPath(subpath, logDirEventPrefix, LogDirEventsKind, LogDirEventKind)
	case "cluster":
		if subpath == "id" {
			return Ref{Kind: ClusterIDKind}
		}
		return parseLeafPath(subpath, ClusterKind)
	case "controller":
		return parseLeafPath(subpath, ControllerKind)
	case "controller_epoch":
		return parseLeafPath(subpath, ControllerEpochKind)
	case "feature":
		return parseLeafPath(subpath, FeatureKind)
	case "latest_producer_id_block":
		return parseLeafPath(subpath, ProducerIDBlockKind)
	case "migration":
		return parseLeafPath(subpath, MigrationKind)
	case "consumers":
		return Ref{Kind: ConsumersKind, Name: subpath}
	case "delegation_token":
		return Ref{Kind: DelegationTokenKind, Name: subpath}
	case "kafka-acl", "kafka-acl-changes", "kafka-acl-extended", "kafka-acl-extended-changes":
		return Ref{Kind: ACLKind, Name: path[1:]}
	}
	return Ref{Kind: UnknownKind}
}

// parseLeafPath classifies a znode of the given kind, below which any path is unknown.
func parseLeafPath(subpath string, kind Kind) Ref {
	if subpath != "" {
		return Ref{Kind: UnknownKind}
	}
	return Ref{Kind: kind}
}

// parseBrokersPath classifies /brokers and its descendants.
func parseBrokersPath(subpath string) Ref {
	if subpath == "" {
		return Ref{Kind: BrokersKind}
	}

	name, rest, _ := strings.Cut(subpath, "/")
	switch name {
	case "topics":
		return parseTopicsPath(rest)
	case "seqid":
		return parseLeafPath(rest, BrokerSequenceIDKind)
	case "ids":
		if rest == "" {
			return Ref{Kind: BrokerIDsKind}
		}
		if id, ok := ParseNumber(rest); ok {
			return Ref{Kind: BrokerKind, Broker: id}
		}
	}
	return Ref{Kind: UnknownKind}
}

// parseTopicsPath classifies /brokers/topics and its descendants.
func parseTopicsPath(subpath string) Ref {
	if subpath == "" {
		return Ref{Kind: TopicsKind}
	}

	topic, belowTopic, _ := strings.Cut(subpath, "/")
	switch belowTopic {
	case "":
		return Ref{Kind: TopicKind, Topic: topic}
	case "partitions":
		return Ref{Kind: TopicPartitionsKind, Topic: topic}
	}

	belowPartitions, ok := strings.CutPrefix(belowTopic, "partitions/")
	if !ok {
		return Ref{Kind: UnknownKind}
	}
	number, belowNumber, _ := strings.Cut(belowPartitions, "/")
	partition, ok := ParseNumber(number)
	if !ok {
		return Ref{Kind: UnknownKind}
	}

	switch belowNumber {
	case "":
		return Ref{Kind: TopicPartitionKind, Topic: topic, Partition: partition}
	case "state":
		return Ref{Kind: PartitionStateKind, Topic: topic, Partition: partition}
	}
	return Ref{Kind: UnknownKind}
}

// parseAdminPath classifies /admin and its descendants.
func parseAdminPath(subpath string) Ref {
	if subpath == "" {
		return Ref{Kind: AdminKind}
	}

	name, rest, _ := strings.Cut(subpath, "/")
	switch name {
	case "delete_topics":
		if rest == "" {
			return Ref{Kind: DeleteTopicsKind}
		}
		if !strings.Contains(rest, "/") {
			return Ref{Kind: DeleteTopicKind, Topic: rest}
		}
	case "reassign_partitions":
		return parseLeafPath(rest, ReassignPartitionsKind)
	case "preferred_replica_election":
		return parseLeafPath(rest, PreferredReplicaElectionKind)
	}
	return Ref{Kind: UnknownKind}
}

// parseConfigPath classifies /config and its descendants.
func parseConfigPath(subpath string) Ref {
	if subpath == "" {
		return Ref{Kind: ConfigKind}
	}

	name, rest, _ := strings.Cut(subpath, "/")
	switch name {
	case "changes":
		return parseNotificationPath(rest, configChangePrefix, ConfigChangesKind, ConfigChangeKind)
	case ConfigTypeTopics, ConfigTypeClients, ConfigTypeUsers, ConfigTypeBrokers, ConfigTypeIPs:
		return parseConfigTypePath(name, rest)
	}
	return Ref{Kind: UnknownKind}
}

// parseConfigTypePath classifies /config/TYPE and its descendants.
func parseConfigTypePath(entityType, entityName string) Ref {
	if entityName == "" {
		return Ref{Kind: ConfigTypeKind, Entity: entityType}
	}

	// Only users have nested entities, as in /config/users/USER/clients/CLIENT.
	if entityType != ConfigTypeUsers && strings.Contains(entityName, "/") {
		return Ref{Kind: UnknownKind}
	}

	ref := Ref{Kind: ConfigEntityKind, Entity: entityType, Name: entityName}
	if entityType == ConfigTypeTopics {
		ref.Topic = entityName
	}
	return ref
}

// parseNotificationPath classifies a znode that holds notifications, and its children. Each child's
// name consists of namePrefix and a sequence number.
func parseNotificationPath(subpath, namePrefix string, parentKind, childKind Kind) Ref {
	if subpath == "" {
		return Ref{Kind: parentKind}
	}

	sequence, hasPrefix := strings.CutPrefix(subpath, namePrefix)
	if !hasPrefix || sequence == "" || strings.Contains(sequence, "/") {
		return Ref{Kind: UnknownKind}
	}
	return Ref{Kind: childKind, Name: sequence}
}

// ParseNumber parses a decimal number and reports whether it is in the form that Kafka writes.
// Unlike ParseID, it rejects a plus sign, leading zeros and "-0".
func ParseNumber(s string) (int32, bool) {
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
