//go:build real

package incidents_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/wait"
	"kstate/model"
)

// realIncident is a real cluster in which one thing after the other goes wrong. Broker 1 is the controller at first.
type realIncident struct {
	t     *testing.T
	c     *realkafka.Cluster
	ch    *clitest.Changer
	disks [2]string // of broker 2

	version string // of Kafka
}

func startRealIncidents(t *testing.T, version string, conf map[string]string) *realIncident {
	x := &realIncident{t: t, version: version, disks: [2]string{filepath.Join(t.TempDir(), "a"), filepath.Join(t.TempDir(), "b")}}
	conf["zookeeper.session.timeout.ms"] = "30000" // a frozen broker must stay registered while it is asked
	options := realkafka.Options{Links: true, BrokerConf: conf, OfBroker: map[int32]map[string]string{2: {"log.dirs": strings.Join(x.disks[:], ",")}}}
	if version < "2.4" {
		options.ZooKeeper = realkafka.StartZooKeeper(t, realkafka.Require(t, realkafka.Versions[0])).Addr
	}
	x.c = realkafka.StartCluster(t, realkafka.Require(t, version), options)
	x.ch = clitest.NewChanger(t, x.c.Connect())
	x.create("steady", []int32{1, 2, 3})
	x.keepAsking()
	return x
}

func (x *realIncident) run(args string) clitest.Output {
	return clitest.Kstate(x.t, append(strings.Fields(args), "--zookeeper", x.c.Connect(), "--bootstrap-server", x.c.Bootstrap())...)
}

func (x *realIncident) audit() *clitest.AuditReport {
	x.t.Helper()
	a := &clitest.AuditReport{Output: x.run("audit --json")}
	if err := json.Unmarshal([]byte(a.Output.Out), a); err != nil {
		x.t.Fatalf("%v: %s", err, a.Output.Err)
	}
	return a
}

// expect audits until all facts hold. See AuditReport.Has.
func (x *realIncident) expect(facts ...string) *clitest.AuditReport {
	x.t.Helper()
	for limit := time.Now().Add(clitest.Timeout); ; time.Sleep(200 * time.Millisecond) {
		a := x.audit()
		wrong := slices.DeleteFunc(slices.Clone(facts), a.Has)
		if len(wrong) == 0 {
			return a
		}
		if time.Now().After(limit) {
			x.t.Fatalf("not so: %q\n%s", wrong, x.run("audit").Out)
		}
	}
}

// says holds the text of a command, and shows it in the log.
func (x *realIncident) says(code int, args, text string) {
	x.t.Helper()
	o := x.run(args)
	x.t.Logf("kstate %s\n%s%s", args, o.Out, o.Err)
	if o.Code != code || !strings.Contains(o.Out+o.Err, text) {
		x.t.Errorf("exit code %d, want %d and %q", o.Code, code, text)
	}
}

func (x *realIncident) create(topic string, partitions ...[]int32) {
	x.t.Helper()
	x.c.CreateTopic(topic, partitions, nil)
	x.write(topic, 1, 100)
}

// heal deletes a topic, after which there must be no alarm.
func (x *realIncident) heal(topic string) {
	x.t.Helper()
	x.ch.JSON(clitest.ExitOK, "topics delete --topic "+topic)
	x.expect("alarms")
}

// produce writes to partition 0 as a new client.
func (x *realIncident) produce(ctx context.Context, topic string, count, size int, acks kgo.Acks) error {
	client, err := kgo.NewClient(kgo.SeedBrokers(strings.Split(x.c.Bootstrap(), ",")[0]), kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.ProducerBatchCompression(kgo.NoCompression()), kgo.ProducerBatchMaxBytes(50_000), kgo.RequiredAcks(acks), kgo.DisableIdempotentWrite(),
		kgo.ProduceRequestTimeout(clitest.Timeout), kgo.MetadataMinAge(100*time.Millisecond))
	if err != nil {
		return err
	}
	defer client.Close()
	records := make([]*kgo.Record, count)
	for i := range records {
		records[i] = &kgo.Record{Topic: topic, Value: make([]byte, size)}
	}
	return client.ProduceSync(ctx, records...).FirstErr()
}

func (x *realIncident) write(topic string, count, size int) {
	x.t.Helper()
	if err := x.produce(clitest.Soon(x.t), topic, count, size, kgo.AllISRAcks()); err != nil {
		x.t.Fatalf("write to %s: %v", topic, err)
	}
}

