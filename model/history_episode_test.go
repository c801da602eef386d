package model

import (
	"slices"
	"testing"
)

// An episode counts all its steps, also those that the history has dropped, and a snapshot of it does
// not change.
func TestEpisodes(t *testing.T) {
	h := NewHistory(10)
	step := func(s Step) { h.Append(Record{Step: s}) }
	step(&Begin{QueuedEvent{Event: &TopicChange{}}})
	step(&Call{Ops: []Op{{Kind: OpGet}}})
	step(&End{})
	step(&Begin{QueuedEvent{Event: &BrokerChange{}}})
	step(&MoveReplica{Replica: Replica{Broker: 3}, From: OnlineReplica, To: OfflineReplica})
	early := h.Snapshot().Episodes
	h.Append(Record{Input: &Remarked{Text: "meanwhile"}})
	for range 999 {
		step(&MoveReplica{Replica: Replica{Broker: 2}, From: OnlineReplica, To: OfflineReplica})
	}
	step(&End{})
	all := h.Snapshot().Episodes
	if all.Len() != 2 || all.At(1).Input.String() != "meanwhile" {
		t.Fatalf("episodes %+v", all)
	}
	if e := all.At(0); e.First != 3 || e.Last != 1005 || len(e.Effects) != 1 || e.Effects[0].Count != 1000 || !slices.Equal(e.Effects[0].Brokers, []int32{2, 3}) {
		t.Errorf("the episode is %+v", e)
	}
	if x := early.At(0).Effects[0]; x.Count != 1 || !slices.Equal(x.Brokers, []int32{3}) {
		t.Errorf("the snapshot has changed: %+v", x)
	}
	for range 10 * episodesKept {
		h.Append(Record{Input: &Remarked{}})
	}
	if all := h.Snapshot().Episodes; all.Len() > 2*episodesKept || all.Len()+all.Dropped != 10*episodesKept+2 {
		t.Errorf("%d episodes are kept, and %d dropped", all.Len(), all.Dropped)
	}
}

// recorder appends to a history, a millisecond apart.
type recorder struct {
	*History
	at int64
}

func (h *recorder) add(r Record) {
	h.at++
	r.At = h.at
	h.Append(r)
}

func (h *recorder) event(ev Event, steps ...Step) {
	for _, s := range slices.Concat([]Step{&Begin{QueuedEvent{Event: ev}}}, steps, []Step{&End{}}) {
		h.add(Record{Step: s})
	}
}

var aWrite = &Call{Ops: []Op{{Kind: OpSet}}}

func linkDown(id int32) Step { return &Link{Broker: Broker{ID: id}} }

func TestAControllerThatResignsLosesNoBrokers(t *testing.T) {
	h := &recorder{History: NewHistory(0)}
	h.event(&BrokerChange{}, linkDown(1), aWrite, linkDown(2), linkDown(3))
	if e := h.Snapshot().Episodes.At(0); !e.Resigned || !e.Trouble || !slices.Equal(e.Effects[0].Brokers, []int32{1}) {
		t.Errorf("the episode is %+v", e)
	}
}

func TestABrokerThatComesBackElsewhereIsNoted(t *testing.T) {
	upAt := func(host string) Step {
		return &Link{Broker: Broker{ID: 1, Endpoints: []Endpoint{{Listener: "PLAINTEXT", Host: host, Port: 9092}}}, Up: true}
	}
	h := &recorder{History: NewHistory(0)}
	for _, step := range []Step{upAt("a"), linkDown(1), upAt("a"), linkDown(1), upAt("b")} {
		h.event(&BrokerChange{}, step)
	}
	all := h.Snapshot().Episodes
	var relocated []int
	for i := range all.Len() {
		if all.At(i).Relocated != nil {
			relocated = append(relocated, i)
		}
	}
	if !slices.Equal(relocated, []int{4}) {
		t.Errorf("the address changes in the episodes %v", relocated)
	}
}

func TestRoutineEventsAreFolded(t *testing.T) {
	h := &recorder{History: NewHistory(0)}
	isrChange := func(steps ...Step) { h.event(&AlterPartitionReceived{}, append(steps, aWrite)...) }
	isrChange()
	early := h.Snapshot().Episodes
	isrChange()
	isrChange()
	isrChange(&MoveReplica{From: OnlineReplica, To: OfflineReplica}) // it ends a reassignment
	isrChange()
	h.at += routineMillis
	isrChange()
	all := h.Snapshot().Episodes
	if e := all.At(0); all.Len() != 4 || e.Folded != 2 || e.Last != 8 || e.Effects[0].Count != 3 || e.Trouble {
		t.Errorf("%d episodes, the first is %+v", all.Len(), e)
	}
	if e := early.At(0); e.Folded != 0 || e.Effects[0].Count != 1 {
		t.Errorf("the snapshot has changed: %+v", e)
	}
}

