package debugger_test

import (
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"kstate/engine"
	"kstate/internal/debug/debugger"
	"kstate/internal/debug/env"
	"kstate/internal/debug/journal"
	"kstate/internal/lab"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/zkwatch"
)

// password is used in both a broker config and a topic config. It must not appear in the journal.
const password = "hunter2"

// allFiles makes journal.Open read the rotated files too.
const allFiles = false

// A new engine that is fed from a journal takes exactly the steps that the recorded one took. The recorded
// controller talks to a simulated ZooKeeper and brokers over real sockets.
func TestJournalReplaysSameSteps(t *testing.T) {
	path := filepath.Join(t.TempDir(), "lab.journal")
	var recorded transcript
	session, writer := startRecordedSession(t, path, &recorded)
	exerciseController(t, session)
	session.stop()
	if err := writer.Close(); err != nil {
		t.Fatal(err)
	}

	got := replayJournal(t, path)
	want := recorded.steps
	if len(got) == 0 || len(got) != len(want) {
		t.Errorf("replayed %d steps, want %d, and more than 0", len(got), len(want))
	}
	for i := range min(len(got), len(want)) {
		if got[i] != want[i] {
			t.Fatalf("step %d of %d:\n got %s\nwant %s", i, len(want), got[i], want[i])
		}
	}

	// The journal has the names of secret configs, but not their values.
	text := readGzipFile(t, path)
	if strings.Contains(text, password) {
		t.Errorf("the journal contains the password:\n%.4000s", text)
	}
	for _, name := range []string{"sasl.jaas.config", "ssl.key.password"} {
		if !strings.Contains(text, name) {
			t.Errorf("the journal lacks the config name %s:\n%.4000s", name, text)
		}
	}
}

// In observe and admin mode kstate runs no controller, so there are no steps to replay.
func TestReplayRejectsJournalWithoutController(t *testing.T) {
	for _, mode := range []frame.Mode{frame.ObserveMode, frame.AdminMode} {
		t.Run(fmt.Sprint(mode), func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "beside.journal")
			writer := mustCreateJournal(t, path, journal.Header{Mode: mode, Source: "a cluster"})
			if err := writer.Close(); err != nil {
				t.Fatal(err)
			}
			reader, err := journal.Open(path, allFiles)
			if err != nil {
				t.Fatal(err)
			}
			defer reader.Close()

			_, err = debugger.NewReplay(reader)

			checkErrorContains(t, err, "was recorded from outside (observe or admin mode), and cannot be replayed")
		})
	}
}

// exerciseController causes many kinds of step: admin requests, a broker's failure, a deletion and elections.
func exerciseController(t *testing.T, session *testSession) {
	mustAsk := func(r model.Request) {
		if _, err := session.Ask(t.Context(), r); err != nil {
			t.Fatalf("Ask(%T): %v", r, err)
		}
	}
	mutation := model.Mutation{From: "operator", TimeoutMillis: 30_000}
	session.waitFor("the lab's 6 partitions", func(f *frame.Frame) bool {
		return isActiveAndIdle(f) && onlinePartitions(f) == 6
	})

	// Try to create a topic with a secret config, both as a command and as a request.
	secret := map[string]string{"sasl.jaas.config": password}
	session.Submit(command.WithoutReply(
		command.CreateTopic{Topic: "refused", Partitions: 1, ReplicationFactor: 1, Config: secret},
	))
	mustAsk(&model.CreateTopics{Mutation: mutation, Topics: []model.NewTopic{
		{Topic: "refused", Partitions: 1, ReplicationFactor: 1, Config: secret},
	}})

	// Create a valid topic.
	mustAsk(&model.CreateTopics{Mutation: mutation, Topics: []model.NewTopic{
		{Topic: "made", Partitions: 4, ReplicationFactor: 3, Config: map[string]string{"cleanup.policy": "compact"}},
	}})
	session.waitFor("4 more partitions", func(f *frame.Frame) bool { return isIdle(f) && onlinePartitions(f) == 10 })

	// Delete a topic while one of its brokers is down, and then bring the broker back.
	session.Submit(command.WithoutReply(command.KillBroker{Broker: 2}))
	session.waitFor("broker 2 to be down", func(f *frame.Frame) bool { return isIdle(f) && !f.View.IsLive(2) })
	mustAsk(&model.DeleteTopics{Mutation: mutation, Version: 5, Topics: []model.TopicOrID{{Topic: "orders"}}})
	session.waitFor("a blocked deletion", func(f *frame.Frame) bool {
		return isIdle(f) && f.View.TopicsIneligibleForDeletion.Has("orders")
	})
	session.Submit(command.WithoutReply(command.StartBroker{Broker: 2}))
	session.waitFor("the deletion to finish", func(f *frame.Frame) bool {
		return isIdle(f) && !f.View.TopicsToBeDeleted.Has("orders") && f.View.IsLive(2)
	})

	// Elect leaders, pause and resume.
	partitions := []model.TopicPartition{model.TP("made", 0), model.TP("made", 1)}
	mustAsk(&model.OperatorElects{Strategy: model.PreferredStrategy, Partitions: partitions})
	session.pause()
	session.Submit(command.WithoutReply(command.Continue{}))
	session.waitFor("a running, idle controller", func(f *frame.Frame) bool { return isIdle(f) && f.Run == frame.Running })
}

