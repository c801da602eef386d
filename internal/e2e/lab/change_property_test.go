package lab_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/internal/lab/broker"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/rounds"
	"kstate/internal/testkit/wait"
	"kstate/internal/zk/server"
	"kstate/model"
)

// For random clusters of simulated brokers and every command that writes: the plan for the live
// cluster equals the plan for its export, a healthy cluster gets no warning about itself, and the
// cluster ends up as a copy of it does, also after the controller has moved.
func TestLivePlansHold(t *testing.T) {
	t.Parallel()
	for seed := range uint64(rounds.Tiered(1, 4, 40)) {
		t.Run(fmt.Sprint("seed", seed), func(t *testing.T) {
			t.Parallel()
			p := newPlanProperty(t, seed)
			commands := p.commands()
			for _, i := range p.rand.Perm(len(commands)) {
				p.check(commands[i])
			}
			p.check(writingCommand{line: "controller move"})
			if p.written < 6 {
				t.Errorf("only %d commands changed anything", p.written)
			}
		})
	}
}

// writingCommand is a command line and, if that asks the controller, the request that it must come to.
type writingCommand struct {
	line string
	ask  func(*model.View) model.Request
}

func (p *planProperty) commands() []writingCommand {
	elect := func(kind model.ElectionType) func(*model.View) model.Request {
		return func(v *model.View) model.Request {
			all := engine.PartitionsOf(v, model.Subject{})
			return &model.ElectLeaders{Type: kind, Partitions: slices.DeleteFunc(all, func(tp model.TopicPartition) bool { return v.Leadership(tp) == nil })}
		}
	}
	reassign := func(e model.ReassignmentTarget) func(*model.View) model.Request {
		return func(*model.View) model.Request {
			return &model.AlterPartitionReassignments{Partitions: []model.ReassignmentTarget{e}}
		}
	}
	move := model.ReassignmentTarget{TopicPartition: model.TP(p.topic(), 0), Target: p.pick(2)}
	return []writingCommand{
		{line: fmt.Sprintf("topics create --topic new --config retention.ms=5000 --replica-assignment %s,%s", p.replicas(2, ":"), p.replicas(2, ":"))},
		{line: "topics alter --partitions 5 --topic " + p.topic()},
		{line: "topics delete --topic doomed"},
		{line: "topics delete --cancel --topic doomed"},
		{line: "elect run --strategy preferred --all"},
		{line: "elect run --strategy preferred --topic " + p.topic()},
		{line: "reassign --partition 0 --topic " + p.topic() + " --replicas " + p.replicas(2, ",")},
		{line: "migrate back --clean"},
		{line: "controller move"},
		{"elect run --strategy preferred --all", elect(model.PreferredElection)},
		{"elect run --strategy unclean --all", elect(model.UncleanElection)},
		{"reassign --partition 0 --topic " + move.Topic + " --replicas " + model.JoinIDs(move.Target), reassign(move)},
		{"reassign --cancel --partition 0 --topic " + move.Topic, reassign(model.ReassignmentTarget{TopicPartition: move.TopicPartition, Cancel: true})},
	}
}

// consequences are the warnings that describe a command itself, on any cluster.
var consequences = regexp.MustCompile(`^(all records in the topic will be lost|keyed records will map|the data will be copied at full speed|` +
	`no leaders can be elected and no topics|\S+ has \d replicas? and will have)`)

type planProperty struct {
	*clitest.Changer
	controller string // its address
	rand       *rand.Rand
	live       []int32
	topics     []string
	healthy    bool
	written    int
}

