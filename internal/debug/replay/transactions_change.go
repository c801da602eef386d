package replay

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// A znodeChange is a ZooKeeper transaction's effect on one znode. Its methods put that effect into
// words, for the list of transactions that "kstate replay" prints.
type znodeChange struct {
	fullPath string    // as in the transaction log
	path     string    // without the chroot
	ref      znode.Ref // path, parsed: the kind of znode, and the topic or broker that it is about

	// What happened to the znode. If none of these is set, its data was changed.
	created    bool
	deleted    bool
	aclChanged bool

	oldData []byte // nil if unknown
	newData []byte
}

// inZooKeeperTerms describes c as a generic ZooKeeper operation, such as "delete /a/b".
func (c *znodeChange) inZooKeeperTerms() string {
	switch {
	case c.deleted:
		return "delete " + c.fullPath
	case c.created:
		return "create " + c.fullPath
	case c.aclChanged:
		return "new access control list for " + c.fullPath
	}
	return "set " + c.fullPath
}

// inKafkaTerms describes what c means to Kafka, such as "broker 1 registers". Like the describe
// methods below, it returns "" if the change has no particular meaning to Kafka.
func (c *znodeChange) inKafkaTerms() string {
	if c.aclChanged {
		return ""
	}

	switch c.ref.Kind {
	case znode.PartitionStateKind:
		return c.describePartitionState()
	case znode.TopicKind:
		return c.describeTopic()
	case znode.BrokerKind:
		return c.describeBroker()
	case znode.ControllerKind:
		return c.describeController()
	case znode.ControllerEpochKind:
		return c.describeControllerEpoch()
	case znode.DeleteTopicKind:
		return c.describeDeletionRequest()
	case znode.ReassignPartitionsKind:
		return c.describeReassignmentRequest()
	case znode.PreferredReplicaElectionKind:
		return c.describeElectionRequest()
	case znode.ConfigEntityKind:
		return c.describeConfig()
	}
	return ""
}

// describePartitionState describes a change of leader or ISR, such as "orders-0: ISR 1,2 -> 1, leader 1".
func (c *znodeChange) describePartitionState() string {
	tp := c.ref.TopicPartition().String()
	if c.deleted {
		return tp + ": its state is deleted"
	}

	after, ok := decodeNewData(c, znode.DecodePartitionState)
	if !ok {
		return tp + ": its state cannot be read"
	}
	leader := model.LeaderName(after.Leader)
	isr := model.IDsOrNone(after.ISR)

	before, ok := decodeOldData(c, znode.DecodePartitionState)
	if !ok {
		return fmt.Sprintf("%s: leader %s, ISR %s", tp, leader, isr)
	}

	// Show the most important thing that has changed.
	oldISR := model.IDsOrNone(before.ISR)
	switch {
	case before.Leader != after.Leader:
		return fmt.Sprintf("%s: leader %s -> %s, ISR %s", tp, model.LeaderName(before.Leader), leader, isr)
	case oldISR != isr:
		return fmt.Sprintf("%s: ISR %s -> %s, leader %s", tp, oldISR, isr, leader)
	}
	return fmt.Sprintf("%s: leader %s, ISR %s, leader epoch %d -> %d",
		tp, leader, isr, before.LeaderEpoch, after.LeaderEpoch)
}

// describeTopic describes a topic's creation, its deletion or a change to its replica assignment.
func (c *znodeChange) describeTopic() string {
	topic := c.ref.Topic
	if c.deleted {
		return "topic " + topic + " is deleted"
	}

	after, ok := decodeNewData(c, znode.DecodeTopic)
	if !ok {
		return ""
	}
	if c.created {
		return fmt.Sprintf("topic %s is created with %s", topic, text.Plural(len(after.Partitions), "partition"))
	}

	before, ok := decodeOldData(c, znode.DecodeTopic)
	if !ok {
		return "the assignment of topic " + topic + " changes"
	}
	return describeAssignmentChange(topic, &before, &after)
}

