package state

import (
	"slices"

	"kstate/model"
)

// members are the brokers that a partition concerns: its replicas, and the leader and the ISR
// in its state znode.
type members struct {
	replicas, isr []int32
	leader        int32 // model.NoLeader if there is none
}

// membersOf is empty for a partition that is not assigned.
func membersOf(p *model.Partition) members {
	if p == nil || p.Assignment == nil {
		return members{leader: model.NoLeader}
	}
	m := members{replicas: p.Assignment.Replicas, leader: p.Leader()}
	if p.Leadership != nil {
		m.isr = p.Leadership.ISR
	}
	return m
}

func (m members) leads(id int32) bool { return m.leader == id && id != model.NoLeader }

func (m members) hosts(id int32) bool { return slices.Contains(m.replicas, id) }

func (m members) concern(id int32) bool { return m.leads(id) || m.hosts(id) }

// applyBroker handles a broker's znode. A broker whose znode can't be decoded is live if partitions have it in sync:
// the controller has accepted it then. If the znode just may not be read, the broker is live, and only its endpoints
// are unknown.
func (s *Cluster) applyBroker(id int32, z *model.Znode) {
	broker := model.Broker{ID: id, Epoch: z.Stat.Czxid}
	present := !z.Missing
	if present && z.Err == "" {
		reg, err := model.DecodeBroker(z.Path, z.Data)
		if err != nil {
			if reg, present = decodeVendorBroker(z); !present {
				s.recordError(z.Path, err)
			}
		}
		reg.ID, reg.Epoch = id, z.Stat.Czxid
		broker = reg.Broker
	}
	if present {
		s.registered[id] = broker
	} else {
		delete(s.registered, id)
	}
	s.noteUnparsable(id, !present && !z.Missing)
	restarted := s.cluster.OnOfflineDirs(id) > 0 && s.Answer(id) == nil
	if restarted {
		s.cluster.ClearOfflineDirs(id)
	}
	if s.updateBroker(id) || restarted {
		s.resettle(id)
	}
	for name := range s.placements { // they depend on racks
		if te := s.entry(name); te != nil && te.exists && s.cluster.Hosts(id) > 0 {
			s.markObservers(s.topic(name))
		}
	}
}

func (s *Cluster) noteUnparsable(id int32, unparsable bool) {
	if unparsable == slices.Contains(s.unparsable, id) {
		return
	}
	s.unparsable = model.Without(s.unparsable, []int32{id})
	if unparsable {
		s.unparsable = append(s.unparsable, id)
	}
	s.settleAll()
}

// applyBrokerList handles the znodes above the registrations. While one of them can't be read, no broker is known
// to be down.
func (s *Cluster) applyBrokerList() {
	if unlisted := s.CheckZnode(model.BrokerIDsPath) != nil; unlisted != s.cluster.Unlisted && !s.Pasted() {
		s.cluster.Unlisted = unlisted
		s.settleAll()
	}
}

// updateBroker updates whether a broker counts as live, and tells whether that has changed.
func (s *Cluster) updateBroker(id int32) bool {
	was := s.cluster.IsLive(id)
	broker, up := s.registered[id]
	up = up && id != s.outsider()
	if !up && (s.upByStates() || slices.Contains(s.unparsable, id)) && s.serving[id] > 0 {
		broker, up = model.Broker{ID: id}, true
	}
	if up {
		s.cluster.PutBroker(broker)
	} else if was {
		s.cluster.RemoveBroker(id)
	}
	return was != up
}

// resettle updates the partitions of a broker that has come or gone. It looks at all of them: that costs less
// than the updates, and much less than an index by broker.
func (s *Cluster) resettle(id int32) {
	if s.cluster.Hosts(id) == 0 && s.cluster.Leads(id) == 0 {
		return
	}
	for t := range s.cluster.Topics() {
		concerned := false
		for n, p := range t.Partitions() {
			if membersOf(p).concern(id) {
				s.settle(model.TP(t.Name, n))
				concerned = true
			}
		}
		if concerned {
			s.judge(s.entry(t.Name))
		}
	}
}

