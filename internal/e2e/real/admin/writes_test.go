//go:build real

package admin_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/wait"
	"kstate/model"
)

// TestRealWritesBesideKafkasTools runs every command that writes beside Kafka's own tool, on valid
// and invalid input, while a producer runs. Afterwards brokers must still start, and controllers
// must still take over.
func TestRealWritesBesideKafkasTools(t *testing.T) {
	for _, version := range []string{"3.9.2", "2.4.1"} {
		t.Run(version, func(t *testing.T) {
			jars := realkafka.Require(t, version)
			tools := jars.StartToolbox(t)
			c := realkafka.StartCluster(t, jars, realkafka.Options{BrokerConf: map[string]string{
				"zookeeper.session.timeout.ms": "30000", "replica.lag.time.max.ms": "60000", // no broker drops out on a busy machine
				"offsets.topic.num.partitions": "1", "transaction.state.log.num.partitions": "1",
			}})
			w := &twins{t: t, c: c, version: version, tools: tools, changer: clitest.NewChanger(t, c.Connect())}
			nothingLost := w.produce()

			w.createsTopics()
			w.refusesTopics()
			w.refusesSettings()
			w.growsAndDeletes()
			w.movesAndElects()
			w.movesLeaders()
			w.cancelsMoves()
			w.withBrokerDown()
			w.ranEveryCommand()

			c.StartBroker(3)
			c.WaitBrokers(1, 2, 3)
			realtest.WholeISRs(t, c, "kept")
			realtest.WholeISRs(t, c, "never-led")
			realtest.WholeISRs(t, c, "spared")
			stopped := c.ControllerID()
			w.takesOver("after-stop", func() { c.TermBroker(stopped) })
			nothingLost()
			w.auditKnowsWhatStopsABroker(stopped)
		})
	}
}

// produce writes to a topic until the result is called, which then reads all that was acknowledged.
func (w *twins) produce() (nothingLost func()) {
	t, ctx := w.t, realtest.Minutes(w.t, 15)
	w.c.CreateTopic("kept", [][]int32{{1, 2, 3}, {2, 3, 1}, {3, 1, 2}}, nil)
	stop, acknowledged := realtest.KeepProducing(ctx, t, realtest.DialKafka(t, w.server(), kgo.RequiredAcks(kgo.AllISRAcks())))
	return func() {
		stop()
		readsAll(t, w.c, *acknowledged)
	}
}

// readsAll checks that the topic kept has each of these records.
func readsAll(t *testing.T, c *realkafka.Cluster, acknowledged map[string]bool) {
	missing := func(seen map[string]int) (n int) {
		for value := range acknowledged {
			if seen[value] == 0 {
				n++
			}
		}
		return n
	}
	servers := strings.Split(c.Bootstrap(), ",")
	consumer := realtest.DialKafka(t, servers[0], kgo.SeedBrokers(servers...), kgo.ConsumeTopics("kept"), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))
	lost := missing(realtest.Consume(realtest.Minutes(t, 2), t, consumer, func(seen map[string]int) bool { return missing(seen) == 0 }))
	if t.Logf("%d records acknowledged, %d lost", len(acknowledged), lost); lost > 0 || len(acknowledged) == 0 {
		t.Fail()
	}
}

// on prepares a topic with these replicas for each partition.
func (w *twins) on(assignment ...[]int32) func(topic string) {
	return func(topic string) { w.c.CreateTopic(topic, assignment, nil) }
}

// onlyOn is a line for Kafka's tool if this is the release that refuses it.
func (w *twins) onlyOn(version, line string) string {
	if w.version != version {
		return ""
	}
	return line
}

