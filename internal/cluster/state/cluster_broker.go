package state

import (
	"slices"

	"kstate/model"
)

// members holds the brokers involved in a partition, namely its assigned replicas and the leader
// and ISR from its state znode.
type members struct {
	replicas, isr []int32
	leader        int32 // model.NoLeader if there is none
}

// membersOf returns the brokers involved in p. The result is empty if p is nil or has no assignment.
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

func (m members) involves(id int32) bool { return m.leads(id) || m.hosts(id) }

// applyBroker applies a change to a broker's registration. If the znode is unreadable, the broker counts as
// live with unknown endpoints. If the znode is malformed, the broker counts as live only while it is a leader
// or an in-sync follower. Being either shows that the controller accepted the registration.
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
	s.setUnparsable(id, !present && !z.Missing)
	restarted := s.cluster.OnOfflineDirs(id) > 0 && s.Answer(id) == nil
	if restarted {
		s.cluster.ClearOfflineDirs(id)
	}
	if s.updateBroker(id) || restarted {
		s.resettle(id)
	}
	for name := range s.placements { // they depend on racks
		if te := s.entry(name); te != nil && te.exists && s.cluster.Hosts(id) > 0 {
			s.markObservers(s.editTopic(name))
		}
	}
}

func (s *Cluster) setUnparsable(id int32, unparsable bool) {
	if unparsable == slices.Contains(s.unparsable, id) {
		return
	}
	s.unparsable = model.Without(s.unparsable, []int32{id})
	if unparsable {
		s.unparsable = append(s.unparsable, id)
	}
	s.settleAll()
}

// applyBrokerList applies a change to /brokers/ids or one of its ancestors. While one of these
// znodes is unreadable, kstate can't tell which brokers are down.
func (s *Cluster) applyBrokerList() {
	if unlisted := s.CheckZnode(model.BrokerIDsPath) != nil; unlisted != s.cluster.Unlisted && !s.Pasted() {
		s.cluster.Unlisted = unlisted
		s.settleAll()
	}
}

// updateBroker recomputes whether broker id counts as live and reports whether the result changed.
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

// resettle updates the partitions of a broker that has come up or gone down. It finds them by
// scanning all partitions. The scan is cheaper than the updates themselves, and much cheaper than
// maintaining an index by broker.
func (s *Cluster) resettle(id int32) {
	if s.cluster.Hosts(id) == 0 && s.cluster.Leads(id) == 0 {
		return
	}
	for t := range s.cluster.Topics() {
		concerned := false
		for n, p := range t.Partitions() {
			if membersOf(p).involves(id) {
				s.settle(model.TP(t.Name, n))
				concerned = true
			}
		}
		if concerned {
			s.judge(s.entry(t.Name))
		}
	}
}

// Brokers returns the live brokers and any dead brokers that still host or lead partitions, sorted by ID.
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

// IsRegistered reports whether broker id has a znode under /brokers/ids. A malformed registration
// does not count.
func (s *Cluster) IsRegistered(id int32) bool {
	_, ok := s.registered[id]
	return ok
}

// applyController applies a change to /controller. The controller's status is computed later, on
// demand, because it depends on which brokers are live.
func (s *Cluster) applyController(z *model.Znode) {
	was := s.outsider()
	s.controller, s.controllerReg = nil, nil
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
		s.controllerReg = &reg
	}
	if z.Err == "" {
		if _, err := model.DecodeControllerRegistration(z.Path, z.Data); err != nil {
			s.recordError(z.Path, err)
		}
	}
}

// outsider returns the active controller's ID if kstate itself is the controller, and -1 otherwise.
// As the controller, kstate registers as a broker so that brokers older than Kafka 3.0 can find it.
// Unlike a real broker, it can't host replicas.
func (s *Cluster) outsider() int32 {
	if s.controllerReg != nil && s.controllerReg.Outsider {
		return s.controllerReg.Broker
	}
	return model.NoLeader
}

// Controller returns the controller's status according to the znodes. ID is -1 if there is no
// controller, and Epoch is -1 if /controller_epoch is missing or invalid.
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
	reg := s.controllerReg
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

// KRaftController returns the content of /controller and reports whether a KRaft controller wrote it.
func (s *Cluster) KRaftController() (reg model.ControllerRegistration, ok bool) {
	if s.controllerReg == nil {
		return reg, false
	}
	return *s.controllerReg, s.controllerReg.IsKRaft()
}

// Ensemble returns the status of the ZooKeeper servers as recorded in the snapshot. It may be nil.
func (s *Cluster) Ensemble() *model.Ensemble { return s.ensemble }

// NoteElections records that n controllers were elected while kstate was reading the cluster.
func (s *Cluster) NoteElections(n int) { s.elections = n }

// Role is like Controller but reports ControllerUnstable if several elections took place while
// kstate was reading the cluster. In that case the ID in /controller is arbitrary.
func (s *Cluster) Role() model.ControllerStatus {
	st := s.Controller()
	if s.elections > 1 {
		st.Status, st.ID = model.ControllerUnstable, model.NoLeader
	}
	return st
}

// decodeController decodes /controller the way a broker does during a controller election. An
// invalid KRaft epoch doesn't prevent it from returning the controller's ID.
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
