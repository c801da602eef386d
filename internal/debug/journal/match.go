package journal

import (
	"bytes"
	"fmt"

	"kstate/model"
)

// Matches returns nil if s equals the i'th step of the record, and otherwise an error describing
// the difference. Secrets are compared in masked form.
func (rec *Record) Matches(s model.Step, i int) error {
	if s == nil {
		return fmt.Errorf("recorded is %s, and there is no step", rec.Step)
	}

	if m, ok := moveOf(s); ok {
		if !rec.hasMoveAt(i, &m) {
			return fmt.Errorf("recorded is %s of %v from %s to %s (%s), the step is %s",
				rec.Step, rec.Subjects, rec.From, rec.Into, rec.Text, s)
		}
		return nil
	}

	if TypeName(s) != rec.Step {
		return fmt.Errorf("recorded is %s %s, the step is %s", rec.Step, rec.Text, s)
	}
	if call, ok := s.(*model.Call); ok {
		return rec.matchesCall(call)
	}
	if rec.Text != s.String() {
		return fmt.Errorf("recorded is %q, the step is %q", rec.Text, s)
	}
	return nil
}

// hasMoveAt reports whether the record is a run of state transitions whose i'th transition is m.
func (rec *Record) hasMoveAt(i int, m *move) bool {
	subject := m.partition.String()
	if m.isReplica() {
		subject = model.Replica{TopicPartition: m.partition, Broker: m.broker}.String()
	}

	recorded := stateChange{step: rec.Step, from: rec.From, to: rec.Into, reason: rec.Text}
	return m.stateChange == recorded && i < len(rec.Subjects) && rec.Subjects[i] == subject
}

// matchesCall implements Matches for a ZooKeeper call.
func (rec *Record) matchesCall(call *model.Call) error {
	if call.Purpose != rec.Purpose || len(call.Ops) != len(rec.Ops) {
		return fmt.Errorf("recorded is a call %s of %d ops, the step is %s of %d",
			rec.Purpose, len(rec.Ops), call.Purpose, len(call.Ops))
	}

	for i := range call.Ops {
		actual, recorded := call.Ops[i], rec.Ops[i]

		// Ignore what a journal doesn't store: secrets, and versions that have no meaning.
		actual.Data = maskData(actual.Path, actual.Data)
		if !hasVersion(actual.Kind) {
			actual.Version = 0
			recorded.Version = 0
		}

		if !equalOps(&actual, &recorded) {
			return fmt.Errorf("recorded is op %s %q, the step's is %s %q",
				recorded.String(), recorded.Data, actual.String(), actual.Data)
		}
	}
	return nil
}

// equalOps reports whether two operations are equal. As in ZooKeeper, null data differs from empty data.
func equalOps(a, b *model.Op) bool {
	return a.Kind == b.Kind &&
		a.Path == b.Path &&
		a.Version == b.Version &&
		a.Ephemeral == b.Ephemeral &&
		a.Sequential == b.Sequential &&
		a.Watch == b.Watch &&
		bytes.Equal(a.Data, b.Data) &&
		(a.Data == nil) == (b.Data == nil)
}
