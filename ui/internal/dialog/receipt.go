package dialog

import (
	"kstate/model/command"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/words"
)

// A Receipt tells a dialog what has become of a command. The dialog puts a new one into the Outcome
// that sends the command, and the dashboard fills it in.
type Receipt struct {
	Request command.RequestID // set when the command is sent
	Refusal string            // set if the reply is a refusal
}

// IsFor reports whether a frame's plan or preview, which names the given request, answers r's command.
func (r *Receipt) IsFor(request command.RequestID) bool {
	return r.Request != 0 && r.Request == request
}

// DrawWaiting fills a dialog that is waiting for the result of r's command. It draws a status such as
// "planning …", and below it why there is no result, if that is known.
func (r *Receipt) DrawWaiting(a area, env Env, status string) {
	const statusHeight = 2 // includes a blank row

	below := a.Below(statusHeight)
	switch {
	case r.Refusal != "":
		a.PutText(warn, words.Sentence(r.Refusal))
	case facts.IsStale(env.Frame):
		a.Put(0, 0, faint, status)
		below.PutText(warn, words.Sentence(facts.StaleReason))
	default:
		a.Put(0, 0, faint, status)
	}
}
