package audit

import (
	"math/rand/v2"
	"strconv"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// This file generates random accidents, in which brokers go down and some lose their disks. The tests in
// follow_test.go audit them, and then follow kstate's advice.

// An accident is a cluster with brokers down, including the facts that kstate can't see.
type accident struct {
	actual       *state.Snapshot // includes the brokers' static configs
	configsKnown bool            // whether kstate is given those configs
	lostDisks    []int32         // the brokers that would start empty
}

const (
	accidentBrokers = 5
	accidentStream  = 7 // an arbitrary second half of the random seed
)

// newAccident returns a cluster in which one to five brokers are down, with two to six topics. Apart
// from the topics' names, it depends only on the seed.
func newAccident(seed uint64, topicName func(i int) string) accident {
	random := rand.New(rand.NewPCG(seed, accidentStream))
	configsKnown := flipCoin(random)

	liveCount := random.Int32N(accidentBrokers)
	c, down := clusterWithoutTopics(liveCount)

	var lostDisks []int32
	for _, id := range down {
		if oneIn(random, 3) {
			lostDisks = append(lostDisks, id)
		}
	}

	topicCount := 2 + random.IntN(5)
	for i := range topicCount {
		addAccidentTopic(c, random, topicName(i), down)
	}

	uncleanByDefault := flipCoin(random)
	actual := c.With(override(model.UncleanSetting, strconv.FormatBool(uncleanByDefault)))
	return accident{actual: actual, configsKnown: configsKnown, lostDisks: lostDisks}
}

// clusterWithoutTopics returns a cluster in which brokers 1 to liveCount are up, and the IDs of the others.
func clusterWithoutTopics(liveCount int32) (c *cluster, down []int32) {
	c = healthyCluster()
	c.setRelease(model.LatestIBP, model.LatestIBP)
	c.removeTopic("t")
	c.removeTopic("u")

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
	return c, down
}

// addAccidentTopic adds a topic with one partition, which may be offline if a replica is down.
func addAccidentTopic(c *cluster, random *rand.Rand, topic string, down []int32) {
	const maxReplicas = 3
	assigned := randomReplicas(random, accidentBrokers, maxReplicas)
	live := model.Without(assigned, down)
	dead := model.Without(assigned, live)

	isOffline := len(live) == 0
	if len(live) > 0 && len(dead) > 0 {
		isOffline = flipCoin(random) // the live replicas may be out of sync
	}
	if isOffline {
		lastInSync := dead[random.IntN(len(dead)):]
		c.setTopic(topic, assigned, noLeader, isr(lastInSync...))
	} else {
		c.setTopic(topic, assigned, leader(live[0]), isr(live...))
	}

	if overridesDefault := flipCoin(random); overridesDefault {
		allowsUnclean := flipCoin(random)
		c.setTopicConfig(topic, model.UncleanSetting, strconv.FormatBool(allowsUnclean))
	} else {
		c.put(znode.TopicConfigPath(topic), string(znode.EncodeConfig(nil)))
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

// oneIn returns true with a probability of 1/n.
func oneIn(random *rand.Rand, n int) bool { return random.IntN(n) == 0 }

func flipCoin(random *rand.Rand) bool { return oneIn(random, 2) }

func randomElement[T any](random *rand.Rand, list []T) T { return list[random.IntN(len(list))] }

// runAudit audits what kstate can see. Its simulations are limited to two partitions, so that they
// cover only a part of the cluster, as they would in a large one.
func (acc accident) runAudit(t *testing.T) *Result {
	visible := acc.actual.Fork()
	if !acc.configsKnown {
		visible.Config.Settings = nil
	}

	a := mustAudit(t, visible)
	a.maxPartitions = 2
	a.Target = zkTarget
	return checkAndAddRemedies(a)
}
