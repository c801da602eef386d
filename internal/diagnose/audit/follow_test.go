package audit

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/internal/testkit/rounds"
	"kstate/model"
)

// accident is a cluster with brokers down, and what kstate can't see of it.
type oldAccident struct {
	truth *state.Snapshot // with the brokers' settings
	told  bool            // kstate is given those
	lost  []int32         // these brokers' disks
}

// randomAccident names its topics as it is told, and is otherwise the same for a seed.
func randomAccident(seed uint64, name func(i int) string) *oldAccident {
	const brokers = 5
	r, c := rand.New(rand.NewPCG(seed, 7)), healthy()
	c.running(model.LatestIBP, model.LatestIBP)
	c.Znodes.Remove(model.TopicPath("t"))
	c.Znodes.Remove(model.TopicPath("u"))
	x, up := &oldAccident{told: r.IntN(2) == 0}, r.Int32N(brokers)
	var down []int32
	for id := int32(1); id <= brokers; id++ {
		c.putEphemeral(model.BrokerIDPath(id), registration(id))
		if id > up {
			c.Znodes.Remove(model.BrokerIDPath(id))
			down = append(down, id)
		}
	}
	if up == 0 {
		c.Znodes.Remove(model.ControllerPath)
	}
	x.lost = filter(down, func(int32) bool { return r.IntN(3) == 0 })
	for i := range 2 + r.IntN(5) {
		var replicas []int32
		for _, n := range r.Perm(brokers)[:1+r.IntN(3)] {
			replicas = append(replicas, int32(n+1))
		}
		isr, leader := model.Without(replicas, down), model.NoLeader
		if dead := model.Without(replicas, isr); len(isr) == 0 || len(dead) > 0 && r.IntN(2) == 0 {
			isr = dead[r.IntN(len(dead)):]
		} else {
			leader = isr[0]
		}
		c.assign(name(i), byte(i+1), `"0":[`+model.JoinIDs(replicas)+"]")
		c.lead(name(i), leader, 1, model.JoinIDs(isr))
		c.put(model.TopicConfigPath(name(i)), string(model.EncodeConfig(nil)))
		if r.IntN(2) == 0 {
			c.set("topics/"+name(i), model.UncleanSetting, strconv.FormatBool(r.IntN(2) == 0))
		}
	}
	x.truth = c.With(new(config.Broker).With(config.OverrideSource, model.UncleanSetting, strconv.FormatBool(r.IntN(2) == 0)))
	return x
}

func ascending(i int) string { return fmt.Sprint("t", i) }

// audit looks at the cluster as kstate does, with room for few partitions on a copy.
func (x *oldAccident) audit(t *testing.T) (*Audit, []model.Finding) {
	seen := x.truth.Fork()
	if !x.told {
		seen.Config.Settings = nil
	}
	a := auditOf(t, seen)
	a.maxPartitions, a.Target = 2, rules.Target{Flags: " --zookeeper zk", ZooKeeper: "zk"}
	list := a.Check()
	a.AddRemedies(list)
	return a, list
}

// applicable is the case of a remedy whose conditions hold; nil if there is none.
func (x *oldAccident) applicable(r *model.Remedy) *model.Remedy {
	wrong := func(c model.Condition) bool {
		return c.Fact == model.FactOther || slices.Contains(x.lost, *c.Broker) != (c.Fact == model.FactDiskLost)
	}
	for r != nil && slices.ContainsFunc(r.When, wrong) {
		r = r.Else
	}
	return r
}

