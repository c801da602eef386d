package audit

import (
	"encoding/json"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
)

// This file generates random accidents, in which brokers go down and some lose their disks. It also
// plays an operator who follows kstate's advice on a simulation of the whole cluster:
//
//	acc := newAccident(seed, numberedTopic)
//	advice := rules.Advice(acc.runAudit(t).Findings)
//	acc = acc.followRemedy(t, acc.applicableBranch(&advice[0]), startInListedOrder)
//
// The operator goes by the printed steps alone, and not by the plan that kstate has simulated.

// An accident is a cluster with brokers down, including the facts that kstate can't see.
type accident struct {
	truth        *state.Snapshot // includes the brokers' static configs
	configsKnown bool            // whether kstate is given those configs
	lostDisks    []int32         // the brokers that would start empty
}

const accidentBrokers = 5

// newAccident returns a cluster in which one to five brokers are down, with two to six topics. Apart
// from the topics' names, it depends only on the seed.
func newAccident(seed uint64, topicName func(i int) string) accident {
	random := rand.New(rand.NewPCG(seed, 7))
	configsKnown := random.IntN(2) == 0

	c := healthyCluster()
	c.setRelease(model.LatestIBP, model.LatestIBP)
	c.removeTopic("t")
	c.removeTopic("u")

	liveCount := random.Int32N(accidentBrokers)
	var down []int32
	for id := int32(1); id <= accidentBrokers; id++ {
		c.addBroker(id)
		if id > liveCount {
			down = append(down, id)
		}
	}
	c.removeBrokers(down...)
	if liveCount == 0 {
		withoutController(c)
	}
	lostDisks := filter(down, func(int32) bool { return random.IntN(3) == 0 })

	for i := range 2 + random.IntN(5) {
		addAccidentTopic(c, random, topicName(i), down)
	}

	truth := c.With(override(model.UncleanSetting, strconv.FormatBool(random.IntN(2) == 0)))
	return accident{truth: truth, configsKnown: configsKnown, lostDisks: lostDisks}
}

// addAccidentTopic adds a topic with one partition, which may be offline if a replica is down.
func addAccidentTopic(c *cluster, random *rand.Rand, topic string, down []int32) {
	assigned := randomReplicas(random, accidentBrokers, 3)
	live := model.Without(assigned, down)
	dead := model.Without(assigned, live)

	isOffline := len(live) == 0 || (len(dead) > 0 && random.IntN(2) == 0)
	if isOffline {
		lastInSync := dead[random.IntN(len(dead)):]
		c.setTopic(topic, assigned, noLeader, isr(lastInSync...))
	} else {
		c.setTopic(topic, assigned, leader(live[0]), isr(live...))
	}

	c.put(model.TopicConfigPath(topic), string(model.EncodeConfig(nil)))
	if random.IntN(2) == 0 {
		c.setTopicConfig(topic, model.UncleanSetting, strconv.FormatBool(random.IntN(2) == 0))
	}
}

// randomReplicas returns 1 to maxReplicas distinct IDs from 1 to brokers.
func randomReplicas(random *rand.Rand, brokers, maxReplicas int) []int32 {
	shuffled := random.Perm(brokers)
	var ids []int32
	for _, index := range shuffled[:1+random.IntN(maxReplicas)] {
		ids = append(ids, int32(index+1))
	}
	return ids
}

// runAudit audits what kstate can see. Its simulations are limited to two partitions, so that they
// cover only a part of the cluster, as they would in a large one.
func (acc accident) runAudit(t *testing.T) *Result {
	visible := acc.truth.Fork()
	if !acc.configsKnown {
		visible.Config.Settings = nil
	}

	a := mustAudit(t, visible)
	a.maxPartitions = 2
	a.Target = zkTarget
	return findWithRemedies(a)
}

// applicableBranch returns the branch of a remedy whose conditions match the lost disks, or nil.
func (acc accident) applicableBranch(remedy *model.Remedy) *model.Remedy {
	isUnmet := func(condition model.Condition) bool {
		if condition.Fact == model.FactOther {
			return true
		}
		needsLostDisk := condition.Fact == model.FactDiskLost
		return slices.Contains(acc.lostDisks, *condition.Broker) != needsLostDisk
	}

	for _, branch := range branchesOf(remedy) {
		if !slices.ContainsFunc(branch.When, isUnmet) {
			return branch
		}
	}
	return nil
}

// A startOrder says how the operator starts the brokers of a single step, which promises no order.
type startOrder int

const (
	startInListedOrder startOrder = iota
	startInReverseOrder
)

