package debugger

import (
	"fmt"

	"kstate/model"
)

// urgentReason returns the reason why a real cluster's controller should not stay paused or in slow
// motion, or "" if there is none. The reason is shown in the UI, and is usually an unhandled event
// that is keeping clients waiting. As long as there is a reason, the operator can extend the pause
// only by stepping.
func (s *Session) urgentReason() string {
	if s.opt.Mode != model.ControlMode || s.stepper.is(running) && s.pace == 0 || !s.opt.Engine.IsActive() {
		return ""
	}
	first := ""
	for _, q := range s.hold.Events() {
		if _, changesBrokers := q.Event.(*model.BrokerChange); changesBrokers { // usually the cause of all the others
			return s.hold.DescribeBrokerChange()
		}
		if first == "" {
			first = urgency(q.Event)
		}
		if first == "" && s.hold.ChangesLiveISR(q.Event) {
			first = "an ISR change is waiting"
		}
		if first == "" && s.createsTopic(q) {
			first = "a new topic is waiting for its first leader"
		}
	}
	if !s.opt.Env.Connection().Connected { // a broker could fail unnoticed
		return "ZooKeeper is unreachable"
	}
	return first
}

// createsTopic reports whether q is the TopicChange event for a new topic. (A TopicChange event
// also follows every topic deletion.) At first, a new topic shows up as a znode that the controller
// hasn't read yet. Later in the event, it shows up as partitions that are waiting for a leader.
func (s *Session) createsTopic(q model.QueuedEvent) bool {
	if _, ok := q.Event.(*model.TopicChange); !ok || s.opt.Znodes == nil {
		return false
	}
	v := s.opt.Engine.View()
	unread := s.hold.Children(model.TopicsPath).Len() > v.TopicCount
	electing := q.Seq == s.opt.Engine.EventSeq() && v.PartitionCounts[model.NewPartition] > 0
	if unread || electing {
		s.newTopicEvent = q.Seq // between these two stages, no count shows the topic
	}
	return s.newTopicEvent == q.Seq
}

// urgency returns the reason why e must be handled promptly, or "" if it can wait.
func urgency(e model.Event) string {
	switch e := e.(type) {
	case *model.ControlledShutdownEvent:
		return fmt.Sprintf("broker %d is shutting down", e.Request.BrokerID)
	case *model.LogDirEventNotification:
		return "a log directory has failed"
	case *model.AllocateProducerIDsEvent:
		return "new producers are waiting for ids"
	case *model.Startup, *model.Reelect, *model.RegisterBrokerAndReelect, *model.ControllerChange, *model.OperatorTakeover, *model.ProtocolSettled:
		return "a controller failover is waiting"
	}
	return ""
}
