package model

import (
	"fmt"
	"strconv"
	"strings"
)

// Fault is a failure that waits for its moment: when Match comes true for the n-th time,
// Effect happens. It is data, so that scenarios, keys and the simulation share it.
type Fault struct {
	Match  FaultMatch
	Effect FaultEffect
}

// FaultPoint is where a fault strikes.
type FaultPoint uint8

const (
	AtOp     FaultPoint = iota + 1 // an operation on ZooKeeper
	AtSend                         // a request about to be queued for a broker
	AtAnswer                       // a broker's answer to a request, before the controller has it
	AtStep                         // any step, by its line in the log
)

// OpMatch says which operations on ZooKeeper a fault strikes.
type OpMatch string

const (
	AnyRead  OpMatch = "read"
	AnyWrite OpMatch = "write"
	GetOp    OpMatch = "get"
	ExistsOp OpMatch = "exists"
	ListOp   OpMatch = "children"
	CreateOp OpMatch = "create"
	SetOp    OpMatch = "set"
	DeleteOp OpMatch = "delete"
)

const everyTime = "every" // in a fault's text

// OpMatches lists the words of OpMatch.
var OpMatches = []OpMatch{AnyWrite, AnyRead, GetOp, ExistsOp, ListOp, CreateOp, SetOp, DeleteOp}

// Has tells whether it includes an operation.
func (m OpMatch) Has(k OpKind) bool {
	switch m {
	case AnyRead:
		return k < OpCreate
	case AnyWrite:
		return k.Writes()
	}
	return string(m) == k.String()
}

// EveryTime in FaultMatch.Nth lets the fault strike each time.
const EveryTime = -1

// AnyBroker in FaultMatch.Broker.
const AnyBroker int32 = -1

// FaultMatch says when a fault strikes.
type FaultMatch struct {
	At      FaultPoint
	Op      OpMatch     // AtOp
	Path    Pattern     // AtOp
	Broker  int32       // AtSend, AtAnswer: or AnyBroker
	Request RequestKind // AtSend, AtAnswer: or 0 for any
	Text    Pattern     // AtStep: part of the step's line
	Nth     int         // at which match it strikes, from 1, or EveryTime
}

// EffectKind is what a fault does.
type EffectKind uint8

const (
	AnswerCode     EffectKind = iota + 1 // AtOp: ZooKeeper answers Code, and the operation is not done
	FenceFails                           // AtOp: the check of /controller_epoch fails, as if there were another controller
	LeavesDirty                          // AtOp: as FenceFails, while a batch has unsent requests, which then stay in it
	LostBefore                           // AtOp: the connection breaks before ZooKeeper gets it; it is sent again
	LostAfter                            // AtOp: the connection breaks between the operation and its answer; it is sent again
	ExpiresSession                       // AtOp: the session ends before it
	DropAnswer                           // AtAnswer: the connection breaks instead of the answer; the request is sent again
	DelayAnswer                          // AtAnswer: it comes Millis later, and so do later requests
	HoldAnswer                           // AtAnswer: it waits for ReleaseAnswers, and so do later requests
	ErrorAnswer                          // AtAnswer: it has Error, in each partition if there are any
	DoFirst                              // anywhere: Do is done first
)

// FaultEffect is what happens then.
type FaultEffect struct {
	Kind   EffectKind
	Code   Code
	Error  KafkaError
	Millis int64
	Do     Command // see CanBeFault
}

// FaultCodes are the codes that a fault can answer with. SESSIONEXPIRED is not among
// them, because it does not concern a single operation: see ExpiresSession.
var FaultCodes = []Code{CodeNoNode, CodeNodeExists, CodeBadVersion, CodeNotEmpty, CodeNoAuth}

// CanBeFault tells whether a fault can carry out this command: it must be done at once,
// and without the controller, which waits meanwhile.
func CanBeFault(c Command) bool {
	switch c.(type) {
	case KillBroker, FailLogDir, CutBroker, HealBroker, SetBehavior, ExpireSession, WriteZnode, RivalTakesOver, RivalLeaves, MoveController, DeleteTopic:
		return true
	}
	return false
}

// Check says what is wrong with a fault; nil if it is possible.
func (f *Fault) Check() error {
	m, e := &f.Match, &f.Effect
	if m.Nth == 0 || m.Nth < EveryTime {
		return fmt.Errorf("matches are counted from 1, not %d", m.Nth)
	}
	at := map[EffectKind]FaultPoint{AnswerCode: AtOp, FenceFails: AtOp, LeavesDirty: AtOp, LostBefore: AtOp, LostAfter: AtOp, ExpiresSession: AtOp,
		DropAnswer: AtAnswer, DelayAnswer: AtAnswer, HoldAnswer: AtAnswer, ErrorAnswer: AtAnswer}
	switch {
	case e.Kind == DoFirst && (e.Do == nil || !CanBeFault(e.Do)):
		return fmt.Errorf("%s cannot be done while the controller waits", CommandText(e.Do))
	case e.Kind == DoFirst:
		return nil
	case at[e.Kind] == 0:
		return fmt.Errorf("there is no effect %d", e.Kind)
	case at[e.Kind] != m.At:
		return fmt.Errorf("%q is not possible there", e.String())
	case (e.Kind == FenceFails || e.Kind == LeavesDirty) && (m.Op == AnyRead || m.Op == GetOp || m.Op == ExistsOp || m.Op == ListOp):
		return fmt.Errorf("only writes are fenced")
	case e.Kind == DelayAnswer && e.Millis <= 0:
		return fmt.Errorf("a delay must be more than 0 ms, not %d", e.Millis)
	case e.Kind == LostBefore || e.Kind == LostAfter:
		if m.Nth == EveryTime {
			return fmt.Errorf("a request that is lost every time is retried forever; say which time")
		}
	case e.Kind == DropAnswer && m.Nth == EveryTime:
		return fmt.Errorf("a request whose answer is dropped every time is retried forever; say which time")
	}
	return nil
}