func (w *twins) createsTopics() {
	settings := `cleanup.policy=compact,delete compression.type=zstd delete.retention.ms=0 file.delete.delay.ms=0 flush.messages=1 flush.ms=0
		follower.replication.throttled.replicas=0:1,0:2 leader.replication.throttled.replicas=* index.interval.bytes=0 max.compaction.lag.ms=5000
		max.message.bytes=0 message.downconversion.enable=FALSE message.format.version=2.4 message.timestamp.difference.max.ms=0
		message.timestamp.type=LogAppendTime min.cleanable.dirty.ratio=.5 min.compaction.lag.ms=5000 min.insync.replicas=2 preallocate=true
		retention.bytes=-5 retention.ms=-1 segment.bytes=14 segment.index.bytes=4096 segment.jitter.ms=0 segment.ms=1 unclean.leader.election.enable=false`
	protocol := " --override inter.broker.protocol.version=" + w.version
	if !w.old() {
		settings += ` compression.gzip.level=-1 compression.lz4.level=17 compression.zstd.level=22 local.retention.bytes=-2 local.retention.ms=-1
			message.timestamp.after.max.ms=0 message.timestamp.before.max.ms=0 remote.storage.enable=false remote.log.copy.disable=false`
	}
	for _, x := range []struct{ name, flags, more string }{
		{"assigned", "--replica-assignment 1:2,2:3,3:1 --config retention.ms=60000", ""},
		{"spread", "--partitions 4 --replication-factor 2", ""},
		{"set", "--replica-assignment 2:3 --config " + strings.Join(strings.Fields(settings), " --config "), protocol},
	} {
		w.same(accepted{name: x.name, kstate: "topics create --topic $T " + x.flags + x.more, kafka: "topics --create --topic $T " + x.flags,
			anyBrokers: x.name == "spread", warnings: []string{"kstate-set is throttled"}})
	}
}

func (w *twins) refusesTopics() {
	const one = "--partitions 1 --replication-factor 1"
	w.on([]int32{1})("dot.ted")
	for _, x := range []struct{ topic, flags, says string }{
		{"kept", one, "already exists"},
		{"dot_ted", one, "dot.ted"},
		{"no*name", one, "no*name"},
		{strings.Repeat("x", 250), one, "249"},
		{"new", "--partitions 0 --replication-factor 1", "partitions"},
		{"new", "--partitions 1 --replication-factor 0", "replication"},
		{"new", "--partitions 1 --replication-factor 4", "larger than"},
		{"new", "--replica-assignment 1:1", "twice"},
		{"new", "--replica-assignment 1:2,3", "replica"},
		{"new", "--replica-assignment 1 --partitions 1 --replication-factor 1", "--replica-assignment"},
	} {
		w.neither(refused{topic: x.topic, kstate: "topics create --topic $T " + x.flags, kafka: "topics --create --topic $T " + x.flags, says: x.says})
	}
	w.neither(refused{topic: "__cluster_metadata", kstate: "topics create --topic $T " + one, kafka: w.onlyOn("3.9.2", "topics --create --topic $T "+one), says: "__cluster_metadata"})
}

func (w *twins) refusesSettings() {
	invalid := []string{"no.such=1", "retention.ms=soon", "retention.ms=-2", "segment.bytes=13", "segment.bytes=2147483648",
		"cleanup.policy=shrink", "compression.type=ZSTD", "min.insync.replicas=0", "min.cleanable.dirty.ratio=nan", "preallocate=yes",
		"message.format.version=5.0", "leader.replication.throttled.replicas=0-1", "min.compaction.lag.ms=5000 max.compaction.lag.ms=1000",
		"remote.storage.enable=true", "remote.log.copy.disable=true", "remote.log.delete.on.disable=true", "compression.gzip.level=0"}
	if w.old() {
		invalid = append(invalid, "message.format.version=2.6", "message.format.version=3.0", "compression.lz4.level=3", "local.retention.ms=1000")
	}
	for _, settings := range invalid {
		flags := "--topic $T --partitions 1 --replication-factor 1 --config " + strings.ReplaceAll(settings, " ", " --config ")
		name, _, _ := strings.Cut(settings, "=")
		w.neither(refused{topic: "new", kstate: "topics create " + flags, kafka: "topics --create " + flags, says: name})
	}
}

