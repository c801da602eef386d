package narration

import (
	"slices"
	"strings"

	"kstate/model"
	"kstate/ui/internal/graph"
	"kstate/ui/internal/story"
)

// This file explains, for the Why view, why the last debugger step failed.

// explainFailure describes the step's first rejected write or, if there is none, its first failed transition.
func (s *ShownStep) explainFailure() (explanation Paragraph, failed bool) {
	const label = "Last step failed: "

	if i := slices.IndexFunc(s.Writes, story.Write.IsRejected); i >= 0 {
		write := s.Writes[i]
		heading := label + "ZooKeeper rejected the write to " + write.Op.Path + " (" + write.Failure.String() + ")"
		cause := usualCause(write.Op.Kind, write.Failure)
		if write.Fenced {
			cause = "/controller_epoch has changed, so another controller has been elected since this one."
		}
		return Paragraph{Heading: span{bad, heading}, Texts: nonEmpty(cause)}, true
	}

	for _, record := range s.Records {
		transition, ok := graph.TransitionOf(record.Step)
		if !ok || !transition.Refused {
			continue
		}

		heading := label + graph.MemberName(transition.Subject) + " did not reach " + transition.To.String()
		if transition.Reason != "" {
			heading += ": " + shortFailureReason(transition)
		}
		return Paragraph{Heading: span{bad, heading}, Texts: nonEmpty(usualCauseOf(transition))}, true
	}
	return Paragraph{}, false
}

// usualCause returns the most common cause of an error for the given kind of write.
func usualCause(op model.OpKind, code model.Code) string {
	changesChildren := op == model.OpCreate || op == model.OpDelete
	if code == model.CodeNoAuth && changesChildren {
		return "The ACL of the znode's parent does not let the controller " + op.String() + " children."
	}
	return usualCauses[code]
}

// usualCauses holds the most common cause of each error that ZooKeeper can return for a write.
var usualCauses = map[model.Code]string{
	model.CodeNoAuth:     "The znode's ACL does not let the controller write it.",
	model.CodeAuthFailed: "ZooKeeper did not accept the controller's login.",
	model.CodeBadVersion: "The znode changed after the controller read it. Somebody else wrote it, as leaders do " +
		"before protocol 2.7, or this write was repeated after a lost connection.",
	model.CodeNoNode: "The znode or its parent is missing, usually because somebody deleted it by hand.",
	model.CodeNodeExists: "The znode was already there. Another broker may have been first, " +
		"or an earlier attempt left it behind.",
	model.CodeNotEmpty: "Somebody created a child below the znode while the controller was deleting it.",
	model.CodeSessionExpired: "ZooKeeper did not hear from the controller for a whole session timeout, " +
		"as in a long GC pause or a network failure.",
	model.CodeConnectionLoss: "The connection broke before the answer came, so the write may or may not have happened.",
	model.CodeQuotaExceeded:  "The write would exceed a quota that is set on this part of ZooKeeper's tree.",
	model.CodeThrottledOp:    "The ZooKeeper server is overloaded.",
}

// usualCauseOf returns the usual cause of a failed transition, or "" if its Reason says all that is known.
func usualCauseOf(failed graph.Transition) string {
	if failed.NoLeader != "" {
		return "No replica met the strategy's conditions, so the partition stays as it was."
	}
	if !isLegal(failed) {
		return previousStatesText(failed.To)
	}

	// A partition's first election creates its state znode, and every other transition updates it.
	op := model.OpSet
	if failed.From.Partition == model.NewPartition {
		op = model.OpCreate
	}

	// The transition has only the text of its error. If ZooKeeper rejected a write, that text ends in the code.
	for code := range usualCauses {
		if strings.HasSuffix(failed.Reason, code.String()) {
			return usualCause(op, code)
		}
	}
	return ""
}
