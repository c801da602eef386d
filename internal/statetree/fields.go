package statetree

import (
	"slices"
	"strings"

	"kstate/model"
)

// field is one of the sets that a controller keeps. Kafka: ControllerContext.
type field struct {
	name, about string
	kind        model.SubjectKind // of its members
	members     func(*model.View) Children
	source      string // the znode from which an observer infers it; empty if there is none
}

const (
	liveBrokers = "liveBrokers"
	ineligible  = "topicsIneligibleForDeletion"
	offlineDirs = "replicasOnOfflineDirs"
	allTopics   = "allTopics"
)

var fields = []field{{
	name: liveBrokers, kind: model.BrokerSubject, source: model.BrokerIDsPath,
	about:   "The registered brokers, including those that are shutting down.",
	members: func(v *model.View) Children { return brokerKeys(v.LiveOrShuttingDown()) },
}, {
	name: "shuttingDownBrokerIds", kind: model.BrokerSubject,
	about:   "The brokers that have asked for a controlled shutdown.",
	members: func(v *model.View) Children { return brokerKeys(v.ShuttingDown()) },
}, {
	name: offlineDirs, kind: model.BrokerSubject,
	about: "The brokers that have reported replicas in a failed log directory.",
	members: func(v *model.View) Children {
		return brokerKeys(slices.DeleteFunc(slices.Clone(v.LiveOrShuttingDown()), func(id int32) bool { return v.OnOfflineDirs(id) == 0 }))
	},
}, {
	name: "topicsToBeDeleted", kind: model.TopicSubject, source: model.DeleteTopicsPath,
	about:   "The deletion queue.",
	members: func(v *model.View) Children { return topicSet{&v.TopicsToBeDeleted} },
}, {
	name: "topicsWithDeletionStarted", kind: model.TopicSubject,
	about:   "The queued topics whose deletion has begun.",
	members: func(v *model.View) Children { return topicSet{&v.TopicsWithDeletionStarted} },
}, {
	name: ineligible, kind: model.TopicSubject, source: model.DeleteTopicsPath,
	about:   "The queued topics whose deletion must wait for a broker or a reassignment.",
	members: func(v *model.View) Children { return topicSet{&v.TopicsIneligibleForDeletion} },
}, {
	name: "partitionsBeingReassigned", kind: model.PartitionSubject, source: model.TopicsPath,
	about:   "The partitions whose replicas are being moved.",
	members: listReassigned,
}, {
	name: allTopics, kind: model.TopicSubject, source: model.TopicsPath,
	about:   "Each topic with its partitionAssignments, partitionLeadershipInfo, partitionStates and replicaStates.",
	members: func(v *model.View) Children { return knownTopics{v} },
}}

func fieldIndex(name string) int {
	for i := range fields {
		if fields[i].name == name {
			return i
		}
	}
	return -1
}

func fieldKeys() Children {
	c := few{parent: Controller}
	for i := range fields {
		c.keys = append(c.keys, fields[i].name)
	}
	return c
}

// membersText names a few members, or counts many.
func (f *field) membersText(members Children) string {
	const mostNamed = 5
	switch n := members.Len(); {
	case n == 0:
		return absent.text
	case n > mostNamed, f.name == allTopics, f.kind == model.PartitionSubject:
		return model.Plural(n, f.kind.String())
	}
	var keys []string
	for key := members.Next("", Down); key != ""; key = members.Next(key, Down) {
		keys = append(keys, key)
	}
	return strings.Join(keys, ",")
}
