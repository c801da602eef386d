package replay

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/cluster/report"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// A znodeChange describes a transaction's effect on one znode.
type znodeChange struct {
	fullPath string // as in the transaction log
	path     string // without the chroot
	ref      znode.Ref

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

// inKafkaTerms describes what c means to Kafka, such as "broker 1 registers". It returns "" if there
// is no such description, and so do the methods that it calls.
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

func (c *znodeChange) describePartitionState() string {
	tp := c.ref.TopicPartition().String()
	if c.deleted {
		return tp + ": its state is deleted"
	}

	after, present, err := znode.DecodePartitionState(c.path, c.newData)
	if !present || err != nil {
		return tp + ": its state cannot be read"
	}
	leader := "leader " + model.LeaderName(after.Leader)
	isr := model.IDsOrNone(after.ISR)

	before, present, err := znode.DecodePartitionState(c.path, c.oldData)
	if c.oldData == nil || !present || err != nil {
		return fmt.Sprintf("%s: %s, ISR %s", tp, leader, isr)
	}

	// Show the most important thing that has changed.
	oldISR := model.IDsOrNone(before.ISR)
	switch {
	case before.Leader != after.Leader:
		return fmt.Sprintf("%s: %s, ISR %s", tp, report.LeaderChange(before.Leader, after.Leader), isr)
	case oldISR != isr:
		return fmt.Sprintf("%s: ISR %s -> %s, %s", tp, oldISR, isr, leader)
	}
	return fmt.Sprintf("%s: %s, ISR %s, leader epoch %d -> %d", tp, leader, isr, before.LeaderEpoch, after.LeaderEpoch)
}

// describeTopic describes a topic's creation, its deletion or a change to its replica assignment.
func (c *znodeChange) describeTopic() string {
	topic := c.ref.Topic
	if c.deleted {
		return "topic " + topic + " is deleted"
	}

	after, present, err := znode.DecodeTopic(c.path, c.newData)
	if !present || err != nil {
		return ""
	}
	if c.created {
		return fmt.Sprintf("topic %s is created with %s", topic, text.Plural(len(after.Partitions), "partition"))
	}

	before, present, err := znode.DecodeTopic(c.path, c.oldData)
	if c.oldData == nil || !present || err != nil {
		return "the assignment of topic " + topic + " changes"
	}
	return describeAssignmentChange(topic, &before, &after)
}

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
			clauses = append(clauses, fmt.Sprintf("%s: replicas %s -> %s", name, model.IDsOrNone(old.Replicas), replicas))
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
		id, present, err := znode.DecodeController(c.path, c.oldData)
		if c.oldData == nil || !present || err != nil {
			return "there is no controller any more"
		}
		return fmt.Sprintf("broker %d is no longer the controller", id)
	}

	id, present, err := znode.DecodeController(c.path, c.newData)
	if !present || err != nil {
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

// describeConfig lists an entity's new settings, with any secrets masked.
func (c *znodeChange) describeConfig() string {
	entityType := strings.TrimSuffix(c.ref.Entity, "s") // "topics" becomes "topic"
	subject := "settings of " + entityType + " " + c.ref.Name
	if c.deleted {
		return subject + " are deleted"
	}

	config, err := znode.DecodeConfig(c.path, command.MaskedData(c.path, c.newData))
	if err != nil {
		return subject + " change"
	}
	if len(config) == 0 {
		return subject + ": no overrides"
	}

	var settings []string
	for name, value := range config {
		settings = append(settings, name+"="+value)
	}
	slices.Sort(settings)
	return subject + ": " + strings.Join(settings, ", ")
}
