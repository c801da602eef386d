package debugger

import (
	"fmt"
	"time"

	"kstate/model"
	"kstate/model/command"
)

// This file words the notes that the history gets when an injected fault fires.

// remarkFault adds a note about what a fault has done.
func (s *Session) remarkFault(what string) { s.Remark("injected fault: " + what) }

// describeOpFault says what a fault does to a ZooKeeper operation.
func describeOpFault(effect *command.FaultEffect, op *model.Op) string {
	request := fmt.Sprintf("the request to %s %s", op.Kind, op.Path)
	if op.Kind == model.OpExists || op.Kind == model.OpChildren {
		request = "the request to read " + op.Path
	}

	switch effect.Kind {
	case command.AnswerCode:
		return fmt.Sprintf("ZooKeeper answered %s with %s", request, effect.Code)
	case command.FenceFails, command.LeavesDirty:
		return request + " failed the check of the controller epoch"
	case command.LostBefore:
		return "the connection broke before ZooKeeper got " + request
	case command.LostAfter:
		return "the connection broke after ZooKeeper carried out " + request
	case command.ExpiresSession:
		return "the session expired just before " + request
	}
	return "triggered by " + request // the fault's command has a note of its own
}

// describeResponseFault says what a fault does to a broker's response.
func describeResponseFault(effect *command.FaultEffect, broker int32, kind model.RequestKind) string {
	response := fmt.Sprintf("broker %d's response to %s", broker, kind)

	switch effect.Kind {
	case command.DropAnswer:
		return response + " was lost"
	case command.DelayAnswer:
		return fmt.Sprintf("%s was delayed by %v", response, time.Duration(effect.Millis)*time.Millisecond)
	case command.HoldAnswer:
		return response + " was held back"
	case command.ErrorAnswer:
		return fmt.Sprintf("%s reported %s", response, effect.Error)
	}
	return "triggered by " + response // the fault's command has a note of its own
}
