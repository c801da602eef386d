package integration_test

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/leaders"
	"kstate/internal/kafka/client"
	"kstate/internal/kafka/security"
	"kstate/internal/lab"
	"kstate/internal/ops/admin"
	"kstate/internal/testkit/labtest"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/zkwatch"
)

var plaintext = security.Channel{Protocol: security.Plaintext}

func patientProber() *probe.Prober {
	return &probe.Prober{Channel: plaintext, Pause: time.Millisecond, ContactTimeout: labtest.Timeout, RequestTimeout: labtest.Timeout}
}

// twoBatches is a lab in which broker 1 leads t-0 and t-1, and broker 2 follows. A killed broker stays registered.
func twoBatches(t *testing.T) (*labtest.Lab, *admin.Administrator) {
	d := labtest.Start(t, lab.Options{Brokers: 3, SessionTimeout: labtest.Timeout,
		Topics: []model.CreateTopic{{Topic: "t", Assignment: [][]int32{{1, 2}, {1, 2}}}}})
	d.Online(2, 4)
	a := &admin.Administrator{Ctx: t.Context()}
	if err := a.Connect(zkwatch.Options{Servers: d.Cluster().Addr()}, admin.Settings{}, false); err != nil {
		t.Fatal(err)
	}
	t.TempDir() // the first call registers the removal, which on Windows must follow the closing of the audit log
	t.Cleanup(a.Close)
	a.Planner.Pace = leaders.Pace{BatchSize: 1}
	return d, a
}

// drainBroker1 calls meanwhile after the first write with 0, and after the first batch with 1.
func drainBroker1(t *testing.T, a *admin.Administrator, opt admin.RunOptions, meanwhile func(batchesDone int)) error {
	dir := t.TempDir()
	op, err := a.MoveLeaders(model.MoveLeaders{Goal: model.DrainLeaders, Brokers: []int32{1}}, filepath.Join(dir, "order.json"))
	if err != nil {
		return err
	}
	opt.AuditLog = filepath.Join(dir, "audit.log")
	opt.Show = func(*model.Plan) error { return nil }
	opt.Wrote = func() {}
	opt.Report = func(p admin.Progress) {
		if !p.Batches.Over {
			meanwhile(p.Batches.Batch)
		}
	}
	_, err = op.Run(opt)
	return err
}

func TestWhatStopsARunOfBatches(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	second := model.TP("t", 1)
	killTarget := func(d *labtest.Lab) { d.Do(model.KillBroker{Broker: 2}) }
	for name, c := range map[string]struct {
		after      int // batches
		askBrokers bool
		happens    func(*labtest.Lab)
		want       string
	}{
		"the new leader dies during a reorder": {0, true, killTarget, "broker 2 has stopped answering"},
		"the new leader dies between batches":  {1, true, killTarget, "broker 2 has stopped answering"},
		"another broker goes down":             {1, false, func(d *labtest.Lab) { d.Cut(3) }, "broker 3 has gone down"},
		"a znode can no longer be read": {1, false, func(d *labtest.Lab) {
			writeOnly := []server.ACL{{Perms: server.PermWrite, Scheme: "world", ID: "anyone"}}
			d.Cluster().Store().Apply(0, server.Op{Kind: server.OpSetACL, Path: model.ControllerEpochPath, ACL: writeOnly, Version: -1})
		}, "cannot read /controller_epoch"},
		"KRaft takes over": {1, false, func(d *labtest.Lab) {
			d.Pause()
			d.Cluster().Store().Apply(0, server.Set(model.ControllerPath, model.EncodeController(2, 3000, 1, 5), -1))
		}, "KRaft controller 3000"},
		"a partition is reassigned": {1, false, func(d *labtest.Lab) {
			d.Do(model.Reassign{TopicPartition: second, Target: []int32{1}})
			d.Online(2, 3)
		}, "t-1"},
	} {
		t.Run(name, func(t *testing.T) {
			d, a := twoBatches(t)
			if c.askBrokers {
				a.Probe = patientProber()
			}
			err := drainBroker1(t, a, admin.RunOptions{Timeout: labtest.Timeout}, func(batchesDone int) {
				if batchesDone == c.after {
					c.happens(d)
				}
			})
			if !strings.Contains(fmt.Sprint(err), c.want) {
				t.Errorf("%v, want %q", err, c.want)
			}
			assignment, _, _ := d.Cluster().Store().Get(model.TopicPath("t"))
			if d.State(second).Leader != 1 || strings.Contains(string(assignment), `"1":[2,1]`) {
				t.Error("the second batch has begun")
			}
		})
	}
}

