package lab_test

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/lab"
	"kstate/internal/lab/broker"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/wait"
	"kstate/internal/zk/server"
	"kstate/model"
)

// Makes each kind of change on a cluster with a controller, and waits until it is done.
func TestChangesOfALab(t *testing.T) {
	t.Parallel()
	d := labtest.Start(t, lab.Options{Brokers: 3})
	d.Up()
	c := clitest.NewChanger(t, d.Cluster().Addr())
	done := func(line string) clitest.ChangeOutput {
		t.Helper()
		r := c.JSON(clitest.ExitOK, line)
		if !r.Written || r.Outcome == nil || r.Outcome.State != "done" {
			t.Fatalf("%s: %+v %+v", line, r, r.Outcome)
		}
		return r
	}
	done("topics create --topic new --replica-assignment 1:2,2:3 --config retention.ms=5000")
	d.Online(8, 19)
	done("topics alter --topic new --partitions 3")
	d.Online(9, 21)
	done("reassign --topic new --partition 0 --replicas 3,2")
	if a := d.Settled().View.Assignment(model.TP("new", 0)); !slices.Equal(a.Replicas, []int32{3, 2}) || a.IsBeingReassigned() {
		t.Errorf("new-0 is on %+v", a)
	}
	d.Await("new-0 is in sync", func(f *model.Frame) bool {
		l := f.View.Leadership(model.TP("new", 0))
		return l != nil && len(l.ISR) == 2
	})
	leader := d.Settled().View.Leadership(model.TP("new", 0)).Leader
	done(fmt.Sprintf("reassign --topic new --partition 0 --replicas %d,%d", 5-leader, leader)) // only the order changes, and the leader stays
	r := done("elect run --strategy preferred --topic new --partition 0")
	if e := r.Elections["new-0"]; e == nil || e.Leader == nil || *e.Leader != 5-leader || e.Error != nil || len(e.ISR) != 2 {
		t.Errorf("elections %+v", r.Elections)
	}
	if r := c.JSON(clitest.ExitOK, "elect run --strategy preferred --all"); r.Written || !strings.Contains(r.Plan.Nothing, "every partition is already led by its preferred replica") {
		t.Errorf("an election that nobody needs: %+v", r.Plan)
	}
	epoch := d.Frame().Controller.Epoch
	done("controller move")
	d.Await("another epoch", func(f *model.Frame) bool { return f.Controller.Epoch == epoch+1 && labtest.Idle(f) })
	done("topics delete --topic new")
	d.Await("the topic is gone", func(f *model.Frame) bool { return !f.View.KnowsTopic("new") })
	for _, refused := range []struct{ line, want string }{
		{"topics delete --topic new", "there is no topic new"},
		{"topics create --topic orders --partitions 1 --replication-factor 1", "topic orders already exists"},
		{"topics alter --topic orders --partitions 3", "already has 3 partitions"},
		{"reassign --topic orders --partition 0 --replicas 1,9", "broker 9 is down or does not exist; choose from 1,2,3"},
		{"elect run --strategy preferred --topic nosuch", "there is no topic nosuch"},
	} {
		if r := c.JSON(clitest.ExitError, refused.line); r.Written || !strings.Contains(r.Error, refused.want) {
			t.Errorf("%s: %+v", refused.line, r)
		}
	}
	if n := c.Records(); n%3 != 0 || n < 15 {
		t.Errorf("%d records: want intent, outcome and end of each", n)
	}
}

// If a deletion has to wait for a broker, the command must say so when its time is over. A
// second deletion must be refused.
func TestADeletionThatWaitsByCommand(t *testing.T) {
	t.Parallel()
	d := labtest.Start(t, lab.Options{Brokers: 3})
	d.Up()
	d.Cut(3)
	c := clitest.NewChanger(t, d.Cluster().Addr())
	r := c.JSON(clitest.ExitFound, "topics delete --topic orders --timeout 4000")
	if !r.Written || r.Outcome.State != "waiting" || !strings.Contains(r.Outcome.Text, "broker 3") || !strings.Contains(strings.Join(r.Plan.Warnings, "\n"), "the deletion of orders is waiting for broker 3") {
		t.Errorf("%+v %+v", r, r.Outcome)
	}
	if r := c.JSON(clitest.ExitError, "topics delete --topic orders"); r.Written || !strings.Contains(r.Error, "topic orders is being deleted") {
		t.Errorf("deleted twice: %+v", r)
	}
}