// Brokers lists the live brokers, and the dead ones that still have partitions, sorted by
// id.
func (s *Cluster) Brokers() []model.BrokerStatus {
	ids := s.cluster.LiveOrShuttingDown()
	for _, id := range s.cluster.HostsOrLeaders() {
		if id >= 0 && s.cluster.Broker(id) == nil { // a state znode may contain a negative id, but there is no such broker
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	var out []model.BrokerStatus
	for _, id := range ids {
		b := s.cluster.BrokerStatus(id)
		if s.CheckZnode(model.BrokerIDPath(id)) != nil || slices.Contains(s.unparsable, id) { // it has a znode, but no controller may be able to use that
			b.State = model.BrokerUnknown
		}
		out = append(out, b)
	}
	return out
}

// IsRegistered tells whether a broker has a znode. One that is not valid does not count.
func (s *Cluster) IsRegistered(id int32) bool {
	_, ok := s.registered[id]
	return ok
}

// applyController only stores /controller, because its meaning depends on which brokers are
// live.
func (s *Cluster) applyController(z *model.Znode) {
	was := s.outsider()
	s.controller, s.holder = nil, nil
	defer func() {
		s.ownedByKRaft(s.Controller().Status == model.ControllerKRaft)
		for _, id := range []int32{was, s.outsider()} {
			if id >= 0 && s.updateBroker(id) {
				s.resettle(id)
			}
		}
	}()
	if z.Missing {
		return
	}
	kept := *z
	s.controller = &kept
	if reg, ok := decodeController(z); ok {
		s.holder = &reg
	}
	if z.Err == "" {
		if _, err := model.DecodeControllerRegistration(z.Path, z.Data); err != nil {
			s.recordError(z.Path, err)
		}
	}
}

// outsider is the id of kstate's own controller if that has the role, or -1. It registers as a broker
// so that brokers before Kafka 3.0 find it, but it can't have replicas.
func (s *Cluster) outsider() int32 {
	if s.holder != nil && s.holder.Outsider {
		return s.holder.Broker
	}
	return model.NoLeader
}

// Controller returns the controller, as far as the tree shows it. ID is -1 if there is
// none, and Epoch is -1 if /controller_epoch is missing or invalid.
func (s *Cluster) Controller() model.ControllerStatus {
	st := model.ControllerStatus{ID: model.NoLeader, Epoch: -1}
	if s.epochKnown {
		st.Epoch = s.cluster.Epoch
	}
	z := s.controller
	if z == nil && s.Pasted() || s.CheckZnode(model.ControllerPath) != nil {
		st.Status = model.ControllerUnknown
		return st
	}
	if z == nil {
		st.Status = model.ControllerAbsent
		return st
	}
	reg := s.holder
	if reg == nil {
		st.Status = model.ControllerUnparsable
		return st
	}
	st.ID = reg.Broker
	switch {
	case reg.IsKRaft():
		st.Status = model.ControllerKRaft
	case z.Stat.EphemeralOwner == 0:
		st.Status = model.ControllerPersistent
	case !reg.Outsider && s.CheckZnode(model.BrokerIDsPath) != nil:
		st.Status = model.ControllerUnknown
	case !s.cluster.IsLive(reg.Broker) && !reg.Outsider:
		st.Status = model.ControllerNotRegistered
	default:
		st.Status = model.ControllerActive
	}
	return st
}

// KRaftController is the content of /controller, if a KRaft controller has written it.
func (s *Cluster) KRaftController() (reg model.ControllerRegistration, ok bool) {
	if s.holder == nil {
		return reg, false
	}
	return *s.holder, s.holder.IsKRaft()
}

// Ensemble is that of the snapshot; it may be nil.
func (s *Cluster) Ensemble() *model.Ensemble { return s.ensemble }

// NoteElections says how many controllers were elected while the tree was read.
func (s *Cluster) NoteElections(n int) { s.elections = n }

// Role is the controller, unless another one was elected all the time: whom the tree names
// is chance then.
func (s *Cluster) Role() model.ControllerStatus {
	st := s.Controller()
	if s.elections > 1 {
		st.Status, st.ID = model.ControllerUnstable, model.NoLeader
	}
	return st
}

// decodeController reads /controller like a broker that wants to become controller. If only
// the KRaft epoch is invalid, the id is still used.
func decodeController(z *model.Znode) (reg model.ControllerRegistration, ok bool) {
	if z.Err != "" {
		return reg, false
	}
	if reg, err := model.DecodeControllerRegistration(z.Path, z.Data); err == nil {
		return reg, true
	}
	id, present, err := model.DecodeController(z.Path, z.Data)
	return model.ControllerRegistration{Broker: id}, present && err == nil
}

func (s *Cluster) applyEpoch(z *model.Znode) {
	s.epochKnown, s.cluster.Epoch, s.cluster.EpochZkVersion = false, 0, 0
	if z.Missing || z.Err != "" {
		return
	}
	epoch, err := model.DecodeControllerEpoch(z.Path, z.Data)
	if err != nil {
		s.recordError(z.Path, err)
		return
	}
	s.epochKnown, s.cluster.Epoch, s.cluster.EpochZkVersion = true, epoch, z.Stat.Version
}
