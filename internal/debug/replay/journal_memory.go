package replay

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"kstate/model"
)

// A controllerMemory reconstructs a recorded controller's in-memory state from the controller's steps and their
// results. It makes no decisions of its own, so it works with journals from any kstate release.
type controllerMemory struct {
	*partialCluster
	event                 *model.QueuedEvent // nil between events
	ended                 uint64             // the number of the last event
	followedSinceElection bool               // it has been followed since it became the controller
	starting              bool               // it has not given partitions and replicas their first states yet
	dropsGhosts           bool               // see engine.Fixes.GhostStates

	candidate             model.ControllerStatus // what it has tried to become
	candidateEpochVersion int32                  // of /controller_epoch, if that succeeds

	answers   []*model.Responded          // to LeaderAndIsr, whose events have not begun yet
	shutdowns []*model.ControlledShutdown // whose events have not begun yet
}

func newMemory() *controllerMemory { return &controllerMemory{partialCluster: newPartialCluster()} }

// View implements debugger.Memory.
func (m *controllerMemory) View() *model.View { return m.Freeze() }

func (m *controllerMemory) eventSeq() uint64 {
	if m.event == nil {
		return 0
	}
	return m.event.Seq
}

// apply forwards e to p and applies it to the in-memory state. It returns false if e is past the end
// of the requested time range.
func (m *controllerMemory) apply(p *Player, e Entry) bool {
	if _, opens := e.Step.(*model.OpenBatch); opens {
		m.giveFirstStates()
	}
	if m.event != nil && m.event.Seq != e.EventSeq && e.EventSeq != 0 { // events before it were dropped
		m.event.Seq = e.EventSeq
	}
	if !m.playEntry(p, e) {
		return false
	}
	switch x := cmp.Or[any](e.Step, e.Input).(type) {
	case *model.Started:
		m.controller = model.ControllerStatus{Status: model.ControllerAbsent, ID: model.NoBroker, Epoch: -1}
	case *model.Asked:
		if r, ok := x.Request.(*model.ControlledShutdown); ok {
			m.shutdowns = append(m.shutdowns, r)
		}
	case *model.Responded:
		m.answered(x)
	case *model.Begin:
		m.event = &x.Event
		m.begin(x.Event.Event)
	case *model.End:
		m.event, m.ended = nil, e.EventSeq
	case *model.ZnodeSeen:
		m.seesZnode(x)
	case *model.Mark:
		m.mark(x)
	case *model.Link:
		m.link(x)
	case *model.Watch:
		if x.Child && x.Path == model.BrokerIDsPath { // only the controller watches the brokers
			m.setActive(x.On)
		}
	}
	return true
}

// setActive resets the in-memory state when the controller is elected (true) or resigns (false).
func (m *controllerMemory) setActive(on bool) {
	m.Reset()
	m.followedSinceElection, m.starting, m.brokersKnown = on, on, true
	if on {
		m.becomeController()
	} else if m.controller.Self {
		m.setController(model.NoBroker)
	}
}

func (m *controllerMemory) becomeController() {
	m.controller, m.Epoch, m.EpochZkVersion = m.candidate, m.candidate.Epoch, m.candidateEpochVersion
}

// setController records that broker id is registered as the controller, or that there is no controller if id
// is model.NoBroker.
func (m *controllerMemory) setController(id int32) {
	switch {
	case m.controller.Self && id == m.controller.ID:
	case id == model.NoBroker:
		m.controller = model.ControllerStatus{Status: model.ControllerAbsent, ID: id, Epoch: -1}
	default:
		m.controller = model.ControllerStatus{Status: model.ControllerActive, ID: id, Epoch: -1}
	}
}

// giveFirstStates sets the initial partition and replica states. It is needed because a new
// controller sets them without recording a step.
// Kafka: PartitionStateMachine.initializePartitionState,
// ReplicaStateMachine.initializeReplicaState.
func (m *controllerMemory) giveFirstStates() {
	if !m.starting {
		return
	}
	m.starting = false
	for t := range m.Entries() {
		for n, p := range t.Partitions() {
			tp, state := model.TP(t.Name, n), model.OfflinePartition
			if p.Leadership == nil {
				state = model.NewPartition
			} else if m.IsLive(p.Leadership.Leader) {
				state = model.OnlinePartition
			}
			m.PutPartitionState(tp, state)
			for _, id := range p.Assignment.Replicas {
				state := model.ReplicaDeletionIneligible
				if m.IsLive(id) {
					state = model.OnlineReplica
				}
				m.PutReplicaState(model.Replica{TopicPartition: tp, Broker: id}, state)
			}
		}
	}
}

func (m *controllerMemory) link(s *model.Link) {
	if id := s.Broker.ID; s.Up {
		m.PutBroker(s.Broker)
	} else {
		m.RemoveBroker(id)
		m.SetShuttingDown(id, false)
		m.ClearOfflineDirs(id)
	}
}

func (m *controllerMemory) mark(s *model.Mark) {
	switch {
	case s.Set == model.ToBeDeleted && s.On:
		m.QueueTopicDeletion(s.Topic)
	case s.Set == model.ToBeDeleted:
		m.RemoveTopic(s.Topic)
	case s.Set == model.DeletionStarted:
		m.BeginTopicDeletion(s.Topic)
	case s.On:
		m.MarkIneligible(s.Topic, s.Why)
	default:
		m.ClearIneligible(s.Topic)
	}
}