func TestConsent(t *testing.T) {
	store, c := clitest.PlainCluster(t)
	topic, marker := clitest.TopicOf(t)
	there := func() bool { _, code := store.Exists(marker); return code == server.OK }
	before := store.Zxid()
	c.With("", "topics delete --topic "+topic+" --dry-run").Check(t, clitest.ExitOK, "--dry-run: nothing was written", "")
	if n := store.Zxid() - before; n != 2 || c.Records() != 0 {
		t.Errorf("%d transactions, want a session's begin and end; %d records", n, c.Records())
	}
	for _, typed := range []string{"", "\n", topic + "x\n", "y\n", strings.ToUpper(topic) + "\n"} {
		c.With(typed, "topics delete --topic "+topic).Check(t, clitest.ExitError, "Type "+topic, "nothing was written")
	}
	if there() || c.Records() != 0 {
		t.Fatal("it was written without consent")
	}
	clitest.Kstate(t, "topics", "delete", "--topic", topic, "--yes", "--zookeeper", c.Addr, "--audit-log", belowAFile).Check(t, clitest.ExitError, "", "audit log "+belowAFile)
	if there() {
		t.Fatal("it was written without a record")
	}
	c.With(topic+"\n", "topics delete --topic "+topic+" --timeout 0").Check(t, clitest.ExitOK, "written", "")
	if !there() || c.Records() != 2 {
		t.Errorf("the marker is there: %v; %d records", there(), c.Records())
	}
	c.With("", "controller move --yes --timeout 300").Check(t, clitest.ExitUnknown, "no broker has taken over yet", "written, but not finished within 300ms")
}

func TestWithoutPermission(t *testing.T) {
	store, c := clitest.PlainCluster(t, server.ACL{Perms: server.PermRead, Scheme: "world", ID: "anyone"})
	topic, marker := clitest.TopicOf(t)
	c.With("", "topics delete --topic "+topic+" --yes").Check(t, clitest.ExitUnknown, "", "NOAUTH: permission denied; nothing was written")
	if _, code := store.Exists(marker); code != server.NoNode || c.Records() != 2 {
		t.Errorf("the marker: %v; %d records", code, c.Records())
	}
	c.With("", "topics delete --topic "+topic+" --yes --timeout 0 --zookeeper-digest kafka:secret").Check(t, clitest.ExitOK, "written", "")
}

func TestPlansOnATreeFile(t *testing.T) {
	topic, _ := clitest.TopicOf(t)
	file := clitest.Reports + "35-auto-rebalance-imbalance.json"
	clitest.Kstate(t, "topics", "delete", "--topic", topic, "--tree", file, "--dry-run").Check(t, clitest.ExitOK, "create /admin/delete_topics/"+topic, "")
	clitest.Kstate(t, "topics", "delete", "--topic", topic, "--tree", file, "--dry-run", "--override", "delete.topic.enable=false").Check(t, clitest.ExitError, "NO ", "false in --override")
	clitest.Kstate(t, "topics", "delete", "--topic", topic, "--tree", file).Check(t, clitest.ExitUsage, "", "only a live cluster can be changed")
	clitest.Kstate(t, "elect", "run", "--strategy", "preferred", "--all", "--tree", file, "--dry-run", "--json").Check(t, clitest.ExitOK, `"path": "/admin/preferred_replica_election"`, "")
	clitest.Kstate(t, "topics", "delete", "--topic", topic, "--tree", clitest.Reports+"40-kraft-controller-left-behind.json", "--dry-run").Check(t, clitest.ExitError, "", "KRaft controller")
	list := filepath.Join(t.TempDir(), "moves.json")
	if err := os.WriteFile(list, []byte(`{"version":1,"partitions":[{"topic":"`+topic+`","partition":0,"replicas":[1],"log_dirs":["any"]}]}`), 0o600); err != nil {
		t.Fatal(err)
	}
	clitest.Kstate(t, "reassign", "--reassignment-json-file", list, "--tree", file, "--dry-run").Check(t, clitest.ExitOK, "create /admin/reassign_partitions", "")
	clitest.Kstate(t, "reassign", "--reassignment-json-file", list, "--tree", file, "--verify").Check(t, clitest.ExitFound, "not as asked for", "")
	clitest.Kstate(t, "reassign", "--list", "--tree", file).Check(t, clitest.ExitOK, "no partitions are being reassigned", "")
	clitest.Kstate(t, "reassign", "--list", "--json", "--tree", clitest.Reports+"69-reassignment-target-dead.json").Check(t, clitest.ExitOK, `"adding": [`, "")
}