// changes are what an operator makes of the printed steps. They owe nothing to the plan that kstate has tried.
func (x *oldAccident) changes(t *testing.T, r *model.Remedy, reversed bool) (list []model.Change) {
	for _, a := range r.Order {
		switch a.Kind {
		case model.ActionStart, model.ActionStartEmpty:
			ids := slices.Clone(a.Brokers)
			if reversed { // one step promises no order
				slices.Reverse(ids)
			}
			for _, id := range ids {
				if a.Kind == model.ActionStartEmpty && !slices.Contains(x.lost, id) {
					t.Errorf("%q erases the disk of broker %d", r.Do, id)
				}
				list = append(list, model.Change{Do: "broker_up", Broker: id})
			}
		case model.ActionRun:
			list = append(list, x.changeOf(t, a.Argv))
		case model.ActionSaveLogs:
		case model.ActionLook:
			if strings.HasPrefix(a.Do, "make sure that "+model.UncleanSetting) {
				x.truth = x.truth.With(new(config.Broker).With(config.OverrideSource, model.UncleanSetting, "false"))
			}
		default:
			t.Fatalf("nobody knows how to %s", a.Do)
		}
	}
	return list
}

func (x *oldAccident) changeOf(t *testing.T, argv []string) model.Change {
	after := func(flag string) string { return argv[slices.Index(argv, flag)+1] }
	switch line := strings.Join(argv, " "); {
	case strings.HasPrefix(line, "kstate controller move "):
		return model.Change{Do: "delete", Path: model.ControllerPath}
	case strings.HasPrefix(line, "kstate elect run --strategy preferred --all "):
		return model.Change{Do: "elect_all_preferred"}
	case strings.HasPrefix(line, "kstate elect run --strategy unclean --topic "):
		return model.Change{Do: "elect", Strategy: model.OfflineUncleanStrategy.String(), Partition: after("--topic") + "-" + after("--partition")}
	case strings.HasPrefix(line, "kstate elect run --strategy unclean --all "):
		names, _ := json.Marshal(whatif.Names(engine.PartitionsOf(state.ClusterOf(x.truth).View(), model.Subject{})))
		return model.Change{Do: "elect", Strategy: model.OfflineUncleanStrategy.String(), Partitions: names}
	case strings.HasPrefix(line, "zookeeper-shell.sh zk set -v "):
		return model.Change{Do: "set", Path: argv[5], Data: &argv[6]}
	case argv[0] == "kafka-configs.sh":
		key, value, _ := strings.Cut(after("--add-config"), "=")
		return model.Change{Do: "set", Path: model.TopicConfigPath(after("--entity-name")), Data: new(string(model.EncodeConfig(map[string]string{key: value})))}
	}
	t.Fatalf("nobody knows how to run %q", argv)
	return model.Change{}
}

// follow carries out a remedy on the whole cluster. It may lose only what it has announced, and records that were on no
// disk any more. Even then no empty replica may lead while another has records.
func (x oldAccident) follow(t *testing.T, r *model.Remedy, reversed bool) *oldAccident {
	var steps []model.Change
	for _, id := range x.lost {
		steps = append(steps, model.Change{Do: "lose_disk", Broker: id})
	}
	steps = append(steps, x.changes(t, r, reversed)...)
	whole := state.ClusterOf(x.truth)
	c, err := whatif.Adopt(x.truth, whole)
	if err == nil {
		err = c.Change(steps...)
	} else {
		first := x.truth.Fork()
		started := slices.IndexFunc(steps, func(s model.Change) bool { return s.Do == "broker_up" })
		if started < 0 {
			return x.withZnodesSet(steps)
		}
		first.Config.ControllerID = steps[started].Broker
		c, err = whatif.Successor(first, whole, steps)
	}
	if err != nil {
		t.Fatalf("%s: %v", r.Do, err)
	}
	defer c.Close()
	for _, loss := range c.Since(whole).Losses {
		survivors := model.Without(whole.View().Assignment(loss.TopicPartition).Replicas, x.lost)
		if len(survivors) > 0 && (loss.All || !slices.Contains(r.AllLosses, loss.TopicPartition.String())) {
			t.Errorf("with the disks of %v lost, %q loses %+v (all: %t), and says %q", x.lost, r.Do, loss, loss.All, r.Price)
		}
	}
	x.truth = c.Snapshot()
	x.lost = model.Without(x.lost, state.ClusterOf(x.truth).View().Live())
	return &x
}

