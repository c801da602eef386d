package frame

// A Pause describes why kstate's own controller is paused, when that pause will end, and what the
// operator must know before ending it. A few fields, such as ContinuedAt and Dropped, describe how the
// last pause has ended.
type Pause struct {
	Reason string // why the controller is paused, or why the dashboard has stopped in the past

	// The timeout of a pause. Real brokers depend on their controller, so a pause may be cut short.

	// ContinuesAt is the time, in Unix milliseconds, when the paused controller will resume
	// automatically unless a command arrives. It is 0 if the pause won't time out.
	ContinuesAt int64

	// Limit is how long the controller may stay paused and idle while handling one of the
	// operator's own requests. It is in milliseconds, and 0 means no limit.
	Limit int64

	// ContinuedAt is the time, in Unix milliseconds, when the controller last resumed
	// automatically. It is 0 if the operator has since paused or resumed the controller.
	ContinuedAt int64

	// ContinuedBecause is the reason why the controller last resumed automatically, such as "broker
	// 2 died". It is empty if the pause simply timed out.
	ContinuedBecause string

	// Urgent describes a problem that is affecting clients and can't be handled while the
	// controller is paused, such as "broker 2 is down". It is empty if there is none.
	Urgent string

	// ClientWaits reports whether the pause will time out early because a client is waiting. In
	// that case, the operator can postpone the timeout only by stepping.
	ClientWaits bool

	// ClientRequest describes what the waiting client wants, such as "to delete orders".
	ClientRequest string

	// DropsStep reports whether the controller will drop the pending step if the pause times out
	// (see ContinuesAt). Otherwise it will execute the step.
	DropsStep bool

	// What the operator needs to know before running the pending step or dropping it (see drop.go).

	// Stepped describes the topic deletions that the operator is stepping through in control mode,
	// or is nil if there are none. They are not in ZooKeeper until the operator confirms the loss of
	// their logs. Any DropStep command abandons these deletions. The Request field points to the same
	// value, unless the controller is paused while handling a different request.
	Stepped *HeldRequest

	Erases     bool // the next step belongs to a phase that deletes offsets or logs on real brokers
	ErasesLogs bool // the next step belongs to a phase that deletes logs on real brokers

	// Unconfirmed lists the topics whose offsets or logs that phase erases. It is nil if there is no
	// such phase, or the operator has confirmed it. See command.StepBy.Confirms.
	Unconfirmed []string

	// Registered maps the ID of each broker now registered in ZooKeeper to its broker epoch. It is
	// set only if a broker has started or stopped and the paused controller has yet to handle that.
	Registered map[int32]int64

	Gone     []int32      // brokers that a DropStep would remove from the ISRs; see model.Withdrawal
	Outdated *Outdated    // why the pending step has become harmful; nil if it hasn't
	Request  *HeldRequest // the request that the paused controller is working on, or nil
	Dropped  *Notice      // notice about the last step that was dropped, or nil
}