func (w *twins) growsAndDeletes() {
	keys := []string{"keyed records"}
	w.same(accepted{name: "grown", given: w.on([]int32{1, 2}), warnings: keys,
		kstate: "topics alter --topic $T --partitions 3 --replica-assignment 2:3,3:1", kafka: "topics --alter --topic $T --partitions 3 --replica-assignment 1:2,2:3,3:1"})
	w.same(accepted{name: "grown", warnings: keys, kstate: "topics alter --topic $T --partitions 7", kafka: "topics --alter --topic $T --partitions 7"})
	w.same(accepted{name: "grown", warnings: []string{"all records", "delete.topic.enable", "auto.create.topics.enable"}, kstate: "topics delete --topic $T", kafka: "topics --delete --topic $T"})

	w.on([]int32{1, 2}, []int32{2, 1})("fixed")
	grow := func(topic, to, says string) refused {
		return refused{topic: topic, kstate: "topics alter --topic $T --partitions " + to, kafka: "topics --alter --topic $T --partitions " + to, says: says}
	}
	w.neither(grow("fixed", "1", "cannot remove"))
	w.neither(grow("fixed", "2", "already has"))
	w.neither(grow("nosuch", "2", "there is no topic"))
	for replicas, says := range map[string]string{"1:1": "twice", "1": "replica", "1:9": "broker 9"} {
		x := grow("fixed", "3", says)
		x.kstate += " --replica-assignment " + replicas
		x.kafka += " --replica-assignment 1:2,2:1," + replicas
		w.neither(x)
	}
	w.neither(refused{topic: "nosuch", kstate: "topics delete --topic $T", kafka: "topics --delete --topic $T", says: "there is no topic"})
	for _, internal := range []string{model.GroupMetadataTopic, "__transaction_state"} { // only the tool that writes znodes protects them
		w.on([]int32{1})(internal)
		x := grow(internal, "2", internal)
		x.kafka = w.onlyOn("2.4.1", x.kafka)
		w.neither(x)
		w.neither(refused{topic: internal, kstate: "topics delete --topic $T", kafka: w.onlyOn("2.4.1", "topics --delete --topic $T"), says: internal})
	}
}

// ways are the flags for a change by znodes and by Kafka's protocol.
var ways = []struct{ name, flag string }{{"znode", ""}, {"wire", " $WIRE"}}

func (w *twins) movesAndElects() {
	for _, way := range ways {
		name, warnings := "moved-"+way.name, []string{"full speed"}
		w.same(accepted{name: name, given: w.on([]int32{1, 2}, []int32{2, 1}), warnings: warnings,
			kstate: "reassign MOVE:0:2,3+1:2,1,3" + way.flag, kafka: "reassign --execute MOVE:0:2,3+1:2,1,3"})
		w.same(accepted{name: name, warnings: warnings, kstate: "reassign --topic $T --partition 0 --replicas 3,2" + way.flag, kafka: "reassign --execute MOVE:0:3,2"})
		w.same(accepted{name: name, kstate: "elect run --strategy preferred --topic $T --partition 0" + way.flag, kafka: "elect --election-type preferred --topic $T --partition 0"})

		for move, says := range map[string]string{"0:1,1": "twice", "0:1,9": "9", "0:": "replica", "7:1,2": "fixed-7", "0:2,3+0:3,1": "twice"} {
			w.neither(refused{topic: "fixed", kstate: "reassign MOVE:" + move + way.flag, kafka: "reassign --execute MOVE:" + move, says: says})
		}
		w.neither(refused{topic: "nosuch", kstate: "reassign MOVE:0:1" + way.flag, kafka: "reassign --execute MOVE:0:1", says: "nosuch"})
		for topic, says := range map[string]string{"nosuch": "there is no topic", "fixed": "7"} {
			const flags = " preferred --topic $T --partition 7"
			w.neither(refused{topic: topic, kstate: "elect run --strategy" + flags + way.flag, kafka: "elect --election-type" + flags, says: says})
		}
		for _, strategy := range []string{"offline", "reassign", "controlled-shutdown"} {
			flags := " " + strategy + " --topic $T --partition 0"
			w.neither(refused{topic: "fixed", kstate: "elect run --strategy" + flags + way.flag, kafka: "elect --election-type" + flags, says: "election"})
		}
	}
}

