package observe

import (
	"fmt"

	"kstate/model"
)

// The types of events. "what" is a field of Event.
const (
	ZnodeEvent        = "znode"            // a znode was created, changed or deleted, or can't be read
	TransitionEvent   = "transition"       // a partition or replica changed its state in the controller's memory
	DivergedEvent     = "diverged"         // the controller did not do what was expected
	ControllerEvent   = "controller"       // another controller, or none
	NotAnsweringEvent = "not_answering"    // what: on, off
	FlappingEvent     = "flapping"         // what: broker, replica
	DeletionEvent     = "deletion"         // how far the deletion of a topic is
	RecreatedEvent    = "recreated"        // a deleted topic was created again; from and to are its ids
	UncleanEvent      = "unclean_election" // leader was not in isr, the ISR before
	ConnectionEvent   = "connection"       // what: lost, synced
	FollowingEvent    = "following"        // what: on, off; there are transitions only while it is on
	MigrationEvent    = "migration"        // the phase, a broker's mode or a danger of a migration to KRaft has changed
	NoticeEvent       = "notice"           // any other message for the operator
)

// An Event is one item in the output of "kstate watch". The At field is its time in Unix
// milliseconds. If the event happened while kstate was disconnected, the Since field is also set,
// and the actual time lies between the two. Zxid is the latest transaction seen so far. Fields that
// don't apply to the event's Type are omitted.
type Event struct {
	Type       string   `json:"type"`
	At         int64    `json:"at"`
	Since      int64    `json:"since,omitempty"`
	Zxid       int64    `json:"zxid"`
	What       string   `json:"what"`
	Path       string   `json:"path,omitempty"`
	Version    *int32   `json:"version,omitempty"`
	Topic      string   `json:"topic,omitempty"`
	Partition  *int32   `json:"partition,omitempty"`
	Broker     *int32   `json:"broker,omitempty"`
	From       string   `json:"from,omitempty"`
	To         string   `json:"to,omitempty"`
	Leader     *int32   `json:"leader,omitempty"`
	ISR        []int32  `json:"isr,omitempty"`
	Epoch      *int32   `json:"leader_epoch,omitempty"`
	Controller *int32   `json:"controller,omitempty"`
	Term       *int32   `json:"controller_epoch,omitempty"`
	Status     string   `json:"status,omitempty"`
	State      string   `json:"state,omitempty"`
	BlockedBy  []string `json:"blocked_by,omitempty"`
	Subject    string   `json:"subject,omitempty"`
	Reason     string   `json:"reason,omitempty"`
	Evidence   string   `json:"evidence,omitempty"`

	Migration *model.Migration `json:"migration,omitempty"`
}

func evidence(inferred bool) string {
	if inferred {
		return "inferred"
	}
	return "observed"
}

// emitZnode emits an event for a changed znode.
func (o *Observer) emitZnode(z *model.Znode, ref model.ZnodeRef, at int64, existed bool) {
	if !o.out.wantsEvents() {
		return
	}
	e := Event{Type: ZnodeEvent, At: at, What: "changed", Path: z.Path, Topic: ref.Topic}
	switch {
	case z.Missing:
		e.What = "deleted"
	case z.Err != "":
		e.What, e.Reason = "unreadable", z.Err
	case !existed:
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
			e.Leader, e.ISR, e.Epoch = &l.Leader, l.ISR, &l.LeaderEpoch
		}
	}
	o.out.emit(e)
}

// emitRecreatedTopic emits an event and a warning if a new topic replaces a deleted one with the same name.
func (o *Observer) emitRecreatedTopic(topic string, at int64) {
	c, found := o.cluster.RecreatedTopic(topic)
	if !found {
		return
	}
	e := Event{Type: RecreatedEvent, At: at, What: c.String(), Topic: topic}
	if !c.Old.ID.IsZero() {
		e.From = c.Old.ID.String()
	}
	if !c.New.ID.IsZero() {
		e.To = c.New.ID.String()
	}
	o.out.notify(model.Warn, model.Printable(e.What))
	o.out.emit(e)
}

// emitUncleanElection emits an event if z proves that an unclean election took place. It must be
// called before z is applied.
func (o *Observer) emitUncleanElection(z *model.Znode, at int64) {
	if l, proven := o.cluster.UncleanElection(z); proven {
		what := fmt.Sprintf("%s has had an unclean election: any records that broker %d was missing are lost", l.TopicPartition, l.Leader)
		o.out.emit(Event{Type: UncleanEvent, At: at, What: what, Topic: l.Topic, Partition: &l.Partition, Leader: &l.Leader, ISR: l.Holders})
	}
}

// emitTransition emits an event if r is a partition or replica state transition.
func (o *Observer) emitTransition(r *model.Record) {
	if !o.out.wantsEvents() {
		return
	}
	e := Event{Type: TransitionEvent, At: r.At}
	switch m := r.Step.(type) {
	case *model.MovePartition:
		e.Evidence = o.shadowLink.evidenceOf(r, m.TopicPartition)
		e.What, e.Topic, e.Partition, e.From, e.To, e.Reason = "partition", m.Topic, &m.Partition, m.From.String(), m.To.String(), m.Reason
		if m.Leadership != nil {
			e.Leader, e.ISR, e.Epoch = &m.Leadership.Leader, m.Leadership.ISR, &m.Leadership.LeaderEpoch
		}
	case *model.MoveReplica:
		e.Evidence = o.shadowLink.evidenceOf(r, m.TopicPartition)
		e.What, e.Topic, e.Partition, e.Broker, e.From, e.To, e.Reason = "replica", m.Topic, &m.Partition, &m.Broker, m.From.String(), m.To.String(), m.Reason
	default:
		return
	}
	o.out.emit(e)
}

// Holder returns the controller's status as of the latest record or event. It may be called only
// from Options.Recorded and Options.Reported.
func (o *Observer) Holder() model.ControllerStatus { return o.controller.reported }
