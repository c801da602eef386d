package state

import "kstate/model/znode"

// A RoleEdit is a verdict (no, maybe or yes) on whether someone other than the controller wrote /controller.
type RoleEdit uint8

// The verdicts.
const (
	RoleUnedited RoleEdit = iota
	RoleMaybeEdited
	RoleEdited
)

// detectRoleEdit examines the stat of /controller to detect a manual edit. Kafka only creates and
// deletes that znode and never updates it. If someone changes the ID in it, the controller resigns,
// and no broker takes over while the znode exists.
// Kafka: KafkaController.maybeResign, elect.
func (s *Cluster) detectRoleEdit() RoleEdit {
	registration, found := s.Znode(znode.BrokerIDPath(s.controllerReg.Broker))
	if s.controllerReg.Brokerless || !found || registration.Err != "" {
		return RoleUnedited
	}

	// A broker creates its registration and /controller in the same session. The sessions can't be
	// compared if the znodes come from a file, which has only a placeholder.
	controller := s.controller.Stat
	brokerSession := registration.Stat.EphemeralOwner
	knowsSessions := brokerSession != 0 && brokerSession != fileSession && controller.EphemeralOwner != fileSession
	sessionsDiffer := knowsSessions && brokerSession != controller.EphemeralOwner

	wasRewritten := controller.Version > 0
	registeredFirst := registration.Stat.Czxid < controller.Czxid
	switch {
	case sessionsDiffer && (wasRewritten || registeredFirst):
		return RoleEdited
	case controller.Version == 0:
		return RoleUnedited
	case knowsSessions && controller.Version == 1:
		// The only write kept the ID of the broker that owns the znode, which is harmless.
		return RoleUnedited
	}
	return RoleMaybeEdited
}
