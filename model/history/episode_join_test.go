package history

// To keep the dashboard's log short, a History merges related episodes. It folds similar routine
// events into one entry, and joins an inferred event with the znode changes that revealed it.
// An episode's Folded field counts the events that were merged into its first one, and Seen counts its
// znode changes. The recorder and the other helpers are in episode_helpers_test.go.

import (
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

// addISRChange records an event in which the controller writes a leader's new ISR.
func (h *recorder) addISRChange() { h.addEvent(&model.AlterPartitionReceived{}, znodeWrite) }

// addReassignmentCompletion records an ISR change that also takes a replica offline, because it
// completes a reassignment.
func (h *recorder) addReassignmentCompletion() {
	goesOffline := &model.MoveReplica{From: model.OnlineReplica, To: model.OfflineReplica}
	h.addEvent(&model.AlterPartitionReceived{}, goesOffline, znodeWrite)
}

func TestRoutineEventsAreFolded(t *testing.T) {
	h := newRecorder()

	// Three plain ISR changes make one episode.
	h.addISRChange()
	early := h.Snapshot().Episodes
	h.addISRChange()
	h.addISRChange()
	endOfThirdChange := h.lastRecord()

	// One that completes a reassignment gets its own episode, and so does the next plain one.
	h.addReassignmentCompletion()
	h.addISRChange()

	// A pause starts a fourth episode.
	h.nowMillis += routineMillis
	h.addISRChange()

	first := mustHaveEpisodes(t, h.History, 4)[0]
	checkEqual(t, "folded events", first.Folded, 2)
	checkEqual(t, "last record", first.Last, endOfThirdChange)
	checkEqual(t, "writes", firstEffect[*model.Call](t, first).Count, 3)
	checkEqual(t, "Trouble", first.Trouble, false)

	// Folding doesn't alter a snapshot that was taken before it.
	checkEqual(t, "folded events in the earlier snapshot", early.At(0).Folded, 0)
	checkEqual(t, "writes in the earlier snapshot", firstEffect[*model.Call](t, early.At(0)).Count, 1)
}

func TestReassignmentCompletionsAreFolded(t *testing.T) {
	h := newRecorder()

	for range 3 {
		h.addZnodeChange(znode.TopicPath("t"))
		h.addReassignmentCompletion()
	}

	episode := mustHaveEpisodes(t, h.History, 1)[0]
	checkEqual(t, "moved replicas", firstEffect[*model.MoveReplica](t, episode).Count, 3)
}

// To an observer, one request for many partitions looks like a separate request for each.
func TestReassignmentRequestsAreFoldedOnlyIfInferred(t *testing.T) {
	tests := []struct {
		name         string
		inferred     bool
		wantEpisodes int
		wantMoved    int // replicas in the first episode
	}{
		{name: "inferred", inferred: true, wantEpisodes: 2, wantMoved: 2},
		{name: "not inferred", inferred: false, wantEpisodes: 4, wantMoved: 1},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			h := newRecorder()

			// Two requests start a reassignment, and two cancel one.
			targets := []model.ReplicaState{
				model.NewReplica, model.NewReplica, model.ReplicaDeletionStarted, model.ReplicaDeletionStarted,
			}
			for _, to := range targets {
				h.addZnodeChange(znode.TopicConfigPath("t"))
				h.addZnodeChange(znode.TopicPath("t"))
				begin := &model.Begin{Event: model.QueuedEvent{Event: &model.ApiPartitionReassignment{}}}
				h.add(Record{Step: begin, Inferred: tt.inferred})
				h.add(Record{Step: &model.MoveReplica{To: to}})
				h.add(Record{Step: &model.End{}})
			}

			first := mustHaveEpisodes(t, h.History, tt.wantEpisodes)[0]
			checkEqual(t, "replicas moved in the first episode", firstEffect[*model.MoveReplica](t, first).Count, tt.wantMoved)
		})
	}
}

