package query

import (
	"cmp"
	"strings"

	"kstate/model"
)

// A Record is the row type for queries on history records. When a breakpoint is checked against a
// finding, Finding is set and the embedded record is empty.
type Record struct {
	*model.Record
	Number   int // counted from the first one ever
	Finding  *model.Concern
	Previous *model.Origin // of the previous step of the event thread, or of the same admin request; may be nil
}

// Records are the fields of records, for the log's filter and for breakpoints.
var Records = Fields[Record]{
	{Name: "text", About: "the entry's text", Text: Record.Text},
	{Name: "bad", About: "something failed or went offline", Flag: Record.Bad},
	{Name: "state", About: "a transition's target state, " +
		"such as OfflinePartition", Values: stateNames, Text: func(r Record) string { return r.Parts().To }},
	{Name: "from", About: "a transition's source state", Values: stateNames, Text: func(r Record) string { return r.Parts().From }},
	{Name: "topic", About: "the topic of a transition, election, " +
		"mark or znode", Texts: func(r Record) []string { return r.names(model.TopicSubject) }},
	{Name: "partition", About: "the partition involved, such as orders-0", Texts: func(r Record) []string { return r.names(model.PartitionSubject) }},
	{Name: "broker", About: "the broker of a replica, request, response or registration", Number: Record.broker},
	{Name: "znode", About: "a path that is read or written", Texts: Record.Paths},
	{Name: "read", About: "reads from ZooKeeper", Flag: func(r Record) bool { return r.Paths() != nil && !r.Writes() }},
	{Name: "write", About: "writes to ZooKeeper", Flag: Record.Writes},
	{Name: "request", About: "a request sent or received, such as StopReplica", Values: model.RequestNames, Text: Record.Request},
	{Name: "event", About: "the event being started, such as TopicDeletion", Values: model.EventNames, Text: Record.Event},
	{Name: "method", About: "a Kafka method the step enters, such as onPartitionDeletion", Texts: Record.enteredMethods},
	{Name: "finding", About: "a finding's kind, " +
		"such as offline-partition (breakpoints only)", Text: func(r Record) string { return cmp.Or(r.Finding, &model.Concern{}).Kind }},
	{Name: "inferred", About: "inferred rather than observed", Flag: func(r Record) bool { return r.Inferred }},
	{Name: "seq", About: "the event's sequence number", Number: func(r Record) int { return int(r.EventSeq) }},
	{Name: "position", About: "the entry's number", Number: func(r Record) int { return int(r.Position) }},
}

var stateNames = func() (names []string) {
	for _, s := range model.PartitionStates {
		names = append(names, s.String())
	}
	for _, s := range model.ReplicaStates {
		names = append(names, s.String())
	}
	return names
}()

// Text returns the record's one-line description, including the failure if its step failed.
func (r Record) Text() string {
	switch {
	case r.Finding != nil:
		return r.Finding.Text
	case r.Input != nil:
		return r.Input.String()
	case r.Result != nil:
		return strings.TrimSpace(r.Step.String() + " " + r.Result.Failure())
	}
	return r.Step.String()
}

// Writes reports whether the record is a ZooKeeper write or an observed znode change.
func (r Record) Writes() bool {
	c, ok := r.Step.(*model.Call)
	return ok && c.Writes() || r.ChangesZnodes()
}

// Bad reports whether the record is a finding or shows something failing or going offline.
func (r Record) Bad() bool {
	return r.Finding != nil || model.IsBadStep(r.Step) || r.Result != nil && r.Writes() && r.Result.Failure() != ""
}

// Paths returns the paths of the znodes that the record reads or writes.
func (r Record) Paths() (paths []string) {
	switch in := r.Input.(type) {
	case *model.ZnodeSeen:
		return []string{in.Path}
	case *model.Written:
		return in.Paths
	}
	if c, ok := r.Step.(*model.Call); ok {
		for i := range c.Ops {
			paths = append(paths, c.Ops[i].Path)
		}
	}
	return paths
}

// Request returns the name of the Kafka request that the record sends or receives, or "" if there is none.
func (r Record) Request() string {
	if s, ok := r.Step.(*model.Send); ok {
		return s.Request.Kind().String()
	}
	if in, ok := r.Input.(*model.Asked); ok {
		return in.Request.RequestName()
	}
	return ""
}

// Event returns the name of the controller event that the record begins, or "" if it doesn't begin one.
func (r Record) Event() (name string) {
	if s, ok := r.Step.(*model.Begin); ok {
		name, _, _ = strings.Cut(s.Event.Event.String(), "(")
	}
	return name
}

// Parts holds the topic, partition, broker and state transition that a step involves. The partition
// and broker are -1 if they don't apply.
type Parts struct {
	model.Replica
	From, To string
}

// Parts returns the topic, partition, broker and state transition that the record's step involves.
func (r Record) Parts() Parts {
	p := Parts{Replica: model.Replica{TopicPartition: model.TP("", -1), Broker: model.NoBroker}}
	switch s := r.Step.(type) {
	case *model.MoveReplica:
		p = Parts{s.Replica, s.From.String(), s.To.String()}
	case *model.RefuseReplica:
		p.Replica = s.Replica
	case *model.MovePartition:
		p.TopicPartition, p.From, p.To = s.TopicPartition, s.From.String(), s.To.String()
	case *model.RefusePartition:
		p.TopicPartition = s.TopicPartition
	case *model.Elect:
		p.TopicPartition, p.Broker = s.TopicPartition, s.Verdict.Leader
	case *model.Mark:
		p.Topic = s.Topic
	case *model.Send:
		p.Broker = s.Broker
	case *model.Link:
		p.Broker = s.Broker.ID
	}
	return p
}

func (r Record) broker() int {
	if in, ok := r.Input.(*model.Responded); ok {
		return int(in.Broker)
	}
	if r.Finding != nil && r.Finding.About.Kind == model.BrokerSubject {
		return int(r.Finding.About.Broker)
	}
	if r.ChangesZnodes() {
		for _, path := range r.Paths() {
			if ref := model.ParsePath(path); ref.Kind == model.BrokerZnode {
				return int(ref.Broker)
			}
		}
	}
	return int(r.Parts().Broker)
}

// names are its topics, or its partitions.
func (r Record) names(kind model.SubjectKind) (names []string) {
	add := func(topic string, partition int32) {
		if topic != "" && (partition >= 0 || kind == model.TopicSubject) {
			names = append(names, model.Subject{Kind: kind, Topic: topic, Partition: partition}.Name())
		}
	}
	p := r.Parts()
	add(p.Topic, p.Partition)
	for _, path := range r.Paths() {
		if ref := model.ParsePath(path); ref.Kind == model.PartitionStateZnode {
			add(ref.Topic, ref.Partition)
		} else {
			add(ref.Topic, -1)
		}
	}
	if c := r.Finding; c != nil {
		for _, tp := range c.Partitions {
			add(tp.Topic, tp.Partition)
		}
		for _, topic := range c.Topics {
			add(topic, -1)
		}
	}
	return names
}