func (m *controllerMemory) answered(a *model.Responded) {
	if a.Request.Kind() == model.LeaderAndIsrKind {
		m.answers = append(m.answers, a)
		return
	}
	for _, p := range a.Response.Partitions {
		r := model.Replica{TopicPartition: p.TopicPartition, Broker: a.Broker}
		if code := cmp.Or(a.Response.Error, p.Error); code != model.ErrNone && m.ReplicaState(r) == model.ReplicaDeletionStarted {
			m.SetDeletionError(r, code)
		}
	}
}

// begin applies the state changes that the controller makes for event e without recording a step.
// It assumes that events are processed in the order in which their inputs arrived. The exception is
// a session expiry, which clears the queue.
func (m *controllerMemory) begin(e model.Event) {
	if _, expired := e.(*model.Expire); expired {
		m.setActive(false)
		m.setController(model.NoBroker)
	}
	switch e.State() {
	case model.StateLeaderAndIsrResponseReceived:
		a := next(&m.answers, func(a *model.Responded) bool { return strings.HasSuffix(e.String(), fmt.Sprintf(" %d)", a.Broker)) })
		if a == nil || a.Response.Error != model.ErrNone || m.Broker(a.Broker) == nil {
			return
		}
		for _, p := range a.Response.Partitions {
			if p.Error == model.ErrNone || p.Error == model.ErrKafkaStorageError {
				m.SetOfflineDir(model.Replica{TopicPartition: p.TopicPartition, Broker: a.Broker}, p.Error != model.ErrNone)
			}
		}
	case model.StateControlledShutdown:
		r := next(&m.shutdowns, func(r *model.ControlledShutdown) bool {
			return strings.HasSuffix(e.String(), fmt.Sprintf("(%d)", r.BrokerID))
		})
		if r == nil {
			return
		}
		if b := m.Broker(r.BrokerID); b != nil && (r.BrokerEpoch == -1 || r.BrokerEpoch >= b.Epoch) {
			m.SetShuttingDown(b.ID, true)
		}
	}
}

// seesZnode clears the topic deletion state if z shows that the controller has changed or a topic
// is gone. A real controller clears that state itself, but journals recorded in observe mode don't
// include those steps.
func (m *controllerMemory) seesZnode(z *model.ZnodeSeen) {
	ref := model.ParsePath(z.Path)
	if ref.Kind == model.TopicZnode && z.Gone && z.Missed {
		m.DropTopic(ref.Topic)
	}
	if ref.Kind != model.ControllerEpochZnode {
		return
	}
	old := m.Freeze()
	for topic := range old.TopicsToBeDeleted.All() {
		m.DropTopic(topic)
		for n, p := range old.Topic(topic).Partitions() {
			tp := model.TP(topic, n)
			m.ensurePartition(tp, p.Assignment.Replicas...)
			m.PutLeadership(tp, p.Leadership)
			if p.Leadership != nil && p.Leader() == model.NoLeader { // Kafka: PartitionStateMachine.initializePartitionState
				m.PutPartitionState(tp, model.OfflinePartition)
			}
		}
	}
}

// next removes and returns the first element in the queue that satisfies the predicate, discarding
// all earlier elements. If there is no match, it returns nil and leaves the queue unchanged.
func next[T any](queue *[]*T, fits func(*T) bool) *T {
	i := slices.IndexFunc(*queue, fits)
	if i < 0 {
		return nil
	}
	found := (*queue)[i]
	*queue = (*queue)[i+1:]
	return found
}

// fillInStep fills in the step's fields that journals don't store, using the in-memory state.
func (m *controllerMemory) fillInStep(step model.Step) {
	switch s := step.(type) {
	case *model.Begin: // a journal has the number only with the next step
		s.Event.Seq = cmp.Or(s.Event.Seq, m.ended+1)
	case *model.End:
		if m.event != nil {
			s.Event.EnqueuedAt, s.Event.Cause = m.event.EnqueuedAt, m.event.Cause
		}
	case *model.MovePartition:
		if p := m.Partition(s.TopicPartition); p != nil && s.To == model.NewPartition {
			s.Assignment = p.Assignment
		} else if s.To == model.OnlinePartition {
			s.Leadership = m.Leadership(s.TopicPartition)
		}
	case *model.MoveReplica:
		if s.To == model.OfflineReplica {
			s.Leadership = m.Leadership(s.TopicPartition)
		}
	case *model.Mark:
		if s.On && s.Set == model.IneligibleForDeletion {
			s.Why = m.whyIneligible(s)
		}
	}
}

// whyIneligible returns the reason why s marks a topic as ineligible for deletion. It has to infer
// the value because journals store the reason only as text.
func (m *controllerMemory) whyIneligible(s *model.Mark) model.IneligibleReason {
	switch {
	case strings.Contains(s.Reason, "reassignment"):
		return model.ReassignmentInProgress
	case s.Reason == "offline replicas":
		return model.OfflineReplicas
	case m.event == nil || m.event.Event.State() != model.StateControllerChange:
		return model.ReplicaDeletionFailed
	}
	for _, p := range m.Topic(s.Topic).Partitions() {
		if slices.ContainsFunc(p.Assignment.Replicas, func(id int32) bool { return !m.IsLive(id) }) {
			return model.OfflineReplicas
		}
	}
	return model.ReassignmentInProgress
}