func TestChangesThatMeanNothing(t *testing.T) {
	for _, c := range []struct {
		line, want string
		code       int
	}{
		{"topics create --zookeeper h:1", "which topic?", clitest.ExitUsage},
		{"topics create --zookeeper h:1 --topic t", "how many partitions and replicas?", clitest.ExitUsage},
		{"topics create --zookeeper h:1 --topic t --partitions 1 --replica-assignment 1", "omit --partitions", clitest.ExitUsage},
		{"topics create --zookeeper h:1 --topic t --replica-assignment 1:x", `"x" is not a broker id`, clitest.ExitUsage},
		{"topics create --zookeeper h:1 --topic t --partitions 1 --replication-factor 1 --config a", "must be KEY=VALUE", clitest.ExitUsage},
		{"topics alter --zookeeper h:1 --topic t", "how many partitions", clitest.ExitUsage},
		{"topics delete --topic t", "which cluster?", clitest.ExitUsage},
		{"reassign --zookeeper h:1", "which partitions?", clitest.ExitUsage},
		{"reassign --zookeeper h:1 --topic t --partition 0", "to which brokers?", clitest.ExitUsage},
		{"reassign --zookeeper h:1 --list --verify", "pass only one of", clitest.ExitUsage},
		{"reassign --zookeeper h:1 --reassignment-json-file -", "pass --yes or --dry-run", clitest.ExitUsage},
		{"reassign --zookeeper h:1 --topic t --partition 0 --cancel", "pass --bootstrap-server", clitest.ExitError},
		{"elect run --zookeeper h:1 --strategy preferred", "which partitions?", clitest.ExitUsage},
		{"elect run --zookeeper h:1 --all --strategy offline", "an offline election can't be requested", clitest.ExitError},
		{"elect run --zookeeper h:1 --all --strategy reassign", "kstate reassign", clitest.ExitError},
		{"elect run --zookeeper h:1 --all --strategy controlled-shutdown", "Stop the broker", clitest.ExitError},
		{"elect run --zookeeper h:1 --all --strategy unclean", "--bootstrap-server", clitest.ExitError},
		{"elect run --zookeeper h:1 --all --strategy offline --bootstrap-server h:1", "an offline election can't be requested", clitest.ExitError},
	} {
		clitest.Kstate(t, strings.Fields(c.line)...).Check(t, c.code, "", c.want)
	}
}

