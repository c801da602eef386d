package state

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/model"
)

// BrokerAnswers holds the results of querying the brokers. A broker's answer is everything that
// kstate learned from its responses to one round of requests.
//
// A BrokerAnswers must not be modified once it is shared. The zero value means that the brokers
// were not queried.
type BrokerAnswers struct {
	At int64 `json:"at"` // the time of the query, in Unix milliseconds

	// Brokers has an entry for each broker that was registered at that time.
	Brokers map[int32]*BrokerAnswer `json:"brokers"`

	// Disputes holds the brokers' metadata for the partitions on which no broker agrees with
	// ZooKeeper. It is valid only during ControllerEpoch, because a new controller sends the brokers
	// what it reads from ZooKeeper.
	ControllerEpoch int32               `json:"controller_epoch"`
	Disputes        []ReportedPartition `json:"disputes,omitempty"`

	// Bootstrapped is set if a bootstrap server responded at an address that no broker advertises.
	Bootstrapped bool `json:"bootstrapped,omitempty"`
	// Sampled is set if each broker was queried about the leaders of only some topics.
	Sampled bool `json:"sampled,omitempty"`
	// NewestTopic is the highest czxid of any topic at the time of the query. Files omit it, since
	// their topics can't change.
	NewestTopic int64 `json:"-"`

	Symptoms Symptoms `json:"symptoms,omitzero"`

	// RollCall takes the place of all the other fields while a KRaft controller is in charge. Files omit it.
	RollCall RollCall `json:"-"`
}

// A BrokerAnswer holds one broker's responses. A field may be empty because the broker didn't
// supply the data. The Gaps field lists those cases.
type BrokerAnswer struct {
	Epoch    int64   `json:"broker_epoch"` // identifies the registration under which it was queried
	Listener string  `json:"listener,omitempty"`
	Address  string  `json:"address,omitempty"` // as the broker advertises it
	Contact  Contact `json:"contact"`
	Err      string  `json:"error,omitempty"` // why the broker didn't respond
	Gaps     []Gap   `json:"gaps,omitempty"`
	Traffic  int64   `json:"-"` // bytes sent to and received from the broker

	// Oldest and Newest are the range of Kafka releases that the broker may be running.
	Oldest model.InterBrokerProtocol `json:"oldest_release,omitempty"`
	Newest model.InterBrokerProtocol `json:"newest_release,omitempty"`
	// Settings holds only the broker configs that kstate's checks depend on.
	Settings map[string]string `json:"settings,omitempty"`
	// Unguarded is set if the broker's config shows that it has neither an authorizer nor a policy.
	Unguarded bool `json:"-"`

	Dirs []LogDir         `json:"dirs,omitempty"`
	Logs map[string][]Log `json:"logs,omitempty"` // by topic, sorted by partition
	// Positions covers the partitions that the broker leads. It is the input for a LossTracker.
	Positions []Position `json:"-"`
	// StartedEmpty records, for each log that was checked, whether it was empty when the broker
	// registered. The next round of queries reuses it to avoid repeating the searches by timestamp.
	StartedEmpty map[LogStart]bool `json:"-"`

	// The following problems were confirmed by a recheck, and the znodes had not changed in between.

	// Stale is the broker's partition metadata that differs from what the controller has decided.
	Stale []ReportedPartition `json:"stale,omitempty"`
	// Refusals are the errors that it returns for partitions that it should lead.
	Refusals []Refusal `json:"refusals,omitempty"`
	// Stalls are the partitions that it leads whose high watermark is lagging.
	Stalls []Stall `json:"stalls,omitempty"`
	// Offline lists its offline replicas, by topic. See Cluster.ShuttingDown.
	Offline map[string][]int32 `json:"offline,omitempty"`
	// Strays lists the partitions for which it has a log but no assigned replica, by topic.
	Strays map[string][]int32 `json:"strays,omitempty"`
	// OtherController is the controller ID that it gives to clients. It is set only if ZooKeeper has
	// named a different controller for a while.
	OtherController *int32 `json:"other_controller,omitempty"`
}

// A Contact is the outcome of kstate's attempt to reach a broker.
type Contact string

const (
	// Answered means that the broker responded.
	Answered Contact = "answered"
	// Silent means that it accepts connections but doesn't respond to the requests that clients need.
	Silent Contact = "silent"
	// Unreachable means that no connection could be made.
	Unreachable Contact = "unreachable"
	// Rejected means that the broker is there, but authentication or TLS failed.
	Rejected Contact = "rejected"
	// NoListener means that the broker doesn't advertise the listener that kstate uses, or that
	// kstate may not read its registration.
	NoListener Contact = "no-listener"
	// Left means that the broker stopped or restarted while it was being queried.
	Left Contact = "left"
)

// A Question is a category of information that kstate requests from brokers.
type Question string

const (
	AboutLeaders  Question = "leaders"
	AboutLogs     Question = "logs"
	AboutSpace    Question = "disk-space"
	AboutOffsets  Question = "offsets"
	AboutSettings Question = "settings"

	AboutCommits      Question = "committed-offsets"
	AboutTransactions Question = "transactions"
	AboutHistory      Question = "log-history"
)

// A Gap records that a broker left a Question unanswered, either entirely or for some topics.
type Gap struct {
	About Question `json:"about"`
	Why   string   `json:"why"`
}

// TimedOut is the Gap.Why for a request that a broker accepted but never responded to. It is also
// the BrokerAnswer.Err for a connection that was neither accepted nor refused.
const TimedOut = "timed out"

// ChangeInProgress is the Gap.Why for a broker whose metadata lacks a change that it may still be applying.
const ChangeInProgress = "a recent change of replicas is still in progress"

// AllDenied is the Gap.Why about the leaders for a broker whose ACLs allow kstate nothing.
const AllDenied = "kstate lacks Describe on the cluster and on the topics, so every request is denied"

// validate checks responses loaded from a file, because the other methods assume that they are
// well formed.
func (a BrokerAnswers) validate() error {
	validContacts := []Contact{Answered, Silent, Unreachable, Rejected, NoListener, Left}
	byPartition := func(x, y Log) int { return cmp.Compare(x.Partition, y.Partition) }

	for _, id := range a.IDs() {
		b := a.Brokers[id]
		if b == nil || !slices.Contains(validContacts, b.Contact) {
			return fmt.Errorf("broker %d: field contact is missing or unknown", id)
		}

		hasInvalidDir := func(l Log) bool { return l.Dir < Unknown || int(l.Dir) >= len(b.Dirs) }
		for topic, logs := range b.Logs {
			if !slices.IsSortedFunc(logs, byPartition) {
				return fmt.Errorf("broker %d: the logs of %q are not sorted by partition", id, topic)
			}
			if slices.ContainsFunc(logs, hasInvalidDir) {
				return fmt.Errorf("broker %d: a log of %q is in a directory that is not listed", id, topic)
			}
		}
	}
	return nil
}
