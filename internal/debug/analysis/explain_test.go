package analysis_test

import (
	"fmt"
	"io"
	"path/filepath"
	"testing"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/debug/analysis"
	"kstate/internal/debug/debugger"
	"kstate/internal/debug/journal"
	"kstate/internal/testkit/rounds"
	"kstate/internal/testkit/sim"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
)

// In the middle of an event, the controller's in-memory state is only half updated. The operator can ask for
// an explanation even then, so this test replays random simulations and asks about everything at each step.
func TestExplainAnswersBeforeEveryStep(t *testing.T) {
	seeds := rounds.Of(2, 40) // 2 normally, and 40 in a sweep
	for seed := 1; seed <= seeds; seed++ {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			replay := replaySimulation(t, uint64(seed))
			tree := mirrorZnodes(replay)

			// Skip the steps before which the in-memory state hasn't changed.
			var lastDigest uint32
			playToEnd(t, replay, func(nextStep model.Step) {
				if digest := replay.Engine.Digest(); digest != lastDigest {
					lastDigest = digest
					checkAllExplained(t, replay.Engine, *tree, nextStep)
				}
			})
		})
	}
}

// mirrorZnodes returns a tree that follows the znodes that the replayed controller reads and writes.
func mirrorZnodes(replay *debugger.Replay) *znodes.Tree {
	const zkSession = 1 // the owner of ephemeral znodes; any ID will do
	tree := znodes.New()
	replay.Settled = func(step model.Step, result model.Result) {
		if call, ok := step.(*model.Call); ok {
			tree.Learn(call, &result, zkSession)
		}
	}
	return &tree
}

// playToEnd replays the whole journal, and calls beforeStep before each of the controller's steps.
func playToEnd(t *testing.T, replay *debugger.Replay, beforeStep func(model.Step)) {
	t.Helper()
	replay.Before = func(record history.Record) { beforeStep(record.Step) }
	for {
		_, err := replay.Next()
		if err == io.EOF {
			return
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

// replaySimulation records a random simulation in a journal, and opens that for replay.
func replaySimulation(t *testing.T, seed uint64) *debugger.Replay {
	t.Helper()
	path := filepath.Join(t.TempDir(), "journal")
	writer, err := journal.Create(journal.Options{Path: path, Header: journal.Header{Mode: frame.LabMode}})
	if err != nil {
		t.Fatal(err)
	}
	const recordedController = 1000 // the ID of the simulation's first controller
	sim.Play(sim.Options{Seed: seed, Journal: writer, Of: recordedController})
	if err := writer.Close(); err != nil {
		t.Fatal(err)
	}

	const newestFileOnly = false
	reader, err := journal.Open(path, newestFileOnly)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { reader.Close() })
	replay, err := debugger.NewReplay(reader)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { replay.Close() })
	return replay
}

func checkAllExplained(t *testing.T, controller *engine.Engine, tree znodes.Tree, nextStep model.Step) {
	moment := debugger.MomentOf(controller)
	for _, subject := range allSubjects(moment.View) {
		f := &frame.Frame{
			Mode:       frame.LabMode,
			View:       moment.View,
			Controller: moment.Controller,
			QueueLen:   1, // the controller is busy with an event
		}
		snap := analysis.Snapshot{Snapshot: state.Snapshot{Znodes: tree}, Controller: controller.Config()}
		if analysis.Explain(f, snap, subject).Answer == "" {
			t.Fatalf("before %v: got an empty explanation of %v", nextStep, subject)
		}
	}
}

// allSubjects returns the controller, the leadership, and each broker, topic, partition and replica.
func allSubjects(view *model.View) []model.Subject {
	all := []model.Subject{{Kind: model.ControllerSubject}, {Kind: model.LeadershipSubject}}
	for _, broker := range history.BrokerStatuses(view) {
		all = append(all, model.Subject{Kind: model.BrokerSubject, Broker: broker.ID})
	}
	for topic := range view.Entries() {
		all = append(all, model.Subject{Kind: model.TopicSubject, Topic: topic.Name})
		for n := range topic.Entries() {
			all = append(all, model.Subject{Kind: model.PartitionSubject, Topic: topic.Name, Partition: n})
			for _, id := range view.Assignment(model.TP(topic.Name, n)).Replicas {
				all = append(all, model.Subject{Kind: model.ReplicaSubject, Topic: topic.Name, Partition: n, Broker: id})
			}
		}
	}
	return all
}
