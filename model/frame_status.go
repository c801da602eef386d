package model

// This file defines the parts of a Frame, the dashboard's snapshot of a cluster, that give the status
// of the controller, of the ZooKeeper connection and of kstate's own background work.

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

// A Connection describes the ZooKeeper connection.
type Connection struct {
	Session   int64 // session ID
	Connected bool
	Since     int64 // when the connection entered its current state, in Unix milliseconds

	// Heard is the last time that the server responded, confirming that the data was current. It is
	// in Unix milliseconds, or 0 if that isn't measured.
	Heard int64

	Text     string    // the connection's state in words, such as "connected"
	Ensemble *Ensemble // the status of each ZooKeeper server; nil if they weren't queried
}

// Progress describes the progress of loading the znodes. Total is 0 if unknown.
type Progress struct {
	Done, Total int
	What        string
}

// A ControllerDetails holds the parts of a controller's state that aren't in its View.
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

// A JournalStatus describes problems with writing the journal, the file that records the session.
type JournalStatus struct {
	Lost    uint64 // number of records missing from the journal
	Failing string // why writes are currently failing; empty if they aren't
}

// InferenceStatus describes how well kstate is tracking a controller in another process, whose in-memory
// state it has to infer.
type InferenceStatus struct {
	On       bool   // kstate is tracking the controller
	Why      string // why kstate isn't tracking the controller, if the On field is false
	Diverged int    // number of partitions and znodes that the controller recently changed in unexpected ways
}