// newPlanProperty starts a cluster on which one broker has lost its leaderships. With an odd seed
// that broker is still down, and one partition never had a leader.
func newPlanProperty(t *testing.T, seed uint64) *planProperty {
	zookeeper := clitest.Keeper(t)
	p := &planProperty{Changer: clitest.NewChanger(t, zookeeper.Addr()+"/kafka"), rand: rand.New(rand.NewPCG(seed, 1)), healthy: seed%2 == 0}
	protocol := []model.InterBrokerProtocol{model.LatestIBP, model.LatestIBP, model.IBP_2_8_IV1, model.IBP_2_7_IV2}[p.rand.IntN(4)]
	control := clitest.StartControl(t, "--zookeeper", p.Addr, "--listener", "127.0.0.1:0", "--inter-broker-protocol", protocol.String(), "--override", "auto.leader.rebalance.enable=false")
	p.controller = control.Says(`listening on PLAINTEXT://(\S+)`)[1]
	control.Says(`is the controller, epoch 1`)
	brokers := broker.New(broker.Config{ZooKeeper: []string{zookeeper.Addr()}, Chroot: "/kafka"})
	t.Cleanup(brokers.Close)
	for id := range 3 + p.rand.Int32N(2) {
		p.live = append(p.live, id+1)
		if _, err := brokers.Add(id+1, broker.Settings{InterBrokerProtocol: protocol, FetchInterval: 20 * time.Millisecond}); err != nil {
			t.Fatal(err)
		}
	}
	if err := brokers.Start(clitest.Soon(t)); err != nil {
		t.Fatal(err)
	}
	for i := range 1 + p.rand.IntN(3) {
		p.topics = append(p.topics, fmt.Sprint("t", i))
	}
	for _, name := range append([]string{"doomed"}, p.topics...) {
		var lists []string
		for factor, n := 2+p.rand.IntN(2), 1+p.rand.IntN(3); len(lists) < n; {
			lists = append(lists, p.replicas(factor, ":"))
		}
		p.JSON(clitest.ExitOK, "topics create --topic "+name+" --replica-assignment "+strings.Join(lists, ","))
	}
	victim := p.pick(1)[0]
	session := brokers.Broker(victim).SessionID()
	brokers.Broker(victim).Kill()
	zookeeper.Store().Expire(session)
	p.awaitExport("the broker leads nothing", func(f *state.Snapshot) bool {
		return !slices.ContainsFunc(rules.OfCluster(state.ClusterOf(f)).Findings(), func(x model.Finding) bool {
			return x.Kind == "offline-partition" || x.Kind == "isr-member-down"
		})
	})
	if p.healthy {
		if err := brokers.Broker(victim).Start(clitest.Soon(t)); err != nil {
			t.Fatal(err)
		}
		p.awaitExport("all replicas are in sync", func(f *state.Snapshot) bool { return state.ClusterOf(f).Health().UnderReplicated == 0 })
		return p
	}
	p.live = model.Without(p.live, []int32{victim})
	assignment := model.TopicAssignment{Partitions: []model.PartitionAssignment{{ReplicaAssignment: model.ReplicaAssignment{Replicas: []int32{victim}}}}}
	if protocol.TopicIDs() {
		assignment.ID = model.Uuid{15: 9}
	}
	if r, _ := zookeeper.Store().Apply(0, server.Create("/kafka"+model.TopicPath("never-led"), model.EncodeTopic(assignment), server.Persistent)); r.Code != server.OK {
		t.Fatal(r.Code)
	}
	return p
}

func (p *planProperty) topic() string { return p.topics[p.rand.IntN(len(p.topics))] }

func (p *planProperty) pick(n int) []int32 {
	ids := slices.Clone(p.live)
	p.rand.Shuffle(len(ids), func(i, j int) { ids[i], ids[j] = ids[j], ids[i] })
	return ids[:n]
}

func (p *planProperty) replicas(n int, separator string) string {
	return strings.ReplaceAll(model.JoinIDs(p.pick(n)), ",", separator)
}

func (p *planProperty) awaitExport(what string, holds func(*state.Snapshot) bool) {
	p.T.Helper()
	var f *state.Snapshot
	reached := wait.Within(clitest.Timeout, func() bool {
		_, f = p.export()
		return holds(f)
	})
	if !reached {
		p.T.Fatalf("waited until %s, but the cluster is\n%s", what, standingOf(f))
	}
}

func (p *planProperty) export(flags ...string) (path string, f *state.Snapshot) {
	p.T.Helper()
	path = filepath.Join(p.T.TempDir(), "tree.json")
	clitest.Kstate(p.T, append([]string{"export", "--zookeeper", p.Addr, "--out", path}, flags...)...).Check(p.T, clitest.ExitOK, "", "")
	return path, labtest.LoadSnapshot(p.T, path)
}

