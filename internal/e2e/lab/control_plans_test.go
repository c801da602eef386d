package lab_test

import (
	"context"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/app"
	"kstate/internal/config"
	"kstate/internal/debug/env"
	"kstate/internal/debug/journal"
	"kstate/internal/lab"
	"kstate/internal/lab/broker"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/zkwatch"
)

// controlDesk gives control mode the commands of its dashboard.
type controlDesk struct {
	app.Screen
	t *testing.T
}

func (d controlDesk) await(what string, holds func(*model.Frame) bool) *model.Frame {
	d.t.Helper()
	var f model.Frame
	for timeout := time.After(clitest.Timeout); ; {
		select {
		case f = <-d.Frames:
			if holds(&f) {
				return &f
			}
		case <-timeout:
			d.t.Fatalf("%s: not within %v; %+v", what, clitest.Timeout, f.Notices)
		}
	}
}

func (d controlDesk) plan(c model.Command) *model.Plan {
	d.t.Helper()
	d.Do(model.KeepPaused{})
	last := d.await("the znodes", func(f *model.Frame) bool { return f.Znodes != nil }).Plan
	d.Do(c)
	return d.await("a plan", func(f *model.Frame) bool { return f.Plan != last }).Plan
}

// confirm returns the last line of the outcome.
func (d controlDesk) confirm(p *model.Plan) string {
	d.t.Helper()
	d.Do(model.Consent{Number: p.Number, Typed: p.Confirm})
	o := d.await(p.What, func(f *model.Frame) bool { return f.Outcome != nil && f.Outcome.Done }).Outcome
	return o.Lines[len(o.Lines)-1].Text
}

// controlOptions are for control mode beside the controller of a lab.
func controlOptions(t *testing.T, l *labtest.Lab) app.ControlOptions {
	settings, err := new(config.Broker).With(config.OverrideSource, config.AutoRebalance, "false").Controller()
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	return app.ControlOptions{ZooKeeper: zkwatch.Options{Servers: l.Cluster().Addr(), SessionTimeout: 30 * time.Second}, Settings: settings, ID: -1,
		Listeners: []env.Listener{{Name: "PLAINTEXT", Address: "127.0.0.1:0"}}, Time: app.TimeOptions{HistoryBytes: 1 << 24},
		Journal: journal.Options{Path: filepath.Join(dir, "journal")}, AuditLog: filepath.Join(dir, "audit.log"), Say: func(string) {}}
}

// onStandby runs control mode beside the controller of a lab.
func onStandby(t *testing.T, l *labtest.Lab, operate func(controlDesk)) (auditLog string) {
	opt := controlOptions(t, l)
	c, err := app.NewControl(t.Context(), opt)
	if err == nil {
		err = c.Run(t.Context(), func(_ context.Context, s app.Screen) error {
			operate(controlDesk{s, t})
			return nil
		})
	}
	if err != nil {
		t.Fatal(err)
	}
	clitest.Kstate(t, "replay", opt.Journal.Path).Check(t, clitest.ExitOK, "OperatorTakeover", "")
	return opt.AuditLog
}

