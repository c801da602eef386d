package observe

import "kstate/model/finding"

// These are the values of Event.Type.
const (
	ZnodeEvent        = "znode"            // a znode was created, changed or deleted, or can't be read
	TransitionEvent   = "transition"       // a partition or replica changed state inside the controller
	DivergedEvent     = "diverged"         // the controller did not do what kstate expected
	ControllerEvent   = "controller"       // there is a new controller, or none
	NotAnsweringEvent = "not_answering"    // a stall of the controller began (What is "on") or ended ("off")
	FlappingEvent     = "flapping"         // a "broker" or "replica" (see What) keeps coming and going
	DeletionEvent     = "deletion"         // a topic deletion has a new status
	RecreatedEvent    = "recreated"        // a deleted topic was created again; From and To are its IDs
	UncleanEvent      = "unclean_election" // the new Leader was not in ISR, which here is the previous ISR
	ConnectionEvent   = "connection"       // the connection to ZooKeeper is "lost" or "synced" (see What)
	FollowingEvent    = "following"        // the inference of transitions is "on" or "off" (see What)
	MigrationEvent    = "migration"        // a KRaft migration's phase, broker modes or dangers have changed
	NoticeEvent       = "notice"           // any other message for the operator
)

// These are the values of Event.Evidence.
const (
	evidenceObserved = "observed" // the znodes show it
	evidenceInferred = "inferred" // kstate deduced it
	evidenceDiverged = "diverged" // the real controller has acted differently from kstate's prediction
)

// An Event is one item in the output of "kstate watch". The At field is its time in Unix
// milliseconds. If the event happened while kstate was disconnected, the Since field is also set,
// and the actual time lies between the two. Zxid is the latest transaction seen so far. Fields that
// don't apply to the event's Type are omitted.
type Event struct {
	Type  string `json:"type"`
	At    int64  `json:"at"`
	Since int64  `json:"since,omitempty"`
	Zxid  int64  `json:"zxid"`
	What  string `json:"what"`

	Path      string `json:"path,omitempty"`
	Version   *int32 `json:"version,omitempty"`
	Topic     string `json:"topic,omitempty"`
	Partition *int32 `json:"partition,omitempty"`
	Broker    *int32 `json:"broker,omitempty"`

	From   string  `json:"from,omitempty"`
	To     string  `json:"to,omitempty"`
	Leader *int32  `json:"leader,omitempty"`
	ISR    []int32 `json:"isr,omitempty"`
	Epoch  *int32  `json:"leader_epoch,omitempty"`

	Controller *int32   `json:"controller,omitempty"`
	Term       *int32   `json:"controller_epoch,omitempty"`
	Status     string   `json:"status,omitempty"`
	State      string   `json:"state,omitempty"`
	BlockedBy  []string `json:"blocked_by,omitempty"`

	Subject  string `json:"subject,omitempty"`
	Reason   string `json:"reason,omitempty"`
	Evidence string `json:"evidence,omitempty"`

	Migration *finding.Migration `json:"migration,omitempty"`
}

func evidence(inferred bool) string {
	if inferred {
		return evidenceInferred
	}
	return evidenceObserved
}