func (x *realIncident) state(topic string) (l model.LeaderIsrAndControllerEpoch, path string) {
	x.t.Helper()
	path = x.c.Chroot + model.TopicPartitionStatePath(model.TP(topic, 0))
	data, _, err := x.c.Conn.Get(path)
	if err != nil {
		x.t.Fatal(err)
	}
	l, _, _ = model.DecodePartitionState(path, data)
	return l, path
}

func (x *realIncident) editState(topic string, edit func(*model.LeaderIsrAndControllerEpoch)) {
	x.t.Helper()
	l, path := x.state(topic)
	edit(&l)
	if _, err := x.c.Conn.Set(path, model.EncodePartitionState(l), -1); err != nil {
		x.t.Fatal(err)
	}
}

func (x *realIncident) start(id int32) {
	x.t.Helper()
	x.c.StartBroker(id)
	x.c.WaitBrokers(x.c.IDs()...)
}

func TestRealIncidents(t *testing.T) {
	x := startRealIncidents(t, "3.9.2", map[string]string{})
	x.logs(x.calm)
	x.logs(x.deafBroker)
	x.logs(x.frozenBroker)
	x.logs(x.stuckHighWatermark)
	x.logs(x.slowMove)
	x.logs(x.uncleanChoice)
	x.logs(x.failedLogDir) // these two end with a start, after which the failure is over
	x.logs(x.lostLogDir, `elected a leader of pair-0 that was not in sync`)
	x.logs(x.wrongListener)
	x.logs(x.strayReplica) // these two move the controller
	x.logs(x.editedState)
}

// Older brokers know fewer requests, and hide what they may not tell in other ways.
func TestRealIncidentsOnOlderReleases(t *testing.T) {
	for _, version := range realkafka.Versions {
		t.Run(version, func(t *testing.T) {
			x := startRealIncidents(t, version, map[string]string{"min.insync.replicas": "2",
				"authorizer.class.name": "kafka.security.authorizer.AclAuthorizer", "allow.everyone.if.no.acl.found": "true"})
			x.says(clitest.ExitOK, "why broker 2", "running Kafka "+version[:3]+"\n")
			x.deafBroker()
			x.c.TermBroker(3)
			x.says(clitest.ExitFound, "check --if-down 2", "would reject acks=all") // only the brokers know min.insync.replicas
			x.start(3)
			x.withoutRights()
		})
	}
}

func (x *realIncident) calm() {
	x.says(clitest.ExitOK, "audit", "No problems found")
	x.create("busy", []int32{1, 2, 3})
	ctx, stop := context.WithCancel(x.t.Context())
	alarms := make(chan []string)
	go func() {
		for ctx.Err() == nil {
			_ = x.produce(ctx, "busy", 5000, 100, kgo.AllISRAcks()) // a load; it ends with an error
		}
	}()
	go func() {
		var all []string
		for ctx.Err() == nil {
			var a clitest.AuditReport
			if o := x.run("audit --json"); json.Unmarshal([]byte(o.Out), &a) != nil {
				all = append(all, o.Err)
			}
			all = append(all, a.Alarms()...)
		}
		alarms <- all
	}()
	defer func() {
		stop()
		if left := slices.DeleteFunc(<-alarms, clitest.PassesByItself); len(left) > 0 {
			x.t.Errorf("alarms while leaders move: %q", left)
		}
		x.heal("busy")
	}()
	for _, order := range []string{"2,3,1", "3,1,2", "1,2,3", "2,3,1"} {
		x.ch.JSON(clitest.ExitOK, "reassign --topic busy --partition 0 --replicas "+order)
		if e := x.ch.JSON(clitest.ExitOK, "elect run --strategy preferred --topic busy --ask-brokers").Elections["busy-0"]; !e.Verified {
			x.t.Errorf("the election of %s is not verified: %+v", order, e)
		}
	}
}

