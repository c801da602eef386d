package observe

import (
	"fmt"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/history"
	"kstate/model/znode"
)

// This file builds the events of "kstate watch" that report znode changes and state transitions.

// emitZnode emits an event for a changed znode. It must be called after z is applied.
func (o *Observer) emitZnode(z *model.Znode, ref znode.Ref, at int64) {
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
	case znode.BrokerKind:
		e.Broker = &ref.Broker
	case znode.TopicPartitionKind:
		e.Partition = &ref.Partition
	case znode.PartitionStateKind:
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

	o.out.notify(model.Warn, text.Printable(e.What))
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
func (o *Observer) emitTransition(r *history.Record) {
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
