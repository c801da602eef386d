package model

// A History groups its records into episodes. An episode is one entry in the dashboard's log: a cause,
// such as a controller event, with a summary of its effects. These tests cover what an episode
// reports. For the merging of episodes, see history_episode_join_test.go.

import (
	"slices"
	"testing"
)

// A recorder appends records to a history, one millisecond apart.
type recorder struct {
	*History
	nowMillis int64
}

func newRecorder() *recorder { return &recorder{History: NewHistory(0)} }

func (h *recorder) add(r Record) {
	h.nowMillis++
	r.At = h.nowMillis
	h.Append(r)
}

// addEvent records that the controller processed an event by taking the given steps.
func (h *recorder) addEvent(event Event, steps ...Step) {
	h.add(Record{Step: &Begin{QueuedEvent{Event: event}}})
	for _, step := range steps {
		h.add(Record{Step: step})
	}
	h.add(Record{Step: &End{}})
}

// addZnodeChange records that kstate saw a znode change.
func (h *recorder) addZnodeChange(path string) { h.add(Record{Input: &ZnodeSeen{Path: path}}) }

// mustHaveEpisodes returns h's episodes, and stops the test unless there are exactly n.
func mustHaveEpisodes(t *testing.T, h *History, n int) []*Episode {
	t.Helper()
	all := h.Snapshot().Episodes
	if all.Len() != n {
		t.Fatalf("got %d episodes, want %d: %+v", all.Len(), n, all)
	}
	var episodes []*Episode
	for i := range n {
		episodes = append(episodes, all.At(i))
	}
	return episodes
}

// znodeWrite is a step that writes some znode.
var znodeWrite = &Call{Ops: []Op{{Kind: OpSet}}}

// disconnect returns the step in which the controller closes its connection to a broker.
func disconnect(broker int32) Step { return &Link{Broker: Broker{ID: broker}} }

func TestEpisodesOutliveTheirRecords(t *testing.T) {
	h := NewHistory(10) // so small that it keeps only the minimum number of records
	addStep := func(s Step) { h.Append(Record{Step: s}) }

	// An event that only reads makes no episode.
	addStep(&Begin{QueuedEvent{Event: &TopicChange{}}})
	addStep(&Call{Ops: []Op{{Kind: OpGet}}})
	addStep(&End{})

	// The next event moves 1,000 replicas. A snapshot is taken and a note arrives while it runs.
	addStep(&Begin{QueuedEvent{Event: &BrokerChange{}}})
	addStep(&MoveReplica{Replica: Replica{Broker: 3}, From: OnlineReplica, To: OfflineReplica})
	early := h.Snapshot().Episodes
	h.Append(Record{Input: &Remarked{Text: "meanwhile"}})
	for range 999 {
		addStep(&MoveReplica{Replica: Replica{Broker: 2}, From: OnlineReplica, To: OfflineReplica})
	}
	addStep(&End{})

	episodes := mustHaveEpisodes(t, h, 2)
	event := episodes[0]
	checkEqual(t, "first record", event.First, 3)
	checkEqual(t, "last record", event.Last, 1005)
	if len(event.Effects) != 1 {
		t.Fatalf("got effects %+v, want one", event.Effects)
	}
	checkEqual(t, "moved replicas", event.Effects[0].Count, 1000)
	checkEqual(t, "brokers", event.Effects[0].Brokers, []int32{2, 3})
	checkEqual(t, "second episode", episodes[1].Input.String(), "meanwhile")

	// The snapshot hasn't changed.
	checkEqual(t, "moved replicas in the snapshot", early.At(0).Effects[0].Count, 1)
	checkEqual(t, "brokers in the snapshot", early.At(0).Effects[0].Brokers, []int32{3})

	// Old episodes are eventually dropped too, and counted.
	for range 10 * episodesKept {
		h.Append(Record{Input: &Remarked{}})
	}
	all := h.Snapshot().Episodes
	if all.Len() > 2*episodesKept {
		t.Errorf("got %d episodes, want at most %d", all.Len(), 2*episodesKept)
	}
	checkEqual(t, "kept plus dropped episodes", all.Len()+all.Dropped, 10*episodesKept+2)
}

// A controller disconnects from all brokers when it resigns. Those brokers haven't failed.
func TestResignationIsNotReportedAsBrokerFailure(t *testing.T) {
	h := newRecorder()

	// Broker 1 fails, and the controller resigns after a write.
	h.addEvent(&BrokerChange{}, disconnect(1), znodeWrite, disconnect(2), disconnect(3))

	episode := h.Snapshot().Episodes.At(0)
	checkEqual(t, "Resigned", episode.Resigned, true)
	checkEqual(t, "Trouble", episode.Trouble, true)
	checkEqual(t, "failed brokers", episode.Effects[0].Brokers, []int32{1})
}

