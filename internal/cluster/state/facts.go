package state

import "kstate/model"

// A Verdict is the answer to a yes-or-no question, or Undecided if the known facts don't settle it.
type Verdict uint8

// The verdicts.
const (
	Undecided Verdict = iota
	Yes
	No
)

// Facts is a bit set of the kinds of information that can be known about a cluster.
type Facts uint32

// The facts. Assignments, States and TopicSettings can be known of one topic, and not of another.
const (
	// Znodes are those of the cluster, so that a znode which is missing or malformed means something.
	Znodes           Facts = 1 << iota
	ZooKeeperMode          // what the controller does: it is no KRaft controller
	LiveBrokers            // which brokers are down
	Registrations          // the addresses, racks and sessions of those that are up
	ControllerID           // who the controller is
	ControllerEpoch        // which states it may change
	TopicNames             // which topics exist
	Assignments            // all partitions of a topic, with their replicas
	States                 // whether they are online, their leaders and their ISRs
	TopicSettings          // a topic's own
	BrokerSettings         // those that were changed at runtime, in /config/brokers
	Deletions              // which topics are marked for deletion
	Requests               // what else a controller finds when it starts: elections, moves, notifications, features
	OtherZnodes            // the cluster id, the state of a migration, and the like
	ServerProperties       // see Setting
	ControllerMemory       // its queues, the progress of deletions, and which brokers are shutting down

	// AllFacts are all that ZooKeeper shows. On a secured cluster only the brokers may read BrokerSettings, so
	// whatever depends on one of these asks for the Setting.
	AllFacts = (ServerProperties - 1) &^ BrokerSettings
)

// A Reason explains why some Facts are unknown.
type Reason uint8

// The reasons.
const (
	PermissionDenied Reason = iota
	ReadFailed              // when the tree was exported
	NotInPaste
	OwnedByKRaft
	BrokersDiffer // the answer depends on which broker becomes the controller
	NotInZooKeeper
	NotGiven // by the operator
)

// MissingFacts describes which facts about a cluster are unknown and why. It also serves as the
// error returned when a question can't be answered without those facts.
type MissingFacts struct {
	Facts  Facts
	Reason Reason
	Path   string // of the znode that could not be read, if that is the reason

	brokersAsked bool // so asking them is no way to supply the facts
}

// Why returns a human-readable explanation of why the facts are unknown.
func (l *MissingFacts) Why() string {
	switch l.Reason {
	case PermissionDenied:
		return "no permission to read " + model.Printable(l.Path)
	case ReadFailed:
		return model.Printable(l.Path) + " could not be read"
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
func (l *MissingFacts) Supply() string {
	switch {
	case l.Reason == ReadFailed:
		return "export the tree again"
	case l.Reason == NotInPaste:
		return "pass --zookeeper"
	case l.Reason == OwnedByKRaft:
		return "see kstate migrate status"
	case l.Reason == NotInZooKeeper:
		return "see its controller.log"
	case l.Reason == BrokersDiffer:
		return "set the same value on all brokers"
	case l.Reason == NotGiven:
		return "pass --properties"
	case l.Facts == BrokerSettings && !l.brokersAsked:
		return "pass --ask-brokers"
	}
	return "authenticate to ZooKeeper with --properties and --jaas"
}

func (l *MissingFacts) Error() string { return l.Why() + " (" + l.Supply() + ")" }

// Listings are the facts that nearly every answer needs: which brokers are up, and which topics exist.
const Listings = LiveBrokers | TopicNames

// FactsAt returns the facts stored in the znode at path and its descendants. It returns 0 for the
// znodes of users, tokens and other applications.
func FactsAt(path string) Facts {
	const ofBrokers, ofTopics = LiveBrokers | Registrations | States, TopicNames | Assignments | States
	switch ref := model.ParsePath(path); ref.Kind {
	case model.RootZnode:
		return AllFacts&^Znodes | BrokerSettings
	case model.ControllerZnode:
		return ControllerID
	case model.ControllerEpochZnode:
		return ControllerEpoch
	case model.BrokersZnode:
		return ofBrokers | ofTopics
	case model.BrokerIDsZnode:
		return ofBrokers
	case model.BrokerZnode:
		return Registrations
	case model.TopicsZnode:
		return ofTopics
	case model.TopicZnode:
		return Assignments | States
	case model.TopicPartitionsZnode, model.TopicPartitionZnode, model.PartitionStateZnode:
		return States
	case model.AdminZnode:
		return Deletions | Requests
	case model.DeleteTopicsZnode:
		return Deletions
	case model.ReassignPartitionsZnode, model.PreferredReplicaElectionZnode, model.IsrChangesZnode, model.IsrChangeZnode,
		model.LogDirEventsZnode, model.LogDirEventZnode, model.FeatureZnode:
		return Requests
	case model.DeleteTopicZnode, model.ClusterZnode, model.ClusterIDZnode, model.MigrationZnode:
		return OtherZnodes
	case model.ConfigZnode:
		return TopicSettings | BrokerSettings
	case model.ConfigTypeZnode, model.ConfigEntityZnode:
		switch ref.Entity {
		case model.ConfigTypeTopics:
			return TopicSettings
		case model.ConfigTypeBrokers:
			return BrokerSettings
		}
	case model.UnknownZnode:
		if path == model.TopicDeletionFlagPath || model.ParentPath(path) == model.BrokerIDsPath {
			return OtherZnodes
		}
	}
	return 0
}
