package query

import (
	"strings"

	"kstate/model"
	"kstate/model/finding"
	"kstate/model/history"
	"kstate/model/znode"
)

// A history record holds either a step that the controller took, with its result, or an input that the
// controller received. This file defines the fields by which a query selects such records.

// A Record is the row type for queries on history records. When a breakpoint is checked against a
// finding, Finding is set and the embedded record is empty.
type Record struct {
	*history.Record
	Number  int // its index in the history, counted from the first record ever made
	Finding *finding.Concern

	// Previous is the call stack of the previous step of the event thread, or of the same admin
	// request. It may be nil.
	Previous *model.CallStack
}

// Records are the fields of records, for the log's filter and for breakpoints.
var Records = Fields[Record]{
	{Name: "text", About: "the entry's text", Text: Record.Text},
	{Name: "bad", About: "something failed or went offline", Flag: Record.Bad},

	{Name: "state", About: "a transition's target state, such as OfflinePartition",
		Text: func(r Record) string { return r.Parts().To }, Values: stateNames()},
	{Name: "from", About: "a transition's source state",
		Text: func(r Record) string { return r.Parts().From }, Values: stateNames()},
	{Name: "topic", About: "the topic of a transition, election, mark or znode",
		Texts: func(r Record) []string { return r.subjectNames(model.TopicSubject) }},
	{Name: "partition", About: "the partition involved, such as orders-0",
		Texts: func(r Record) []string { return r.subjectNames(model.PartitionSubject) }},
	{Name: "broker", About: "the broker of a replica, request, response or registration", Number: Record.broker},

	{Name: "znode", About: "a path that is read or written", Texts: Record.Paths},
	{Name: "read", About: "reads from ZooKeeper", Flag: func(r Record) bool { return r.Paths() != nil && !r.Writes() }},
	{Name: "write", About: "writes to ZooKeeper", Flag: Record.Writes},

	{Name: "request", About: "a request sent or received, such as StopReplica", Text: Record.Request, Values: model.RequestNames},
	{Name: "event", About: "the event being started, such as TopicDeletion", Text: Record.Event, Values: model.EventNames},
	{Name: "method", About: "a Kafka method the step enters, such as onPartitionDeletion", Texts: Record.enteredMethods},
	{Name: "finding", About: "a finding's kind, such as offline-partition (breakpoints only)", Text: Record.findingKind},

	{Name: "inferred", About: "inferred rather than observed", Flag: func(r Record) bool { return r.Inferred }},
	{Name: "seq", About: "the event's sequence number", Number: func(r Record) int { return int(r.EventSeq) }},
	{Name: "position", About: "the entry's number", Number: func(r Record) int { return int(r.Position) }},
}

// stateNames returns the names of the partition states and the replica states.
func stateNames() (names []string) {
	for _, s := range model.PartitionStates {
		names = append(names, s.String())
	}
	for _, s := range model.ReplicaStates {
		names = append(names, s.String())
	}
	return names
}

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
	if call, ok := r.Step.(*model.Call); ok && call.Writes() {
		return true
	}
	return r.ChangesZnodes()
}

// Bad reports whether the record is a finding or shows something failing or going offline.
func (r Record) Bad() bool {
	if r.Finding != nil || model.IsBadStep(r.Step) {
		return true
	}
	return r.Result != nil && r.Writes() && r.Result.Failure() != ""
}

// Paths returns the paths of the znodes that the record reads or writes.
func (r Record) Paths() (paths []string) {
	switch in := r.Input.(type) {
	case *model.ZnodeSeen:
		return []string{in.Path}
	case *history.Written:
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

func (r Record) findingKind() string {
	if r.Finding == nil {
		return ""
	}
	return string(r.Finding.Kind)
}

// noPartition stands in for the partition number where only a topic is involved, or not even that.
const noPartition = -1

// Parts holds the topic, partition, broker and state transition that a step involves. The partition
// and broker are -1 if they don't apply.
type Parts struct {
	model.Replica
	From, To string
}

// Parts returns the topic, partition, broker and state transition that the record's step involves.
func (r Record) Parts() Parts {
	p := Parts{Replica: model.Replica{TopicPartition: model.TP("", noPartition), Broker: model.NoBroker}}
	switch s := r.Step.(type) {
	case *model.MoveReplica:
		p.Replica = s.Replica
		p.From = s.From.String()
		p.To = s.To.String()
	case *model.RefuseReplica:
		p.Replica = s.Replica
	case *model.MovePartition:
		p.TopicPartition = s.TopicPartition
		p.From = s.From.String()
		p.To = s.To.String()
	case *model.RefusePartition:
		p.TopicPartition = s.TopicPartition
	case *model.Elect:
		p.TopicPartition = s.TopicPartition
		p.Broker = s.Verdict.Leader
	case *model.Mark:
		p.Topic = s.Topic
	case *model.Send:
		p.Broker = s.Broker
	case *model.Link:
		p.Broker = s.Broker.ID
	}
	return p
}

// broker returns the ID of the broker that the record is about, or model.NoBroker.
func (r Record) broker() int {
	if in, ok := r.Input.(*model.Responded); ok {
		return int(in.Broker)
	}
	if r.Finding != nil && r.Finding.About.Kind == model.BrokerSubject {
		return int(r.Finding.About.Broker)
	}
	if r.ChangesZnodes() {
		for _, path := range r.Paths() {
			if ref := znode.ParsePath(path); ref.Kind == znode.BrokerKind {
				return int(ref.Broker)
			}
		}
	}
	return int(r.Parts().Broker)
}

// subjectNames returns the names of the topics or of the partitions that the record involves,
// depending on kind. They come from its step, its znodes and its finding.
func (r Record) subjectNames(kind model.SubjectKind) (names []string) {
	parts := r.Parts()
	names = appendName(names, kind, parts.Topic, parts.Partition)

	for _, path := range r.Paths() {
		ref := znode.ParsePath(path)
		if ref.Kind == znode.PartitionStateKind {
			names = appendName(names, kind, ref.Topic, ref.Partition)
		} else {
			names = appendName(names, kind, ref.Topic, noPartition)
		}
	}

	if r.Finding != nil {
		for _, tp := range r.Finding.Partitions {
			names = appendName(names, kind, tp.Topic, tp.Partition)
		}
		for _, topic := range r.Finding.Topics {
			names = appendName(names, kind, topic, noPartition)
		}
	}
	return names
}

// appendName appends the name of the topic or of the partition, depending on kind, if there is one.
func appendName(names []string, kind model.SubjectKind, topic string, partition int32) []string {
	if topic == "" || (kind != model.TopicSubject && partition < 0) {
		return names
	}
	return append(names, model.Subject{Kind: kind, Topic: topic, Partition: partition}.Name())
}
