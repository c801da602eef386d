package lab_test

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/app"
	"kstate/internal/debug/replay"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/rounds"
	"kstate/internal/util/userfile"
	"kstate/model"
)

// healthyOrders begins a scenario: broker 1 leads orders-0, and a follower stays in the ISR for long.
const healthyOrders = `lag 10m
topic orders assignment 1,3,2
start:
  expect eventually writable orders-0
  produce 100 to orders-0
`

var orders0 = model.TP("orders", 0)

func TestIncidentCalm(t *testing.T) {
	x := causeInLab(t, healthyOrders+"wait idle")
	for _, flags := range []string{"--ask-brokers", "--bootstrap-server " + x.prober.Bootstrap[0]} {
		cluster := strings.Fields(flags + " --json --zookeeper " + x.Cluster().Addr())
		clitest.Kstate(t, append([]string{"audit"}, cluster...)...).Check(t, clitest.ExitOK, `"problems": []`, "")
		clitest.Kstate(t, append(strings.Fields("elect preview --strategy offline --topic orders"), cluster...)...).Check(t, clitest.ExitOK, `"metadata_stale": false`, "")
	}
}

// Records are written and the leader moves all the time. The pause is the usual one, so this takes seconds.
func TestIncidentBusy(t *testing.T) {
	x := causeInLab(t, healthyOrders)
	done := make(chan []string)
	go func() {
		var alarms []string
		for range rounds.Of(1, 10) {
			var a clitest.AuditReport
			o := clitest.Kstate(t, "audit", "--json", "--ask-brokers", "--zookeeper", x.Cluster().Addr())
			if err := json.Unmarshal([]byte(o.Out), &a); err != nil {
				t.Errorf("%v: %s", err, o.Err)
			}
			alarms = append(alarms, a.Alarms()...)
		}
		done <- alarms
	}()
	for i := int32(0); ; i++ {
		select {
		case alarms := <-done:
			if alarms = slices.DeleteFunc(alarms, clitest.PassesByItself); len(alarms) > 0 {
				t.Errorf("alarms on a healthy cluster: %v", alarms)
			}
			return
		default:
		}
		order := []int32{(i+1)%3 + 1, (i+2)%3 + 1, i%3 + 1}
		x.Do(model.Reassign{TopicPartition: orders0, Target: order})
		x.Await("the order has changed", func(f *model.Frame) bool { return slices.Equal(f.View.Assignment(orders0).Replicas, order) })
		x.Do(model.RunElection{Strategy: model.PreferredStrategy})
		x.Await("the leader has moved", func(f *model.Frame) bool { return f.View.Leadership(orders0).Leader == order[0] })
		x.Settled()
		x.Do(model.Produce{TopicPartition: orders0, Records: 2000, Size: 100})
	}
}

func TestIncidentDeafBroker(t *testing.T) {
	x := causeInLab(t, healthyOrders+`wait idle
cut broker 3 from controller
reassign orders-0 to 3,1,2
expect eventually replicas orders-0 3,1,2`)
	if a := x.expect(clitest.ExitFound, "broker-metadata-stale broker=3 partitions=[orders-0]"); strings.Contains(a.Output.Out, "elect run") {
		t.Errorf("an election towards broker 3 is advised:\n%s", a.Output.Out)
	}
	if c := x.preview("preferred").Candidates[0]; c.Broker != 3 || !c.Stale {
		t.Errorf("the first candidate: %+v", c)
	}
	x.Do(model.RunElection{Strategy: model.PreferredStrategy})
	x.expect(clitest.ExitFound, "broker-metadata-stale broker=3 partitions=[orders-0]", "leader-not-serving partition=orders-0 broker=3 severity=error")
	x.heal(model.HealBroker{Broker: 3})
}

func TestIncidentEditedState(t *testing.T) {
	x := causeInLab(t, healthyOrders+`wait idle
write znode /brokers/topics/orders/partitions/0/state "{\"controller_epoch\":1,\"leader\":2,\"version\":1,\"leader_epoch\":1,\"isr\":[1,3,2]}"
expect writable orders-0`)
	a := x.expect(clitest.ExitFound, "alarms state-differs-from-brokers", "state-differs-from-brokers partition=orders-0 zookeeper_leader=2 brokers_leader=1")
	if commands := a.Only("state-differs-from-brokers").Commands(); !strings.Contains(commands, "controller move") {
		t.Errorf("no fix moves the controller:\n%s", a.Output.Out)
	}
	x.heal(model.MoveController{})
}

