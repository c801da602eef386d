package script

import (
	"maps"
	"math"
	"slices"
	"strconv"
	"time"

	"kstate/model"
	"kstate/model/command"
)

// parseFault parses the rest of a fault statement. Its first part says when the fault occurs, and
// its second part what the effect is. The possible effects depend on the first part.
//
//	fault 2nd write /brokers/*                   lost after
//	fault every StopReplica answered by broker 2 delayed 2s
//	fault LeaderAndIsr to any broker             do kill broker 1
//	fault step "delete topic"                    do move controller
func parseFault(t *tokens) command.Fault {
	var fault command.Fault
	fault.Match = parseFaultMatch(t)
	effectIndex := t.next
	fault.Effect = parseFaultEffect(t, fault.Match.At)
	if t.err != nil {
		return fault
	}

	if err := fault.Check(); err != nil {
		t.fail(effectIndex, "what can be: "+err.Error())
	}
	return fault
}

const anyRequestKind model.RequestKind = 0

var requestKinds = map[string]model.RequestKind{
	"LeaderAndIsr":   model.LeaderAndIsrKind,
	"UpdateMetadata": model.UpdateMetadataKind,
	"StopReplica":    model.StopReplicaKind,
	"request":        anyRequestKind,
}

// parseFaultMatch parses when a fault occurs: at a step, a request to a broker or a ZooKeeper
// operation.
func parseFaultMatch(t *tokens) command.FaultMatch {
	match := command.FaultMatch{Nth: 1}
	if t.accept("every") {
		match.Nth = command.EveryTime
	} else if n, ok := toOrdinal(t.peek()); ok {
		t.next++
		match.Nth = n
	}

	kinds := slices.Concat(toStrings(command.OpMatches), slices.Sorted(maps.Keys(requestKinds)), []string{"step"})
	kind := t.oneOf(kinds...)
	request, isRequest := requestKinds[kind]
	switch {
	case kind == "step":
		match.At = command.AtStep
		match.Text = parseStepPattern(t)
	case isRequest:
		match.Request = request
		match.At = parseRequestPoint(t)
		match.Broker = parseBrokerOrAny(t)
	default:
		match.At = command.AtOp
		match.Op = command.OpMatch(kind)
		match.Path = command.Pattern(t.text("a path, in which * is anything"))
	}
	return match
}

// toOrdinal converts 1st, 2nd, 3rd and so on to a number, and reports whether it could.
func toOrdinal(word string) (int, bool) {
	digits := len(word) - len("th")
	if digits < 1 {
		return 0, false
	}
	n, err := strconv.Atoi(word[:digits])
	if err != nil || n < 1 || n > math.MaxInt32 || command.Ordinal(n) != word {
		return 0, false
	}
	return n, true
}

// parseRequestPoint parses "to" or "answered by".
func parseRequestPoint(t *tokens) command.FaultPoint {
	if t.oneOf("answered", "to") == "to" {
		return command.AtSend
	}
	t.expect("by")
	return command.AtAnswer
}

// parseBrokerOrAny parses "broker ID" or "any broker".
func parseBrokerOrAny(t *tokens) int32 {
	if t.accept("any") {
		t.expect("broker")
		return command.AnyBroker
	}
	return parseBrokerPhrase(t)
}

// effectsAt has the first words of the effects that are possible at each point.
var effectsAt = map[command.FaultPoint][]string{
	command.AtOp:     {"answers", "fence", "leaves", "lost", "session", "do"},
	command.AtAnswer: {"dropped", "delayed", "held", "error", "do"},
	command.AtSend:   {"do"},
	command.AtStep:   {"do"},
}

func parseFaultEffect(t *tokens, point command.FaultPoint) command.FaultEffect {
	var effect command.FaultEffect
	switch t.oneOf(effectsAt[point]...) {
	// Effects on a ZooKeeper operation.
	case "answers":
		effect.Kind = command.AnswerCode
		effect.Code = parseChoice(t, command.FaultCodes, model.Code.String)
	case "fence":
		t.expect("fails")
		effect.Kind = command.FenceFails
	case "leaves":
		t.expect("batch", "dirty")
		effect.Kind = command.LeavesDirty
	case "lost":
		effect.Kind = command.LostBefore
		if t.oneOf("before", "after") == "after" {
			effect.Kind = command.LostAfter
		}
	case "session":
		t.expect("expires")
		effect.Kind = command.ExpiresSession

	// Effects on a broker's response.
	case "dropped":
		effect.Kind = command.DropAnswer
	case "delayed":
		effect.Kind = command.DelayAnswer
		effect.Millis = t.duration(time.Minute).Milliseconds()
	case "held":
		effect.Kind = command.HoldAnswer
	case "error":
		effect.Kind = command.ErrorAnswer
		index := t.next
		effect.Error = parseWord(t, "an error of Kafka's protocol", model.ParseKafkaError)
		if effect.Error == model.ErrNone {
			t.fail(index, "an error of Kafka's protocol, which NONE is not")
		}

	// An effect that is possible anywhere.
	case "do":
		effect.Kind = command.DoFirst
		effect.Do = parseFaultAction(t)
	}
	return effect
}

// parseFaultAction parses an action that a fault may carry out.
func parseFaultAction(t *tokens) command.Command {
	verbIndex := t.next
	verb := t.oneOf("kill", "fail", "cut", "heal", "make", "expire", "write", "delete", "rival", "move")
	if t.err != nil {
		return nil
	}

	cmd := actionParsers[verb](t)
	if t.err == nil && !command.CanBeFault(cmd) {
		t.fail(verbIndex, "an action that is done at once")
	}
	return cmd
}