func TestEveryChangeInControlModeHasAPlanAndARecord(t *testing.T) {
	t.Parallel()
	l := labtest.Start(t, lab.Options{Brokers: 3})
	l.Up()
	l.Do(model.CreateTopic{Topic: "__consumer_offsets", Partitions: 1, ReplicationFactor: 3})
	topic := model.Scope{Subject: model.Subject{Kind: model.TopicSubject, Topic: "t"}}
	var done []string
	log := onStandby(t, l, func(d controlDesk) {
		for _, c := range []model.Command{
			model.TakeOver{},
			model.CreateTopic{Topic: "t", Assignment: [][]int32{{1, 2}}},
			model.Reassign{TopicPartition: model.TP("t", 0), Target: []int32{3, 1}},
			model.RunElection{Strategy: model.PreferredStrategy, Scope: topic},
			model.Reassign{TopicPartition: model.TP("t", 0), Target: []int32{1, 3}},
			model.RunElection{Strategy: model.OfflineStrategy, Scope: topic},
			model.MoveLeaders{Goal: model.DrainLeaders, Brokers: []int32{1}, Scope: topic},
			model.AddPartitions{Topic: "t", Total: 2},
			model.DeleteTopic{Topic: "t"},
		} {
			p := d.plan(c)
			if end := d.confirm(p); !strings.HasPrefix(end, "done") {
				t.Fatalf("%s: %s", p.What, end)
			}
			done = append(done, p.What)
		}
		if p := d.plan(model.DeleteTopic{Topic: "__consumer_offsets"}); p.Refused() == "" {
			t.Error("it would delete __consumer_offsets")
		}
		d.Do(model.Pause{})
		unfinished := d.plan(model.DeleteTopic{Topic: "orders"})
		d.Do(model.Consent{Number: unfinished.Number, Typed: unfinished.Confirm})
		d.await("the request", func(f *model.Frame) bool { return f.Outcome != nil && f.Outcome.State != "writing" })
		done = append(done, unfinished.What)
		p := d.plan(model.DeleteTopic{Topic: "clicks"})
		l.Do(model.KillBroker{Broker: 2})
		d.await("the death waits behind the pause", func(f *model.Frame) bool { return f.Urgent == "broker 2 is down" })
		if end := d.confirm(p); !strings.Contains(end, "nothing was written") || !strings.Contains(end, "broker 2 is down") {
			t.Errorf("%s: %s", p.What, end)
		}
	})
	got := clitest.AuditedStages(t, log)
	for _, what := range done {
		if !slices.Contains(got, "end "+what) {
			t.Errorf("the audit log lacks %q: %q", what, got)
		}
	}
}

// The brokers forbid a deletion that kstate had queued before any of them was up.
func TestControlTakesTheSettingsOfTheFirstBroker(t *testing.T) {
	t.Parallel()
	l := clitest.Keeper(t)
	for _, z := range [][2]string{{"/brokers"}, {"/brokers/topics"}, {"/brokers/topics/t", `{"version":1,"partitions":{"0":[1]}}`},
		{"/brokers/topics/t/partitions"}, {"/brokers/topics/t/partitions/0"},
		{"/brokers/topics/t/partitions/0/state", `{"controller_epoch":0,"leader":-1,"version":1,"leader_epoch":1,"isr":[1]}`},
		{"/admin"}, {"/admin/delete_topics"}, {"/admin/delete_topics/t"}} {
		if r, _ := l.Store().Apply(0, server.Create(z[0], []byte(z[1]), 0)); r.Code != server.OK {
			t.Fatal(z[0], r.Code)
		}
	}
	c := clitest.StartControl(t, "--zookeeper", l.Addr(), "--listener", "127.0.0.1:0")
	c.Says(`WARNING: some settings are unknown \(no broker is registered yet\).* delete.topic.enable=true.* --override`)
	c.Says(`resume 1 deletion`)
	c.Says(`is the controller, epoch 1`)
	brokers := broker.New(broker.Config{ZooKeeper: []string{l.Addr()}})
	t.Cleanup(brokers.Close)
	brokers.SetProperties(map[string]string{"delete.topic.enable": "false", "authorizer.class.name": "kafka.security.authorizer.AclAuthorizer"})
	if _, err := brokers.Add(1, broker.Settings{}); err != nil {
		t.Fatal(err)
	}
	if err := brokers.Start(clitest.Soon(t)); err != nil {
		t.Fatal(err)
	}
	c.Says(`settings from broker 1: .*delete.topic.enable=false`)
	c.Says(`WARNING: the brokers have an authorizer`)
	clitest.AwaitState(t, l.Addr(), "that the topic is online", func(st *clitest.ClusterState) bool { return clitest.OnlineIn(st, 1, 1) })
	if _, code := l.Store().Exists(model.DeleteTopicPath("t")); code != server.NoNode {
		t.Errorf("the request to delete: %v", code)
	}
}
