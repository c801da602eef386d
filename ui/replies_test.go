package ui

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/app"
	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/source"
	"kstate/internal/config"
	"kstate/internal/debug/env"
	"kstate/internal/debug/replay"
	"kstate/internal/kafka/security"
	"kstate/internal/ops/admin"
	"kstate/internal/util/userfile"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/zkwatch"
)

// These tests hold that whatever is behind the dashboard gives each command exactly one reply.

const replyScenario = "brokers 3\ntopic orders 2x2\nstart:\n wait idle\n"

// everyCommand has each type of command, mostly empty and so invalid, and valid ones of the types
// whose reply comes from the background.
var everyCommand = slices.Concat([]command.Command{
	command.CreateTopic{Topic: "new", Partitions: 1, ReplicationFactor: 1},
	command.Reassign{TopicPartition: model.TP("orders", 0), Target: []int32{3, 2}},
	command.ChangeSetting{Name: "delete.topic.enable", Value: "false"},
	command.Rehearse{On: true},
}, commandsWithWork, commandsWithoutWork)

// A modeRunner runs a mode, and calls use with its screen. The mode has stopped, or is about to, when
// the runner returns.
type modeRunner func(t *testing.T, use func(app.Screen))

var modeRunners = map[frame.Mode]modeRunner{
	frame.LabMode:     runLabMode,
	frame.ObserveMode: func(t *testing.T, use func(app.Screen)) { runObserver(t, frame.ObserveMode, use) },
	frame.AdminMode:   func(t *testing.T, use func(app.Screen)) { runObserver(t, frame.AdminMode, use) },
	frame.ControlMode: runControlMode,
	frame.TraceMode:   runReplayMode,
}

func TestEveryCommandGetsOneReply(t *testing.T) {
	t.Parallel()
	for mode, run := range modeRunners {
		t.Run(string(mode), func(t *testing.T) {
			t.Parallel()
			var log replyLog
			var o *operator

			run(t, func(backend app.Screen) {
				o = newOperator(t, backend)
				o.waitFor("the cluster", func() bool { return o.frame.Attention != nil })

				for _, situation := range []func(*replyLog, *operator){goToPast, goToCopy, goToPresent} {
					for _, c := range everyCommand {
						situation(&log, o)
						if refusal := log.send(o, c); errors.Is(refusal, command.ErrClosed) {
							t.Errorf("%#v: got %v, want an answer", c, refusal)
						}
					}
				}

				// These are under way when the mode stops, or when their copy of the cluster does.
				log.sendAll(o)
			})
			log.sendAll(o) // and these come too late

			log.checkOneReplyEach(t)
		})
	}
}

func goToPresent(log *replyLog, o *operator) {
	log.send(o, command.Rehearse{On: false})
	log.send(o, command.LookAt{Record: command.Now})
	log.send(o, command.Continue{}) // a paused controller doesn't answer a reassignment
}

func goToPast(log *replyLog, o *operator) {
	log.send(o, command.Rehearse{On: false})
	log.send(o, command.LookAt{Record: 0})
}

func goToCopy(log *replyLog, o *operator) {
	// Only a running copy accepts this.
	isOnCopy := func() bool {
		return log.send(o, command.Rehearse{On: true}) == nil && log.send(o, command.LookAt{Record: command.Now}) == nil
	}
	for !isOnCopy() {
		o.waitForNextFrame()
	}
	log.send(o, command.Continue{})
}

// waitForNextFrame shows the next frame.
func (o *operator) waitForNextFrame() {
	o.t.Helper()
	shown := o.frame
	o.waitFor("the next frame", func() bool { return o.frame != shown })
}

// A replyLog remembers the commands that were sent, and collects their replies.
type replyLog []sentCommand

type sentCommand struct {
	command command.Command
	replies chan error // has room for replies that shouldn't come
	got     int
}

func (l *replyLog) submit(o *operator, c command.Command) *sentCommand {
	replies := make(chan error, 8)
	*l = append(*l, sentCommand{command: c, replies: replies})
	o.backend.Submit(command.Submission{Command: c, OnReply: func(refusal error) { replies <- refusal }})
	return &(*l)[len(*l)-1]
}

// send submits c, and waits for its reply.
func (l *replyLog) send(o *operator, c command.Command) (refusal error) {
	o.t.Helper()
	return l.submit(o, c).await(o.t)
}

// sendAll submits every command without waiting.
func (l *replyLog) sendAll(o *operator) {
	for _, c := range everyCommand {
		l.submit(o, c)
	}
}

