package debugger

import (
	"fmt"

	"kstate/model"
	"kstate/model/frame"
	"kstate/model/znode"
)

// urgentReason returns the reason why a real cluster's controller should not stay paused or in slow
// motion, or "" if there is none. The reason is shown in the UI, and is usually an unhandled event
// that is keeping clients waiting. As long as there is a reason, the operator can extend the pause
// only by stepping.
//
// If there are several reasons, a broker change comes first, then a lost ZooKeeper connection, and
// then the oldest urgent event.
func (s *Session) urgentReason() string {
	if s.opt.Mode != frame.ControlMode || s.isAtFullSpeed() || !s.opt.Engine.IsActive() {
		return ""
	}

	oldestReason := ""
	for _, queued := range s.hold.Events() {
		// A broker change is usually the cause of all the other events.
		if _, isBrokerChange := queued.Event.(*model.BrokerChange); isBrokerChange {
			return s.hold.DescribeBrokerChange()
		}
		if oldestReason == "" {
			oldestReason = s.eventUrgency(queued)
		}
	}

	// Without ZooKeeper, a broker could fail unnoticed.
	if !s.opt.Env.Connection().Connected {
		return "ZooKeeper is unreachable"
	}
	return oldestReason
}

// eventUrgency returns the reason why an event must be handled promptly, or "" if it can wait.
func (s *Session) eventUrgency(queued model.QueuedEvent) string {
	switch event := queued.Event.(type) {
	case *model.ControlledShutdownEvent:
		return fmt.Sprintf("broker %d is shutting down", event.Request.BrokerID)
	case *model.LogDirEventNotification:
		return "a log directory has failed"
	case *model.AllocateProducerIDsEvent:
		return "new producers are waiting for ids"
	case *model.Startup, *model.Reelect, *model.RegisterBrokerAndReelect,
		*model.ControllerChange, *model.OperatorTakeover, *model.ProtocolSettled:
		return "a controller failover is waiting"
	}

	if s.hold.ChangesLiveISR(queued.Event) {
		return "an ISR change is waiting"
	}
	if s.detectNewTopic(queued) {
		return "a new topic is waiting for its first leader"
	}
	return ""
}

// detectNewTopic reports whether queued is the TopicChange event for a new topic. (A TopicChange event
// also follows every topic deletion.)
//
// At first, a new topic shows up as a znode that the controller hasn't read yet. Later in the event, it
// shows up as partitions that are waiting for a leader. In between, nothing reveals the topic, so
// detectNewTopic remembers the event in s.newTopicEvent.
func (s *Session) detectNewTopic(queued model.QueuedEvent) bool {
	if _, ok := queued.Event.(*model.TopicChange); !ok || s.opt.Znodes == nil {
		return false
	}

	view := s.opt.Engine.View()
	hasUnreadTopic := s.hold.Children(znode.TopicsPath).Len() > view.TopicCount
	isCurrentEvent := queued.Seq == s.opt.Engine.EventSeq()
	hasNewPartitions := isCurrentEvent && view.PartitionCounts[model.NewPartition] > 0
	if hasUnreadTopic || hasNewPartitions {
		s.newTopicEvent = queued.Seq
	}
	return s.newTopicEvent == queued.Seq
}
