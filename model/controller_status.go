package model

// This file describes a controller from the outside: who holds the role, and its settings and watches.

// A RoleState is the status of the controller role, as shown by the /controller znode.
type RoleState string

const (
	ControllerActive        RoleState = "active"         // an ephemeral znode names a registered broker or kstate
	ControllerAbsent        RoleState = "absent"         // the znode doesn't exist
	ControllerNotRegistered RoleState = "not-registered" // an ephemeral znode names an unregistered broker
	ControllerPersistent    RoleState = "persistent"     // a persistent znode, not KRaft's, so there is no controller
	ControllerKRaft         RoleState = "kraft"          // a KRaft controller owns the cluster
	ControllerUnparsable    RoleState = "unparsable"     // the znode isn't a JSON object with a brokerid field
	ControllerUnstable      RoleState = "unstable"       // elections repeat rapidly, as each winner fails to start
	ControllerUnknown       RoleState = "unknown"        // the data source doesn't show the controller's status
)

// A ControllerStatus identifies the cluster's current controller.
type ControllerStatus struct {
	Status RoleState
	ID     int32 // -1 if unknown
	Epoch  int32 // from /controller_epoch; -1 if missing
	Self   bool  // kstate's own engine is the active controller
}

// ControllerDetails holds the parts of a controller's state that aren't in its View.
type ControllerDetails struct {
	Settings []string // configs that affect the controller's behaviour, as key=value
	Watches  []WatchGroup

	// UncleanElections counts unclean elections since the process started.
	// Kafka: UncleanLeaderElectionsPerSec.
	UncleanElections int
}

// A WatchGroup summarizes the controller's ZooKeeper watches on one path or path pattern.
type WatchGroup struct {
	Path   string // a path, or a pattern such as /brokers/topics/<topic>
	Child  bool   // the watches are on the znode's children, not on the znode itself
	Events string // the names of the events that the watches can trigger
	Count  int    // number of watches
}

// A SettingValue holds the name and value of a config that applies to the controller and its
// brokers. AtStart is set if brokers read the config only at startup.
type SettingValue struct {
	Name, Value string
	AtStart     bool
}