func (x *realIncident) deafBroker() {
	x.create("deaf", []int32{1, 3, 2}, []int32{1, 2, 3})
	x.c.Link(3).CutController(1)
	x.ch.JSON(clitest.ExitOK, "reassign --topic deaf --partition 0 --replicas 3,1,2")
	x.expect("alarms broker-metadata-stale", "broker-metadata-stale broker=3 partitions=[deaf-0]")
	x.says(clitest.ExitFound, "elect preview --strategy preferred --topic deaf", "NOT ADVISED: broker 3 is not hearing from the controller")
	x.ch.JSON(clitest.ExitError, "elect run --strategy preferred --all --ask-brokers")

	x.ch.JSON(clitest.ExitOK, "reassign --topic deaf --partition 1 --replicas 2,1,3")
	r := x.ch.JSON(clitest.ExitFound, "elect run --strategy preferred --all --ask-brokers")
	if len(r.Elections) != 1 || !r.Elections["deaf-1"].Verified || !strings.Contains(r.Plan.Warnings[0], "is not hearing from the controller): deaf-0") {
		x.t.Errorf("only deaf-1 must be elected: %+v, %+v", r.Elections, r.Plan)
	}

	x.ch.JSON(clitest.ExitOK, "elect run --strategy preferred --topic deaf") // without asking
	x.expect("leader-not-serving partition=deaf-0 broker=3 severity=error")
	x.says(clitest.ExitFound, "why partition deaf-0", "it has not been notified of its election")
	x.c.Link(3).Repair()
	x.write("deaf", 1, 100)
	x.heal("deaf")
}

func (x *realIncident) frozenBroker() {
	x.c.PauseBroker(3)
	x.expect("alarms broker-not-answering", "broker-not-answering broker=3")
	x.says(clitest.ExitFound, "check --if-down 2", "broker 3 accepts connections but is not responding")
	x.c.ResumeBroker(3)
	x.expect("alarms")
}

// After a write of the same bytes, the leader can't take a follower out of the ISR.
func (x *realIncident) stuckHighWatermark() {
	x.create("stuck", []int32{3, 1, 2})
	x.editState("stuck", func(*model.LeaderIsrAndControllerEpoch) {})
	x.c.Link(3).CutFollower(2)
	if err := x.produce(clitest.Soon(x.t), "stuck", 5, 100, kgo.LeaderAck()); err != nil {
		x.t.Fatal(err)
	}
	x.expect("high-watermark-stuck partition=stuck-0 broker=2 severity=error")
	x.says(clitest.ExitFound, "why partition stuck-0", "is 5 records behind, and is fetching too slowly or not at all")
	x.c.Link(3).Repair()
	x.write("stuck", 1, 100)
	x.heal("stuck")
}

func (x *realIncident) slowMove() {
	const rate = 200_000
	admin := kadm.NewClient(x.c.Client())
	throttle := func(op kadm.IncrementalOp) {
		change := kadm.AlterConfig{Op: op, Name: "follower.replication.throttled.rate", Value: new(fmt.Sprint(rate))}
		if _, err := admin.AlterBrokerConfigs(clitest.Soon(x.t), []kadm.AlterConfig{change}, 3); err != nil {
			x.t.Fatal(err)
		}
	}
	throttle(kadm.SetConfig)
	x.c.CreateTopic("big", [][]int32{{1}}, nil)
	// Brokers take the list only from a change, not from the creation.
	if _, err := admin.AlterTopicConfigs(clitest.Soon(x.t), []kadm.AlterConfig{{Name: "follower.replication.throttled.replicas", Value: new("*")}}, "big"); err != nil {
		x.t.Fatal(err)
	}
	x.write("big", 30_000, 1000)
	x.ch.JSON(clitest.ExitOK, "reassign --topic big --partition 0 --replicas 3 --timeout 0")
	var move clitest.AuditFinding
	number := func(field string) float64 { n, _ := move[field].(float64); return n }
	wait.For(x.t, "2 MB are copied", func() bool {
		move = x.expect("alarms", "reassignment-in-progress partition=big-0").Only("reassignment-in-progress")
		return number("bytes_copied") > 2e6
	})
	left := (number("bytes_total") - number("bytes_copied")) / rate
	if total := number("bytes_total"); total < 30e6 || total > 31e6 || number("seconds_left") < left/2 || number("seconds_left") > left*2 {
		x.t.Errorf("%v", move)
	}
	x.says(clitest.ExitOK, "reassign --list", " left\n")
	throttle(kadm.DeleteConfig)
	wait.For(x.t, "the move ends", func() bool { return x.audit().Only("reassignment-in-progress") == nil })
	x.heal("big")
}