// After a write of the same bytes, the leader can't take a follower out of the ISR.
func TestIncidentStuckHighWatermark(t *testing.T) {
	x := causeInLab(t, strings.Replace(healthyOrders, "lag 10m", "lag 50ms", 1)+"wait idle\nexpect eventually isr orders-0 1,2,3")
	path := model.TopicPartitionStatePath(orders0)
	data, _, _ := x.Cluster().Store().Get(path)
	x.Do(model.WriteZnode{Path: path, Data: data})
	x.Do(model.SetBehavior{Broker: 2, Behavior: model.Lagging})
	x.Do(model.Produce{TopicPartition: orders0, Records: 5, Size: 100})
	x.Await("the leader has tried", func(*model.Frame) bool {
		h, _ := x.Cluster().Cluster().Broker(1).Snapshot().Find(orders0)
		return h.Pending != nil
	})
	x.expect(clitest.ExitFound, "high-watermark-stuck partition=orders-0 broker=2 severity=error")
	for _, line := range []string{"elect run --leader 2", "reassign --replicas 2,3"} {
		var r clitest.ChangeOutput
		x.ask(&r, strings.Fields(line+" --topic orders --partition 0 --dry-run")...)
		if !strings.Contains(r.Error, "broker 2 is in the ISR but is not fetching") {
			t.Errorf("%s: %q", line, r.Error)
		}
	}
	x.heal(model.HealBroker{Broker: 2})
}

func TestIncidentFailedLogDir(t *testing.T) {
	x := causeInLab(t, `broker 2 dirs 2
start:
  create topic solo assignment 2
  expect eventually writable solo-0
  create topic shared assignment 2,3,1;2,3,1
  expect eventually writable shared-1
  fail log dir of broker 2 /lab/broker-2/0
  expect eventually leader solo-0 none
  wait idle`)
	lost := x.Cluster().Cluster().Broker(2).Status().Lost
	a := x.expect(clitest.ExitFound, "offline-log-dir broker=2 dir=/lab/broker-2/0 severity=error partitions="+strings.ReplaceAll(fmt.Sprint(lost), " ", ","),
		"offline-partition partition=solo-0 because=log-dir:2")
	if commands := a.Only("offline-partition").Commands(); strings.Contains(commands, "controller move") || strings.Contains(commands, "elect run") {
		t.Errorf("these don't help:\n%s", commands)
	}
	x.heal(model.RepairLogDirs{Broker: 2}, model.RestartBroker{Broker: 2})
}

func TestIncidentFrozenBroker(t *testing.T) {
	x := causeInLab(t, healthyOrders+"wait idle\nmake broker 3 frozen")
	x.prober.ContactTimeout = 300 * time.Millisecond
	x.expect(clitest.ExitFound, "alarms broker-not-answering", "broker-not-answering broker=3")
	x.heal(model.HealBroker{Broker: 3})
}

func TestIncidentWrongListener(t *testing.T) {
	x := causeInLab(t, healthyOrders+"make broker 3 misadvertised")
	x.expect(clitest.ExitFound, "alarms listener-unreachable", "listener-unreachable broker=3 listener=CLIENT address=127.0.0.1:0")
	x.heal(model.HealBroker{Broker: 3})
}

func TestIncidentSlowMove(t *testing.T) {
	const rate, total = 200_000, 300_000_000
	throttle := func(value string) model.Command {
		return model.WriteZnode{Path: model.BrokerConfigPath(3), Data: model.EncodeConfig(map[string]string{"follower.replication.throttled.rate": value})}
	}
	x := causeInLab(t, `topic orders assignment 1 config follower.replication.throttled.replicas=*
start:
  expect eventually writable orders-0
  produce 300000 to orders-0 size 1000
  `+model.CommandText(throttle(fmt.Sprint(rate)))+`
  reassign orders-0 to 3
  expect eventually disk 3 holds orders-0
  expect eventually not records orders-0@3 0`)
	copied := func() float64 {
		records, _ := x.Cluster().Cluster().Broker(3).LogEnd(orders0)
		return float64(records * 1000)
	}
	before, a, after := copied(), x.expect(clitest.ExitOK, "alarms", "reassignment-in-progress partition=orders-0"), copied()
	move, left := a.Only("reassignment-in-progress"), (total-after)/rate
	done, _ := move["bytes_copied"].(float64)
	seconds, _ := move["seconds_left"].(float64)
	if move["bytes_total"] != float64(total) || done < before || done > after || seconds < left/2 || seconds > left*2 || strings.Contains(a.Output.Out, "not started") {
		t.Errorf("%.0f to %.0f of %d bytes are copied, and %.0f s are left:\n%s", before, after, total, left, a.Output.Out)
	}
	x.Do(throttle("1000000000"))
	x.Await("the move ends", func(f *model.Frame) bool { return slices.Equal(f.View.Assignment(orders0).Replicas, []int32{3}) })
}

