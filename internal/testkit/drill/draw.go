package drill

import (
	"math/rand/v2"
	"slices"
)

// Draw makes the plan of a seed.
func Draw(seed uint64) Plan {
	d := generator{Rand: rand.New(rand.NewPCG(seed, 0))}
	d.brokers = 3 + d.IntN(2)
	for range 2 + d.IntN(2) {
		replicas := pick(d.Rand, 1, 2, 2, 2, 3, 3, 3)
		d.addTopic(replicas, min(replicas, pick(d.Rand, 1, 2)))
	}
	tested := 2 // kinds of claims
	switch {
	case seed%5 == 1:
		d.blockDeletion()
		tested = len(claimVerbs) // most are refused
	case seed%3 == 0:
		d.endangerRecords()
	default:
		d.plan.actions = append(d.plan.actions, d.randomAction(faultVerbs))
	}
	for more := pick(d.Rand, 0, 1, 1, 2, 2, 2); more > 0 && len(d.plan.actions) < 4; more-- {
		d.plan.actions = slices.Insert(d.plan.actions, d.IntN(len(d.plan.actions)+1), d.randomAction(slices.Concat(faultVerbs, routineVerbs)))
	}
	for _, i := range d.Perm(len(claimVerbs))[:tested] {
		d.plan.actions = append(d.plan.actions, d.randomAction(claimVerbs[i:i+1]))
	}
	return d.plan
}

type generator struct {
	*rand.Rand
	brokers int
	plan    Plan
}

func pick[T any](r *rand.Rand, from ...T) T { return from[r.IntN(len(from))] }

// someBrokers are n different brokers.
func (d *generator) someBrokers(n int) (someBrokers brokerLetters) {
	for _, i := range d.Perm(d.brokers)[:n] {
		someBrokers += allLetters[i : i+1]
	}
	return someBrokers
}

func (d *generator) addTopic(replicas, minISR int) topicPlan {
	t := topicPlan{minISR: minISR}
	for range 1 + d.IntN(3) {
		t.partitions = append(t.partitions, d.someBrokers(replicas))
	}
	d.plan.topics = append(d.plan.topics, t)
	return t
}

// endangerRecords lets a follower fall behind, and then hits its leader. Faults that are drawn one by one
// seldom do that.
func (d *generator) endangerRecords() {
	d.plan.topics = d.plan.topics[1:]
	replicas := d.addTopic(2, 1).partitions[0]
	leader, follower := replicas[:1], replicas[1:]
	d.plan.actions = []action{
		{verb: verbNamed(pick(d.Rand, "stop", "kill", "freeze")), brokers: follower},
		{verb: verbNamed(pick(d.Rand, "kill", "stop", "lose", "lose", "wipe", "faildir", "losedir")), brokers: leader},
	}
	if d.IntN(2) == 0 {
		d.plan.actions = append(d.plan.actions, action{verb: verbNamed("start"), brokers: follower})
	}
}

// blockDeletion deletes a topic while one of its brokers is away, and then takes the request back.
func (d *generator) blockDeletion() {
	d.plan.topics = d.plan.topics[1:]
	topic := len(d.plan.topics)
	replicas := d.addTopic(pick(d.Rand, 2, 3, 3), 1).partitions[0]
	anyReplica := func() brokerLetters { return brokerLetters(pick(d.Rand, []byte(replicas)...)) }
	add := func(a action) { d.plan.actions = append(d.plan.actions, a) }

	add(action{verb: verbNamed(pick(d.Rand, "kill", "kill", "stop", "hang")), brokers: anyReplica()})
	add(action{verb: verbNamed("delete"), topic: topic})
	if d.IntN(3) == 0 {
		add(action{verb: verbNamed("kill"), brokers: anyReplica()})
	}
	add(action{verb: verbNamed(pick(d.Rand, "unmark", "unmark", "cancel")), topic: topic})
	if d.IntN(3) == 0 { // it has probably deleted its log
		add(action{verb: verbNamed("stopisr"), topic: topic})
	}
	if d.IntN(3) == 0 {
		add(action{verb: verbNamed("killctl")})
	}
}

func (d *generator) randomAction(from []*verb) action {
	var weighted []*verb
	for _, v := range from {
		weighted = append(weighted, slices.Repeat([]*verb{v}, v.weight)...)
	}
	a := action{verb: pick(d.Rand, weighted...)}
	if a.verb.operands.hasTopic() {
		a.topic = d.IntN(len(d.plan.topics))
	}
	switch a.verb.operands {
	case oneBroker:
		a.brokers = d.someBrokers(1)
	case twoBrokers:
		a.brokers = d.someBrokers(2)
	case someBrokers:
		a.brokers = d.someBrokers(1 + d.IntN(d.brokers-1))
		if slices.Contains(claimVerbs, a.verb) { // the first that may be stopped is taken
			a.brokers = d.someBrokers(d.brokers)
		}
	case topicAndBrokers:
		a.brokers = d.someBrokers(min(3, len(d.plan.topics[a.topic].partitions[0])+pick(d.Rand, 0, 0, 1)))
	}
	return a
}