// movesLeaders compares each command for leaders with a reassignment and an election by Kafka's tools.
func (w *twins) movesLeaders() {
	const elect = "elect --election-type preferred --topic $T --partition 1"
	for _, way := range ways {
		name, file := "led-"+way.name, filepath.Join(w.t.TempDir(), "order.json")
		w.same(accepted{name: name, given: w.on([]int32{2, 1}, []int32{1, 2}), before: "reassign --execute MOVE:1:2,1", kafka: elect,
			kstate: "elect drain --broker 1 --topic $T --save " + file + way.flag})
		w.same(accepted{name: name, before: "reassign --execute MOVE:1:1,2", kafka: elect, kstate: "elect restore " + file + way.flag})
		w.same(accepted{name: name, before: "reassign --execute MOVE:1:2,1", kafka: elect, kstate: "elect run --leader 2 --topic $T" + way.flag})
		w.same(accepted{name: "even-" + way.name, given: w.on([]int32{1, 3}, []int32{1, 3}), before: "reassign --execute MOVE:1:3,1", kafka: elect,
			kstate: "elect balance --topic $T --save " + file + "2" + way.flag})
	}
}

// reordersWithADeadReplica shows that the controller takes an order with a dead broker that is assigned already,
// and is done at once. Kafka's tools refuse that themselves. Broker 3 is down.
func (w *twins) reordersWithADeadReplica() {
	for i, way := range ways {
		leader := int32(2 - i)
		w.exits(clitest.ExitOK, fmt.Sprintf("elect run --leader %d --topic dead-replica%s", leader, way.flag))
		w.exits(clitest.ExitOK, fmt.Sprintf("reassign --topic dead-replica --partition 0 --replicas %d,3,%d%s", leader, 3-leader, way.flag))
		s := w.snapshot()
		moves, err := kadm.NewClient(w.c.Client()).ListPartitionReassignments(realtest.Minutes(w.t, 1), kadm.TopicsSet{"dead-replica": {0: {}}})
		if have := s.Topics["dead-replica"].Partitions["0"]; !slices.Equal(have, []int32{leader, 3, 3 - leader}) || s.Partitions["dead-replica-0"].Leader != leader || len(moves) > 0 || err != nil {
			w.t.Errorf("%s: the replicas are %v, the state %+v, and the moves %v, %v", way.name, have, s.Partitions["dead-replica-0"], moves, err)
		}
	}
}

// move asks the controller to move partition 0, or without brokers to cancel that.
func (w *twins) move(topic string, brokers ...int32) {
	w.t.Helper()
	var req kadm.AlterPartitionAssignmentsReq
	req.Assign(topic, 0, brokers)
	if a, err := kadm.NewClient(w.c.Client()).AlterPartitionAssignments(realtest.Minutes(w.t, 1), req); err != nil || a.Error() != nil {
		w.t.Fatalf("move %s to %v: %+v, %v", topic, brokers, a, err)
	}
}

// cancelsMoves throttles two moves, so that they don't finish.
func (w *twins) cancelsMoves() {
	if ok, printed := w.kafka("configs --alter --entity-type brokers --entity-name 1 --add-config leader.replication.throttled.rate=1", ""); !ok {
		w.t.Fatal(printed)
	}
	for _, topic := range []string{"kafka-slow", "kstate-slow"} {
		w.c.CreateTopic(topic, [][]int32{{1}}, nil)
		realtest.ProduceMegabytes(w.t, w.c, topic, 0, 8)
		w.throttle(topic)
		w.move(topic, 2)
	}
	w.neither(refused{topic: "kstate-slow", kstate: "topics alter --topic $T --partitions 2", kafka: w.onlyOn("3.9.2", "topics --alter --topic $T --partitions 2"), says: "being reassigned"})
	another := w.onlyOn("3.9.2", "reassign --execute MOVE:0:3,1") // it wants --additional
	w.neither(refused{topic: "kstate-slow", kstate: "reassign MOVE:0:3,1", kafka: another, says: "being reassigned"})
	w.neither(refused{topic: "kstate-slow", kstate: "reassign MOVE:0:3,1 $WIRE", kafka: another, says: "being reassigned", warns: true})
	for _, way := range ways {
		w.neither(refused{topic: "fixed", kstate: "reassign MOVE:0:3,1" + way.flag, kafka: another, says: "being reassigned", warns: true})
	}
	w.neither(refused{topic: "kstate-slow", kstate: "reassign --cancel --topic $T --partition 0", says: "--bootstrap-server"})

	cancel := accepted{name: "slow", warnings: []string{"is throttled"}, kstate: "reassign --cancel MOVE:0:2 $WIRE", kafka: "reassign --cancel --preserve-throttles MOVE:0:2"}
	if w.old() { // its tool cannot cancel yet
		w.move("kafka-slow")
		w.sameAsTwin(cancel, "kstate-slow")
	} else {
		w.same(cancel)
	}
	w.neither(refused{topic: "kstate-slow", kstate: cancel.kstate, says: "not being reassigned"})
}

