package drill

import (
	"math/rand/v2"
	"slices"
	"strings"
)

// This file generates random plans. A seed's plan depends on the order of the random draws, so
// adding, removing or reordering a draw changes the plans of existing seeds.

// RandomPlan returns the plan for a seed. The plan has two or three topics and begins with an incident,
// mixed with further faults and routine work. It ends with actions that test kstate's claims that
// something is safe.
func RandomPlan(seed uint64) Plan {
	g := generator{Rand: rand.New(rand.NewPCG(seed, 0))}
	g.brokers = 3 + g.IntN(2)
	for range 2 + g.IntN(2) {
		replicationFactor := pick(g.Rand, 1, 2, 2, 2, 3, 3, 3)
		minISR := min(replicationFactor, pick(g.Rand, 1, 2))
		g.addTopic(replicationFactor, minISR)
	}

	// Add the incident.
	claimsToTest := 2
	switch {
	case seed%5 == 1:
		g.addBlockedDeletion()
		claimsToTest = len(claimVerbs) // try them all, because kstate will call few of them safe
	case seed%3 == 0:
		g.addLeaderFailureWithLaggingFollower()
	case seed%15 == 4:
		g.addAction(action{verb: upgradeVerb, brokers: g.someBrokers(1)})
	default:
		g.addAction(g.randomAction(faultVerbs...))
	}

	// Insert up to two more actions at random positions, unless the plan is long enough.
	const enoughActions = 4
	extraActions := min(pick(g.Rand, 0, 1, 1, 2, 2, 2), enoughActions-len(g.plan.actions))
	for range extraActions {
		position := g.IntN(len(g.plan.actions) + 1)
		extra := g.randomAction(slices.Concat(faultVerbs, routineVerbs)...)
		g.plan.actions = slices.Insert(g.plan.actions, position, extra)
	}

	for _, i := range g.Perm(len(claimVerbs))[:claimsToTest] {
		g.addAction(g.randomAction(claimVerbs[i]))
	}

	if seed%15 == 2 {
		g.beginWithSmallDisk()
	}
	return g.plan
}

// A generator builds a random plan.
type generator struct {
	*rand.Rand
	brokers int // how many brokers there are to choose from
	plan    Plan
}

// pick returns one of the choices. Repeating a choice makes it more likely.
func pick[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }

// pickVerb returns one of the named verbs.
func (g *generator) pickVerb(names ...string) *verb { return verbNamed(pick(g.Rand, names...)) }

func (g *generator) oneIn(n int) bool { return g.IntN(n) == 0 }

// someBrokers returns n distinct brokers in random order.
func (g *generator) someBrokers(n int) brokerLetters {
	var chosen brokerLetters
	for _, i := range g.Perm(g.brokers)[:n] {
		chosen += allLetters[i : i+1]
	}
	return chosen
}

// addTopic adds a topic with one to three partitions, and returns it.
func (g *generator) addTopic(replicationFactor, minISR int) topicPlan {
	topic := topicPlan{minISR: minISR}
	for range 1 + g.IntN(3) {
		topic.partitions = append(topic.partitions, g.someBrokers(replicationFactor))
	}
	g.plan.topics = append(g.plan.topics, topic)
	return topic
}

// addIncidentTopic drops the plan's first topic and appends one with min.insync.replicas=1. It
// returns the new topic's number and the replicas of its first partition.
func (g *generator) addIncidentTopic(replicationFactor int) (number int, replicas brokerLetters) {
	g.plan.topics = g.plan.topics[1:]
	topic := g.addTopic(replicationFactor, 1)
	return len(g.plan.topics) - 1, topic.partitions[0]
}

func (g *generator) addAction(a action) { g.plan.actions = append(g.plan.actions, a) }

// addLeaderFailureWithLaggingFollower puts records at risk: a follower falls behind, and then its
// leader fails. Faults that are drawn independently seldom have that effect.
func (g *generator) addLeaderFailureWithLaggingFollower() {
	_, replicas := g.addIncidentTopic(2)
	leader := replicas[:1]
	follower := replicas[1:]

	g.addAction(action{verb: g.pickVerb("stop", "kill", "freeze"), brokers: follower})
	g.addAction(action{verb: g.pickVerb("kill", "stop", "lose", "lose", "wipe", "faildir", "losedir"), brokers: leader})
	if g.oneIn(2) {
		g.addAction(action{verb: verbNamed("start"), brokers: follower})
	}
}

// addBlockedDeletion deletes a topic while one of its brokers is unavailable, so that the deletion
// can't finish, and then withdraws the request.
func (g *generator) addBlockedDeletion() {
	topic, replicas := g.addIncidentTopic(pick(g.Rand, 2, 3, 3))
	anyReplica := func() brokerLetters { return brokerLetters(pick(g.Rand, []byte(replicas)...)) }

	g.addAction(action{verb: g.pickVerb("kill", "kill", "stop", "hang"), brokers: anyReplica()})
	g.addAction(action{verb: verbNamed("delete"), topic: topic})
	if g.oneIn(3) {
		g.addAction(action{verb: verbNamed("kill"), brokers: anyReplica()})
	}

	g.addAction(action{verb: g.pickVerb("unmark", "unmark", "cancel"), topic: topic})
	if g.oneIn(3) {
		// Stop the last in-sync replica, which has probably deleted its log by now.
		g.addAction(action{verb: verbNamed("stopisr"), topic: topic})
	}
	if g.oneIn(3) {
		g.addAction(action{verb: verbNamed("killctl")})
	}
}

// beginWithSmallDisk first tries to copy the first partition to a broker that doesn't host it, if there is one.
func (g *generator) beginWithSmallDisk() {
	hosts := g.plan.topics[0].partitions[0]
	for _, letter := range g.someBrokers(g.brokers) {
		if !strings.ContainsRune(string(hosts), letter) {
			squeeze := action{verb: verbNamed("squeeze"), brokers: brokerLetters(letter)}
			g.plan.actions = slices.Insert(g.plan.actions, 0, squeeze)
			return
		}
	}
}

// randomAction chooses one of the verbs according to their weights, and gives it random operands.
func (g *generator) randomAction(verbs ...*verb) action {
	var weighted []*verb
	for _, v := range verbs {
		for range v.weight {
			weighted = append(weighted, v)
		}
	}
	a := action{verb: pick(g.Rand, weighted...)}

	if a.verb.operands.hasTopic() {
		a.topic = g.IntN(len(g.plan.topics))
	}
	switch a.verb.operands {
	case oneBroker:
		a.brokers = g.someBrokers(1)
	case twoBrokers:
		a.brokers = g.someBrokers(2)
	case someBrokers:
		a.brokers = g.someBrokers(1 + g.IntN(g.brokers-1))
		if slices.Contains(claimVerbs, a.verb) {
			// These verbs stop the first broker that kstate approves, so offer them all brokers.
			a.brokers = g.someBrokers(g.brokers)
		}
	case topicAndBrokers:
		// Usually keep the topic's replication factor, and sometimes raise it.
		replicationFactor := len(g.plan.topics[a.topic].partitions[0]) + pick(g.Rand, 0, 0, 1)
		a.brokers = g.someBrokers(min(3, replicationFactor))
	}
	return a
}
