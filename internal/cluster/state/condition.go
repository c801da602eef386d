package state

import "slices"

// A Condition combines three facts about a broker, each of which may be unknown: whether it is registered in
// ZooKeeper, whether it responds to kstate, and whether it hears from the controller. A registration alone never
// shows that a broker works, and a missing one never shows that its process has ended.
type Condition uint8

const (
	// BrokerUnknown means that only the znodes show anything, because the broker wasn't queried or no
	// broker responds.
	BrokerUnknown Condition = iota
	// BrokerUp is registered and responds.
	BrokerUp
	// BrokerSilent is registered, but doesn't respond while others do. It is hung, has just died, or is only
	// out of kstate's reach. A remedy must be harmless in all three cases.
	BrokerSilent
	// BrokerCutOffFromController responds, but has missed a change.
	BrokerCutOffFromController
	// BrokerCutOffFromZooKeeper isn't registered, but responds at its last address or a given one.
	BrokerCutOffFromZooKeeper
	// BrokerHung isn't registered. Such an address accepts connections, but doesn't respond.
	BrokerHung
	// BrokerDown isn't registered, and no address of it is known to accept connections.
	BrokerDown
)

// Condition returns the condition of broker id.
func (s *Cluster) Condition(id int32) Condition {
	if !s.IsRegistered(id) && !s.cluster.IsLiveOrShuttingDown(id) {
		return s.conditionOfUnregistered(id)
	}

	answer := s.Answer(id)
	switch {
	case answer == nil || s.answers.mayBeOwnFailure(answer):
		return BrokerUnknown
	case answer.ConnectTimedOut() && !slices.ContainsFunc(s.answers.IDs(), s.answers.HasAnswered):
		return BrokerUnknown // a firewall may let only the bootstrap server through
	case answer.Contact != Answered:
		return BrokerSilent
	case s.IsStale(id):
		return BrokerCutOffFromController
	}
	return BrokerUp
}

// isOutOfContact reports whether a registered broker may not have carried out the controller's requests.
func (s *Cluster) isOutOfContact(id int32) bool {
	if s.Answer(id) == nil {
		return false
	}
	condition := s.Condition(id)
	return condition == BrokerSilent || condition == BrokerCutOffFromController
}

func (s *Cluster) conditionOfUnregistered(id int32) Condition {
	switch {
	case s.Zombie(id) != nil:
		return BrokerCutOffFromZooKeeper
	case s.Hung(id) != nil:
		return BrokerHung
	case s.haveAllBrokersLeft() && (!s.answers.Asked() || s.respondedWhileRegistered(id)):
		return BrokerUnknown
	}
	return BrokerDown
}

// respondedWhileRegistered reports whether a broker has not been queried since it left, and responded until then.
func (s *Cluster) respondedWhileRegistered(id int32) bool {
	answer := s.answers.Brokers[id]
	return answer != nil && answer.Contact == Answered
}

// haveAllBrokersLeft reports whether a cluster of several brokers has no registered one. They may have died
// together, but that is also how it looks when ZooKeeper is out of their reach.
func (s *Cluster) haveAllBrokersLeft() bool {
	v := s.View()
	return len(v.Brokers()) == 0 && v.ShowsWhoIsDown() && !s.Pasted() && len(v.Assigned()) > 1
}