func (p *planProperty) check(c writingCommand) {
	t := p.T
	t.Helper()
	const settings = " --override delete.topic.enable=true --override auto.create.topics.enable=false --override auto.leader.rebalance.enable=false"
	line := c.line + settings + " --timeout 0 --json"
	var asking []string
	if c.ask != nil {
		asking = []string{"--bootstrap-server", p.controller}
	}
	line += " " + strings.Join(asking, " ")
	path, before := p.export(asking...)
	saved := reportOf(t, clitest.Kstate(t, append(strings.Fields(line), "--dry-run", "--tree", path)...))
	live := reportOf(t, p.With("", line+" --yes"))
	if a, b := planText(saved.Plan), planText(live.Plan); a != b {
		t.Fatalf("%s: the plan for the export is\n%s\nand for the cluster\n%s", line, a, b)
	}
	for _, warning := range live.Plan.Warnings {
		if p.healthy && !consequences.MatchString(warning) {
			t.Errorf("%s: a warning on a healthy cluster: %s", line, warning)
		}
	}
	if live.Written {
		p.written++
	}
	want := standingAfter(t, before, c, live)
	p.awaitExport(line+" has led to\n"+want, func(f *state.Snapshot) bool { return standingOf(f) == want })
	if c.line == "controller move" {
		p.awaitFailover()
	}
}

// awaitFailover waits until the controller serves clients again. ZooKeeper has its new epoch before that.
func (p *planProperty) awaitFailover() {
	p.T.Helper()
	wait.For(p.T, "the end of the failover", func() bool {
		path := filepath.Join(p.T.TempDir(), "tree.json")
		o := clitest.Kstate(p.T, "export", "--zookeeper", p.Addr, "--out", path, "--bootstrap-server", p.controller)
		return o.Code == clitest.ExitOK
	})
}

func reportOf(t *testing.T, o clitest.Output) (r clitest.ChangeOutput) {
	t.Helper()
	if err := json.Unmarshal([]byte(o.Out), &r); err != nil || r.Plan == nil {
		t.Fatalf("no plan: %v\n%s%s", err, o.Out, o.Err)
	}
	return r
}

var newTopicID = regexp.MustCompile(`topic_id\\":\\"[^\\]*`)

// planText is a plan without the random id of a new topic, and what depends on its source.
func planText(plan *clitest.PlanOutput) string {
	same := *plan
	same.Source = ""
	same.Checks = slices.DeleteFunc(slices.Clone(same.Checks), func(c clitest.CheckOutput) bool { return c.What == "the brokers belong to this cluster" })
	text, _ := json.MarshalIndent(same, "", " ")
	return newTopicID.ReplaceAllString(string(text), "")
}

// standingAfter is the cluster after a command, on a copy of all of it.
func standingAfter(t *testing.T, before *state.Snapshot, command writingCommand, r clitest.ChangeOutput) string {
	t.Helper()
	kinds := map[string]model.OpKind{"create": model.OpCreate, "set": model.OpSet, "delete": model.OpDelete}
	var ops []model.Op
	for _, w := range r.Plan.Writes {
		if kind, writes := kinds[w.Op]; writes {
			op := model.Op{Kind: kind, Path: w.Path, Version: model.AnyVersion}
			if w.New != nil {
				op.Data = []byte(*w.New)
			}
			ops = append(ops, op)
		}
	}
	c, err := whatif.Adopt(before, state.ClusterOf(before))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if command.ask != nil && r.Written {
		_, err = c.Ask(command.ask(state.ClusterOf(before).View()))
	} else {
		err = c.Write(ops)
	}
	if err != nil {
		t.Fatal(err)
	}
	return standingOf(c.Snapshot())
}

// standingOf has the controller's epoch, the requests that wait, and each partition.
func standingOf(f *state.Snapshot) string {
	s := state.ClusterOf(f)
	var b strings.Builder
	fmt.Fprintln(&b, "epoch", s.Controller().Epoch, s.Controller().ID, len(s.Children(model.AdminPath)), len(s.Children(model.DeleteTopicsPath)))
	for t := range s.View().Topics() {
		for n, p := range t.Partitions() {
			fmt.Fprintln(&b, model.TP(t.Name, n), *p.Assignment, p.Leader(), slices.Sorted(slices.Values(p.ISR())))
		}
	}
	return b.String()
}
