package script

import (
	"maps"
	"slices"
	"time"

	"kstate/model"
	"kstate/model/command"
)

// The first word of a statement selects a function from controlParsers or actionParsers, which
// parses the rest of the line. These functions report errors through their tokens, and their result
// means nothing if there is one. Go evaluates the calls in a composite literal from left to right,
// so a literal consumes words in the order in which it is written.

// controlParsers has the statements that check, wait for or steer the controller.
var controlParsers = map[string]func(*tokens) Statement{
	"expect":   parseExpect,
	"wait":     parseWait,
	"pause":    func(*tokens) Statement { return &Act{command.Pause{}} },
	"continue": func(*tokens) Statement { return &Act{command.Continue{}} },
	"step":     parseStep,
	"until":    func(t *tokens) Statement { return &Act{command.RunUntil{Step: parseStepPattern(t)}} },
	"fault":    func(t *tokens) Statement { return &Act{command.InjectFault{Fault: parseFault(t)}} },
	"clear":    parseClear,
	"release":  parseRelease,
}

// parseStatement parses any statement but say, which is prose. It returns nil for an unknown verb.
func parseStatement(t *tokens) Statement {
	keywords := slices.AppendSeq(Actions(), maps.Keys(controlParsers))
	keywords = append(keywords, "say") // so that an error lists it
	slices.Sort(keywords)

	verb := t.oneOf(keywords...)
	if parse, ok := controlParsers[verb]; ok {
		return parse(t)
	}
	if parse, ok := actionParsers[verb]; ok {
		return &Act{parse(t)}
	}
	return nil
}

func parseWait(t *tokens) Statement {
	if t.accept("idle") {
		return &Wait{Idle: true}
	}
	return &Wait{For: t.duration(time.Minute)}
}

var grains = map[string]model.Grain{
	"event":      model.EventGrain,
	"batch":      model.BatchGrain,
	"phase":      model.TransitionRunGrain,
	"transition": model.TransitionGrain,
	"note":       model.NoteGrain,
	"io":         model.IOGrain,
}

func parseStep(t *tokens) Statement {
	grain := t.oneOf("event", "batch", "phase", "transition", "note", "io")
	return &Act{command.StepBy{Grain: grains[grain]}}
}

func parseClear(t *tokens) Statement {
	t.expect("faults")
	return &Act{command.ClearFault{}}
}

// parseRelease parses "answers [of broker ID]".
func parseRelease(t *tokens) Statement {
	t.expect("answers")
	release := command.ReleaseAnswers{Broker: command.AnyBroker}
	if t.accept("of") {
		release.Broker = parseBrokerPhrase(t)
	}
	return &Act{release}
}

// parseBrokerPhrase parses "broker ID" and returns the id.
func parseBrokerPhrase(t *tokens) int32 {
	t.expect("broker")
	return t.brokerID()
}

func parseStepPattern(t *tokens) command.Pattern {
	return command.Pattern(t.text("a part of the step's text"))
}

func toStrings[S ~string](list []S) []string {
	var out []string
	for _, s := range list {
		out = append(out, string(s))
	}
	return out
}