// describeAssignmentChange lists the first few partitions whose assignment has changed:
//
//	orders-0: replicas 1,2 -> 2,3; orders-1 is added on 1,3
func describeAssignmentChange(topic string, before, after *znode.TopicAssignment) string {
	var clauses []string
	for i := range after.Partitions {
		p := &after.Partitions[i]
		name := model.TP(topic, p.Partition).String()
		replicas := model.IDsOrNone(p.Replicas)

		old, existed := before.Assignment(p.Partition)
		switch {
		case !existed:
			clauses = append(clauses, name+" is added on "+replicas)
		case !slices.Equal(old.Replicas, p.Replicas):
			oldReplicas := model.IDsOrNone(old.Replicas)
			clauses = append(clauses, fmt.Sprintf("%s: replicas %s -> %s", name, oldReplicas, replicas))
		case old.IsBeingReassigned() && !p.IsBeingReassigned():
			clauses = append(clauses, name+": reassignment ends")
		}
	}

	if len(clauses) == 0 {
		return "topic " + topic + " is written again, with the same replicas"
	}
	return text.FirstOf(clauses, maxChanges, "; ")
}

func (c *znodeChange) describeBroker() string {
	switch {
	case c.deleted:
		return fmt.Sprintf("broker %d is gone", c.ref.Broker)
	case c.created:
		return fmt.Sprintf("broker %d registers", c.ref.Broker)
	}
	return fmt.Sprintf("broker %d changes its registration", c.ref.Broker)
}

func (c *znodeChange) describeController() string {
	if c.deleted {
		id, ok := decodeOldData(c, znode.DecodeController)
		if !ok {
			return "there is no controller any more"
		}
		return fmt.Sprintf("broker %d is no longer the controller", id)
	}

	id, ok := decodeNewData(c, znode.DecodeController)
	if !ok {
		return ""
	}
	return fmt.Sprintf("broker %d becomes the controller", id)
}

func (c *znodeChange) describeControllerEpoch() string {
	if c.deleted {
		return ""
	}

	before, after := string(c.oldData), string(c.newData)
	if before == "" || before == after {
		return "controller epoch " + after
	}
	return "controller epoch " + before + " -> " + after
}

func (c *znodeChange) describeDeletionRequest() string {
	switch {
	case c.deleted:
		return "request to delete topic " + c.ref.Topic + " is removed"
	case c.created:
		return "deletion of topic " + c.ref.Topic + " is requested"
	}
	return ""
}

func (c *znodeChange) describeElectionRequest() string {
	switch {
	case c.deleted:
		return "the requested election is removed"
	case c.created:
		return "preferred leader election requested"
	}
	return ""
}

func (c *znodeChange) describeReassignmentRequest() string {
	if c.deleted {
		return "the request for a reassignment is removed"
	}

	reassignments, err := znode.DecodeReassignPartitions(c.path, c.newData)
	if err != nil || len(reassignments) == 0 {
		if c.created {
			return "a reassignment is requested"
		}
		return "the request for a reassignment changes"
	}

	clauses := make([]string, len(reassignments))
	for i, r := range reassignments {
		clauses[i] = fmt.Sprintf("%s to %s", r.TopicPartition, model.IDsOrNone(r.Replicas))
	}
	return "a reassignment is requested: " + text.FirstOf(clauses, maxChanges, ", ")
}

// describeConfig lists an entity's new settings, with any secrets masked:
//
//	settings of topic orders: cleanup.policy=compact, retention.ms=1000
func (c *znodeChange) describeConfig() string {
	entityType := strings.TrimSuffix(c.ref.Entity, "s") // "topics" becomes "topic"
	entity := entityType + " " + c.ref.Name
	if c.deleted {
		return "settings of " + entity + " are deleted"
	}

	config, err := znode.DecodeConfig(c.path, command.MaskedData(c.path, c.newData))
	if err != nil {
		return "settings of " + entity + " change"
	}
	if len(config) == 0 {
		return "settings of " + entity + ": no overrides"
	}

	var settings []string
	for name, value := range config {
		settings = append(settings, name+"="+value)
	}
	slices.Sort(settings)
	return "settings of " + entity + ": " + strings.Join(settings, ", ")
}

// decodeNewData decodes the znode's data after c. It reports false if the data is absent or malformed.
func decodeNewData[T any](c *znodeChange, decode znodeDecoder[T]) (T, bool) {
	value, present, err := decode(c.path, c.newData)
	return value, present && err == nil
}

// decodeOldData is like decodeNewData for the data before c. It also reports false if that is unknown.
func decodeOldData[T any](c *znodeChange, decode znodeDecoder[T]) (T, bool) {
	value, present, err := decode(c.path, c.oldData)
	return value, c.oldData != nil && present && err == nil
}

// A znodeDecoder is one of the Decode functions of package znode.
type znodeDecoder[T any] func(path string, data []byte) (value T, present bool, err error)
