package history

// A History groups its records into episodes. An episode is one entry in the dashboard's log: a cause,
// such as a controller event, with a summary of its effects. These tests cover what an episode
// reports. The recorder and the other helpers are in episode_helpers_test.go.

import (
	"slices"
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

// disconnect returns the step in which the controller closes its connection to a broker.
func disconnect(broker int32) model.Step { return &model.Link{Broker: model.Broker{ID: broker}} }

// newForgetfulRecorder returns a recorder whose history keeps only the newest few hundred records.
func newForgetfulRecorder() *recorder {
	const maxBytes = 10
	return &recorder{History: New(maxBytes)}
}

// replicaGoesOffline returns the record of a step that takes a replica on the given broker offline.
func replicaGoesOffline(broker int32) Record {
	return replicaMove(model.Replica{Broker: broker}, model.OnlineReplica, model.OfflineReplica)
}

func TestEpisodesOutliveTheirRecords(t *testing.T) {
	h := newForgetfulRecorder()

	// An event that only reads makes no episode.
	h.addEvent(&model.TopicChange{}, &model.Call{Ops: []model.Op{{Kind: model.OpGet}}})

	// The next event moves more replicas than the history keeps records. A note arrives after the first.
	const replicas = 1000
	h.add(Record{Step: &model.Begin{Event: model.QueuedEvent{Event: &model.BrokerChange{}}}})
	beginRecord := h.lastRecord()
	h.add(replicaGoesOffline(3))
	h.addNote("meanwhile")
	for range replicas - 1 {
		h.add(replicaGoesOffline(2))
	}
	h.add(Record{Step: &model.End{}})
	endRecord := h.lastRecord()

	episodes := mustHaveEpisodes(t, h.History, 2)
	event, note := episodes[0], episodes[1]
	checkEqual(t, "first record", event.First, beginRecord)
	checkEqual(t, "last record", event.Last, endRecord)
	checkEqual(t, "number of effects", len(event.Effects), 1)
	moves := firstEffect[*model.MoveReplica](t, event)
	checkEqual(t, "moved replicas", moves.Count, replicas)
	checkEqual(t, "brokers", moves.Brokers, []int32{2, 3})
	checkEqual(t, "note", note.Input.String(), "meanwhile")
}

func TestSnapshotOfRunningEpisodeDoesNotChange(t *testing.T) {
	h := newRecorder()
	h.add(Record{Step: &model.Begin{Event: model.QueuedEvent{Event: &model.BrokerChange{}}}})
	h.add(replicaGoesOffline(3))
	snapshot := h.Snapshot().Episodes

	h.add(replicaGoesOffline(2))
	h.add(Record{Step: &model.End{}})

	moves := firstEffect[*model.MoveReplica](t, snapshot.At(0))
	checkEqual(t, "moved replicas", moves.Count, 1)
	checkEqual(t, "brokers", moves.Brokers, []int32{3})
}

// A history keeps about episodesKept episodes whose records are gone.
func TestOldEpisodesAreDroppedAndCounted(t *testing.T) {
	const notes = 10 * episodesKept
	h := newForgetfulRecorder()

	h.addEvent(&model.BrokerChange{}, disconnect(1))
	for range notes {
		h.addNote("")
	}

	all := h.Snapshot().Episodes
	if all.Len() > 2*episodesKept {
		t.Errorf("got %d episodes, want at most %d", all.Len(), 2*episodesKept)
	}
	checkEqual(t, "kept plus dropped episodes", all.Len()+all.Dropped, 1+notes) // the event and the notes
}

// A controller disconnects from all brokers when it resigns. Those brokers haven't failed.
func TestResignationIsNotReportedAsBrokerFailure(t *testing.T) {
	h := newRecorder()

	// A BrokerChange first disconnects from failed brokers. Once it has done anything else, a
	// disconnection means that the controller is resigning.
	h.addEvent(&model.BrokerChange{},
		disconnect(1), // has failed
		znodeWrite,
		disconnect(2), // the resignation
		disconnect(3),
	)

	episode := h.Snapshot().Episodes.At(0)
	checkEqual(t, "Resigned", episode.Resigned, true)
	checkEqual(t, "Trouble", episode.Trouble, true)
	checkEqual(t, "failed brokers", firstEffect[*model.Link](t, episode).Brokers, []int32{1})
}

func TestEpisodeReportsBrokerWithNewAddress(t *testing.T) {
	connect := func(host string) model.Step {
		endpoint := model.Endpoint{Listener: "PLAINTEXT", Host: host, Port: 9092}
		return &model.Link{Broker: model.Broker{ID: 1, Endpoints: []model.Endpoint{endpoint}}, Up: true}
	}
	h := newRecorder()

	// Broker 1 restarts twice, the second time on another host. Each step makes an episode.
	steps := []model.Step{connect("a"), disconnect(1), connect("a"), disconnect(1), connect("b")}
	for _, step := range steps {
		h.addEvent(&model.BrokerChange{}, step)
	}

	episodes := h.Snapshot().Episodes
	var relocated []int
	for i := range episodes.Len() {
		if episodes.At(i).Relocated != nil {
			relocated = append(relocated, i)
		}
	}
	lastEpisode := len(steps) - 1
	checkEqual(t, "episodes with a relocated broker", relocated, []int{lastEpisode})
}

// A restarted broker rejects metadata that was sent to its previous incarnation. That is harmless.
func TestStaleBrokerEpochMakesNoEpisode(t *testing.T) {
	tests := []struct {
		code         model.KafkaError
		wantEpisodes int
	}{
		{model.ErrStaleBrokerEpoch, 0},
		{model.ErrStaleControllerEpoch, 1},
	}
	for _, tt := range tests {
		h := newRecorder()

		response := &model.UpdateMetadataResponseReceived{Response: model.ControlResponse{Error: tt.code}}
		h.addEvent(response, &model.Log{Level: model.Warn})

		if got := h.Snapshot().Episodes.Len(); got != tt.wantEpisodes {
			t.Errorf("response with %v: got %d episodes, want %d", tt.code, got, tt.wantEpisodes)
		}
	}
}

// One broker returns and another fails in the same event. Merely counting the transitions into and
// out of OfflinePartition would make them cancel out.
func TestEpisodeCountsFailoversByPartition(t *testing.T) {
	move := func(partition int32, from, to model.PartitionState) model.Step {
		return &model.MovePartition{TopicPartition: model.TP("orders", partition), From: from, To: to}
	}
	h := newRecorder()

	h.addEvent(&model.BrokerChange{},
		move(0, model.OfflinePartition, model.OnlinePartition), // returns
		move(1, model.OnlinePartition, model.OfflinePartition), // stays offline
		move(2, model.OnlinePartition, model.OfflinePartition),
		move(2, model.OfflinePartition, model.OnlinePartition), // fails over
		move(3, model.OnlinePartition, model.OfflinePartition),
		move(3, model.OfflinePartition, model.NonExistentPartition), // is deleted
	)

	episode := h.Snapshot().Episodes.At(0)
	checkEqual(t, "Failovers", episode.Failovers, 1)
	checkEqual(t, "Offline", episode.Offline, 1)
}

func TestEpisodeCountsISRChangesByBroker(t *testing.T) {
	h := newRecorder()
	changeISR := func(partition int32, from, to []int32) {
		path := znode.TopicPartitionStatePath(model.TP("orders", partition))
		before, after := stateZnodeWithISR(path, from), stateZnodeWithISR(path, to)
		record := Record{Input: &model.ZnodeSeen{Path: path}}
		record.Keep(before, after) // attaches the znode's old and new data
		h.add(record)
		h.addEvent(&model.AlterPartitionReceived{}, znodeWrite)
	}

	// Broker 2 joins two ISRs, and broker 3 leaves one. Both changes are folded into one episode.
	changeISR(0, []int32{1}, []int32{1, 2})
	early := h.Snapshot().Episodes
	changeISR(1, []int32{1, 3}, []int32{1, 2})

	want := []model.ISRChange{{Broker: 2, Count: 2}, {Broker: 3, Left: true, Count: 1}}
	if got := h.Snapshot().Episodes.At(0).ISRChanges; !slices.Equal(got, want) {
		t.Errorf("got ISR changes %+v, want %+v", got, want)
	}
	checkEqual(t, "count in the earlier snapshot", early.At(0).ISRChanges[0].Count, 1)
}

func stateZnodeWithISR(path string, isr []int32) model.Znode {
	state := model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{Leader: 1, ISR: isr}}
	return model.Znode{Path: path, Data: znode.EncodePartitionState(state)}
}