// withZnodesSet is all that can happen while no broker is up.
func (x oldAccident) withZnodesSet(steps []model.Change) *oldAccident {
	x.truth = x.truth.Fork()
	for _, s := range steps {
		if s.Do == "set" {
			x.truth.Znodes.Edit(s.Path).Data = s.Content()
		}
	}
	return &x
}

func eachSeed(t *testing.T, few, all int, test func(t *testing.T, seed uint64)) {
	for seed := range uint64(rounds.Tiered(max(few/sampleStride, 1), few, all)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { test(t, seed) })
	}
}

func TestDoingTheFirstThingAgainAndAgainHeals(t *testing.T) {
	eachSeed(t, 100, 5000, func(t *testing.T, seed uint64) {
		x := randomAccident(seed, ascending)
		if seed%3 == 0 && seed < 600 { // too many topics for a step each; these rounds are slow
			x.truth = withMoreTopics(x.truth, 9)
		}
		for range 8 {
			_, list := x.audit(t)
			if !slices.ContainsFunc(list, func(f model.Finding) bool { return f.Severity != model.SeverityInfo && !f.Past }) {
				return
			}
			advice := rules.Advice(list)
			if len(advice) == 0 {
				t.Fatalf("no advice for: %s", list[0].Text)
			}
			first := &advice[0]
			r := x.applicable(first)
			if r == nil {
				t.Fatalf("%q has no case for the lost disks of %v", first.Do, x.lost)
			}
			t.Log(r.Do)
			x = x.follow(t, r, seed%2 == 0)
		}
		t.Errorf("the advice does not end:\n%s", auditText(t, x.truth))
	})
}

// All brokers are down, 3 and 5 are in sync for a partition, and 3 has lost its disk.
func TestTheFirstControllerIsAReplicaThatHasTheRecords(t *testing.T) {
	x := randomAccident(451, ascending)
	_, list := x.audit(t)
	if r := x.applicable(&rules.Advice(list)[0]); !strings.HasPrefix(r.Order[0].Do, "start broker 5 and wait") {
		t.Error(r.Do)
	}
}

func TestEachFixIsSafeAlone(t *testing.T) {
	eachSeed(t, 30, 2000, func(t *testing.T, seed uint64) {
		x := randomAccident(seed, ascending)
		a, list := x.audit(t)
		var fixes []model.Remedy
		for i := range list {
			if list[i].Severity == model.SeverityInfo {
				continue
			}
			fixes = append(fixes, list[i].Fix...)
			if list[i].Is(rules.BrokerDown, rules.OfflinePartition) {
				e, _ := a.Explain(list[i].About())
				fixes = append(fixes, e.Causes[0].Fix...)
			}
		}
		done := map[string]bool{}
		for i := range fixes {
			if r := x.applicable(&fixes[i]); r != nil && !done[r.Do] {
				done[r.Do] = true
				x.follow(t, r, seed%2 == 0)
			}
		}
	})
}

func TestRenamingTopicsChangesNoOrderOrPrice(t *testing.T) {
	eachSeed(t, 20, 1000, func(t *testing.T, seed uint64) {
		outline := func(name func(int) string) (text string) {
			_, list := randomAccident(seed, name).audit(t)
			for _, f := range filter(list, func(f model.Finding) bool { return f.Is(rules.BrokerDown) }) {
				for r := &f.Advice[0].Remedy; r != nil; r = r.Else {
					text += fmt.Sprintln(r.If, r.Kind, r.Tested, r.Worst(), len(r.AllLosses))
					for _, a := range filter(r.Order, func(a model.Action) bool { return a.Kind == model.ActionStart }) {
						text += fmt.Sprintln(a.Brokers)
					}
				}
			}
			return text
		}
		if one, other := outline(ascending), outline(func(i int) string { return ascending(9 - i) }); one != other {
			t.Errorf("%s\nafter renaming:\n%s", one, other)
		}
	})
}