func TestARunStopsIfANewLeaderDoesNotAnswer(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	d, a := twoBatches(t)
	a.Probe = patientProber()
	first := model.TP("t", 0)
	d.Do(model.Reassign{TopicPartition: first, Target: []int32{2, 1}}) // so that the first write is the election
	d.Await("t-0 is reordered", func(f *model.Frame) bool { return f.View.Assignment(first).Replicas[0] == 2 && labtest.Idle(f) })
	err := drainBroker1(t, a, admin.RunOptions{Timeout: labtest.Timeout}, func(batchesDone int) {
		if batchesDone == 0 {
			d.Do(model.KillBroker{Broker: 2})
		}
	})
	if !strings.Contains(fmt.Sprint(err), "t-0 may be unavailable") || !strings.Contains(err.Error(), "0 of 2") {
		t.Error(err)
	}
}

// faultyLeader reports that the new leader does not fetch one partition, or refuses to lead one.
type faultyLeader struct {
	*probe.Prober
	stalled, refused model.TopicPartition
}

func (f faultyLeader) NotFetching(_ context.Context, _ state.BrokerAnswers, batch []model.LeaderChange) string {
	if batch[0].TopicPartition == f.stalled {
		return "it does not fetch"
	}
	return ""
}

func (f faultyLeader) NotLeading(context.Context, state.BrokerAnswers, map[model.TopicPartition]int32, time.Duration) map[model.TopicPartition]probe.Doubt {
	return map[model.TopicPartition]probe.Doubt{f.refused: {Refuses: true, Why: "it refuses"}}
}

func TestARunFailsIfANewLeaderDoesNotFetchOrLead(t *testing.T) {
	first, last := model.TP("t", 0), model.TP("t", 1)
	for name, c := range map[string]struct {
		fault   faultyLeader
		want    string
		leaders [2]int32 // afterwards
	}{
		"stalled in the first batch": {faultyLeader{stalled: first}, "nothing was written because it does not fetch", [2]int32{1, 1}},
		"stalled in the last batch":  {faultyLeader{stalled: last}, "it does not fetch", [2]int32{2, 1}},
		"refused in the first batch": {faultyLeader{refused: first}, "clients can't write to t-0", [2]int32{2, 1}},
		"refused in the last batch":  {faultyLeader{refused: last}, "clients can't write to t-1", [2]int32{2, 2}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv("XDG_STATE_HOME", t.TempDir())
			d, a := twoBatches(t)
			a.Probe = patientProber()
			c.fault.Prober = a.Probe
			a.CheckLeadersWith(c.fault)
			err := drainBroker1(t, a, admin.RunOptions{Timeout: labtest.Timeout}, func(int) {})
			if !strings.Contains(fmt.Sprint(err), c.want) {
				t.Errorf("%v, want %q", err, c.want)
			}
			if have := [2]int32{d.State(first).Leader, d.State(last).Leader}; have != c.leaders {
				t.Errorf("the leaders are %v, want %v", have, c.leaders)
			}
		})
	}
}

func TestARunThatIsNotFollowedStillTakesEveryStep(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	d, a := twoBatches(t)
	if err := drainBroker1(t, a, admin.RunOptions{Timeout: 0}, func(int) {}); err != nil {
		t.Fatal(err)
	}
	d.Await("broker 2 leads both partitions", func(f *model.Frame) bool { return f.View.Leads(2) == 2 })
}

func TestNoRequestGoesToTheBrokersOfAnotherCluster(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	_, a := twoBatches(t)
	other := labtest.Start(t, lab.Options{Brokers: 3, ClusterID: "another-cluster-000000"})
	endpoint := other.Up().View.Broker(1).Endpoints[0]
	brokers, err := client.New([]string{fmt.Sprintf("%s:%d", endpoint.Host, endpoint.Port)}, plaintext)
	if err != nil {
		t.Fatal(err)
	}
	brokers.Timeout = labtest.Timeout
	a.Brokers = brokers
	err = drainBroker1(t, a, admin.RunOptions{}, func(int) {})
	if !strings.Contains(fmt.Sprint(err), "belongs to cluster another-cluster-000000") {
		t.Error(err)
	}
}