// The debugger can pause an election between its decision and its write. Whatever happens during the pause
// precedes the new leader, so the election's episode then starts at the write, not at its Begin step.
func TestNoteIsListedBeforePausedElection(t *testing.T) {
	const noteAt, writeAt = 5, 9 // in milliseconds after the election's Begin step
	h := New(0)

	h.Append(Record{Step: &model.Begin{Event: model.QueuedEvent{Event: &model.OperatorElection{}}}})
	h.Append(Record{Step: &model.Elect{}})
	h.Append(Record{At: noteAt, Input: &model.Remarked{Text: "broker 3 started"}})
	h.Append(Record{At: writeAt, Step: znodeWrite})
	h.Append(Record{At: writeAt, Step: &model.End{}})

	episodes := mustHaveEpisodes(t, h, 2)
	note := episodes[0]
	election := episodes[1]
	if note.Input == nil {
		t.Errorf("got first episode %+v, want the note", note)
	}
	if election.First <= note.First {
		t.Errorf("the election starts at record %d, want it after the note's record %d", election.First, note.First)
	}
	checkEqual(t, "time of the election", election.At, writeAt)
}

func TestBackgroundNoteGetsNoEpisode(t *testing.T) {
	h := newRecorder()

	h.add(Record{Input: &model.Remarked{Text: "delete.topic.enable=true (from the brokers)", Background: true}})
	h.addNote("broker 2 killed")

	if got := mustHaveEpisodes(t, h.History, 1)[0].Input.String(); got != "broker 2 killed" {
		t.Errorf("got an episode for %q, want the one for the killed broker", got)
	}
}