func TestEpisodeReportsBrokerWithNewAddress(t *testing.T) {
	connect := func(host string) Step {
		endpoint := Endpoint{Listener: "PLAINTEXT", Host: host, Port: 9092}
		return &Link{Broker: Broker{ID: 1, Endpoints: []Endpoint{endpoint}}, Up: true}
	}
	h := newRecorder()

	for _, step := range []Step{connect("a"), disconnect(1), connect("a"), disconnect(1), connect("b")} {
		h.addEvent(&BrokerChange{}, step)
	}

	episodes := h.Snapshot().Episodes
	var relocated []int
	for i := range episodes.Len() {
		if episodes.At(i).Relocated != nil {
			relocated = append(relocated, i)
		}
	}
	checkEqual(t, "episodes with a relocated broker", relocated, []int{4})
}

// A restarted broker rejects metadata that was sent to its previous incarnation. That is harmless.
func TestStaleBrokerEpochMakesNoEpisode(t *testing.T) {
	tests := []struct {
		code         KafkaError
		wantEpisodes int
	}{
		{ErrStaleBrokerEpoch, 0},
		{ErrStaleControllerEpoch, 1},
	}
	for _, tt := range tests {
		h := newRecorder()

		h.addEvent(&UpdateMetadataResponseReceived{Response: ControlResponse{Error: tt.code}}, &Log{Level: Warn})

		if got := h.Snapshot().Episodes.Len(); got != tt.wantEpisodes {
			t.Errorf("response with %v: got %d episodes, want %d", tt.code, got, tt.wantEpisodes)
		}
	}
}

// One broker returns and another fails in the same event. Merely counting the transitions into and
// out of OfflinePartition would make them cancel out.
func TestEpisodeCountsFailoversByPartition(t *testing.T) {
	move := func(partition int32, from, to PartitionState) Step {
		return &MovePartition{TopicPartition: TP("orders", partition), From: from, To: to}
	}
	h := newRecorder()

	h.addEvent(&BrokerChange{},
		move(0, OfflinePartition, OnlinePartition), // returns
		move(1, OnlinePartition, OfflinePartition), // stays offline
		move(2, OnlinePartition, OfflinePartition),
		move(2, OfflinePartition, OnlinePartition), // fails over
		move(3, OnlinePartition, OfflinePartition),
		move(3, OfflinePartition, NonExistentPartition), // is deleted
	)

	episode := h.Snapshot().Episodes.At(0)
	checkEqual(t, "Failovers", episode.Failovers, 1)
	checkEqual(t, "Offline", episode.Offline, 1)
}

func TestEpisodeCountsISRChangesByBroker(t *testing.T) {
	h := newRecorder()
	changeISR := func(partition int32, from, to []int32) {
		path := TopicPartitionStatePath(TP("orders", partition))
		record := Record{Input: &ZnodeSeen{Path: path}}
		record.Keep(stateZnodeWithISR(path, from), stateZnodeWithISR(path, to))
		h.add(record)
		h.addEvent(&AlterPartitionReceived{}, znodeWrite)
	}

	changeISR(0, []int32{1}, []int32{1, 2})
	early := h.Snapshot().Episodes
	changeISR(1, []int32{1, 3}, []int32{1, 2})

	want := []ISRChange{{Broker: 2, Count: 2}, {Broker: 3, Left: true, Count: 1}}
	if got := h.Snapshot().Episodes.At(0).ISRChanges; !slices.Equal(got, want) {
		t.Errorf("got ISR changes %+v, want %+v", got, want)
	}
	checkEqual(t, "count in the earlier snapshot", early.At(0).ISRChanges[0].Count, 1)
}

func stateZnodeWithISR(path string, isr []int32) Znode {
	state := LeaderIsrAndControllerEpoch{LeaderAndIsr: LeaderAndIsr{Leader: 1, ISR: isr}}
	return Znode{Path: path, Data: EncodePartitionState(state)}
}

// If an election is paused before its write, a note from that pause precedes the new leader.
func TestNoteIsListedBeforePausedElection(t *testing.T) {
	h := NewHistory(0)

	h.Append(Record{Step: &Begin{QueuedEvent{Event: &OperatorElection{}}}})
	h.Append(Record{Step: &Elect{}})
	h.Append(Record{At: 5, Input: &Remarked{Text: "broker 3 started"}})
	h.Append(Record{At: 9, Step: znodeWrite})
	h.Append(Record{At: 9, Step: &End{}})

	episodes := mustHaveEpisodes(t, h, 2)
	note := episodes[0]
	election := episodes[1]
	if note.Input == nil {
		t.Errorf("got first episode %+v, want the note", note)
	}
	if election.First <= note.First {
		t.Errorf("the election starts at record %d, want it after the note's record %d", election.First, note.First)
	}
	checkEqual(t, "time of the election", election.At, 9)
}
