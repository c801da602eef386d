package command

import (
	"fmt"
	"strconv"
	"strings"

	"kstate/model"
)

// A Fault describes a failure to be injected. Its Match field says when the fault is triggered, and
// its Effect field says what happens then. Faults are plain data so that scenarios, the dashboard
// and the random simulation can share them.
//
// In a scenario, a fault is written as its match followed by its effect. For example,
//
//	2nd write /brokers/topics/* answers BADVERSION
//
// makes ZooKeeper reject the controller's second write under /brokers/topics.
type Fault struct {
	Match  FaultMatch
	Effect FaultEffect
}

// A FaultPoint is the point at which a fault is triggered.
type FaultPoint uint8

const (
	AtOp     FaultPoint = iota + 1 // a ZooKeeper operation
	AtSend                         // a request about to be queued for a broker
	AtAnswer                       // a broker's response, before it reaches the controller
	AtStep                         // any step, matched by its log text
)

// An OpMatch selects the kinds of ZooKeeper operation that trigger a fault.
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

// OpMatches lists every OpMatch value.
var OpMatches = []OpMatch{AnyWrite, AnyRead, GetOp, ExistsOp, ListOp, CreateOp, SetOp, DeleteOp}

// Has reports whether m matches operations of kind k.
func (m OpMatch) Has(k model.OpKind) bool {
	switch m {
	case AnyRead:
		return k == model.OpGet || k == model.OpExists || k == model.OpChildren
	case AnyWrite:
		return k.Writes()
	}
	return string(m) == k.String()
}

// EveryTime is the FaultMatch.Nth value that triggers a fault on every match.
const EveryTime = -1

// AnyBroker matches every broker in FaultMatch.Broker and ReleaseAnswers.Broker.
const AnyBroker int32 = -1

// A FaultMatch specifies when a fault is triggered.
type FaultMatch struct {
	At FaultPoint

	// At determines which of these fields apply.
	Op      OpMatch           // for AtOp, the kind of operation
	Path    Pattern           // for AtOp, the znode path
	Broker  int32             // for AtSend and AtAnswer, a broker ID or AnyBroker
	Request model.RequestKind // for AtSend and AtAnswer, the request kind or 0 for any
	Text    Pattern           // for AtStep, a pattern to find in the step's text

	Nth int // which match triggers the fault, counting from 1, or EveryTime
}

// An EffectKind is the kind of failure that a fault causes.
type EffectKind uint8

const (
	// These effects apply to a ZooKeeper operation (AtOp).

	AnswerCode     EffectKind = iota + 1 // ZooKeeper returns Code without performing the operation
	FenceFails                           // the /controller_epoch check fails, as if another controller had taken over
	LeavesDirty                          // like FenceFails, but leaves unsent requests in the current batch
	LostBefore                           // the connection breaks before ZooKeeper gets the operation, which is retried
	LostAfter                            // the connection breaks after the operation is performed, and it is retried
	ExpiresSession                       // the session expires just before the operation

	// These effects apply to a broker's response (AtAnswer).

	DropAnswer  // the connection breaks before the response arrives, and the request is retried
	DelayAnswer // the response is delayed by Millis, which also delays later requests
	HoldAnswer  // the response is withheld until ReleaseAnswers, which also blocks later requests
	ErrorAnswer // the response reports FaultEffect.Error, for each partition if it lists any

	// DoFirst applies at any FaultPoint. The command in FaultEffect.Do runs first.
	DoFirst
)

// A FaultEffect specifies what happens when a fault is triggered.
type FaultEffect struct {
	Kind EffectKind

	// Kind determines which of these fields applies.
	Code   model.Code       // for AnswerCode, ZooKeeper's result code
	Error  model.KafkaError // for ErrorAnswer, the error in the response
	Millis int64            // for DelayAnswer, the length of the delay
	Do     Command          // for DoFirst, the command to run; must satisfy CanBeFault
}

// FaultCodes lists the ZooKeeper error codes that a fault can return. It omits SESSIONEXPIRED,
// which affects more than a single operation. Use ExpiresSession for that.
var FaultCodes = []model.Code{
	model.CodeNoNode, model.CodeNodeExists, model.CodeBadVersion, model.CodeNotEmpty, model.CodeNoAuth,
}

// CanBeFault reports whether command c can be used as a fault's effect. The controller is blocked while the
// command runs, so the command must complete immediately and without the controller's help.
func CanBeFault(c Command) bool {
	switch c.(type) {
	case KillBroker, FailLogDir, CutBroker, HealBroker, SetBehavior, ExpireSession,
		WriteZnode, RivalTakesOver, RivalLeaves, MoveController, DeleteTopic:
		return true
	}
	return false
}

