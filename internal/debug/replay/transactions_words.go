package replay

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/cluster/report"
	"kstate/internal/zk/datadir"
	"kstate/model"
)

// A change describes a transaction's effect on one znode.
type change struct {
	path          string // as in the log
	in            string // without the chroot
	ref           model.ZnodeRef
	created, gone bool
	acl           bool   // only its access control list
	data          []byte // after the change
	old           []byte // before it; nil if that is not known
}

// summarize returns a human-readable description of the transaction in s.
func (r *describer) summarize(s *datadir.Step) string {
	t := s.Txn
	switch {
	case t.Type == datadir.CreateSession:
		return fmt.Sprintf("session begins, timeout %d ms", t.Timeout)
	case t.Failed:
		return "refused, nothing changed: " + refusal(t)
	}
	var words []string
	if t.Type == datadir.CloseSession {
		words = append(words, "session is closed")
		if t.Cxid == 0 {
			words[0] = "session has expired"
		}
	}
	var others []string
	for _, c := range r.changes(s) {
		if text := c.kafka(); text != "" {
			words = append(words, text)
		} else {
			others = append(others, c.plain())
		}
	}
	words = append(words, others...) // a broker's end must not hide behind the other znodes of its session
	if len(words) == 0 {
		return "nothing changed"
	}
	return model.FirstOf(words, maxChanges, "; ") // --json lists all paths
}

// maxChanges is how many changes of one transaction are told in words: a session can own
// thousands of znodes, and a topic can have thousands of partitions.
const maxChanges = 20

// refusal returns the error code of a failed transaction. For a multi transaction, it also says
// which operation failed.
func refusal(t *datadir.Txn) string {
	if t.Type != datadir.Multi {
		return t.Code.String()
	}
	for i := range t.Ops {
		if op := &t.Ops[i]; op.Type == datadir.Refused && op.Code != model.CodeOK {
			return fmt.Sprintf("%s in part %d of %d", op.Code, i+1, len(t.Ops))
		}
	}
	return "one of its parts failed"
}

// changes returns the transaction's effect on each znode. Operations on the same znode are merged
// into one change, because Kafka often creates a znode and sets its data in a single transaction.
func (r *describer) changes(s *datadir.Step) []*change {
	var list []*change
	add := func(path string) *change {
		if i := slices.IndexFunc(list, func(c *change) bool { return c.path == path }); i >= 0 {
			return list[i]
		}
		c := &change{path: path}
		c.in, _ = r.inCluster(path)
		c.ref = model.ParsePath(c.in)
		if n := s.Before.Tree.Find(path); n != nil && n.Mzxid < s.Txn.Zxid { // a snapshot may already have this change
			c.old = n.Data
		}
		list = append(list, c)
		return c
	}
	for i := range s.Txn.Ops {
		switch op := &s.Txn.Ops[i]; op.Type {
		case datadir.Check:
		case datadir.Delete, datadir.DeleteContainer:
			add(op.Path).gone = true
		case datadir.SetACL:
			add(op.Path).acl = true
		case datadir.SetData, datadir.Reconfig:
			add(op.Path).data = op.Data
		default:
			c := add(op.Path)
			c.created, c.data = true, op.Data
		}
	}
	for _, path := range s.Txn.Ephemeral {
		add(path).gone = true
	}
	return list
}

// plain describes c as a generic ZooKeeper operation, such as "delete /a/b".
func (c *change) plain() string {
	switch {
	case c.gone:
		return "delete " + c.path
	case c.created:
		return "create " + c.path
	case c.acl:
		return "new access control list for " + c.path
	}
	return "set " + c.path
}

// kafka describes c in Kafka's terms, such as "broker 1 registers". It returns "" if there is no
// Kafka-specific description.
func (c *change) kafka() string {
	if c.acl {
		return ""
	}
	switch c.ref.Kind {
	case model.PartitionStateZnode:
		return c.leadership()
	case model.TopicZnode:
		return c.topic()
	case model.BrokerZnode:
		return c.either(fmt.Sprintf("broker %d registers", c.ref.Broker), fmt.Sprintf("broker %d is gone", c.ref.Broker), fmt.Sprintf("broker %d changes its registration", c.ref.Broker))
	case model.ControllerZnode:
		return c.controller()
	case model.ControllerEpochZnode:
		if c.gone {
			return ""
		}
		return "controller epoch " + arrow(string(c.old), string(c.data))
	case model.DeleteTopicZnode:
		return c.either("deletion of topic "+c.ref.Topic+" is requested", "request to delete topic "+c.ref.Topic+" is removed", "")
	case model.ReassignPartitionsZnode:
		return c.reassignment()
	case model.PreferredReplicaElectionZnode:
		return c.either("preferred leader election requested", "the requested election is removed", "")
	case model.ConfigEntityZnode:
		return c.settings()
	}
	return ""
}

