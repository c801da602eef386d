package observe

import (
	"fmt"

	"kstate/model"
)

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

	Migration *model.Migration `json:"migration,omitempty"`
}

func evidence(inferred bool) string {
	if inferred {
		return evidenceInferred
	}
	return evidenceObserved
}

// emitZnode emits an event for a changed znode. It must be called after z is applied.
func (o *Observer) emitZnode(z *model.Znode, ref model.ZnodeRef, at int64) {
	if !o.out.wantsEvents() {
		return
	}

	e := Event{Type: ZnodeEvent, At: at, Path: z.Path, Topic: ref.Topic}
	wasModified := z.Stat.Version > 0 || z.Stat.Czxid != z.Stat.Mzxid
	switch {
	case z.Missing:
		e.What = "deleted"
	case z.Err != "":
		e.What = "unreadable"
		e.Reason = z.Err
	case wasModified:
		e.What = "changed"
	default:
		e.What = "created"
	}
	if !z.Missing {
		e.Version = &z.Stat.Version
	}

	switch ref.Kind {
	case model.BrokerZnode:
		e.Broker = &ref.Broker
	case model.TopicPartitionZnode:
		e.Partition = &ref.Partition
	case model.PartitionStateZnode:
		e.Partition = &ref.Partition
		if l := o.cluster.View().Leadership(ref.TopicPartition()); l != nil && !z.Missing {
			e.Leader = &l.Leader
			e.ISR = l.ISR
			e.Epoch = &l.LeaderEpoch
		}
	}
	o.out.emit(e)
}

// emitRecreatedTopic emits an event and a warning if a new topic replaces a deleted one with the same name.
func (o *Observer) emitRecreatedTopic(topic string, at int64) {
	recreated, found := o.cluster.RecreatedTopic(topic)
	if !found {
		return
	}

	e := Event{Type: RecreatedEvent, At: at, What: recreated.String(), Topic: topic}
	if !recreated.Old.ID.IsZero() {
		e.From = recreated.Old.ID.String()
	}
	if !recreated.New.ID.IsZero() {
		e.To = recreated.New.ID.String()
	}

	o.out.notify(model.Warn, model.Printable(e.What))
	o.out.emit(e)
}

// emitUncleanElection emits an event if z proves that an unclean election took place. It must be
// called before z is applied.
func (o *Observer) emitUncleanElection(z *model.Znode, at int64) {
	election, proven := o.cluster.UncleanElection(z)
	if !proven {
		return
	}

	what := fmt.Sprintf("%s has had an unclean election: any records that broker %d was missing are lost",
		election.TopicPartition, election.Leader)
	o.out.emit(Event{
		Type:      UncleanEvent,
		At:        at,
		What:      what,
		Topic:     election.Topic,
		Partition: new(election.Partition),
		Leader:    new(election.Leader),
		ISR:       election.Holders,
	})
}

// emitTransition emits an event if r is a partition or replica state transition.
func (o *Observer) emitTransition(r *model.Record) {
	if !o.out.wantsEvents() {
		return
	}

	switch move := r.Step.(type) {
	case *model.MovePartition:
		e := Event{
			Type:      TransitionEvent,
			At:        r.At,
			What:      "partition",
			Topic:     move.Topic,
			Partition: &move.Partition,
			From:      move.From.String(),
			To:        move.To.String(),
			Reason:    move.Reason,
			Evidence:  o.shadowLink.evidenceOf(r, move.TopicPartition),
		}
		if l := move.Leadership; l != nil {
			e.Leader = &l.Leader
			e.ISR = l.ISR
			e.Epoch = &l.LeaderEpoch
		}
		o.out.emit(e)

	case *model.MoveReplica:
		o.out.emit(Event{
			Type:      TransitionEvent,
			At:        r.At,
			What:      "replica",
			Topic:     move.Topic,
			Partition: &move.Partition,
			Broker:    &move.Broker,
			From:      move.From.String(),
			To:        move.To.String(),
			Reason:    move.Reason,
			Evidence:  o.shadowLink.evidenceOf(r, move.TopicPartition),
		})
	}
}

// ControllerStatus returns the controller's status as of the latest record or event. It may be called only
// from Options.Recorded and Options.Reported.
func (o *Observer) ControllerStatus() model.ControllerStatus { return o.controller.reported }