// startRecordedSession starts a lab with three brokers, and a controller for it that writes a journal to
// path and adds its steps to steps.
func startRecordedSession(t *testing.T, path string, steps *transcript) (*testSession, *journal.Writer) {
	t.Helper()
	const controllerID = 1000
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	t.Cleanup(cancel)
	cluster, err := lab.Start(ctx, lab.Options{Brokers: 3, TickTime: 250 * time.Millisecond})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { cluster.Close() })

	// The connection must exist before the session, so its first inputs have to wait.
	var session *debugger.Session
	sessionCreated := make(chan struct{})
	live, err := env.Dial(ctx, env.Options{
		ControllerID: controllerID,
		Listener:     "PLAINTEXT",
		ClusterID:    lab.ClusterID,
		ZooKeeper:    zkwatch.Options{Servers: cluster.Addr(), SessionTimeout: 4 * time.Second, Gate: zkwatch.Controller()},
		OnInput: func(in model.Input) {
			<-sessionCreated
			session.Input(in)
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(live.Close)

	cfg := engine.DefaultConfig(controllerID)
	cfg.Self = new(live.Self())
	cfg.BrokerConfig = map[string]string{"ssl.key.password": password, "num.partitions": "2"}
	header := journal.Header{Kstate: "test", Mode: frame.ControlMode, Source: cluster.Addr(), ClusterID: lab.ClusterID}
	writer := mustCreateJournal(t, path, header)
	session = debugger.NewSession(debugger.Options{
		Engine:   engine.New(cfg),
		Env:      &fakeLab{Environment: live, operate: cluster.Operate},
		Mode:     frame.ControlMode,
		Source:   cluster.Addr(),
		Journal:  writer,
		Recorded: []func(history.Record){steps.addRecord},
	})
	close(sessionCreated)
	return runSession(t, session), writer
}

func mustCreateJournal(t *testing.T, path string, header journal.Header) *journal.Writer {
	t.Helper()
	writer, err := journal.Create(journal.Options{Path: path, Header: header})
	if err != nil {
		t.Fatal(err)
	}
	return writer
}

// replayJournal feeds a new engine from a journal, and returns the transcript of its steps.
func replayJournal(t *testing.T, path string) []string {
	t.Helper()
	reader, err := journal.Open(path, allFiles)
	if err != nil {
		t.Fatal(err)
	}
	defer reader.Close()
	replay, err := debugger.NewReplay(reader)
	if err != nil {
		t.Fatal(err)
	}
	defer replay.Close()

	var replayed transcript
	replay.Each = replayed.addStep
	for {
		_, err := replay.Next()
		if errors.Is(err, io.EOF) {
			return replayed.steps
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

func readGzipFile(t *testing.T, path string) string {
	t.Helper()
	file, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	unzipped, err := gzip.NewReader(file)
	if err != nil {
		t.Fatal(err)
	}
	text, err := io.ReadAll(unzipped)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// A transcript holds the type, the text and the JSON of each step, for an exact comparison.
type transcript struct {
	mu    sync.Mutex
	steps []string
}

func (t *transcript) addRecord(r history.Record) {
	if r.Step != nil {
		t.addStep(r.Step)
	}
}

func (t *transcript) addStep(step model.Step) {
	encoded, err := json.Marshal(step)
	if err != nil {
		encoded = []byte(err.Error())
	}

	t.mu.Lock()
	defer t.mu.Unlock()
	t.steps = append(t.steps, fmt.Sprintf("%T %s %s", step, step, encoded))
}
