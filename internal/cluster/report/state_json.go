package report

import (
	"io"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// WriteJSON writes the state to w as a JSON object, with one line per partition and replica.
func (st *State) WriteJSON(w io.Writer) error {
	o := newJSONStream(w)
	o.raw("{")
	o.field("mode", st.Mode)
	o.nextField("source", st.Source)
	o.fieldOnNewLine("controller", st.Controller)
	o.fieldOnNewLine("brokers", st.Brokers)
	o.fieldOnNewLine("counts", st.Counts)
	o.fieldOnNewLine("health", st.Health)

	o.arrayField("partitions", func(next func()) { st.writePartitions(o, next) })
	o.arrayField("replicas", func(next func()) { st.writeReplicas(o, next) })

	o.fieldOnNewLine("deletion", st.Deletion)
	o.fieldOnNewLine("unreadable", st.Unreadable)
	if st.cluster.Pasted() {
		o.fieldOnNewLine("not_known", st.cluster.NotKnown())
	}
	o.raw("}\n")
	return o.flush()
}

// writePartitions writes the elements of the "partitions" array, calling next before each.
func (st *State) writePartitions(o *jsonStream, next func()) {
	for t := range st.cluster.View().Topics() {
		encodedTopic := encodeJSON(t.Name)
		for n, p := range t.Partitions() {
			next()
			writePartition(o, st.cluster, encodedTopic, model.TP(t.Name, n), p)
		}
	}
}

// writeReplicas writes the elements of the "replicas" array, calling next before each.
func (st *State) writeReplicas(o *jsonStream, next func()) {
	// Without a list of the live brokers, a replica's state can only be inferred.
	evidence := "observed"
	if st.cluster.View().BrokersUnknown {
		evidence = "inferred"
	}

	for t := range st.cluster.View().Topics() {
		encodedTopic := encodeJSON(t.Name)
		for n, p := range t.Partitions() {
			for _, r := range p.Replicas {
				next()
				o.raw("{")
				writePartitionName(o, encodedTopic, n)
				o.intAfter(`, "broker": `, r.Broker)
				if r.State == model.NoReplicaState {
					o.raw(`, "state": "` + state.UnknownState + `"`)
				} else {
					o.raw(`, "state": "` + r.State.String() + `", "evidence": "` + evidence + `"`)
				}
				o.raw("}")
			}
		}
	}
}

// writePartition writes p, which is the partition tp of s, as a JSON object.
func writePartition(o *jsonStream, s *state.Cluster, encodedTopic []byte, tp model.TopicPartition, p *model.Partition) {
	o.raw("{")
	writePartitionName(o, encodedTopic, tp.Partition)
	o.raw(", ")
	writePartitionState(o, s, tp, p)
	o.raw("}")
}

// writePartitionName writes the "topic" and "partition" fields. The topic's name is already encoded
// as JSON, so that this needs to be done only once for all its partitions.
func writePartitionName(o *jsonStream, encodedTopic []byte, partition int32) {
	o.raw(`"topic": `)
	o.rawBytes(encodedTopic)
	o.intAfter(`, "partition": `, partition)
}

// writePartitionState writes the fields that describe a partition. Those that come from the state
// znode are null if that znode is missing or invalid. The epochs and version are also null if s was
// parsed from pasted output, which doesn't show them.
func writePartitionState(o *jsonStream, s *state.Cluster, tp model.TopicPartition, p *model.Partition) {
	leadership := p.Leadership
	hasEpochs := leadership != nil && !s.Pasted()

	o.raw(`"state": "` + state.PartitionStateName(p) + `"`)
	if leadership == nil {
		o.raw(`, "leader": null, "leader_epoch": null, "isr": null`)
	} else {
		o.intAfter(`, "leader": `, leadership.Leader)
		if hasEpochs {
			o.intAfter(`, "leader_epoch": `, leadership.LeaderEpoch)
		} else {
			o.raw(`, "leader_epoch": null`)
		}
		o.intsAfter(`, "isr": `, leadership.ISR)
	}

	o.intsAfter(`, "replicas": `, p.Assignment.Replicas)
	o.intsAfter(`, "adding": `, p.Assignment.Adding)
	o.intsAfter(`, "removing": `, p.Assignment.Removing)

	if hasEpochs {
		o.intAfter(`, "controller_epoch": `, leadership.ControllerEpoch)
		o.intAfter(`, "version": `, leadership.PartitionEpoch)
	} else {
		o.raw(`, "controller_epoch": null, "version": null`)
	}

	if whyNotOnline := s.Why(tp); len(whyNotOnline) > 0 {
		o.nextField("why", whyNotOnline)
	}
}
