package model

import (
	"fmt"
	"strconv"
	"strings"
)

// Paths returns the paths of the znodes that describe the subject.
func (s Subject) Paths() []string {
	tp := TP(s.Topic, s.Partition)
	switch s.Kind {
	case TopicSubject:
		return []string{TopicPath(s.Topic), TopicConfigPath(s.Topic), DeleteTopicPath(s.Topic)}
	case PartitionSubject:
		return []string{TopicPartitionStatePath(tp), TopicPath(s.Topic)}
	case ReplicaSubject:
		return []string{TopicPartitionStatePath(tp), BrokerIDPath(s.Broker)}
	case BrokerSubject:
		return []string{BrokerIDPath(s.Broker)}
	case ControllerSubject:
		return []string{ControllerPath, ControllerEpochPath}
	}
	return nil
}

var subjectKindNames = [...]string{"", "topic", "partition", "replica", "broker", "leadership", "controller"}

// String returns the kind's command-line name, such as "topic".
func (k SubjectKind) String() string { return subjectKindNames[k] }

// Name returns the subject's name, such as "orders" for a topic, "orders-0" for a partition,
// "orders-0@3" for a replica or "3" for a broker. It returns "" for other kinds.
func (s Subject) Name() string {
	tp := TP(s.Topic, s.Partition)
	switch s.Kind {
	case TopicSubject:
		return s.Topic
	case PartitionSubject:
		return tp.String()
	case ReplicaSubject:
		return Replica{TopicPartition: tp, Broker: s.Broker}.String()
	case BrokerSubject:
		return itoa(s.Broker)
	}
	return ""
}

// PartitionAsSubject returns the Subject that refers to tp.
func PartitionAsSubject(tp TopicPartition) Subject {
	return Subject{Kind: PartitionSubject, Topic: tp.Topic, Partition: tp.Partition}
}

// Arguments returns the shell-quoted arguments that select the subject in a "kstate why" command. A
// topic name that begins with a dash is passed with --topic so that it isn't mistaken for a flag.
func (s Subject) Arguments() string {
	switch {
	case s.Name() == "":
		return s.Kind.String()
	case !strings.HasPrefix(s.Name(), "-"):
		return s.Kind.String() + " " + QuoteTopic(s.Name())
	}
	text := s.Kind.String() + " --topic=" + QuoteTopic(s.Topic)
	if s.Kind != TopicSubject {
		text += " --partition " + itoa(s.Partition)
	}
	if s.Kind == ReplicaSubject {
		text += " --broker " + itoa(s.Broker)
	}
	return text
}

// ParseSubject parses the name of a subject of the given kind, in the format returned by
// Subject.Name. The name is ignored for LeadershipSubject and ControllerSubject.
func ParseSubject(kind SubjectKind, name string) (Subject, error) {
	s := Subject{Kind: kind}
	var err error
	switch kind {
	case TopicSubject:
		if s.Topic = name; name == "" {
			err = fmt.Errorf("a topic needs a name")
		}
	case PartitionSubject:
		var tp TopicPartition
		tp, err = ParseTopicPartition(name)
		s.Topic, s.Partition = tp.Topic, tp.Partition
	case ReplicaSubject:
		i := strings.LastIndexByte(name, '@')
		if i < 0 {
			return s, fmt.Errorf("%q is not a replica: write it like orders-0@3", name)
		}
		if s, err = ParseSubject(PartitionSubject, name[:i]); err != nil {
			return s, err
		}
		s.Kind = ReplicaSubject
		s.Broker, err = parseBroker(name[i+1:])
	case BrokerSubject:
		s.Broker, err = parseBroker(name)
	}
	return s, err
}

func parseBroker(text string) (int32, error) {
	n, err := strconv.ParseInt(text, 10, 32)
	if err != nil || n < 0 {
		return 0, fmt.Errorf("%q is not a broker id", text)
	}
	return int32(n), nil
}

// ReadZnodes reads the znodes at the given paths. It builds a single Call and executes it with the
// given function. In the result, the Missing field marks znodes that don't exist, and Err is set
// for those that can't be read. ReadZnodes also returns the first read error.
func ReadZnodes(do func(*Call) Result, purpose string, paths ...string) ([]Znode, error) {
	out := make([]Znode, len(paths))
	call := &Call{Purpose: purpose, Ops: make([]Op, len(paths))}
	for i, path := range paths {
		out[i].Path, call.Ops[i] = path, Op{Kind: OpGet, Path: path}
	}
	if len(paths) == 0 {
		return out, nil
	}
	r := do(call)
	var failed error
	for i := range out {
		z, code := &out[i], r.Code
		if i < len(r.Ops) {
			z.Data, z.Stat, code = r.Ops[i].Data, r.Ops[i].Stat, r.Ops[i].Code
		}
		z.Missing = code == CodeNoNode
		if i < len(r.Ops) && (code == CodeOK || z.Missing) {
			continue
		}
		err := fmt.Errorf("get %s: ZooKeeper answered %s", z.Path, code)
		if z.Err = err.Error(); failed == nil {
			failed = err
		}
	}
	return out, failed
}
