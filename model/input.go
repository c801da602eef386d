package model

import "fmt"

// Input is something that happened outside the controller.
type Input interface{ String() string }

// TimedInput is an input with its time, in ms since 1970.
type TimedInput struct {
	At int64
	Of Input
}

type (
	// Started: the controller process starts, and may become the controller. Session is its
	// ZooKeeper session, 0 if not known.
	Started struct{ Session int64 }
	// Stopping: the process shuts down, so the controller has to resign.
	Stopping struct{}
	// WatchFired: a one-shot watch fired.
	WatchFired struct {
		Path string
		Kind WatchKind
	}
	// SessionExpired: the ZooKeeper session has ended. The next one begins only after the
	// Expire event has ended.
	SessionExpired struct{}
	// SessionRenewed: there is a new ZooKeeper session. Its id is 0 if not known.
	SessionRenewed struct{ Session int64 }
	// Responded: a broker answered a request.
	Responded struct {
		Broker   int32
		Request  ControlRequest
		Response ControlResponse
	}
	// AlarmRang: a timer of the controller has fired.
	AlarmRang struct{ Name string }
	// Asked: a broker or client sent a request. ID is unique, and the Reply has it too.
	Asked struct {
		ID      uint64
		From    string
		Request Request
	}
	// ClientLeft: the client of a request has closed its connection before the Reply.
	ClientLeft struct{ ID uint64 }
	// ZnodeSeen: in observe mode, a znode was created, changed or deleted. Engines do not
	// get it.
	ZnodeSeen struct {
		Path    string
		Version int32
		Gone    bool
		Zxid    int64
		Missed  bool `json:",omitempty"` // it happened at an unknown time, while the connection was lost
	}
	// UncleanEnabled: unclean election was switched on for a topic, or without Topic for
	// all brokers.
	UncleanEnabled struct{ Topic string }
	// UncleanDisabled: it was switched off again for all brokers.
	UncleanDisabled struct{}
	// ProtocolLearned: all brokers of a Probe have answered. IBP is the newest inter-broker
	// protocol that all of them support.
	ProtocolLearned struct{ IBP InterBrokerProtocol }
	// Remarked: something happened around the controller: a fault struck, an operator did
	// something, a request was sent again. Engines do not get it.
	Remarked struct {
		Text    string
		Leaders Bracket `json:",omitempty"` // set if it begins or ends a change of leaders
		Routine bool    `json:"-"`          // several such remarks in a row are one Episode
	}
	// OperatorMoves: kstate's operator wants an illegal transition of a partition or,
	// with a broker, of its replica there.
	OperatorMoves struct{ Transition }
	// SettingsLearned: a broker has reported its settings after the controller had started.
	SettingsLearned struct {
		Broker   int32
		Settings ControllerSettings
	}
	// OperatorTakesOver: kstate's operator has it replace the controller From.
	OperatorTakesOver struct{ From int32 }
	// StepDropped: the controller ends its current event where it is, and then its term.
	StepDropped struct {
		Why      string
		Withdraw Withdrawal `json:",omitzero"`
		Abandons string     `json:",omitempty"` // the request that the operator abandons, as in HeldRequest.What
		// Refuse has the partitions for which waiting clients get POLICY_VIOLATION. They would retry NOT_CONTROLLER.
		Refuse []TopicPartition `json:",omitempty"`
		// Spare has the IDs of waiting elections and reassignments that the drop is not about. They are not refused,
		// and the new term handles them.
		Spare  []uint64 `json:",omitempty"`
		Pauses bool     `json:",omitempty"` // see NewTerm
	}
	// OperatorElects: kstate's operator runs an election.
	OperatorElects struct {
		Strategy   Strategy
		Partitions []TopicPartition
	}
)

func (*Started) String() string  { return "started" }
func (*Stopping) String() string { return "stopping" }
func (s *WatchFired) String() string {
	return fmt.Sprintf("watch fired: %s %s", s.Kind, s.Path)
}
func (s *ZnodeSeen) String() string {
	text := fmt.Sprintf("znode %s v%d", s.Path, s.Version)
	if s.Gone {
		text = "znode deleted: " + s.Path
	}
	if s.Missed {
		text += " (while the connection was lost)"
	}
	return text
}

func (*SessionExpired) String() string { return "ZooKeeper session expired" }
func (*SessionRenewed) String() string { return "new ZooKeeper session" }
func (s *Responded) String() string {
	return fmt.Sprintf("broker %d answered %s", s.Broker, s.Request.Kind())
}
func (s *AlarmRang) String() string { return "timer " + s.Name + " fired" }
func (s *Asked) String() string {
	return fmt.Sprintf("%s asked %s (#%d)", s.From, s.Request.RequestName(), s.ID)
}
func (s *ClientLeft) String() string { return fmt.Sprintf("the client of #%d has gone", s.ID) }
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
func (s *Remarked) String() string      { return s.Text }
func (s *OperatorMoves) String() string { return "you ask for " + s.Transition.String() }
func (s *OperatorElects) String() string {
	return fmt.Sprintf("you ask for an election by %s (%s)", s.Strategy, Plural(len(s.Partitions), "partition"))
}

func (s *SettingsLearned) String() string {
	return fmt.Sprintf("broker %d reported its settings", s.Broker)
}

func (s *OperatorTakesOver) String() string { return "you ask kstate to take over" }
func (s *StepDropped) String() string       { return "the step is dropped: " + s.Why }