// Check returns an error if the fault is invalid.
func (f *Fault) Check() error {
	match, effect := &f.Match, &f.Effect
	if match.Nth == 0 || match.Nth < EveryTime {
		return fmt.Errorf("matches are counted from 1, not %d", match.Nth)
	}

	// DoFirst works at any point, but every other effect belongs to a particular one.
	var point FaultPoint
	switch effect.Kind {
	case DoFirst:
		if effect.Do == nil || !CanBeFault(effect.Do) {
			return fmt.Errorf("%s cannot be done while the controller waits", Text(effect.Do))
		}
		return nil
	case AnswerCode, FenceFails, LeavesDirty, LostBefore, LostAfter, ExpiresSession:
		point = AtOp
	case DropAnswer, DelayAnswer, HoldAnswer, ErrorAnswer:
		point = AtAnswer
	default:
		return fmt.Errorf("there is no effect %d", effect.Kind)
	}
	if match.At != point {
		return fmt.Errorf("%q is not possible there", effect.String())
	}

	// Some effects have further restrictions.
	switch effect.Kind {
	case FenceFails, LeavesDirty:
		if match.Op == AnyRead || match.Op == GetOp || match.Op == ExistsOp || match.Op == ListOp {
			return fmt.Errorf("only writes are fenced")
		}
	case DelayAnswer:
		if effect.Millis <= 0 {
			return fmt.Errorf("a delay must be more than 0 ms, not %d", effect.Millis)
		}
	case LostBefore, LostAfter:
		if match.Nth == EveryTime {
			return fmt.Errorf("a request that is lost every time is retried forever; say which time")
		}
	case DropAnswer:
		if match.Nth == EveryTime {
			return fmt.Errorf("a request whose answer is dropped every time is retried forever; say which time")
		}
	}
	return nil
}

// Hits reports whether the nth match, counting from 1, triggers the fault.
func (m *FaultMatch) Hits(n int) bool { return m.Nth == EveryTime || m.Nth == n }

// Spent reports whether the fault can no longer be triggered after n matches.
func (m *FaultMatch) Spent(n int) bool { return m.Nth != EveryTime && n >= m.Nth }

// OpIs reports whether op, an operation in c, matches the fault. FenceFails and LeavesDirty faults
// match only fenced writes. LeavesDirty also requires the controller's current batch to have unsent
// requests, which the last argument indicates.
func (f *Fault) OpIs(c *model.Call, op *model.Op, unsent bool) bool {
	if f.Match.At != AtOp || !f.Match.Op.Has(op.Kind) || !f.Match.Path.Is(op.Path) {
		return false
	}

	if f.Effect.Kind != FenceFails && f.Effect.Kind != LeavesDirty {
		return true
	}

	isFencedWrite := c.Fenced && !c.Atomic && op.Kind.Writes()
	if f.Effect.Kind == LeavesDirty {
		return isFencedWrite && unsent
	}
	return isFencedWrite
}

// AnswerIs reports whether m matches the given broker's response to a request of kind k.
func (m *FaultMatch) AnswerIs(broker int32, k model.RequestKind) bool {
	return m.At == AtAnswer && m.matchesBroker(broker) && (m.Request == 0 || m.Request == k)
}

// StepIs reports whether m matches step s. Only AtSend and AtStep faults can match a step.
func (m *FaultMatch) StepIs(s model.Step) bool {
	switch m.At {
	case AtSend:
		send, ok := s.(*model.Send)
		return ok && m.matchesBroker(send.Broker) && (m.Request == 0 || m.Request == send.Request.Kind())
	case AtStep:
		return m.Text.In(s.String())
	}
	return false
}

func (m *FaultMatch) matchesBroker(id int32) bool { return m.Broker == AnyBroker || m.Broker == id }

// String returns the fault in scenario syntax, with the match followed by the effect.
func (f *Fault) String() string { return f.Match.String() + " " + f.Effect.String() }

// String returns the match in scenario syntax, such as "2nd write /brokers/topics/*".
func (m *FaultMatch) String() string {
	broker := "any broker"
	if m.Broker != AnyBroker {
		broker = "broker " + strconv.Itoa(int(m.Broker))
	}
	request := "request"
	if m.Request != 0 {
		request = m.Request.String()
	}

	var what string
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
		return "every " + what
	}
	return Ordinal(m.Nth) + " " + what
}

// String returns the effect in scenario syntax, such as "answers BADVERSION" or "lost after".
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
		return "do " + Text(e.Do)
	}
	return "no effect"
}

// Ordinal formats n as an English ordinal, such as "1st" or "22nd".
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

// QuoteWord returns s as a single word in the scenario language, quoting it if necessary.
func QuoteWord(s string) string {
	quoted := strconv.Quote(s)
	hasEscapes := quoted != `"`+s+`"`
	if s == "" || hasEscapes || strings.ContainsAny(s, " \t\"#\\") {
		return quoted
	}
	return s
}

// An ArmedFault holds an injected fault and its statistics. A fault stays in frame.Frame.Faults until it
// is cleared.
type ArmedFault struct {
	ID    uint64
	Fault Fault

	Seen  int  // number of matches so far
	Hit   int  // number of times that the fault was triggered
	Spent bool // the fault can no longer be triggered
}

// A HeldAnswer describes a broker response that a fault is withholding from the controller.
type HeldAnswer struct {
	Broker  int32
	Request string
}