// followRemedy carries out a remedy, checks what it loses, and returns the resulting cluster.
func (acc accident) followRemedy(t *testing.T, remedy *model.Remedy, order startOrder) accident {
	var changes []model.Change
	for _, id := range acc.lostDisks {
		changes = append(changes, model.Change{Do: "lose_disk", Broker: id})
	}
	for _, step := range remedy.Order {
		if step.Kind == model.ActionLook && strings.HasPrefix(step.Do, "make sure that "+model.UncleanSetting) {
			acc.truth = acc.truth.With(override(model.UncleanSetting, "false")) // edit server.properties
		}
		changes = append(changes, acc.changesForStep(t, step, order)...)
	}

	before := state.ClusterOf(acc.truth)
	simulation, err := whatif.Adopt(acc.truth, before)
	if err == nil {
		err = simulation.Change(changes...)
	} else {
		// There is no controller, so the first broker to start becomes one.
		firstStart := slices.IndexFunc(changes, func(change model.Change) bool { return change.Do == "broker_up" })
		if firstStart < 0 {
			return acc.afterZnodeWrites(changes)
		}
		snap := acc.truth.Fork()
		snap.Config.ControllerID = changes[firstStart].Broker
		simulation, err = whatif.Successor(snap, before, changes)
	}
	if err != nil {
		t.Fatalf("following %q: %v", remedy.Do, err)
	}
	defer simulation.Close()

	acc.checkLosses(t, remedy, before, simulation.Since(before).Losses)

	acc.truth = simulation.Snapshot()
	acc.lostDisks = model.Without(acc.lostDisks, state.ClusterOf(acc.truth).View().Live())
	return acc
}

// checkLosses checks the partitions that still had records on some disk. They may lose records only
// if the remedy warns of it, and must not lose all of them, as they would to an empty leader.
func (acc accident) checkLosses(t *testing.T, remedy *model.Remedy, before *state.Cluster, losses []whatif.Loss) {
	for _, loss := range losses {
		intactReplicas := model.Without(before.View().Assignment(loss.TopicPartition).Replicas, acc.lostDisks)
		if len(intactReplicas) == 0 {
			continue
		}

		partition := loss.TopicPartition.String()
		if loss.All {
			t.Errorf("%q loses all records of %s, although brokers %v have some", remedy.Do, partition, intactReplicas)
		}
		if !slices.Contains(remedy.AllLosses, partition) {
			t.Errorf("with lost disks %v, %q loses records of %s, but warns only of %q",
				acc.lostDisks, remedy.Do, partition, remedy.Price)
		}
	}
}

// afterZnodeWrites applies only the changes that set a znode, since no broker is up.
func (acc accident) afterZnodeWrites(changes []model.Change) accident {
	acc.truth = acc.truth.Fork()
	for _, change := range changes {
		if change.Do == "set" {
			acc.truth.Znodes.Edit(change.Path).Data = change.Content()
		}
	}
	return acc
}

// changesForStep translates a printed step into changes to the simulation.
func (acc accident) changesForStep(t *testing.T, step model.Action, order startOrder) []model.Change {
	switch step.Kind {
	case model.ActionSaveLogs, model.ActionLook:
		return nil

	case model.ActionRun:
		return []model.Change{acc.changeForCommand(t, step.Argv)}

	case model.ActionStart, model.ActionStartEmpty:
		var starts []model.Change
		for _, id := range step.Brokers {
			if step.Kind == model.ActionStartEmpty && !slices.Contains(acc.lostDisks, id) {
				t.Errorf("%q erases the intact disk of broker %d", step.Do, id)
			}
			starts = append(starts, model.Change{Do: "broker_up", Broker: id})
		}
		if order == startInReverseOrder {
			slices.Reverse(starts)
		}
		return starts
	}
	t.Fatalf("the test can't simulate the step %q", step.Do)
	return nil
}

func (acc accident) changeForCommand(t *testing.T, argv []string) model.Change {
	line := strings.Join(argv, " ")
	flagValue := func(name string) string { return argv[slices.Index(argv, name)+1] }
	unclean := model.OfflineUncleanStrategy.String()

	switch {
	case strings.HasPrefix(line, "kstate controller move "):
		return model.Change{Do: "delete", Path: model.ControllerPath}

	case strings.HasPrefix(line, "kstate elect run --strategy preferred --all "):
		return model.Change{Do: "elect_all_preferred"}

	case strings.HasPrefix(line, "kstate elect run --strategy unclean --topic "):
		return model.Change{Do: "elect", Strategy: unclean, Partition: flagValue("--topic") + "-" + flagValue("--partition")}

	case strings.HasPrefix(line, "kstate elect run --strategy unclean --all "):
		all := engine.PartitionsOf(state.ClusterOf(acc.truth).View(), model.Subject{})
		names, _ := json.Marshal(whatif.Names(all))
		return model.Change{Do: "elect", Strategy: unclean, Partitions: names}

	case strings.HasPrefix(line, "zookeeper-shell.sh zk set -v "): // followed by VERSION PATH DATA
		return model.Change{Do: "set", Path: argv[5], Data: &argv[6]}

	case argv[0] == "kafka-configs.sh":
		key, value, _ := strings.Cut(flagValue("--add-config"), "=")
		data := string(model.EncodeConfig(map[string]string{key: value}))
		return model.Change{Do: "set", Path: model.TopicConfigPath(flagValue("--entity-name")), Data: &data}
	}
	t.Fatalf("the test can't simulate the command %q", argv)
	return model.Change{}
}