func TestTheEndsOfReassignmentsAreFolded(t *testing.T) {
	h := &recorder{History: NewHistory(0)}
	for range 3 {
		h.add(Record{Input: &ZnodeSeen{Path: TopicPath("t")}})
		h.event(&AlterPartitionReceived{}, &MoveReplica{From: OnlineReplica, To: OfflineReplica}, aWrite)
	}
	if all := h.Snapshot().Episodes; all.Len() != 1 || all.At(0).Effects[0].Count != 3 {
		t.Errorf("%d episodes, the first is %+v", all.Len(), all.At(0))
	}
}

func TestMetadataFromBeforeARestartIsNoEvent(t *testing.T) {
	for code, want := range map[KafkaError]int{ErrStaleBrokerEpoch: 0, ErrStaleControllerEpoch: 1} {
		h := &recorder{History: NewHistory(0)}
		h.event(&UpdateMetadataResponseReceived{Response: ControlResponse{Error: code}}, &Log{Level: Warn})
		if got := h.Snapshot().Episodes.Len(); got != want {
			t.Errorf("%v: %d episodes", code, got)
		}
	}
}

func TestOnlyInferredRequestsForReassignmentsAreFolded(t *testing.T) {
	for inferred, want := range map[bool]int{true: 2, false: 4} {
		h := &recorder{History: NewHistory(0)}
		for _, to := range []ReplicaState{NewReplica, NewReplica, ReplicaDeletionStarted, ReplicaDeletionStarted} { // it is cancelled
			h.add(Record{Input: &ZnodeSeen{Path: TopicConfigPath("t")}})
			h.add(Record{Input: &ZnodeSeen{Path: TopicPath("t")}})
			h.add(Record{Step: &Begin{QueuedEvent{Event: &ApiPartitionReassignment{}}}, Inferred: inferred})
			h.add(Record{Step: &MoveReplica{To: to}})
			h.add(Record{Step: &End{}})
		}
		if all := h.Snapshot().Episodes; all.Len() != want || all.At(0).Effects[0].Count != 4/want {
			t.Errorf("inferred %v: %d episodes, the first is %+v", inferred, all.Len(), all.At(0))
		}
	}
}

func TestAnInferredEventJoinsWhatWasSeen(t *testing.T) {
	h := &recorder{History: NewHistory(0)}
	see := func(path string) { h.add(Record{Input: &ZnodeSeen{Path: path}}) }
	see(BrokerIDPath(2))
	h.add(Record{Step: &Begin{QueuedEvent{Event: &BrokerChange{}}}})
	h.add(Record{Step: &Link{Broker: Broker{ID: 2}, Up: true}})
	if n := h.Snapshot().Episodes.Len(); n != 1 {
		t.Errorf("%d episodes while the event runs", n)
	}
	h.add(Record{Step: &End{}})
	for n := range int32(3) {
		see(TopicPartitionStatePath(TP("orders", n)))
		h.event(&AlterPartitionReceived{}, aWrite)
	}
	see(TopicConfigPath("orders")) // must not disappear among routine events
	h.event(&AlterPartitionReceived{}, aWrite)
	all := h.Snapshot().Episodes
	if all.Len() != 3 {
		t.Fatalf("episodes %+v", all)
	}
	if e := all.At(0); e.First != 0 || e.Done() != 3 || e.Seen != 1 || e.Event == nil || e.Trouble {
		t.Errorf("the first is %+v", e)
	}
	if e := all.At(1); e.Folded != 2 || e.Seen != 3 {
		t.Errorf("the second is %+v", e)
	}
}