func TestInferredEventJoinsItsZnodeChanges(t *testing.T) {
	h := newRecorder()

	// A broker registers. The event joins the znode change even before it ends.
	h.addZnodeChange(znode.BrokerIDPath(2))
	h.add(Record{Step: &model.Begin{Event: model.QueuedEvent{Event: &model.BrokerChange{}}}})
	h.add(Record{Step: &model.Link{Broker: model.Broker{ID: 2}, Up: true}})
	checkEqual(t, "episodes while the event runs", h.Snapshot().Episodes.Len(), 1)
	h.add(Record{Step: &model.End{}})
	endOfBrokerChange := h.lastRecord()

	// Three ISR changes are folded, along with their znode changes.
	for partition := range int32(3) {
		h.addZnodeChange(znode.TopicPartitionStatePath(model.TP("orders", partition)))
		h.addISRChange()
	}

	// A config change must not disappear among those routine events.
	h.addZnodeChange(znode.TopicConfigPath("orders"))
	h.addISRChange()

	episodes := mustHaveEpisodes(t, h.History, 3)
	registration := episodes[0]
	checkEqual(t, "registration: first record", registration.First, 0)
	checkEqual(t, "registration: record that shows all effects", registration.Done(), endOfBrokerChange)
	checkEqual(t, "registration: znode changes", registration.Seen, 1)
	checkEqual(t, "registration: has an event", registration.Event != nil, true)
	checkEqual(t, "registration: Trouble", registration.Trouble, false)

	isrChanges := episodes[1]
	checkEqual(t, "ISR changes: folded events", isrChanges.Folded, 2)
	checkEqual(t, "ISR changes: znode changes", isrChanges.Seen, 3)
}

// Folding an ISR shrink into an earlier expansion would hide when the trouble began.
func TestISRShrinkStartsNewEpisode(t *testing.T) {
	expansion := []model.ISRChange{{Broker: 2, Count: 1}}
	shrink := []model.ISRChange{{Broker: 2, Left: true, Count: 1}}
	arrivals := []Episode{ // At is in milliseconds
		{At: 0, ISRChanges: expansion},
		{At: 40_000, ISRChanges: shrink},    // starts a new episode
		{At: 40_100, ISRChanges: shrink},    // is folded, because it follows within a second
		{At: 50_000, ISRChanges: expansion}, // is folded, because it follows within a minute
	}

	var episodes []Episode
	for _, episode := range arrivals {
		episode.Event = &model.AlterPartitionReceived{}
		episodes = joinLast(append(episodes, episode))
	}

	if len(episodes) != 2 {
		t.Fatalf("got %d episodes, want 2: %+v", len(episodes), episodes)
	}
	checkEqual(t, "time of the second episode", episodes[1].At, 40_000)
	checkEqual(t, "events folded into it", episodes[1].Folded, 2)
}

// In a leader change, such as draining a broker, kstate moves leaders between two notes that mark its
// start and end. Its episode also takes in the election event that follows, but neither the next leader
// change nor an unrelated event.
func TestLeaderChangeEpisodeKeepsItsEffects(t *testing.T) {
	h := newRecorder()

	// Two leader changes and an unrelated event make three episodes.
	for range 2 {
		h.add(Record{Input: &model.Remarked{Text: "electing", Leaders: model.Begins}})
		h.addZnodeChange(znode.TopicPartitionStatePath(model.TP("t", 0)))
		h.add(Record{Input: &model.Remarked{Text: "1 leader moved", Leaders: model.Ends}})
		reelected := &model.MovePartition{From: model.OnlinePartition, To: model.OnlinePartition}
		h.addEvent(&model.ReplicaLeaderElection{}, reelected)
	}
	h.addEvent(&model.BrokerChange{}, &model.MovePartition{From: model.OnlinePartition, To: model.OfflinePartition})

	second := mustHaveEpisodes(t, h.History, 3)[1]
	checkEqual(t, "Event", second.Event, nil) // it takes over the election's effects, but not its event
	checkEqual(t, "znode changes", second.Seen, 1)
	checkEqual(t, "number of effects", len(second.Effects), 1)
	checkEqual(t, "moved partitions", firstEffect[*model.MovePartition](t, second).Count, 1)
}