func (x *realIncident) uncleanChoice() {
	x.c.CreateTopic("far", [][]int32{{3, 1, 2}}, nil)
	x.write("far", 100, 100)
	x.c.Link(3).CutFollower(1)
	x.write("far", 300, 100)
	x.c.Link(3).CutFollower(2)
	x.write("far", 600, 100)
	x.c.TermBroker(3)
	x.c.Link(3).Repair()
	x.expect("offline-partition partition=far-0")
	const loss = "at least 300 offsets lost: broker 2 is furthest ahead, at offset 400"
	x.says(clitest.ExitOK, "elect preview --strategy unclean --topic far", "unclean: any records it is missing will be lost; "+loss)
	x.says(clitest.ExitOK, "elect run --strategy unclean --topic far --dry-run", loss)
	x.says(clitest.ExitFound, "why partition far-0", "ending at offset 400")
	x.start(3)
	x.heal("far")
}

// failedDirComesFirst matches the summary of a log while a directory of broker 2 is failed.
const failedDirComesFirst = `To act on:\n  - broker 2 could not read or write in`

func (x *realIncident) failedLogDir() {
	x.create("solo", []int32{2})
	x.create("shared", slices.Repeat([][]int32{{2, 3, 1}}, 4)...)
	disk := x.diskOf("solo-0")
	lost, _ := filepath.Glob(filepath.Join(disk, "s*-?"))
	for i := range lost {
		lost[i] = filepath.Base(lost[i])
	}
	m := x.mark(2)
	x.fail(disk)
	a := x.expect("offline-log-dir broker=2 severity=error dir="+disk+" partitions=["+strings.Join(lost, ",")+"]", "offline-partition partition=solo-0 because=log-dir:2")
	if commands := a.Only("offline-partition").Commands(); strings.Contains(commands, "controller move") || strings.Contains(commands, "elect run") {
		x.t.Errorf("these don't help:\n%s", commands)
	}
	x.says(clitest.ExitFound, "audit", "log directory "+disk+" on broker 2 has failed")
	x.summarySince(m, failedDirComesFirst)
	x.c.TermBroker(2)
	if err := errors.Join(os.Remove(disk), os.Rename(disk+".away", disk)); err != nil {
		x.t.Fatal(err)
	}
	x.start(2)
	x.write("solo", 1, 100)
	x.heal("solo")
	x.heal("shared")
}

// lostLogDir has the last replica in sync. Followed as printed, the advice keeps what the other replica has.
func (x *realIncident) lostLogDir() {
	x.c.CreateTopic("pair", [][]int32{{2, 3}}, nil)
	x.write("pair", 100, 100)
	x.c.Link(2).CutFollower(3)
	x.write("pair", 5, 100)
	disk := x.diskOf("pair-0")
	m := x.mark(2)
	x.fail(disk)
	x.expect("offline-partition partition=pair-0 because=log-dir:2")
	x.summarySince(m, failedDirComesFirst)
	x.c.Link(2).Repair()
	o := x.run("why broker 2")
	command := regexp.MustCompile(`(?s)its data is lost.*? kstate (elect run [^\n]*)\n.*remove the failed directory`).FindStringSubmatch(o.Out)
	if x.t.Log(o.Out); command == nil {
		x.t.Fatal("no election comes first")
	}
	clitest.Kstate(x.t, append(strings.Fields(command[1]), "--yes", "--audit-log", x.ch.Log)...).Check(x.t, clitest.ExitOK, "leader 3", "")
	x.c.TermBroker(2)
	if err := os.Remove(disk); err != nil { // the broker makes it anew, empty
		x.t.Fatal(err)
	}
	x.start(2)
	x.expect("alarms")
	x.write("pair", 1, 100)
	x.says(clitest.ExitOK, "why partition pair-0", "ending at offset 101")
	x.heal("pair")
}

// diskOf is the log directory of broker 2 that has a partition.
func (x *realIncident) diskOf(partition string) string {
	return x.disks[slices.IndexFunc(x.disks[:], func(dir string) bool { _, err := os.Stat(filepath.Join(dir, partition)); return err == nil })]
}

// fail puts a file in the place of a directory.
func (x *realIncident) fail(disk string) {
	if err := errors.Join(os.Rename(disk, disk+".away"), os.WriteFile(disk, nil, 0o600)); err != nil {
		x.t.Fatal(err)
	}
}