func TestIncidentStrayReplica(t *testing.T) {
	x := causeInLab(t, `topic orders assignment 3,1
start:
  expect eventually writable orders-0
  produce 500 to orders-0
  kill broker 3
  expect eventually broker 3 down
  delete topic orders
  expect eventually deletion orders waiting`)
	x.expect(clitest.ExitFound, "deletion-blocked topic=orders")
	for _, path := range []string{"/brokers/topics/orders/partitions/0/state", "/brokers/topics/orders/partitions/0", "/brokers/topics/orders/partitions",
		"/brokers/topics/orders", "/config/topics/orders", "/admin/delete_topics/orders"} {
		x.Do(model.WriteZnode{Path: path, Delete: true})
	}
	x.Do(model.RestartController{})
	x.Back(3)
	x.expect(clitest.ExitOK, "stray-replica partition=orders-0 broker=3 bytes=50000")
	x.Do(model.CreateTopic{Topic: "orders", Assignment: [][]int32{{3, 1, 2}}})
	x.expect(clitest.ExitFound, "leader-not-serving partition=orders-0 broker=3 severity=error")
	x.heal(model.DeleteTopic{Topic: "orders"})
}

func TestUncleanElectionNamesItsLossOnce(t *testing.T) {
	x := causeInLab(t, shippedScenario("offline-unclean-election"))
	broker := fmt.Sprint("127.0.0.1:", x.Frame().View.Broker(2).Endpoints[0].Port)
	for _, line := range []string{"elect preview --strategy unclean", "elect run --strategy unclean --all --dry-run --bootstrap-server " + broker} {
		o := clitest.Kstate(t, strings.Fields(line+" --ask-brokers --zookeeper "+x.Cluster().Addr())...)
		if !strings.Contains(o.Out, "has a longer log") || regexp.MustCompile(`will be lost.*will be lost`).MatchString(o.Out) {
			t.Errorf("%s:\n%s%s", line, o.Out, o.Err)
		}
	}
}

func TestIncidentUncleanChoice(t *testing.T) {
	x := causeInLab(t, shippedScenario("unclean-choice"))
	e, ends := x.preview("unclean"), map[int32]int64{}
	for _, c := range e.Candidates {
		if c.End != nil {
			ends[c.Broker] = *c.End
		}
	}
	if e.Leader != 1 || !e.Unclean || e.Furthest != 2 || e.Lost != 300 || fmt.Sprint(ends) != "map[1:100 2:400]" {
		t.Errorf("%+v, with the log ends %v", e, ends)
	}
	var run struct{ Plan struct{ Warnings []string } }
	x.ask(&run, "elect", "run", "--strategy", "unclean", "--topic", "orders", "--dry-run", "--bootstrap-server", "127.0.0.1:1")
	if warnings := strings.Join(run.Plan.Warnings, "\n"); !strings.Contains(warnings, "at least 300 offsets lost") || !strings.Contains(warnings, "--leader 2") {
		t.Errorf("the plan does not name the longer log: %s", warnings)
	}
	x.Do(model.RunElection{Strategy: model.OfflineUncleanStrategy})
	x.Await("broker 2 has lost those records", func(*model.Frame) bool {
		end, _ := x.Cluster().Cluster().Broker(2).LogEnd(orders0)
		return end == 100
	})
	x.heal(model.StartBroker{Broker: 3})
}

func TestIncidentFullDisk(t *testing.T) {
	x := causeInLab(t, healthyOrders+"fill disk of broker 2 to 97%")
	x.expect(clitest.ExitFound, "alarms disk-nearly-full", "disk-nearly-full broker=2 dir=/lab/broker-2/0")
	x.heal(model.HealBroker{Broker: 2})
}

