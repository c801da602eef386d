package debugger

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// The marker of a topic's deletion is its znode under /admin/delete_topics. This file writes the markers of
// stepped deletions once the operator has agreed, and has the dashboard show stand-ins for them until then.

// writeMarkers starts to write the markers of the given stepped deletions, if any. It counts as a step in
// flight, so that the controller takes and drops no step until ZooKeeper has answered.
func (s *Session) writeMarkers(ctx context.Context, topics []string) {
	if len(topics) == 0 {
		return
	}

	const notJournaled = 0
	call := s.hold.MarkersCall(topics)
	job := s.newCallJob(call, s.faults.onCall(call, s.opt.Engine.HasOpenRequests()), notJournaled)
	s.inFlight.startEventStep(waitsForZooKeeper)

	var written []string
	write := func() (err error) {
		written, err = writtenMarkers(call, s.performCall(ctx, job))
		return err
	}

	var err error
	audit := s.opt.AuditMarkers // only the loop may read s.opt
	s.runInBackground(
		func() { err = audit(topics, write) },
		func() { s.finishMarkers(written, err) },
	)
}

// withoutAudit is the default for Options.AuditMarkers.
func withoutAudit(_ []string, write func() error) error { return write() }

// writtenMarkers returns the topics whose markers exist after call, and the reason if that is not all of them.
// A marker that exists already counts, because a call is sent again if its response is lost.
func writtenMarkers(call *model.Call, result model.Result) (topics []string, err error) {
	if len(result.Ops) != len(call.Ops) {
		return nil, fmt.Errorf("%s: %s", call.Ops[0].String(), result.Code)
	}

	for i, r := range result.Ops {
		op := &call.Ops[i]
		switch {
		case r.Check != model.CodeOK:
			err = errors.Join(err, fmt.Errorf("%s: check of %s: %s", op.String(), znode.ControllerEpochPath, r.Check))
		case r.Code != model.CodeOK && r.Code != model.CodeNodeExists:
			err = errors.Join(err, fmt.Errorf("%s: %s", op.String(), r.Code))
		default:
			topics = append(topics, znode.ParsePath(op.Path).Topic)
		}
	}
	return topics, err
}

// finishMarkers lets the controller go on, or pauses it if a marker could not be written.
func (s *Session) finishMarkers(written []string, err error) {
	s.inFlight.finishEventStep()
	s.hold.FinishMarkers(written)
	for _, topic := range written {
		text := "created " + znode.DeleteTopicPath(topic) + ", so any controller will now finish the deletion"
		s.acceptNow(&model.Remarked{Text: text})
	}
	if err == nil {
		return
	}

	s.notify(model.Error, "no step was taken, because the deletion could not be requested: "+err.Error())
	if pauseHasEnded := s.hold.IsDropDue() || s.resigning; !pauseHasEnded {
		s.pause("the request could not be written")
	}
}

// showStandIn has the dashboard show a stand-in for the marker of a stepped deletion.
func (s *Session) showStandIn(topic string) {
	if s.opt.ShowStandIn != nil {
		s.standIns = append(s.standIns, topic)
		s.opt.ShowStandIn(topic, true)
	}
}

// hideEndedStandIns removes the stand-ins of the deletions that have ended. One whose marker has been
// written stays until the dashboard sees that marker, or the request would seem to have been withdrawn.
func (s *Session) hideEndedStandIns() {
	s.standIns = slices.DeleteFunc(s.standIns, func(topic string) bool {
		hasEnded := !s.hold.IsOperators(znode.DeleteTopicPath(topic))
		if hasEnded {
			s.opt.ShowStandIn(topic, false)
		}
		return hasEnded
	})
}
