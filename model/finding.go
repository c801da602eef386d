package model

import (
	"fmt"

	"kstate/internal/util/shell"
)

// Severity says how bad a finding is.
type Severity string

// The severities, worst first.
const (
	SeverityError   Severity = "error"   // something does not work
	SeverityWarning Severity = "warning" // it works, but with less safety, or not for long
	SeverityInfo    Severity = "info"    // worth knowing
)

// PartitionFlags names a partition to a command of kstate.
func PartitionFlags(tp TopicPartition) string {
	return fmt.Sprintf(" --topic %s --partition %d", QuoteTopic(tp.Topic), tp.Partition)
}

// QuoteTopic is a topic's name for the shells of this system.
func QuoteTopic(topic string) string {
	if topic == "" || ValidateTopicName(topic) == nil {
		return topic
	}
	return shell.Quote(topic)
}

// Finding is one thing that is wrong with a cluster, or worth knowing. Its subject is in the
// fields that its kind has; the others are empty.
type Finding struct {
	Kind     string   `json:"kind"`
	Severity Severity `json:"severity"`
	Text     string   `json:"text"` // one sentence, without the full stop
	// Headline is the beginning of Text, without its details. It is empty if all of Text is the headline.
	Headline string `json:"-"`
	// Because is the subject of the finding that has caused this one, such as broker:3. It is
	// empty if this one is a cause itself.
	Because string   `json:"because,omitempty"`
	Fix     []Remedy `json:"fix,omitempty"` // what has helped on a copy, the least harmful first
	// Advice is all that may help, the best first: the remedies of Fix, and those that no copy can try.
	Advice []Advice `json:"-"`
	// OfFrame tells that the znodes don't show it, so that no copy of them can try its remedies.
	OfFrame bool `json:"-"`
	// Past tells that the harm is done, and that no remedy undoes it.
	Past bool `json:"past,omitempty"`
	// InProgress tells that it is about work which ends by itself. A text has one note for all of these.
	InProgress bool `json:"in_progress,omitempty"`
	// Since is when it was there at the latest, in ms since 1970; 0 if the source does not show that.
	Since int64    `json:"since,omitempty"`
	Try   []Remedy `json:"-"` // what may help against something that the znodes don't show
	// LeftOut tells that no remedy was tried for it, because the copy has only a part of a large cluster.
	LeftOut bool `json:"-"`
	// Waits is what the deletion of Topic waits for, if that is what was found.
	Waits *Blockers `json:"-"`

	Partition  string   `json:"partition,omitempty"` // as in orders-0
	Topic      string   `json:"topic,omitempty"`
	Topics     []string `json:"topics,omitempty"`
	Broker     *int32   `json:"broker,omitempty"`
	Brokers    []int32  `json:"brokers,omitempty"` // beside a Broker: the two ends of a broken link
	Path       string   `json:"path,omitempty"`
	Endpoint   string   `json:"endpoint,omitempty"`
	Count      int      `json:"count,omitempty"`
	Candidates []string `json:"candidates,omitempty"` // chroots that have a cluster
	*Reported           // nil unless the brokers were asked, or it is about several partitions
}

// About is the subject to explain for a finding.
func (x *Finding) About() Subject {
	tp, err := ParseTopicPartition(x.Partition)
	ref := ParsePath(x.Path)
	switch {
	case x.Is(FindingPreferredReplicasUneven):
		return Subject{Kind: LeadershipSubject}
	case x.Partition != "" && err == nil:
		return Subject{Kind: PartitionSubject, Topic: tp.Topic, Partition: tp.Partition}
	case x.Topic != "":
		return Subject{Kind: TopicSubject, Topic: x.Topic}
	case len(x.Topics) > 0:
		return Subject{Kind: TopicSubject, Topic: x.Topics[0]}
	case len(x.Brokers) > 0:
		return Subject{Kind: BrokerSubject, Broker: x.Brokers[0]}
	case x.Broker != nil && !x.Is(aboutController...):
		return Subject{Kind: BrokerSubject, Broker: *x.Broker}
	case ref.Kind == PartitionStateZnode || ref.Kind == TopicPartitionZnode:
		return Subject{Kind: PartitionSubject, Topic: ref.Topic, Partition: ref.Partition}
	case ref.Topic != "" && !x.Is(FindingControllerCannotStart):
		return Subject{Kind: TopicSubject, Topic: ref.Topic}
	}
	return Subject{Kind: ControllerSubject}
}
