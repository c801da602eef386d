package observe

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/history"
)

// This file tells the operator about znodes that kstate may not read or cannot decode.

// reportReadability notifies the operator if a changed znode is unreadable. It also notifies the
// operator if a previously invalid znode has been repaired.
func (o *Observer) reportReadability(z *model.Znode, wasInvalid bool, now int64) {
	problem, unreadable := o.cluster.ZnodeError(z.Path)
	switch {
	case unreadable:
		o.recordZnodeError(&problem, now)
		if !problem.HiddenByKafka() {
			o.out.notify(model.Warn, text.Printable(problem.Err))
		}
	case wasInvalid && !z.Missing:
		o.out.notify(model.Info, "znode "+text.Printable(z.Path)+" can be read again")
	}
}

// recordZnodeError adds a warning about an unreadable znode to the history.
func (o *Observer) recordZnodeError(problem *state.ZnodeError, now int64) {
	warning := &model.Log{Logger: "kstate", Level: model.Warn, Text: text.Printable(problem.Err)}
	o.record(history.Record{At: now, Step: warning})
}

// reportInitialZnodeErrors records the znodes that could not be read at startup and summarizes them
// in one notice. The notice omits znodes that Kafka deliberately hides from other users, such as
// credentials.
func (o *Observer) reportInitialZnodeErrors(now int64) {
	problems := o.cluster.ZnodeErrors()
	for i := range problems {
		o.recordZnodeError(&problems[i], now)
	}

	problems = slices.DeleteFunc(problems, state.ZnodeError.HiddenByKafka)
	if len(problems) == 0 {
		return
	}
	message := text.Printable(problems[0].Err)
	if len(problems) > 1 {
		message = fmt.Sprintf("%d znodes cannot be read; the log lists them, starting with %s", len(problems), message)
	}
	o.out.notify(model.Warn, message)
}
