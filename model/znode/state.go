package znode

import "kstate/model"

// EncodePartitionState returns the data for a partition's state znode, whose format version is 1 in
// all Kafka releases. The partition epoch is omitted because it is the znode's data version. For example:
//
//	{"controller_epoch":7,"leader":1,"version":1,"leader_epoch":3,"isr":[1,2,3]}
//
// Kafka: TopicPartitionStateZNode.encode.
func EncodePartitionState(l model.LeaderIsrAndControllerEpoch) []byte {
	// These estimates size the buffer so that it rarely has to grow.
	const (
		baseBytes       = 96
		bytesPerReplica = 4
	)
	w := jsonWriter{buf: make([]byte, 0, baseBytes+bytesPerReplica*len(l.ISR))}

	w.open('{')
	w.int("controller_epoch", int64(l.ControllerEpoch))
	w.int("leader", int64(l.Leader))
	w.int("version", 1)
	if l.Recovery != model.Recovered {
		w.int("leader_recovery_state", int64(l.Recovery))
	}
	w.int("leader_epoch", int64(l.LeaderEpoch))
	w.ints("isr", l.ISR)
	return w.close('}').buf
}

// DecodePartitionState decodes a partition's state znode and reports whether it holds a leader and
// ISR. Invalid JSON counts as holding neither and is not an error. The caller must set
// PartitionEpoch from the znode's data version.
// Kafka: TopicPartitionStateZNode.decode.
func DecodePartitionState(path string, data []byte) (l model.LeaderIsrAndControllerEpoch, present bool, err error) {
	if scanPartitionState(data, &l) {
		return l, true, nil
	}
	return decodePartitionStateSlow(path, data)
}

// decodePartitionStateSlow is the slow path of DecodePartitionState. It uses the full parser, so it
// handles any data.
func decodePartitionStateSlow(path string, data []byte) (model.LeaderIsrAndControllerEpoch, bool, error) {
	root, isJSON, jsonErr := readLenientJSON(path, data)
	if jsonErr != nil {
		return model.LeaderIsrAndControllerEpoch{}, false, jsonErr
	}
	if !isJSON {
		return model.LeaderIsrAndControllerEpoch{}, false, nil
	}

	r := newFieldReader(path, &root)
	var l model.LeaderIsrAndControllerEpoch
	l.Leader = r.int32("leader")
	l.LeaderEpoch = r.int32("leader_epoch")
	l.ISR = r.int32s("isr")
	l.Recovery = r.recoveryState()
	l.ControllerEpoch = r.int32("controller_epoch")
	if r.err != nil {
		return model.LeaderIsrAndControllerEpoch{}, false, r.err
	}
	return l, true, nil
}

// recoveryState reads the leader's recovery state, which is model.Recovered if the field is missing.
func (r *fieldReader) recoveryState() model.RecoveryState {
	const field = "leader_recovery_state"
	n := r.obj.get(field)
	if n == nil {
		return model.Recovered
	}

	// As in Kafka, the conversion keeps only the number's low byte.
	state := model.RecoveryState(r.asInt32(field, n))
	if state != model.Recovered && state != model.Recovering {
		r.fail(field, n.raw, InvalidValue, "it is neither 0 (recovered) nor 1 (recovering)")
	}
	return state
}

// scanPartitionState decodes the compact JSON that Kafka itself writes, with its keys in any order,
// into l. It is much faster than the full parser. For any other data it returns false, and the
// caller must discard l and use decodePartitionStateSlow.
func scanPartitionState(data []byte, l *model.LeaderIsrAndControllerEpoch) bool {
	// One bit for each field, to detect repeated and missing fields.
	const (
		leaderField = 1 << iota
		leaderEpochField
		controllerEpochField
		isrField
		versionField
		recoveryField

		requiredFields = leaderField | leaderEpochField | controllerEpochField | isrField
	)
	seenFields := 0

	s := byteScanner{data: data}
	s.expect('{')
	for more := true; more; more = s.accept(',') {
		name := s.plainString()
		s.expect(':')

		var field int
		switch string(name) {
		case "leader":
			field = leaderField
			l.Leader = s.int32()
		case "leader_epoch":
			field = leaderEpochField
			l.LeaderEpoch = s.int32()
		case "controller_epoch":
			field = controllerEpochField
			l.ControllerEpoch = s.int32()
		case "isr":
			field = isrField
			l.ISR = s.appendInt32s(nil)
		case "version":
			field = versionField
			s.int32() // Kafka ignores the value
		case "leader_recovery_state":
			field = recoveryField
			state := s.int32()
			if state != int32(model.Recovered) && state != int32(model.Recovering) {
				return false
			}
			l.Recovery = model.RecoveryState(state)
		default:
			return false
		}

		if seenFields&field != 0 {
			return false
		}
		seenFields |= field
	}
	s.expect('}')

	return !s.failed && seenFields&requiredFields == requiredFields
}