// What a missing ACL hides is not known. It is neither a finding nor healthy.
func TestIncidentNoACLs(t *testing.T) {
	x := causeInLab(t, healthyOrders+"wait idle\nmake broker 1 denying\nmake broker 2 denying\nmake broker 3 denying")
	o := clitest.Kstate(t, "audit", "--ask-brokers", "--zookeeper", x.Cluster().Addr())
	for _, right := range []string{"Describe on the cluster", "DescribeConfigs on the cluster", "Describe on some topics"} {
		if o.Code == clitest.ExitFound || !strings.Contains(o.Out+o.Err, right) {
			t.Errorf("exit code %d, want a word about %s:\n%s%s", o.Code, right, o.Out, o.Err)
		}
	}
}

// Whoever gets a bundle sees what the brokers said, and is not advised to elect the stale one.
func TestIncidentInABundle(t *testing.T) {
	x := causeInLab(t, "topic news assignment 2,3\n"+healthyOrders+`restart broker 2
expect eventually leader news-0 3
expect eventually isr news-0 2,3
expect eventually isr orders-0 1,2,3
restart broker 1
expect eventually leader orders-0 3
expect eventually isr orders-0 1,2,3
wait idle
cut broker 1 from controller
elect preferred topic news
expect eventually leader news-0 2
wait idle`)
	file := filepath.Join(t.TempDir(), "incident.zip")
	clitest.Kstate(t, "bundle", "--ask-brokers", "--zookeeper", x.Cluster().Addr(), "--out", file).Check(t, clitest.ExitOK, "", "")
	screen, err := app.ReplayScreen(t.Context(), replay.PastOptions{File: userfile.Path(file)}, app.TimeOptions{HistoryBytes: 1 << 20})
	if err != nil {
		t.Fatal(err)
	}
	for f := range screen.Frames {
		if f.Attention == nil || f.Attention.Trying {
			continue
		}
		if f.Attention.Brokers[1].Answers != "stale" || f.Asking != nil {
			t.Errorf("the brokers: %+v, %+v", f.Attention.Brokers, f.Asking)
		}
		for c := range f.Attention.All {
			if slices.ContainsFunc(c.Fix, func(fix model.Fix) bool { return strings.Contains(fix.Command, "elect run") }) {
				t.Errorf("%s: %+v", c.Text, c.Fix)
			}
		}
		return
	}
}

// Broker 2 has the only replica in sync, in a directory that fails. Broker 3 has most of the records.
func TestIncidentLastCopyInAFailedLogDir(t *testing.T) {
	x := causeInLab(t, `lag 50ms
broker 2 dirs 2
topic orders assignment 2,3
start:
  expect eventually writable orders-0
  produce 100 to orders-0
  expect eventually records orders-0@3 100
  make broker 3 lagging
  produce 5 to orders-0
  expect eventually isr orders-0 2
  fail log dir of broker 2 /lab/broker-2/0
  expect eventually leader orders-0 none
  wait idle`)
	x.expect(clitest.ExitFound, "offline-partition partition=orders-0 because=log-dir:2")
	if e := x.preview("unclean"); e.Leader != 3 || !e.Unclean {
		t.Errorf("the preview: %+v", e)
	}
	var plan clitest.ChangeOutput
	x.ask(&plan, "elect", "run", "--strategy", "unclean", "--topic", "orders", "--dry-run", "--bootstrap-server", x.prober.Bootstrap[0])
	if !strings.HasPrefix(plan.Plan.Expect[0], "orders-0: leader none -> 3, UNCLEAN") {
		t.Errorf("the plan: %q", plan.Plan.Expect)
	}
	var why struct {
		Answer string
		Causes []struct{ Resumes []string }
	}
	x.ask(&why, "why", "broker", "2")
	advice := strings.Join(why.Causes[0].Resumes, "\n")
	election, removal := strings.Index(advice, "run an unclean election for orders-0"), strings.Index(advice, "remove the failed directory")
	if !strings.Contains(why.Answer, "has failed") || election < 0 || removal < election || strings.Contains(advice, "repair or replace") {
		t.Errorf("%s\n%s", why.Answer, advice)
	}
	clitest.Kstate(t, "audit", "--zookeeper", x.Cluster().Addr()).Check(t, clitest.ExitFound, "this won't help if a log directory has failed (pass --ask-brokers)", "")
}