func (c *change) either(created, gone, set string) string {
	switch {
	case c.gone:
		return gone
	case c.created:
		return created
	}
	return set
}

// arrow formats a change of value as "old -> now". If the old value is empty or unchanged, it
// returns only the new value.
func arrow(old, now string) string {
	if old == "" || old == now {
		return now
	}
	return old + " -> " + now
}

func (c *change) leadership() string {
	tp := c.ref.TopicPartition().String()
	if c.gone {
		return tp + ": its state is deleted"
	}
	now, ok, err := model.DecodePartitionState(c.in, c.data)
	if !ok || err != nil {
		return tp + ": its state cannot be read"
	}
	leader, isr := "leader "+model.LeaderName(now.Leader), model.IDsOrNone(now.ISR)
	if old, ok, err := model.DecodePartitionState(c.in, c.old); c.old != nil && ok && err == nil {
		switch before := model.IDsOrNone(old.ISR); {
		case old.Leader != now.Leader:
			leader = report.LeaderChange(old.Leader, now.Leader)
		case before != isr:
			return fmt.Sprintf("%s: ISR %s -> %s, %s", tp, before, isr, leader)
		default:
			return fmt.Sprintf("%s: %s, ISR %s, leader epoch %d -> %d", tp, leader, isr, old.LeaderEpoch, now.LeaderEpoch)
		}
	}
	return fmt.Sprintf("%s: %s, ISR %s", tp, leader, isr)
}

func (c *change) controller() string {
	if c.gone {
		if id, ok, err := model.DecodeController(c.in, c.old); c.old != nil && ok && err == nil {
			return fmt.Sprintf("broker %d is no longer the controller", id)
		}
		return "there is no controller any more"
	}
	id, ok, err := model.DecodeController(c.in, c.data)
	if !ok || err != nil {
		return ""
	}
	return fmt.Sprintf("broker %d becomes the controller", id)
}

// topic describes a change to a topic's znode, such as its creation, its deletion or a new replica
// assignment.
func (c *change) topic() string {
	if c.gone {
		return "topic " + c.ref.Topic + " is deleted"
	}
	now, ok, err := model.DecodeTopic(c.in, c.data)
	if !ok || err != nil {
		return ""
	}
	if c.created {
		return fmt.Sprintf("topic %s is created with %s", c.ref.Topic, model.Plural(len(now.Partitions), "partition"))
	}
	old, ok, err := model.DecodeTopic(c.in, c.old)
	if c.old == nil || !ok || err != nil {
		return "the assignment of topic " + c.ref.Topic + " changes"
	}
	var words []string
	for i := range now.Partitions {
		p := &now.Partitions[i]
		before, had := old.Assignment(p.Partition)
		name, replicas := model.TP(c.ref.Topic, p.Partition).String(), model.IDsOrNone(p.Replicas)
		switch {
		case !had:
			words = append(words, name+" is added on "+replicas)
		case !slices.Equal(before.Replicas, p.Replicas):
			words = append(words, fmt.Sprintf("%s: replicas %s -> %s", name, model.IDsOrNone(before.Replicas), replicas))
		case before.IsBeingReassigned() && !p.IsBeingReassigned():
			words = append(words, name+": reassignment ends")
		}
	}
	if len(words) == 0 {
		return "topic " + c.ref.Topic + " is written again, with the same replicas"
	}
	return model.FirstOf(words, maxChanges, "; ")
}

func (c *change) reassignment() string {
	if c.gone {
		return "the request for a reassignment is removed"
	}
	list, err := model.DecodeReassignPartitions(c.in, c.data)
	if err != nil || len(list) == 0 {
		return c.either("a reassignment is requested", "", "the request for a reassignment changes")
	}
	words := make([]string, len(list))
	for i := range list {
		words[i] = fmt.Sprintf("%s to %s", list[i].TopicPartition, model.IDsOrNone(list[i].Replicas))
	}
	return "a reassignment is requested: " + model.FirstOf(words, maxChanges, ", ")
}

func (c *change) settings() string {
	of := strings.TrimSuffix(c.ref.Entity, "s") + " " + c.ref.Name
	if c.gone {
		return "settings of " + of + " are deleted"
	}
	masked := model.MaskedData(c.in, c.data)
	config, err := model.DecodeConfig(c.in, masked)
	if err != nil {
		return "settings of " + of + " change"
	}
	var list []string
	for key, value := range config {
		list = append(list, key+"="+value)
	}
	slices.Sort(list)
	if len(list) == 0 {
		return "settings of " + of + ": no overrides"
	}
	return "settings of " + of + ": " + strings.Join(list, ", ")
}
