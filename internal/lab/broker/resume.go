package broker

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"net"

	"kstate/model"
)

// A Memory holds the in-memory state that a simulated broker inherits from the broker it replaces.
type Memory struct {
	Epoch int64       // of that one's registration
	Told  net.Buffers // the controller's requests that it has carried out, as they come on the wire; Resume uses them up

	inFlight []*Proposal // see Broker.Await
}

// Resume loads the original brokers' in-memory state into simulated brokers that have just started. It
// updates all the brokers atomically so that none appears to lag, and calls resumed once per broker.
//
// The state callback must return the contents of a partition's state znode, or nil. Resume uses it
// to restore the ISR changes that leaders made themselves.
func (c *Cluster) Resume(memories map[int32]*Memory, resumed func(), state func(model.TopicPartition) *model.LeaderAndIsr) (err error) {
	c.update(func() {
		for b := range c.running() {
			if m := memories[b.id]; m != nil {
				err = errors.Join(err, b.resume(m, state))
				resumed()
			}
		}
	})
	return err
}

func (b *Broker) resume(m *Memory, state func(model.TopicPartition) *model.LeaderAndIsr) error {
	r := b.process.replicas
	r.Registered(m.Epoch)
	for in := bufio.NewReaderSize(&m.Told, chunkBytes); len(m.Told) > 0 || in.Buffered() > 0; {
		x, err := b.cluster.updates.read(in)
		if err == nil {
			_, _, err = r.decodeAndHandle(b.cluster.clock.Now(), b.settings.Release, x)
		}
		if err != nil {
			return fmt.Errorf("tell broker %d what it knew: %w", b.id, err)
		}
	}
	for tp, p := range r.partitions {
		if p.leader != b.id {
			continue
		}
		if s := state(tp); s != nil && s.LeaderEpoch == p.leaderEpoch && s.PartitionEpoch > p.partitionEpoch {
			p.isr, p.partitionEpoch = s.ISR, s.PartitionEpoch
		}
	}
	for _, x := range m.inFlight {
		if p := r.ledPartition(x.TopicPartition); p != nil && p.leaderEpoch == x.To.LeaderEpoch {
			p.pending = x
		}
	}
	return nil
}

// Await records in m that the original broker had the AlterPartition request r in flight when the
// cluster was copied. It returns a callback that delivers the response to b. Passing nil to the
// callback makes b retry the request. The view v is used to map topic IDs to names.
func (b *Broker) Await(m *Memory, r *model.AlterPartition, v *model.View) func(model.Response) {
	names := map[model.Uuid]string{}
	for t := range v.Topics() {
		names[t.ID] = t.Name
	}
	var batch []*Proposal
	got := map[model.TopicPartition]Decision{}
	for _, p := range r.Partitions {
		tp := model.TP(cmp.Or(p.Topic, names[p.TopicID]), p.Partition)
		batch = append(batch, &Proposal{TopicPartition: tp, TopicID: p.TopicID,
			To: model.LeaderAndIsr{Leader: b.id, LeaderEpoch: p.LeaderEpoch, ISR: p.ISR, Recovery: p.Recovery, PartitionEpoch: p.PartitionEpoch}})
		got[tp] = Decision{Code: codeNotController}
	}
	m.inFlight = append(m.inFlight, batch...)
	return func(response model.Response) {
		if a, ok := response.(*model.AlterPartitionResponse); ok {
			for _, p := range a.Partitions {
				d := Decision{Code: int16(p.Error)}
				if p.Leadership != nil {
					d.State = p.Leadership.LeaderAndIsr
				}
				got[model.TP(cmp.Or(p.Topic, names[p.TopicID]), p.Partition)] = d
			}
		}
		b.cluster.update(func() {
			if b.process != nil {
				_, rolledBack := b.process.replicas.Decided(batch, got)
				b.cluster.touched = append(b.cluster.touched, rolledBack...)
			}
		})
	}
}