// Hits tells whether the fault strikes at the n-th match, from 1.
func (m *FaultMatch) Hits(n int) bool { return m.Nth == EveryTime || m.Nth == n }

// Spent tells whether the fault cannot strike after the n-th match.
func (m *FaultMatch) Spent(n int) bool { return m.Nth != EveryTime && n >= m.Nth }

// OpIs tells whether an operation matches. FenceFails needs a fence, and LeavesDirty a
// batch with unsent requests.
func (f *Fault) OpIs(c *Call, op *Op, unsent bool) bool {
	if f.Match.At != AtOp || !f.Match.Op.Has(op.Kind) || !f.Match.Path.Is(op.Path) {
		return false
	}
	switch f.Effect.Kind {
	case FenceFails:
		unsent = true // it does not matter
	case LeavesDirty:
	default:
		return true
	}
	return unsent && c.Fenced && !c.Atomic && op.Kind.Writes()
}

// AnswerIs tells whether an answer matches.
func (m *FaultMatch) AnswerIs(broker int32, k RequestKind) bool {
	return m.At == AtAnswer && (m.Broker == AnyBroker || m.Broker == broker) && (m.Request == 0 || m.Request == k)
}

// StepIs tells whether a step matches, for AtSend or AtStep.
func (m *FaultMatch) StepIs(s Step) bool {
	switch m.At {
	case AtSend:
		send, ok := s.(*Send)
		return ok && (m.Broker == AnyBroker || m.Broker == send.Broker) && (m.Request == 0 || m.Request == send.Request.Kind())
	case AtStep:
		return m.Text.In(s.String())
	}
	return false
}

// String is the fault in the language of scenarios: first the match, then the effect.
func (f *Fault) String() string { return f.Match.String() + " " + f.Effect.String() }

// String is as in scenarios: 2nd write /brokers/topics/*
func (m *FaultMatch) String() string {
	what := ""
	broker := "any broker"
	if m.Broker != AnyBroker {
		broker = "broker " + itoa(m.Broker)
	}
	request := "request"
	if m.Request != 0 {
		request = m.Request.String()
	}
	switch m.At {
	case AtOp:
		what = string(m.Op) + " " + QuoteWord(string(m.Path))
	case AtSend:
		what = request + " to " + broker
	case AtAnswer:
		what = request + " answered by " + broker
	case AtStep:
		what = "step " + strconv.Quote(string(m.Text))
	}
	switch m.Nth {
	case 1:
		return what
	case EveryTime:
		return everyTime + " " + what
	}
	return Ordinal(m.Nth) + " " + what
}

// String is as in scenarios: answers BADVERSION, lost after, ...
func (e *FaultEffect) String() string {
	switch e.Kind {
	case AnswerCode:
		return "answers " + e.Code.String()
	case FenceFails:
		return "fence fails"
	case LeavesDirty:
		return "leaves batch dirty"
	case LostBefore:
		return "lost before"
	case LostAfter:
		return "lost after"
	case ExpiresSession:
		return "session expires"
	case DropAnswer:
		return "dropped"
	case DelayAnswer:
		return fmt.Sprintf("delayed %dms", e.Millis)
	case HoldAnswer:
		return "held"
	case ErrorAnswer:
		return "error " + e.Error.String()
	case DoFirst:
		return "do " + CommandText(e.Do)
	}
	return "no effect"
}

// Ordinal is 1st, 2nd, 3rd, 4th, ...
func Ordinal(n int) string {
	suffix := "th"
	if n%100 < 11 || n%100 > 13 {
		switch n % 10 {
		case 1:
			suffix = "st"
		case 2:
			suffix = "nd"
		case 3:
			suffix = "rd"
		}
	}
	return strconv.Itoa(n) + suffix
}

// QuoteWord is a text as one word of a scenario, with quotes if necessary.
func QuoteWord(s string) string {
	if s == "" || strings.ContainsAny(s, " \t\"#\\") || strconv.Quote(s) != `"`+s+`"` {
		return strconv.Quote(s)
	}
	return s
}

// ArmedFault is a fault that was injected. Seen counts the matches, and Hit how often it
// struck. It stays until it is cleared.
type ArmedFault struct {
	ID    uint64
	Fault Fault
	Seen  int
	Hit   int
	Spent bool
}

// HeldAnswer is a broker's answer that a fault holds.
type HeldAnswer struct {
	Broker  int32
	Request string
	Since   int64 // ms since 1970
}
