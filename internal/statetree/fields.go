package statetree

import (
	"slices"
	"strings"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/znode"
)

// A field describes a controller variable that the tree shows, such as liveBrokers.
// Kafka: ControllerContext, KafkaController.
type field struct {
	id          ID
	about       string            // a description for the details of its row
	memberKind  model.SubjectKind // the kind of its members
	sourceZnode string            // the znode from which an observer infers it; empty if there is none

	// Exactly one of these three is set. It determines what the field's children are.
	set     func(*model.View) Children // for a set: its members
	groupBy groupFunc                  // for a map of all partitions or replicas: one group for each value
	list    func(*moment) listing      // for a queue or another list: entries that have no subject

	// memberValue returns the text shown next to a member of a set. It is nil if there is no such text.
	memberValue func(*model.View, model.Subject) string
}

func (f *field) isGrouped() bool { return f.groupBy != nil }
func (f *field) isList() bool    { return f.list != nil }

// The IDs of the fields' rows.
const (
	liveBrokers     = Controller + "/liveBrokers"
	partitionStates = Controller + "/partitionStates"
	replicaStates   = Controller + "/replicaStates"
	toBeDeleted     = Controller + "/topicsToBeDeleted"
	deletionStarted = Controller + "/topicsWithDeletionStarted"
	ineligible      = Controller + "/topicsIneligibleForDeletion"
	leadershipInfo  = Controller + "/partitionLeadershipInfo"
	allTopics       = Controller + "/allTopics"
	eventQueue      = Controller + "/event queue"
	requestBatch    = Controller + "/request batch"
	requestQueues   = Controller + "/request queues"
	config          = Controller + "/config"
	watches         = Controller + "/watches"
)

// fields lists the children of Controller in the order of the tree.
var fields = []*field{{
	id:          liveBrokers,
	memberKind:  model.BrokerSubject,
	sourceZnode: znode.BrokerIDsPath,
	about:       "Registered brokers, including any that are shutting down.",
	set:         func(v *model.View) Children { return brokerKeys(v.LiveOrShuttingDown()) },
}, {
	id:          partitionStates,
	memberKind:  model.PartitionSubject,
	sourceZnode: znode.TopicsPath,
	about:       "Partitions grouped by state.",
	groupBy:     byPartitionState,
}, {
	id:          replicaStates,
	memberKind:  model.ReplicaSubject,
	sourceZnode: znode.TopicsPath,
	about:       "Replicas grouped by state.",
	groupBy:     byReplicaState,
}, {
	id:          toBeDeleted,
	memberKind:  model.TopicSubject,
	sourceZnode: znode.DeleteTopicsPath,
	about:       "The deletion queue, with the replicas each topic is waiting for.",
	set:         func(v *model.View) Children { return topicSet{&v.TopicsToBeDeleted} },
}, {
	id:         deletionStarted,
	memberKind: model.TopicSubject,
	about:      "Queued topics whose deletion has started.",
	set:        func(v *model.View) Children { return topicSet{&v.TopicsWithDeletionStarted} },
}, {
	id:          ineligible,
	memberKind:  model.TopicSubject,
	sourceZnode: znode.DeleteTopicsPath,
	about:       "Queued topics whose deletion is blocked by a broker or a reassignment.",
	set:         func(v *model.View) Children { return topicSet{&v.TopicsIneligibleForDeletion} },
	memberValue: func(v *model.View, s model.Subject) string { return v.IneligibleReason(s.Topic).Text() },
}, {
	id:          leadershipInfo,
	memberKind:  model.PartitionSubject,
	sourceZnode: znode.TopicsPath,
	about:       "Partitions grouped by leader.",
	groupBy:     byLeader,
}, {
	id:          Controller + "/partitionsBeingReassigned",
	memberKind:  model.PartitionSubject,
	sourceZnode: znode.TopicsPath,
	about:       "Partitions being reassigned.",
	set:         listReassigned,
}, {
	id:         Controller + "/shuttingDownBrokerIds",
	memberKind: model.BrokerSubject,
	about:      "Brokers that have requested a controlled shutdown.",
	set:        func(v *model.View) Children { return brokerKeys(v.ShuttingDown()) },
}, {
	id:         Controller + "/replicasOnOfflineDirs",
	memberKind: model.BrokerSubject,
	about:      "Brokers that have reported replicas in a failed log directory.",
	set:        brokersWithOfflineDirs,
	memberValue: func(v *model.View, s model.Subject) string {
		return text.Plural(v.OnOfflineDirs(s.Broker), "replica")
	},
}, {
	id:          allTopics,
	memberKind:  model.TopicSubject,
	sourceZnode: znode.TopicsPath,
	about:       "Each topic with its partitions and replicas.",
	set:         func(v *model.View) Children { return knownTopics{v} },
}, {
	id:    eventQueue,
	about: "Events queued behind the current one. Kafka: eventManager.queue.",
	list:  listEvents,
}, {
	id:    requestBatch,
	about: "Broker requests that have been batched but not yet sent. Kafka: controllerBrokerRequestBatch.",
	list:  listBatch,
}, {
	id:    requestQueues,
	about: "Requests awaiting a response from each broker. Kafka: messageQueue of brokerStateInfo.",
	list:  listChannels,
}, {
	id:    config,
	about: "Settings that affect the controller's behaviour.",
	list:  listSettings,
}, {
	id:    watches,
	about: "Znodes the controller watches and the events they trigger. Kafka: zkClient's handlers.",
	list:  listWatches,
}}

func brokersWithOfflineDirs(v *model.View) Children {
	brokers := slices.Clone(v.LiveOrShuttingDown())
	brokers = slices.DeleteFunc(brokers, func(id int32) bool { return v.OnOfflineDirs(id) == 0 })
	return brokerKeys(brokers)
}

// fieldKeys holds the keys of Controller's children.
var fieldKeys = func() Children {
	c := keyList{parent: Controller}
	for _, f := range fields {
		c.keys = append(c.keys, f.id.key())
	}
	return c
}()

// fieldIndex returns the position in fields of the field with the given name, or -1.
func fieldIndex(name string) int {
	const prefixLen = len(Controller + "/")
	return slices.IndexFunc(fields, func(f *field) bool { return string(f.id[prefixLen:]) == name })
}

// content returns the value of a field's row. It names the members if that takes few characters,
// and otherwise counts them.
func (m *moment) content(f *field) Datum {
	const maxLength = 16
	if m.whyUnknown(f) != "" {
		return unknown
	}
	if f.isList() {
		return f.list(m).total
	}

	// Don't collect names that can't possibly fit. The members of allTopics are never named.
	members := m.members(f)
	count := textOf(text.Plural(members.Len(), f.memberKind.String()))
	if members.Len() > maxLength || (f.id == allTopics && members.Len() > 0) {
		return count
	}

	names := strings.Join(keysOf(members), ",")
	if len(names) > maxLength {
		return count
	}
	return textOf(names)
}
