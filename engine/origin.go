package engine

import (
	_ "embed"
	"runtime"
	"slices"
	"strings"

	"kstate/model"
)

// mirrorsText has a line for each function whose comment names one of Kafka's: ours, a space, and theirs.
// go test ./engine -run TestMirrors -update writes it.
//
//go:embed mirrors.txt
var mirrorsText string

// kafkaNames is mirrorsText, by the names that the runtime has for our functions.
var kafkaNames = func() map[string]string {
	names := map[string]string{}
	for line := range strings.Lines(mirrorsText) {
		if ours, theirs, ok := strings.Cut(strings.TrimSuffix(line, "\n"), " "); ok {
			names["kstate/engine."+ours] = theirs
		}
	}
	return names
}()

// callers are the return addresses of a coroutine, innermost first.
type callers [32]uintptr

// TraceOrigins makes Origin work. It costs about a microsecond for each step. Forks don't trace.
func (e *Engine) TraceOrigins() { e.origins = map[callers]*model.Origin{} }

// eventThread is where events begin and end.
const eventThread = "ControllerEventThread.doWork"

// Origin is where Kafka's controller would be at the next step of the event thread, or of the admin
// request with that number. It is nil without TraceOrigins.
func (e *Engine) Origin(aside uint64) *model.Origin {
	t := e.turn
	for _, a := range e.asides {
		if a.id == aside {
			t = a.t
		}
	}
	if e.origins == nil {
		return nil
	} else if t == nil {
		return &model.Origin{eventThread}
	}
	return t.origin
}

// originHere translates our own call stack.
func (e *Engine) originHere() *model.Origin {
	var at callers
	n := runtime.Callers(3, at[:])
	if e.origins[at] == nil {
		e.origins[at] = originOf(slices.Clone(at[:n]), e.running == e.turn)
	}
	return e.origins[at]
}

func originOf(at []uintptr, inEvent bool) *model.Origin {
	var o model.Origin
	for frames, more := runtime.CallersFrames(at), true; more; {
		var f runtime.Frame
		f, more = frames.Next()
		if theirs := kafkaNames[f.Function]; theirs != "" {
			o = append(o, theirs)
		}
	}
	if inEvent {
		o = append(o, eventThread)
	}
	return new(slices.Compact(o))
}