func (s *sentCommand) await(t *testing.T) (refusal error) {
	t.Helper()
	select {
	case refusal = <-s.replies:
		s.got++
	case <-time.After(2 * waitTimeout):
		t.Fatalf("%#v: got no reply", s.command)
	}
	return refusal
}

func (l replyLog) checkOneReplyEach(t *testing.T) {
	t.Helper()
	for i := range l {
		if l[i].got == 0 {
			l[i].await(t)
		}
	}
	for _, sent := range l {
		if got := sent.got + len(sent.replies); got != 1 {
			t.Errorf("%#v: got %d replies, want 1", sent.command, got)
		}
	}
}

func runLabMode(t *testing.T, use func(app.Screen)) {
	o, lab := startScenario(t, "replies", replyScenario)
	use(o.backend)
	lab.Close()
}

func runObserver(t *testing.T, mode frame.Mode, use func(app.Screen)) {
	_, lab := startScenario(t, "replies", replyScenario)
	conn, err := source.Connect(t.Context(), zkwatch.Options{Servers: lab.Cluster().Addr(), Gate: zkwatch.ReadOnly()})
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()

	options := app.ObserveOptions{Conn: conn, Time: labTimeOptions}
	if mode == frame.AdminMode {
		options.Admin = connectAdministrator(t, lab.Cluster().Addr())
	}
	err = app.Observe(t.Context(), options, func(backend app.Screen) error {
		use(backend)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

// connectAdministrator returns an administrator of a lab's cluster that can plan changes, but not write them.
func connectAdministrator(t *testing.T, zooKeeperAddr string) *admin.Administrator {
	t.Helper()
	administrator := &admin.Administrator{
		Ctx:   t.Context(),
		Probe: &probe.Prober{Channel: security.Channel{Protocol: security.Plaintext}},
	}
	const dryRun = true
	if err := administrator.Connect(zkwatch.Options{Servers: zooKeeperAddr}, admin.Settings{}, dryRun); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { administrator.Close() })
	return administrator
}

// runControlMode joins a lab as a standby controller.
func runControlMode(t *testing.T, use func(app.Screen)) {
	_, lab := startScenario(t, "replies", replyScenario)
	settings, err := new(config.Broker).Controller()
	if err != nil {
		t.Fatal(err)
	}
	const anyFreeID = -1
	control, err := app.NewControl(t.Context(), app.ControlOptions{
		ZooKeeper: zkwatch.Options{Servers: lab.Cluster().Addr(), SessionTimeout: 30 * time.Second},
		Settings:  settings,
		ID:        anyFreeID,
		Listeners: []env.Listener{{Name: "PLAINTEXT", Address: "127.0.0.1:0"}},
		Time:      labTimeOptions,
		AuditLog:  filepath.Join(t.TempDir(), "audit.log"),
		Say:       func(string) {},
	})
	if err != nil {
		t.Fatal(err)
	}

	err = control.Run(t.Context(), func(_ context.Context, backend app.Screen) error {
		use(backend)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

func runReplayMode(t *testing.T, use func(app.Screen)) {
	ctx, stop := context.WithCancel(t.Context())
	defer stop()

	backend, err := app.ReplayScreen(ctx,
		replay.RecordingOptions{ZooKeeperData: []userfile.Source{recordedZooKeeper}}, labTimeOptions)
	if err != nil {
		t.Fatal(err)
	}
	use(backend)
}

func TestReplySaysWhyCommandWasRefused(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "replies", replyScenario)
	orders0 := model.TP("orders", 0)

	steps := []struct {
		command command.Command
		want    string // a part of the refusal, or "" if the command is accepted
	}{
		{command.CreateTopic{Topic: "new", Partitions: 1, ReplicationFactor: 1}, ""},
		{command.CreateTopic{Topic: "new", Partitions: 1, ReplicationFactor: 1}, "already exists"},
		{command.Reassign{TopicPartition: orders0, Target: []int32{99}}, "was rejected"},
		{command.Reassign{TopicPartition: orders0, Target: []int32{3, 2}}, ""},
		{command.ClearFault{ID: 7}, "there is no fault 7"},
		{command.SetBreakpoint{Breakpoint: command.Breakpoint{When: "("}}, "a bracket is missing"},
		{command.LookAt{Record: 0}, ""},
		{command.KillBroker{Broker: 1}, "you are viewing the history"},
	}
	var log replyLog
	for _, step := range steps {
		refusal := log.send(o, step.command)

		if (refusal == nil) != (step.want == "") || !strings.Contains(fmt.Sprint(refusal), step.want) {
			t.Errorf("%#v: got the refusal %v, want %q", step.command, refusal, step.want)
		}
	}
}
