package state

import (
	"kstate/internal/util/text"
	"kstate/model/znode"
)

// A Verdict is the answer to a yes-or-no question, or Undecided if the known facts don't settle it.
type Verdict uint8

// The verdicts.
const (
	Undecided Verdict = iota
	Yes
	No
)

// Facts is a bit set of the kinds of information that can be known about a cluster.
//
// kstate often sees only part of a cluster: an ACL may hide znodes, or the input may be a paste of
// a tool's output (see Paste). So each analysis names the facts that it needs, and asks
// Cluster.CheckFacts whether any of them are missing before it draws a conclusion.
type Facts uint32

// The facts. Assignments, States and TopicSettings can be known for one topic but not for another.
const (
	// Znodes means that the znodes are the cluster's real ones, so a missing or malformed znode is significant.
	Znodes           Facts = 1 << iota
	ZooKeeperMode          // how the controller behaves, which is known unless it is a KRaft controller
	LiveBrokers            // which brokers are up and which are down
	Registrations          // the addresses, racks and sessions of the live brokers
	ControllerID           // which broker is the controller
	ControllerEpoch        // the epoch, which determines the partition states that the controller may change
	TopicNames             // which topics exist
	Assignments            // all partitions of a topic, with their replicas
	States                 // whether the partitions are online, and their leaders and ISRs
	TopicSettings          // a topic's own configs
	BrokerSettings         // the dynamic broker configs in /config/brokers
	Deletions              // which topics are marked for deletion
	Requests               // what else a new controller reads: elections, reassignments, notifications, features
	OtherZnodes            // the cluster ID, the state of a migration, and the like
	ServerProperties       // the static broker configs; see Setting
	ControllerMemory       // the controller's queues, the progress of deletions, and which brokers are shutting down

	// AllFacts holds the facts that ZooKeeper shows, which are those listed before ServerProperties. It
	// omits BrokerSettings, because on a secured cluster only the brokers may read them. Code that
	// depends on a broker config checks its Setting instead.
	AllFacts = (ServerProperties - 1) &^ BrokerSettings
)

// A Reason explains why some Facts are unknown.
type Reason uint8

// The reasons.
const (
	PermissionDenied Reason = iota // an ACL hides a znode
	ReadFailed                     // a read failed when the tree was exported
	NotInPaste                     // the pasted text doesn't show the facts
	OwnedByKRaft                   // a KRaft controller has taken over
	BrokersDiffer                  // the answer depends on which broker becomes the controller
	NotInZooKeeper                 // only the controller knows the facts
	NotGiven                       // the operator has not supplied server.properties
)

// MissingFacts describes which facts about a cluster are unknown and why. It also serves as the
// error returned when a question can't be answered without those facts.
type MissingFacts struct {
	Facts  Facts
	Reason Reason
	Path   string // the znode that could not be read, if that is the reason

	brokersAsked bool // the brokers were already queried, so Supply must not suggest that
}

// Why returns a human-readable explanation of why the facts are unknown.
func (m *MissingFacts) Why() string {
	switch m.Reason {
	case PermissionDenied:
		return "no permission to read " + text.Printable(m.Path)
	case ReadFailed:
		return text.Printable(m.Path) + " could not be read"
	case NotInPaste:
		return "a paste does not show whether the controller and brokers are working"
	case NotInZooKeeper:
		return "only the controller knows"
	case BrokersDiffer:
		return "the brokers have different settings, and any of them can become the controller"
	case OwnedByKRaft:
		return "a KRaft controller owns the cluster, and ZooKeeper does not show what it would do"
	}
	return "ZooKeeper does not show server.properties"
}

// Supply returns advice for the operator on how to supply the missing facts.
func (m *MissingFacts) Supply() string {
	switch m.Reason {
	case ReadFailed:
		return "export the tree again"
	case NotInPaste:
		return "pass --zookeeper"
	case OwnedByKRaft:
		return "see kstate migrate status"
	case NotInZooKeeper:
		return "see its controller.log"
	case BrokersDiffer:
		return "set the same value on all brokers"
	case NotGiven:
		return "pass --properties"
	}

	// Permission was denied. The brokers can report their own configs, but other facts need credentials.
	if m.Facts == BrokerSettings && !m.brokersAsked {
		return "pass --ask-brokers"
	}
	return "authenticate to ZooKeeper with --properties and --jaas"
}

func (m *MissingFacts) Error() string { return m.Why() + " (" + m.Supply() + ")" }

// Listings are the facts that nearly every answer needs: which brokers are up, and which topics exist.
const Listings = LiveBrokers | TopicNames

// FactsAt returns the facts stored in the znode at path and its descendants. It returns 0 for the
// znodes of users, tokens and other applications.
func FactsAt(path string) Facts {
	const (
		ofBrokers = LiveBrokers | Registrations | States // a partition is online only if its leader is live
		ofTopics  = TopicNames | Assignments | States
	)

	switch ref := znode.ParsePath(path); ref.Kind {
	case znode.RootKind:
		return (AllFacts &^ Znodes) | BrokerSettings
	case znode.ControllerKind:
		return ControllerID
	case znode.ControllerEpochKind:
		return ControllerEpoch
	case znode.BrokersKind:
		return ofBrokers | ofTopics
	case znode.BrokerIDsKind:
		return ofBrokers
	case znode.BrokerKind:
		return Registrations
	case znode.TopicsKind:
		return ofTopics
	case znode.TopicKind:
		return Assignments | States
	case znode.TopicPartitionsKind, znode.TopicPartitionKind, znode.PartitionStateKind:
		return States
	case znode.AdminKind:
		return Deletions | Requests
	case znode.DeleteTopicsKind:
		return Deletions
	case znode.ReassignPartitionsKind, znode.PreferredReplicaElectionKind, znode.FeatureKind,
		znode.IsrChangesKind, znode.IsrChangeKind, znode.LogDirEventsKind, znode.LogDirEventKind:
		return Requests
	case znode.DeleteTopicKind, znode.ClusterKind, znode.ClusterIDKind, znode.MigrationKind:
		return OtherZnodes
	case znode.ConfigKind:
		return TopicSettings | BrokerSettings
	case znode.ConfigTypeKind, znode.ConfigEntityKind:
		switch ref.Entity {
		case znode.ConfigTypeTopics:
			return TopicSettings
		case znode.ConfigTypeBrokers:
			return BrokerSettings
		}
	case znode.UnknownKind:
		if path == znode.TopicDeletionFlagPath || znode.ParentPath(path) == znode.BrokerIDsPath {
			return OtherZnodes
		}
	}
	return 0
}
