package finding

import (
	"kstate/internal/util/shell"
	"kstate/model"
	"kstate/model/znode"
)

// A Severity indicates how serious a finding is.
type Severity string

// The severities, from most to least serious.
const (
	SeverityError   Severity = "error"   // something isn't working
	SeverityWarning Severity = "warning" // the cluster works, but is less safe or will soon have problems
	SeverityInfo    Severity = "info"    // informational only
)

// QuoteTopic returns a topic name in a form that is safe to use in this platform's shells. It
// quotes invalid names, and returns valid or empty names unchanged.
func QuoteTopic(topic string) string { return TopicArg(topic).String() }

// TopicArg is like QuoteTopic, but returns an argument for a command.
func TopicArg(topic string) shell.Arg {
	if topic == "" || model.ValidateTopicName(topic) == nil {
		return shell.Unquoted(topic)
	}
	return shell.Quoted(topic)
}

// A Finding describes a problem or noteworthy condition in a cluster. Fields such as Partition, Topic and
// Broker identify its subject. Which of these fields are set depends on the finding's Kind.
type Finding struct {
	Kind     Kind     `json:"kind"`
	Severity Severity `json:"severity"`
	Text     string   `json:"text"` // one sentence, without a final period

	// Headline is the prefix of Text that omits the details. It is empty if Text has no details.
	Headline string `json:"-"`

	// Because identifies the finding's root cause, such as "broker:3". It is empty if the finding
	// is itself a root cause.
	Because string `json:"because,omitempty"`

	// Remedies lists every remedy that may help, best first. JSON shows only the Fixes among them.
	Remedies Remedies `json:"fix,omitzero"`

	// DashboardOnly reports whether the finding was derived from the dashboard's frame instead of from the
	// znodes. The remedies for such a finding can't be simulated.
	DashboardOnly bool `json:"-"`

	// Past reports whether the damage is already done and no remedy can undo it.
	Past bool `json:"past,omitempty"`

	// InProgress reports whether the finding is about ongoing work that will finish on its own.
	// Text output combines all such findings into one note.
	InProgress bool `json:"in_progress,omitempty"`

	// RunsUnregistered reports whether Broker is running, in a finding about its missing registration.
	RunsUnregistered bool `json:"-"`

	// Since is the time by which the problem had started, in Unix milliseconds, or 0 if unknown.
	// The problem may have started earlier.
	Since int64 `json:"since,omitempty"`

	// LeftOut reports whether the finding's remedies went untested because the simulation covered
	// only part of a large cluster.
	LeftOut bool `json:"-"`

	// Waits describes what is blocking the deletion of Topic. It is set only for findings about a
	// pending deletion.
	Waits *Blockers `json:"-"`

	// The remaining fields identify the subject and give details, as far as they apply to the Kind.

	Partition string   `json:"partition,omitempty"` // e.g. "orders-0"
	Topic     string   `json:"topic,omitempty"`
	Topics    []string `json:"topics,omitempty"`
	Broker    *int32   `json:"broker,omitempty"`

	// Brokers lists the brokers involved. If the Broker field is also set, this list holds the two
	// ends of a broken network link.
	Brokers []int32 `json:"brokers,omitempty"`

	Path       string   `json:"path,omitempty"` // the path of a znode
	Endpoint   string   `json:"endpoint,omitempty"`
	Count      int      `json:"count,omitempty"`
	Candidates []string `json:"candidates,omitempty"` // other chroots that contain a Kafka cluster

	// Reported is nil unless the brokers were queried or the finding covers several partitions.
	*Reported
}

// About returns the Subject that the finding is about. The Explanation for that subject covers the finding.
func (x *Finding) About() model.Subject {
	if x.Is(PreferredReplicasUneven) {
		return model.Subject{Kind: model.LeadershipSubject}
	}

	// Prefer the most specific subject that the finding names.
	if tp, err := model.ParseTopicPartition(x.Partition); x.Partition != "" && err == nil {
		return model.PartitionAsSubject(tp)
	}
	switch {
	case x.Topic != "":
		return model.Subject{Kind: model.TopicSubject, Topic: x.Topic}
	case len(x.Topics) > 0:
		return model.Subject{Kind: model.TopicSubject, Topic: x.Topics[0]}
	case len(x.Brokers) > 0:
		return model.Subject{Kind: model.BrokerSubject, Broker: x.Brokers[0]}
	case x.Broker != nil && !x.Is(controllerKinds...):
		return model.Subject{Kind: model.BrokerSubject, Broker: *x.Broker}
	}

	// Otherwise use the partition or topic that the finding's znode belongs to. If a topic's znode
	// keeps the controller from starting, the subject is still the controller.
	ref := znode.ParsePath(x.Path)
	switch {
	case ref.Kind == znode.PartitionStateKind || ref.Kind == znode.TopicPartitionKind:
		return model.Subject{Kind: model.PartitionSubject, Topic: ref.Topic, Partition: ref.Partition}
	case ref.Topic != "" && !x.Is(ControllerCannotStart):
		return model.Subject{Kind: model.TopicSubject, Topic: ref.Topic}
	}
	return model.Subject{Kind: model.ControllerSubject}
}
