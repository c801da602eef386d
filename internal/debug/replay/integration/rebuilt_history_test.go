package integration_test

import (
	"fmt"
	"reflect"
	"testing"

	"kstate/model"
	"kstate/model/history"
	"kstate/model/znode"
)

// This file compares a history that a replay has rebuilt from a journal's records alone (got) with the one
// that the controller engine reproduces from the same journal (want). journal_test.go uses it.
//
// A history.Moment is the state before a record. To save memory, a history stores one for only some records, in
// Record.Before, and its method Moment reconstructs the others.

func checkRebuiltHistory(t *testing.T, got, want history.View) {
	if got.N != want.N {
		t.Errorf("got %d records, want %d", got.N, want.N)
	}
	for n := range min(got.N, want.N) {
		checkRebuiltRecord(t, n, got, want)
		if _, endsEvent := got.Record(n).Step.(*model.End); endsEvent {
			checkStateAtEndOfEvent(t, n, got, want)
		}
	}
}

// checkRebuiltRecord checks what holds even in the middle of an event: record n is of the right kind, and has
// an exact state with a plausible event queue.
func checkRebuiltRecord(t *testing.T, n int, got, want history.View) {
	gotRecord, wantRecord := got.Record(n), want.Record(n)
	if kindOfRecord(gotRecord) != kindOfRecord(wantRecord) {
		t.Fatalf("record %d: got %+v, want %+v", n, gotRecord, wantRecord)
	}

	gotState, warning := got.Moment(n)
	if warning != "" {
		t.Fatalf("record %d: got the warning %q, want an exact state", n, warning)
	}

	// Only a stored state comes straight from the engine, so only that serves as a reference.
	if wantState := wantRecord.Before; wantState != nil {
		checkRebuiltQueue(t, n, gotState, wantState)
	}
}

// checkStateAtEndOfEvent compares the whole state at record n, which ends a controller event.
func checkStateAtEndOfEvent(t *testing.T, n int, got, want history.View) {
	where := fmt.Sprintf("record %d, %s", n, got.Record(n).Step)
	gotState, _ := got.Moment(n)
	wantState := want.Record(n).Before
	if wantState == nil {
		t.Fatalf("%s: the reference has no stored state", where)
	}

	checkRebuiltLeaders(t, where, gotState, wantState)
	checkSameLines(t, where, describeState(gotState), describeState(wantState))
}

type recordKind struct {
	stepType, inputType reflect.Type
	hasResult           bool
}

func kindOfRecord(r *history.Record) recordKind {
	return recordKind{reflect.TypeOf(r.Step), reflect.TypeOf(r.Input), r.Result != nil}
}

// checkRebuiltQueue checks the event queue. It may lack events, but must not have more than the real one,
// and its first event must not be older.
func checkRebuiltQueue(t *testing.T, record int, got, want *history.Moment) {
	if got.QueueLen == 0 {
		return
	}
	if got.QueueLen > want.QueueLen {
		t.Fatalf("record %d: got the queue %v, want none longer than %v", record, got.Queue, want.Queue)
	}
	if got.Queue[0].EnqueuedAt < want.Queue[0].EnqueuedAt {
		t.Fatalf("record %d: got the queue %v, want none older than %v", record, got.Queue, want.Queue)
	}
}

// checkRebuiltLeaders checks each partition's leader and ISR.
func checkRebuiltLeaders(t *testing.T, where string, got, want *history.Moment) {
	t.Helper()
	for topic := range want.View.Entries() {
		for n, partition := range topic.Partitions() {
			tp := model.TP(topic.Name, n)
			rebuilt, original := got.View.Leadership(tp), partition.Leadership
			if rebuilt == nil || original == nil {
				continue // describeState shows whether it is known
			}

			if !isAcceptableLeadership(got, tp, original.LeaderAndIsr) {
				t.Fatalf("%s: %s has %v, want %v", where, tp, rebuilt, original)
			}
		}
	}
}

// isAcceptableLeadership reports whether tp's leader and ISR in m are those that the controller remembers, or
// are as new as the state znode. A controller sometimes reads that znode without keeping the result, and the
// records don't show when.
func isAcceptableLeadership(m *history.Moment, tp model.TopicPartition, remembered model.LeaderAndIsr) bool {
	rebuilt := m.View.Leadership(tp).LeaderAndIsr
	isRemembered := fmt.Sprint(rebuilt) == fmt.Sprint(remembered) // in print, a nil ISR equals an empty one
	return isRemembered || hasVersionOfStateZnode(m, tp)
}

// hasVersionOfStateZnode reports whether tp's partition epoch in m is the version of its state znode in m.
// describeState separately checks that znode against the reference.
func hasVersionOfStateZnode(m *history.Moment, tp model.TopicPartition) bool {
	if m.Znodes == nil {
		return false
	}
	stored := m.Znodes.Znode(znode.TopicPartitionStatePath(tp))
	return m.View.Leadership(tp).PartitionEpoch == stored.Stat.Version
}

// describeState returns the parts of a state that don't depend on having an engine, as lines to compare.
func describeState(m *history.Moment) (lines []string) {
	addf := func(format string, args ...any) { lines = append(lines, fmt.Sprintf(format, args...)) }
	view := m.View
	currentEvent := m.Event.Event
	existingReplicaCounts := view.ReplicaCounts // an array, so this is a copy
	existingReplicaCounts[model.NonExistentReplica] = 0

	addf("controller %+v, epoch %d", m.Controller, view.Epoch)
	addf("event %v, controller state %v", currentEvent, currentEvent.State())
	addf("brokers %+v", m.Brokers)
	addf("settings %v", m.Settings)
	addf("%v topics, %v offline partitions", view.TopicCount, view.OfflinePartitionCount)
	addf("partitions by state %v", view.PartitionCounts)
	addf("existing replicas by state %v", existingReplicaCounts)
	addf("has znodes: %t", m.Znodes != nil)

	for _, c := range m.Channels {
		addf("channel to broker %v: depth %v, head %v since %v", c.Broker, c.Depth, c.Head, c.HeadSince)
	}

	for topic := range view.Entries() {
		name := topic.Name
		if topic.Known {
			addf("topic %s: ID %v", name, topic.ID)
			addf("deletion of %s: queued %v, started %v, ineligible because %v",
				name, view.IsQueued(name), view.TopicsWithDeletionStarted.Has(name), view.IneligibleReason(name))
		}
		for n, partition := range topic.Partitions() {
			tp := model.TP(name, n)
			replicas := partition.Assignment.Replicas
			addf("%v: state %v, replicas %v, leader known %t", tp, partition.State, replicas, partition.Leadership != nil)
			for _, broker := range replicas {
				state := view.ReplicaState(model.Replica{TopicPartition: tp, Broker: broker})
				addf("%v on broker %d: state %v, log dir offline %v", tp, broker, state, view.OnOfflineDir(broker, tp))
			}
			if m.Znodes != nil {
				addf("%v: state znode %+v", tp, m.Znodes.Znode(znode.TopicPartitionStatePath(tp)))
			}
		}
	}
	return lines
}

// checkSameLines ends the test at the first difference.
func checkSameLines(t *testing.T, where string, got, want []string) {
	t.Helper()
	for i := range min(len(got), len(want)) {
		if got[i] != want[i] {
			t.Fatalf("%s, line %d:\n got %s\nwant %s", where, i, got[i], want[i])
		}
	}
	if len(got) != len(want) {
		t.Fatalf("%s: got %d lines, want %d", where, len(got), len(want))
	}
}