// Changes that can't be made with znodes are sent to the controller. Here that is kstate.
func TestChangesOverTheWire(t *testing.T) {
	t.Parallel()
	l := clitest.Keeper(t)
	control := clitest.StartControl(t, "--zookeeper", l.Addr()+"/kafka", "--listener", "127.0.0.1:0")
	address := control.Says(`id 1000, listening on PLAINTEXT://(\S+)`)[1]
	control.Says(`is the controller, epoch 1`)
	brokers := broker.New(broker.Config{ZooKeeper: []string{l.Addr()}, Chroot: "/kafka"})
	t.Cleanup(brokers.Close)
	for id := int32(1); id <= 3; id++ {
		if _, err := brokers.Add(id, broker.Settings{CatchUp: 50 * time.Millisecond, SessionTimeout: time.Second}); err != nil {
			t.Fatal(err)
		}
	}
	if err := brokers.Start(clitest.Soon(t)); err != nil {
		t.Fatal(err)
	}
	c := clitest.NewChanger(t, l.Addr()+"/kafka")
	c.JSON(clitest.ExitOK, "topics create --topic t --replica-assignment 1:2,2:3")
	wire := " --bootstrap-server " + address
	if r := c.JSON(clitest.ExitOK, "reassign --topic t --partition 0 --replicas 3,2"+wire); r.Outcome == nil || r.Outcome.State != "done" || len(r.Plan.Writes) > 0 || len(r.Plan.Request) == 0 {
		t.Errorf("reassigned: %+v %+v", r, r.Outcome)
	}
	if r := c.JSON(clitest.ExitError, "reassign --topic t --partition 0 --cancel"+wire); r.Written || !strings.Contains(r.Error, "t-0 is not being reassigned: it stays on 3,2") {
		t.Errorf("cancelled what does not run: %+v", r)
	}
	if r := c.JSON(clitest.ExitOK, "elect run --strategy unclean --all"+wire); !strings.Contains(r.Plan.Nothing, "not needed") {
		t.Errorf("an unclean election that nobody needs: %+v", r.Plan)
	}
	brokers.Broker(2).Kill()
	wait.For(t, "broker 2 is gone", func() bool { _, code := l.Store().Exists("/kafka/brokers/ids/2"); return code == server.NoNode })
	var led model.LeaderIsrAndControllerEpoch
	wait.For(t, "t-1 is led by broker 3", func() bool {
		path := "/kafka" + model.TopicPartitionStatePath(model.TP("t", 1))
		data, _, _ := l.Store().Get(path)
		var err error
		led, _, err = model.DecodePartitionState(path, data)
		return err == nil && led.Leader == 3
	})
	r := c.JSON(clitest.ExitFound, "elect run --strategy preferred --topic t --partition 1"+wire)
	if e := r.Elections["t-1"]; e == nil || e.Error == nil || *e.Error != "PREFERRED_LEADER_NOT_AVAILABLE" || e.Leader == nil || *e.Leader != 3 {
		t.Errorf("elections %+v", r.Elections)
	}
	// A move can be cancelled if the new broker has gone.
	if _, err := brokers.Add(4, broker.Settings{CatchUp: time.Hour}); err != nil {
		t.Fatal(err)
	}
	if err := brokers.Start(clitest.Soon(t), 4); err != nil {
		t.Fatal(err)
	}
	c.JSON(clitest.ExitUnknown, "reassign --topic t --partition 0 --replicas 4,3 --timeout 3000"+wire)
	if r := c.JSON(clitest.ExitOK, "reassign --topic t --partition 0 --cancel"+wire); r.Outcome == nil || r.Outcome.State != "done" {
		t.Errorf("cancelled: %+v %+v", r, r.Outcome)
	}
	clitest.Kstate(t, "reassign", "--topic", "t", "--partition", "0", "--replicas", "3,2", "--verify", "--zookeeper", c.Addr).Check(t, clitest.ExitOK, "done", "")
	store, other := clitest.PlainCluster(t)
	topic, _ := clitest.TopicOf(t)
	before := store.Zxid()
	other.With("", "elect run --strategy preferred --topic "+topic+" --yes --bootstrap-server "+address).Check(t, clitest.ExitError, "", "belongs to cluster")
	if n := store.Zxid() - before; n != 2 {
		t.Errorf("%d transactions in the other cluster", n)
	}
	c.With("", "elect run --strategy preferred --topic t --yes --timeout 1000 --bootstrap-server 127.0.0.1:1").Check(t, clitest.ExitUnknown, "", "127.0.0.1:1")
}

