package model

import (
	"fmt"

	"kstate/internal/util/text"
)

// An Input is something that happened outside the controller, such as a watch firing or a
// broker responding. Inputs are passed as pointers. The main ones are [Started], [Stopping],
// [WatchFired], [Responded], [AlarmRang], [Asked], [SessionExpired] and [SessionRenewed].
type Input interface{ String() string }

// A TimedInput is an Input with the time at which it happened, in Unix milliseconds.
type TimedInput struct {
	At int64
	Of Input
}

// Inputs from the controller's process and its ZooKeeper session.
type (
	// Started signals that the controller process has started and may try to become the active
	// controller. Session is its ZooKeeper session ID, or 0 if unknown.
	Started struct{ Session int64 }

	// Stopping signals that the process is shutting down, so the controller must resign.
	Stopping struct{}

	// AlarmRang signals that a timer set by an Alarm step has fired.
	AlarmRang struct{ Name string }

	// WatchFired signals that a one-shot ZooKeeper watch has fired.
	WatchFired struct {
		Path string
		Kind WatchKind
	}

	// SessionExpired signals that the ZooKeeper session has ended. The next session doesn't begin
	// until the controller has finished the Expire event.
	SessionExpired struct{}

	// SessionRenewed signals that a new ZooKeeper session has begun. Session is its ID, or 0 if unknown.
	SessionRenewed struct{ Session int64 }
)

func (*Started) String() string        { return "started" }
func (*Stopping) String() string       { return "stopping" }
func (s *AlarmRang) String() string    { return "timer " + s.Name + " fired" }
func (s *WatchFired) String() string   { return fmt.Sprintf("watch fired: %s %s", s.Kind, s.Path) }
func (*SessionExpired) String() string { return "ZooKeeper session expired" }
func (*SessionRenewed) String() string { return "new ZooKeeper session" }

// Inputs from brokers and clients.
type (
	// Responded delivers a broker's response to a request from the controller.
	Responded struct {
		Broker   int32
		Request  ControlRequest
		Response ControlResponse
	}

	// Asked delivers a request from a broker or client. ID is unique, and the matching Reply step
	// repeats it as RequestID.
	Asked struct {
		ID      uint64
		From    string
		Request Request
	}

	// ClientLeft signals that a client closed its connection before receiving the Reply to the
	// request with this ID.
	ClientLeft struct{ ID uint64 }
)

func (s *Responded) String() string {
	return fmt.Sprintf("broker %d answered %s", s.Broker, s.Request.Kind())
}

func (s *Asked) String() string {
	return fmt.Sprintf("%s asked %s (#%d)", s.From, s.Request.RequestName(), s.ID)
}

func (s *ClientLeft) String() string { return fmt.Sprintf("the client of #%d has gone", s.ID) }

// Inputs about the cluster's configuration.
type (
	// UncleanEnabled signals that unclean leader election was enabled for a topic. If Topic is
	// empty, the default was changed to enable it.
	UncleanEnabled struct{ Topic string }

	// UncleanDisabled signals that unclean leader election is no longer enabled by default.
	UncleanDisabled struct{}

	// ProtocolLearned signals that all the brokers in a Probe have responded. IBP is the newest
	// inter-broker protocol that they all support.
	ProtocolLearned struct{ IBP InterBrokerProtocol }

	// SettingsLearned delivers settings that a broker reported after the controller had started.
	SettingsLearned struct {
		Broker   int32
		Settings ControllerSettings
	}
)

func (s *UncleanEnabled) String() string {
	if s.Topic == "" {
		return "unclean election enabled by default"
	}
	return "unclean election enabled for " + s.Topic
}

func (*UncleanDisabled) String() string { return "unclean election no longer enabled by default" }

func (s *ProtocolLearned) String() string {
	return "brokers speak inter-broker protocol " + s.IBP.String()
}

func (s *SettingsLearned) String() string {
	return fmt.Sprintf("broker %d reported its settings", s.Broker)
}

// Inputs with which kstate and its operator steer the controller. Kafka has no equivalent of these.
type (
	// OperatorMoves signals that the operator wants the controller to attempt an illegal state
	// transition for a partition or replica.
	OperatorMoves struct{ Transition }

	// OperatorElects signals that the operator has requested a leader election for Partitions.
	OperatorElects struct {
		Strategy   Strategy
		Partitions []TopicPartition
	}

	// OperatorTakesOver signals that the operator wants kstate to replace the current controller.
	// The From field is that controller's ID, or -1 if there is none.
	OperatorTakesOver struct{ From int32 }

	// StepDropped tells the controller to drop its pending step, abort the current event and end
	// its current controller epoch.
	StepDropped struct {
		Why      string
		Withdraw Withdrawal `json:",omitzero"`
		Abandons string     `json:",omitempty"` // the request being abandoned, as in frame.HeldRequest.What

		// Refuse lists the partitions for which waiting clients get POLICY_VIOLATION instead of
		// NOT_CONTROLLER, which they would retry.
		Refuse []TopicPartition `json:",omitempty"`

		// Spare lists the IDs of waiting election and reassignment requests that are unrelated to
		// the dropped step. They aren't rejected, and are handled in the next controller epoch.
		Spare []uint64 `json:",omitempty"`

		// Pauses is set if the operator will continue stepping. See NewTerm.Pauses.
		Pauses bool `json:",omitempty"`
	}
)

func (s *OperatorMoves) String() string { return "you ask for " + s.Transition.String() }

func (s *OperatorElects) String() string {
	return fmt.Sprintf("you ask for an election by %s (%s)", s.Strategy, text.Plural(len(s.Partitions), "partition"))
}

func (s *OperatorTakesOver) String() string { return "you ask kstate to take over" }
func (s *StepDropped) String() string       { return "the step is dropped: " + s.Why }

// Inputs that are only recorded in the history.
type (
	// ZnodeSeen records that a znode was created, changed or deleted while kstate was observing a
	// cluster. It is never passed to an engine.
	ZnodeSeen struct {
		Path    string
		Version int32
		Gone    bool // the znode was deleted
		Zxid    int64
		Missed  bool `json:",omitempty"` // the change happened at an unknown time while kstate was disconnected
	}

	// Remarked is a note in the history about something external to the controller, such as an
	// injected fault, an operator action or a retried request. It is never passed to an engine.
	Remarked struct {
		Text    string
		Leaders Bracket `json:",omitempty"` // set if the note starts or ends a leader change
		Routine bool    `json:"-"`          // consecutive routine notes are merged into one episode

		// Background marks a note about how kstate is set up. Nothing has happened, so it gets no episode.
		Background bool `json:",omitempty"`
	}
)

func (s *ZnodeSeen) String() string {
	description := fmt.Sprintf("znode %s v%d", s.Path, s.Version)
	if s.Gone {
		description = "znode deleted: " + s.Path
	}
	if s.Missed {
		description += " (while the connection was lost)"
	}
	return description
}

func (s *Remarked) String() string { return s.Text }

// A Bracket marks a note in the history (see Remarked) as the start or end of a leader change. The
// replica reorderings and elections between the two notes are merged into one history.Episode.
type Bracket uint8

// Values for Remarked.Leaders.
const (
	Begins Bracket = iota + 1
	Ends
)