// One broker returns and another fails in the same event: the counts of the edges would cancel out.
func TestFailoversAreToldFromPartitionsThatReturn(t *testing.T) {
	move := func(n int32, from, to PartitionState) Step {
		return &MovePartition{TopicPartition: TP("orders", n), From: from, To: to}
	}
	h := &recorder{History: NewHistory(0)}
	h.event(&BrokerChange{}, move(0, OfflinePartition, OnlinePartition),
		move(1, OnlinePartition, OfflinePartition),
		move(2, OnlinePartition, OfflinePartition), move(2, OfflinePartition, OnlinePartition),
		move(3, OnlinePartition, OfflinePartition), move(3, OfflinePartition, NonExistentPartition))
	if e := h.Snapshot().Episodes.At(0); e.Failovers != 1 || e.Offline != 1 {
		t.Errorf("%d failovers and %d offline, want one of each", e.Failovers, e.Offline)
	}
}

func TestISRChangesAreCountedByBroker(t *testing.T) {
	h := &recorder{History: NewHistory(0)}
	change := func(n int32, was, is []int32) {
		path := TopicPartitionStatePath(TP("orders", n))
		znode := func(isr []int32) Znode {
			state := LeaderIsrAndControllerEpoch{LeaderAndIsr: LeaderAndIsr{Leader: 1, ISR: isr}}
			return Znode{Path: path, Data: EncodePartitionState(state)}
		}
		r := Record{Input: &ZnodeSeen{Path: path}}
		r.Keep(znode(was), znode(is))
		h.add(r)
		h.event(&AlterPartitionReceived{}, aWrite)
	}
	change(0, []int32{1}, []int32{1, 2})
	early := h.Snapshot().Episodes
	change(1, []int32{1, 3}, []int32{1, 2})
	want := []ISRChange{{Broker: 2, Count: 2}, {Broker: 3, Left: true, Count: 1}}
	if got := h.Snapshot().Episodes.At(0).ISRChanges; !slices.Equal(got, want) {
		t.Errorf("changes %+v, want %+v", got, want)
	}
	if got := early.At(0).ISRChanges; got[0].Count != 1 {
		t.Errorf("the snapshot has changed: %+v", got)
	}
}

// What happens while an election is held before its write has happened before the new leader.
func TestARemarkComesBeforeTheElectionThatWasHeld(t *testing.T) {
	h := NewHistory(0)
	h.Append(Record{Step: &Begin{QueuedEvent{Event: &OperatorElection{}}}})
	h.Append(Record{Step: &Elect{}})
	h.Append(Record{At: 5, Input: &Remarked{Text: "broker 3 started"}})
	h.Append(Record{At: 9, Step: &Call{Ops: []Op{{Kind: OpSet}}}})
	h.Append(Record{At: 9, Step: &End{}})
	all := h.Snapshot().Episodes
	if all.Len() != 2 || all.At(0).Input == nil || all.At(1).First <= all.At(0).First || all.At(1).At != 9 {
		t.Errorf("episodes %+v", all)
	}
}

func TestAnISRShrinkKeepsItsOwnTime(t *testing.T) {
	expansion := []ISRChange{{Broker: 2, Count: 1}}
	shrink := []ISRChange{{Broker: 2, Left: true, Count: 1}}
	var list []Episode
	for _, e := range []Episode{
		{At: 0, ISRChanges: expansion},
		{At: 40_000, ISRChanges: shrink},
		{At: 40_100, ISRChanges: shrink},
		{At: 50_000, ISRChanges: expansion},
	} {
		e.Event = &AlterPartitionReceived{}
		list = joinLast(append(list, e))
	}
	if len(list) != 2 || list[1].At != 40_000 || list[1].Folded != 2 {
		t.Errorf("episodes %+v", list)
	}
}

func TestAChangeOfLeadersKeepsItsEffects(t *testing.T) {
	h := &recorder{History: NewHistory(1 << 20)}
	for range 2 {
		h.add(Record{Input: &Remarked{Text: "electing", Leaders: Begins}})
		h.add(Record{Input: &ZnodeSeen{Path: TopicPartitionStatePath(TP("t", 0))}})
		h.add(Record{Input: &Remarked{Text: "1 leader moved", Leaders: Ends}})
		h.event(&ReplicaLeaderElection{}, &MovePartition{From: OnlinePartition, To: OnlinePartition})
	}
	h.event(&BrokerChange{}, &MovePartition{From: OnlinePartition, To: OfflinePartition})
	all := h.Snapshot().Episodes
	if all.Len() != 3 {
		t.Fatalf("%d episodes: %+v", all.Len(), all)
	}
	if e := all.At(1); e.Event != nil || e.Seen != 1 || len(e.Effects) != 1 || e.Effects[0].Count != 1 {
		t.Errorf("the second election is %+v", e)
	}
}
