package broker

import (
	"bufio"
	"errors"
	"fmt"
	"net"

	"kstate/model"
)

// When a cluster is copied into a lab, simulated brokers replace the original ones. This file gives
// each of them its original's in-memory state, mainly by replaying the controller's requests.

// A Memory holds the in-memory state that a simulated broker inherits from the broker it replaces.
type Memory struct {
	Epoch int64 // the original broker's epoch

	// Requests holds the frames of the controller's requests that the original broker has executed.
	// Resume consumes them.
	Requests net.Buffers

	inFlight []*Proposal // the ISR changes that the original broker was waiting for; see Broker.InheritAlterPartition
}

// A stateReader returns the contents of a partition's state znode, or nil.
type stateReader = func(model.TopicPartition) *model.LeaderAndIsr

// Resume loads the original brokers' in-memory state into simulated brokers that have just started. It
// updates all the brokers atomically so that none appears to lag, and calls onResumed once per broker.
// It uses readState to restore the ISR changes that leaders made themselves.
func (c *Cluster) Resume(memories map[int32]*Memory, onResumed func(), readState stateReader) (err error) {
	c.update(func() {
		for b := range c.upBrokers() {
			if m := memories[b.id]; m != nil {
				err = errors.Join(err, b.resume(m, readState))
				onResumed()
			}
		}
	})
	return err
}

func (b *Broker) resume(m *Memory, readState stateReader) error {
	r := b.process.replicas
	r.SetBrokerEpoch(m.Epoch)
	if err := b.replay(&m.Requests); err != nil {
		return fmt.Errorf("tell broker %d what it knew: %w", b.id, err)
	}

	// A state znode that is newer within the same leader epoch has the leader's own ISR changes.
	for tp, p := range r.partitions {
		if p.leader != b.id {
			continue
		}
		stored := readState(tp)
		if stored != nil && stored.LeaderEpoch == p.leaderEpoch && stored.PartitionEpoch > p.partitionEpoch {
			p.isr = stored.ISR
			p.partitionEpoch = stored.PartitionEpoch
		}
	}

	// The changes in flight stay pending until inheritedCall.complete delivers the response.
	for _, proposal := range m.inFlight {
		p := r.ledPartition(proposal.TopicPartition)
		if p != nil && p.leaderEpoch == proposal.To.LeaderEpoch {
			p.pending = proposal
		}
	}
	return nil
}

// replay consumes and executes the controller's requests in frames, and discards the responses.
func (b *Broker) replay(frames *net.Buffers) error {
	in := bufio.NewReaderSize(frames, chunkBytes)
	for len(*frames) > 0 || in.Buffered() > 0 {
		encoded, err := b.cluster.deduplicator.read(in)
		if err != nil {
			return err
		}
		_, _, err = b.process.replicas.decodeAndHandle(b.cluster.clock.Now(), b.settings.Release, encoded)
		if err != nil {
			return err
		}
	}
	return nil
}

// InheritAlterPartition records in m that the original broker had the AlterPartition request req in flight when the
// cluster was copied. It returns a callback that delivers the response to b. Passing nil to the
// callback makes b retry the request. The view v is used to map topic IDs to names.
func (b *Broker) InheritAlterPartition(m *Memory, req *model.AlterPartition, v *model.View) func(model.Response) {
	call := &inheritedCall{
		broker:     b,
		topicNames: map[model.Uuid]string{},
		decisions:  map[model.TopicPartition]Decision{},
	}
	for t := range v.Topics() {
		call.topicNames[t.ID] = t.Name
	}

	for _, p := range req.Partitions {
		tp := model.TP(call.topicName(p.Topic, p.TopicID), p.Partition)
		to := model.LeaderAndIsr{
			Leader:         b.id,
			LeaderEpoch:    p.LeaderEpoch,
			ISR:            p.ISR,
			Recovery:       p.Recovery,
			PartitionEpoch: p.PartitionEpoch,
		}
		call.batch = append(call.batch, &Proposal{TopicPartition: tp, TopicID: p.TopicID, To: to})

		// This error makes the broker retry, unless the response has a decision for the partition.
		call.decisions[tp] = Decision{Code: codeNotController}
	}
	m.inFlight = append(m.inFlight, call.batch...)
	return call.complete
}

// An inheritedCall is an AlterPartition request that the original broker sent, and whose response
// goes to the simulated one.
type inheritedCall struct {
	broker     *Broker
	topicNames map[model.Uuid]string
	batch      []*Proposal
	decisions  map[model.TopicPartition]Decision
}

// topicName returns the name of a topic that a message identifies by name or by ID.
func (call *inheritedCall) topicName(name string, id model.Uuid) string {
	if name != "" {
		return name
	}
	return call.topicNames[id]
}

// complete delivers the response, which may be nil, to the simulated broker.
func (call *inheritedCall) complete(response model.Response) {
	if resp, ok := response.(*model.AlterPartitionResponse); ok {
		for _, p := range resp.Partitions {
			decision := Decision{Code: int16(p.Error)}
			if p.Leadership != nil {
				decision.State = p.Leadership.LeaderAndIsr
			}
			tp := model.TP(call.topicName(p.Topic, p.TopicID), p.Partition)
			call.decisions[tp] = decision
		}
	}

	b := call.broker
	b.cluster.update(func() {
		if b.process != nil {
			_, rolledBack := b.process.replicas.ApplyDecisions(call.batch, call.decisions)
			b.cluster.reviews.touched = append(b.cluster.reviews.touched, rolledBack...)
		}
	})
}