func (x *realIncident) wrongListener() {
	address, undo := x.c.AdvertiseUnusedPort(3)
	x.c.TermBroker(3)
	x.start(3)
	x.expect("alarms listener-unreachable", "listener-unreachable broker=3 listener=CLIENT address="+address)
	x.says(clitest.ExitOK, "audit --listener-name internal", "3 brokers")
	undo()
	x.c.TermBroker(3)
	x.start(3)
	x.expect("alarms")
}

func (x *realIncident) strayReplica() {
	x.create("old", []int32{3, 1})
	x.c.TermBroker(3)
	x.ch.JSON(clitest.ExitFound, "topics delete --topic old --timeout 2000")
	x.says(clitest.ExitFound, "why topic old", "queried broker 2: no logs for old")
	for _, path := range []string{"/brokers/topics/old/partitions/0/state", "/brokers/topics/old/partitions/0", "/brokers/topics/old/partitions",
		"/brokers/topics/old", "/config/topics/old", "/admin/delete_topics/old"} {
		if err := x.c.Conn.Delete(x.c.Chroot+path, -1); err != nil {
			x.t.Fatal(err)
		}
	}
	x.ch.JSON(clitest.ExitOK, "controller move")
	x.start(3)
	wait.For(x.t, "the stray log", func() bool {
		return slices.ContainsFunc(x.audit().Problems, func(f clitest.AuditFinding) bool {
			return f["kind"] == "stray-replica" && f["partition"] == "old-0" && f["broker"] == 3.0 && f["bytes"].(float64) > 100
		})
	})
	x.says(clitest.ExitOK, "topics create --topic old --replica-assignment 3:2 --dry-run", "broker 3 still has logs from an earlier topic old")
	created := x.mark(3)
	x.c.CreateTopic("old", [][]int32{{3, 2}}, nil)
	x.expect("leader-not-serving partition=old-0 broker=3 severity=error")
	x.says(clitest.ExitFound, "why partition old-0", "its log belongs to an earlier topic with this name")
	x.summarySince(created, `To act on:\n  - broker 3 refused old-0`)
	x.heal("old")
}

func (x *realIncident) editedState() {
	x.create("edited", []int32{1, 2, 3})
	x.editState("edited", func(l *model.LeaderIsrAndControllerEpoch) { l.Leader, l.LeaderEpoch = 2, l.LeaderEpoch+1 })
	a := x.expect("alarms state-differs-from-brokers", "state-differs-from-brokers partition=edited-0 zookeeper_leader=2 brokers_leader=1")
	x.write("edited", 1, 100)
	x.says(clitest.ExitFound, "audit", "ZooKeeper has leader 2, but they have 1")
	command, _, _ := strings.Cut(a.Only("state-differs-from-brokers").Commands(), "\n")
	if command != "kstate controller move" {
		x.t.Fatalf("the fix is %q", command)
	}
	x.ch.JSON(clitest.ExitOK, strings.TrimPrefix(command, "kstate "))
	x.expect("alarms")
	x.write("edited", 1, 100)
}

// withoutRights lets the brokers go on among themselves, and tell kstate nothing but that they are there.
func (x *realIncident) withoutRights() {
	x.expect("alarms")
	admin := kadm.NewClient(x.c.Client())
	for _, acls := range []*kadm.ACLBuilder{
		kadm.NewACLs().Topics("steady").Allow("User:other").Operations(kadm.OpRead),
		kadm.NewACLs().Clusters().Allow("User:ANONYMOUS").Operations(kadm.OpClusterAction),
	} {
		if _, err := admin.CreateACLs(clitest.Soon(x.t), acls.ResourcePatternType(kadm.ACLPatternLiteral)); err != nil {
			x.t.Fatal(err)
		}
	}
	wait.For(x.t, "that the ACLs hold", func() bool {
		return strings.Contains(x.run("audit").Out, "Unknown: the logs and directories on brokers 1, 2 and 3: kstate lacks Describe on the cluster")
	})
	x.says(clitest.ExitOK, "audit", "the settings on brokers 1, 2 and 3: kstate lacks DescribeConfigs on the cluster")
	x.says(clitest.ExitOK, "check", "brokers 1, 2 and 3: kstate lacks Describe on some topics")
}