// throttle limits the copying of a topic from its leader, and waits until the leader knows.
func (w *twins) throttle(topic string) {
	w.t.Helper()
	const setting = "leader.replication.throttled.replicas"
	admin, ctx := kadm.NewClient(w.c.Client()), realtest.Minutes(w.t, 1)
	if a, err := admin.AlterTopicConfigs(ctx, []kadm.AlterConfig{{Name: setting, Value: kadm.StringPtr("*")}}, topic); err != nil || a[0].Err != nil {
		w.t.Fatalf("throttle %s: %+v, %v", topic, a, err)
	}
	wait.For(w.t, "broker 1 has read the throttle", func() bool {
		log, _ := os.ReadFile(w.c.LogPath(1))
		return strings.Contains(string(log), "entityPath: topics/"+topic+" ")
	})
}

// withBrokerDown leaves broker 3 down, as the only replica in sync of some partitions.
func (w *twins) withBrokerDown() {
	c := w.c
	for _, topic := range []string{"kafka-torn", "kstate-torn", "kafka-torn-all", "kstate-torn-all"} {
		w.on([]int32{3, 2})(topic)
	}
	w.on([]int32{1, 3})("spared")
	w.on([]int32{1, 3, 2})("dead-replica")
	c.TermBroker(2)
	wait.For(w.t, "broker 2 is out of sync", func() bool { return len(w.snapshot().Partitions["kstate-torn-all-0"].ISR) == 1 })
	c.TermBroker(3)
	c.StartBroker(2)
	c.WaitBrokers(1, 2)
	c.Put(model.TopicConfigPath("never-led"), string(model.EncodeConfig(nil)))
	c.Put(model.TopicPath("never-led"), `{"version":1,"partitions":{"0":[3]}}`)
	wait.For(w.t, "broker 2 is in sync again", func() bool {
		s := w.snapshot()
		for topic, t := range s.Topics {
			for n, replicas := range t.Partitions {
				if p := s.Partitions[topic+"-"+n]; p.Leader == 1 && slices.Contains(replicas, 2) && !slices.Contains(p.ISR, 2) {
					return false
				}
			}
		}
		return true
	})

	reordered := func(topic string) {
		w.on([]int32{1, 2})(topic)
		w.move(topic, 2, 1)
		wait.For(w.t, "the new order", func() bool { return w.snapshot().Topics[topic].Partitions["0"][0] == 2 })
	}
	for _, way := range ways {
		w.same(accepted{name: "all-" + way.name, given: reordered, partly: true, warnings: []string{"no new leader can be elected"},
			kstate: "elect run --strategy preferred --all" + way.flag, kafka: "elect --election-type preferred --all-topic-partitions"})
		w.neither(refused{topic: "fixed", kstate: "reassign MOVE:0:1,3" + way.flag, kafka: "reassign --execute MOVE:0:1,3", says: "broker 3"})
		const flags = " preferred --topic $T --partition 0"
		w.neither(refused{topic: "never-led", kstate: "elect run --strategy" + flags + way.flag, says: "never-led"})
		w.neither(refused{topic: "kstate-torn", kstate: "elect run --strategy" + flags + way.flag, kafka: "elect --election-type" + flags, says: "no new leader can be elected", warns: true})
	}
	const unclean = "elect --election-type unclean --topic $T --partition 0"
	lost := []string{"records", "no new leader can be elected"}
	w.neither(refused{topic: "kstate-torn", kstate: "elect run --strategy unclean --topic $T", says: "--bootstrap-server"})
	w.same(accepted{name: "torn", warnings: lost, kstate: "elect run --strategy unclean --topic $T $WIRE", kafka: unclean})
	w.same(accepted{name: "torn-all", warnings: lost, partly: true, kstate: "elect run --strategy unclean --all $WIRE", kafka: unclean})

	// Kafka has no tool for the rest.
	w.reordersWithADeadReplica()
	w.exits(clitest.ExitFound, "topics delete --topic spared --timeout 3000")
	w.takesOver("after-cancel", func() { w.exits(clitest.ExitOK, "topics delete --cancel --topic spared") })
	w.takesOver("after-move", func() { w.exits(clitest.ExitOK, "controller move") })
	if o, r := w.kstate("migrate back", ""); r.Written || r.Plan == nil { // TestRealMigration has a migration to take back
		w.t.Errorf("migrate back without a migration: %+v", o)
	}
}

