package observe

import (
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/zkwatch"
)

// The frames have the cluster before a gap until all of it has been read, and then the log has one event for it.
func TestAGapIsAppliedAtOnce(t *testing.T) {
	t.Parallel()
	s := newStage(t)
	var events []Event
	o := New(Options{Conn: s.conn, Config: state.DefaultConfig(), Reported: func(e Event) { events = append(events, e) }})
	const stateZnode = "/brokers/topics/t/partitions/0/state"
	o.apply([]zkwatch.Change{
		{Path: "/brokers/ids"},
		{Path: "/brokers/ids/1", Data: model.EncodeBroker(&model.Broker{}, 5, -1, 0), Stat: model.Stat{Czxid: 1}},
		{Path: "/brokers/topics/t", Data: []byte(`{"version":1,"partitions":{"0":[1,2]}}`), Stat: model.Stat{Czxid: 2}},
		{Path: stateZnode, Data: []byte(`{"controller_epoch":1,"leader":1,"version":1,"leader_epoch":0,"isr":[1,2]}`), Stat: model.Stat{Czxid: 3}},
		{Mark: zkwatch.Synced}})
	heard := time.Now().Add(-time.Minute).UnixMilli()
	o.conn.heardAt = heard
	events = nil

	o.apply([]zkwatch.Change{{Mark: zkwatch.Lost},
		{Path: stateZnode, Data: []byte(`{"controller_epoch":1,"leader":2,"version":1,"leader_epoch":1,"isr":[2]}`), Stat: model.Stat{Czxid: 3, Mzxid: 9, Version: 1}}})
	if f := o.frame(); f.Connection.Connected || f.Connection.Since != heard || f.View.Partition(model.TP("t", 0)).Leader() != 1 {
		t.Errorf("half of the changes are shown: %+v", f.Connection)
	}

	o.apply([]zkwatch.Change{{Path: "/brokers/ids/1", Deleted: true}, {Mark: zkwatch.Synced}})
	f := o.frame()
	log := f.History.Episodes
	if !f.Connection.Connected || f.View.Partition(model.TP("t", 0)).Leader() != 2 || log.Len() != 2 {
		t.Fatalf("after the gap: %+v, and %d events", f.Connection, log.Len())
	}
	if lost, back := log.At(0), log.At(1); lost.At != heard || back.Last-back.First != 2 ||
		!strings.HasSuffix(back.Input.String(), "broker 1 went down, the state of 1 partition changed") {
		t.Errorf("the log has %+v and %+v: %v", lost, back, back.Input)
	}
	if len(events) < 4 || slices.ContainsFunc(events, func(e Event) bool { return e.Since != heard }) {
		t.Errorf("an event has a time of its own: %+v", events)
	}
}

func TestTheLogNamesWhatHappenedInAGap(t *testing.T) {
	t.Parallel()
	s := newStage(t)
	s.away.Store(true)
	s.server.Cut(s.conn.State().SessionID)
	s.await("the connection is lost", func(f *model.Frame) bool { return !f.Connection.Connected })
	s.write(server.Delete("/brokers/ids/1", -1))
	s.write(server.Create("/brokers/topics/fresh", []byte(`{"version":1,"partitions":{"0":[2]}}`), 0))
	s.away.Store(false)
	s.await("the gap in the log", func(f *model.Frame) bool {
		log := f.History.Episodes
		for i := range log.Len() {
			if in := log.At(i).Input; in != nil && strings.HasSuffix(in.String(), "broker 1 went down, topic fresh was created") {
				return true
			}
		}
		return false
	})
}