// changedOverSaslSsl makes a change as user ann, with the client settings in a file, and
// returns all output.
func changedOverSaslSsl(t *testing.T, zookeeper, address, authority string) string {
	t.Helper()
	c := clitest.NewChanger(t, zookeeper)
	said := ""
	ask := func(code int, inOut, inErr string, settings ...string) {
		t.Helper()
		o := c.With("", "reassign --topic over-tls --partition 0 --replicas 1 --yes --timeout 20000 --bootstrap-server "+address+" --command-config "+clitest.PEMFile(t, strings.Join(settings, "\n")))
		o.Check(t, code, inOut, inErr)
		said += o.Out + o.Err
	}
	jaas := func(password string) string {
		return `sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="ann" password="` + password + `";`
	}
	secured := []string{"security.protocol=SASL_SSL", "sasl.mechanism=SCRAM-SHA-512", "ssl.truststore.type=PEM", "ssl.truststore.location=" + authority}
	ask(clitest.ExitOK, "1 of 1 partition moved", "", append(secured, jaas("hush hush"))...)
	ask(clitest.ExitUnknown, "", "SASL", append(secured, jaas("hush"))...)
	ask(clitest.ExitError, "", "sasl.jaas.config: it is missing", secured...)
	ask(clitest.ExitError, "", "Convert the store", "security.protocol=SSL", "ssl.truststore.location="+authority, "ssl.truststore.type=BCFKS")
	return said
}

// Ctrl-C at the question must end the command. What is typed after it doesn't count.
func TestConsentIsInterrupted(t *testing.T) {
	store, c := clitest.PlainCluster(t)
	topic, marker := clitest.TopicOf(t)
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	in, typing := io.Pipe()
	var out, errs clitest.SharedText
	done := make(chan int, 1)
	go func() {
		done <- clitest.Execute(ctx, []string{"topics", "delete", "--topic", topic, "--zookeeper", c.Addr, "--audit-log", c.Log}, in, &out, &errs)
	}()
	wait.For(t, "it asks", func() bool { return strings.Contains(out.String(), "Type "+topic) })
	cancel()
	if code := <-done; code != clitest.ExitError || !strings.Contains(errs.String(), "interrupted: nothing was written") {
		t.Errorf("exit code %d: %s", code, errs.String())
	}
	fmt.Fprintln(typing, topic)
	if _, code := store.Exists(marker); code != server.NoNode || c.Records() != 0 {
		t.Errorf("the marker: %v; %d records", code, c.Records())
	}
}

func TestMovesFromStandardInput(t *testing.T) {
	file := clitest.Reports + "35-auto-rebalance-imbalance.json"
	clitest.KstateWith(t, "", "reassign", "--reassignment-json-file", "-", "--tree", file, "--dry-run").Check(t, clitest.ExitError, "", "--reassignment-json-file -: it is empty")
	clitest.KstateWith(t, `{"version":1,"partitions":[{"topic":"t","partition":0,"replicas":[1]}]}`, "reassign", "--reassignment-json-file", "-", "--tree", file, "--dry-run").Check(t, clitest.ExitOK, "topic t exists", "")
}

// If Ctrl-C stops a command that follows a change, it must say how far the change is.
func TestFollowingIsInterrupted(t *testing.T) {
	_, c := clitest.PlainCluster(t)
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	var out, errs clitest.SharedText
	done := make(chan int, 1)
	go func() {
		done <- clitest.Execute(ctx, []string{"controller", "move", "--yes", "--zookeeper", c.Addr, "--audit-log", c.Log}, strings.NewReader(""), &out, &errs)
	}()
	wait.For(t, "it follows", func() bool { return strings.Contains(out.String(), "no broker has taken over yet") })
	cancel()
	if code := <-done; code != clitest.ExitUnknown || !strings.Contains(errs.String(), "kstate was stopped before it finished") {
		t.Errorf("exit code %d: %s", code, errs.String())
	}
}