func (w *twins) exits(code int, line string) {
	w.t.Helper()
	if o, r := w.kstate(line, ""); o.Code != code || !r.Written {
		w.t.Fatalf("%s: exit code %d, want %d\n%s%s", line, o.Code, code, o.Out, o.Err)
	}
}

// takesOver checks that act ends the controller's term, and that the next controller stays: it
// creates a topic in the very next epoch.
func (w *twins) takesOver(topic string, act func()) {
	w.t.Helper()
	before := w.snapshot().ControllerEpoch
	act()
	realtest.AwaitController(w.t, w.c, func(int32) bool { return w.snapshot().ControllerEpoch > before })
	w.exits(clitest.ExitOK, "topics create --partitions 1 --replication-factor 2 --topic "+topic)
	if s := w.snapshot(); s.ControllerEpoch != before+1 || s.Controller == nil || s.Preferred != nil {
		w.t.Errorf("%s: the epoch went from %d to %d; the election that waits is %v", topic, before, s.ControllerEpoch, s.Preferred)
	}
}

// ranEveryCommand fails for a new command that writes, until it is part of this test.
func (w *twins) ranEveryCommand() {
	for _, name := range commandsWith(w.t, "--dry-run") {
		if !slices.ContainsFunc(w.ran, func(line string) bool { return strings.HasPrefix(line, name) }) {
			w.t.Errorf("kstate %s was not run", name)
		}
	}
}

// auditKnowsWhatStopsABroker stores a setting that Kafka's tools accept and kstate refuses.
func (w *twins) auditKnowsWhatStopsABroker(down int32) {
	const name, value = "leader.replication.throttled.replicas", "0:1,,0:2"
	w.neither(refused{topic: "new", kstate: fmt.Sprintf("topics create --topic $T --replica-assignment 1 --config %s=%s", name, value), says: "No broker would be able to restart"})
	realtest.Audits(w.t, w.c, "topic-setting-stops-brokers", false)
	if _, err := w.c.Conn.Set(w.c.Chroot+model.TopicConfigPath("fixed"), model.EncodeConfig(map[string]string{name: value}), -1); err != nil {
		w.t.Fatal(err)
	}
	w.c.StartBroker(down)
	w.c.WaitBrokerExit(down)
	if log, _ := os.ReadFile(w.c.LogPath(down)); !strings.Contains(string(log), "parseThrottledPartitions") {
		w.t.Errorf("broker %d has ended for another reason", down)
	}
	if f := realtest.Audits(w.t, w.c, "topic-setting-stops-brokers", true); !strings.Contains(f.Fix[0].Do, name) {
		w.t.Errorf("no remedy: %+v", f)
	}
}

// commandsWith returns the names of the commands that have a flag.
func commandsWith(t *testing.T, flag string) (names []string) {
	for line := range strings.Lines(string(clitest.Contents(t, clitest.CommandList))) {
		if name, ok := strings.CutSuffix(line, " "+flag+"\n"); ok {
			names = append(names, strings.TrimPrefix(name, "kstate "))
		}
	}
	if len(names) == 0 {
		t.Fatalf("no command has %s", flag)
	}
	return names
}
