package lab_test

import (
	"fmt"
	"math/rand/v2"
	"strings"

	"kstate/model"
)

// This file draws the rounds of TestDefaultsAreSafe, as scenarios (docs/scenarios.md).

// A labFault is something that can go wrong with a broker, or a piece of routine work.
type labFault struct {
	name string

	// actions cause it. VICTIM stands for the broker, and OTHER for a healthy one.
	actions string

	// settings are the lines that it needs in the scenario's description of the cluster.
	settings string

	kind faultKind

	// stopsElections is set if no controller would carry out an election, so that one would only time out.
	stopsElections bool
}

type faultKind uint8

const (
	// An evident fault must never get an all-clear.
	evident faultKind = iota

	// A latent fault leaves no trace until the cluster next changes, so no tool can show it before. These
	// are the only exceptions to the test's rules.
	latent

	// Routine work is no fault at all, and must get an all-clear.
	routine
)

// longLag keeps a follower that has stopped fetching in the ISR.
const longLag = "lag 10m"

var labFaults = []labFault{
	{name: "frozen", actions: "make broker VICTIM frozen", settings: longLag},
	{name: "refusing", actions: "make broker VICTIM refusing", settings: longLag},
	{name: "misadvertised", actions: "make broker VICTIM misadvertised\nwait idle", settings: "listener CLIENT"},
	{name: "dead but registered", actions: "kill broker VICTIM", settings: longLag + "\nbury 10m"},
	{name: "dead", actions: "kill broker VICTIM\nexpect eventually broker VICTIM down\nwait idle"},
	{name: "not fetching", actions: "make broker VICTIM lagging\nproduce 10 to back-0", settings: longLag},
	{name: "full disk", actions: "fill disk of broker VICTIM to 100%"},
	{name: "failed directory", actions: "fail log dir of broker VICTIM\nwait idle"},
	{name: "deaf leader", actions: `cut broker VICTIM from controller
		elect preferred topic back
		expect eventually leader back-0 VICTIM`, settings: longLag},
	{name: "stray log", actions: `create topic old assignment OTHER,VICTIM
		expect eventually writable old-0
		produce 10 to old-0
		kill broker VICTIM
		expect eventually broker VICTIM down
		reassign old-0 to OTHER
		expect eventually replicas old-0 OTHER
		start broker VICTIM
		expect eventually isr back-0 OTHER,VICTIM
		delete topic old
		expect eventually topic old absent
		create topic old assignment VICTIM,OTHER
		expect eventually leader old-0 VICTIM
		wait idle`},
	{name: "edited state", actions: `write znode /brokers/topics/back/partitions/0/state ` +
		`"{\"controller_epoch\":1,\"leader\":VICTIM,\"version\":1,\"leader_epoch\":9,\"isr\":[VICTIM,OTHER]}"`},
	{name: "rival controller", actions: "rival takes over\nkill broker VICTIM\nwait 1s", stopsElections: true},
	{name: "without a session", actions: `cut broker VICTIM from zookeeper
		expire session of broker VICTIM
		expect eventually broker VICTIM down`},

	{name: "cut off from the controller", kind: latent, actions: "cut broker VICTIM from controller"},
	{name: "cut off from ZooKeeper", kind: latent, actions: "cut broker VICTIM from zookeeper"},
	{name: "not answering the controller", kind: latent, actions: "make broker VICTIM silent"},
	{name: "not fetching from idle leaders", kind: latent, actions: "make broker VICTIM lagging", settings: longLag},

	{name: "nothing", kind: routine},
	{name: "new topic", kind: routine, actions: "create topic new 30x3"},
	{name: "more partitions", kind: routine, actions: "grow topic t0 to 12"},
	{name: "deletion", kind: routine, actions: "delete topic t0"},
	{name: "reassignment", kind: routine, actions: "reassign t0-0 to OTHER,VICTIM", settings: "catch-up 1s"},
	{name: "election", kind: routine, actions: "elect preferred all"},
}

// A defaultsRound is one cluster with one fault.
type defaultsRound struct {
	fault    labFault
	scenario string
	victim   int32

	toStop int32 // the broker that the round asks to stop; never the victim
	elects bool  // whether it ends with an election instead of that stop
}

// drawDefaultsRound returns the round for a seed. Consecutive seeds go through all faults.
//
// Besides its random topics, each cluster has the topic "back". The victim is in sync there and is the
// preferred leader, but doesn't lead, so that a preferred election would choose it.
func drawDefaultsRound(seed int) defaultsRound {
	random := rand.New(rand.NewPCG(uint64(seed), 0))
	fault := labFaults[seed%len(labFaults)]

	ids := []int32{1, 2, 3, 4}[:3+random.IntN(2)]
	shuffled := func() []int32 {
		order := append([]int32{}, ids...)
		random.Shuffle(len(order), func(i, j int) { order[i], order[j] = order[j], order[i] })
		return order
	}
	roles := shuffled()
	victim, other := roles[0], roles[1]

	lines := []string{fmt.Sprint("brokers ", len(ids)), "broker VICTIM dirs 2", "session 10m", fault.settings}
	for topic := range 1 + random.IntN(3) {
		replicas := 2 + random.IntN(2)
		var assignment []string
		for range 1 + random.IntN(3) {
			assignment = append(assignment, model.JoinIDs(shuffled()[:replicas]))
		}
		minISR := 1 + random.IntN(replicas-1)
		lines = append(lines,
			fmt.Sprintf("topic t%d assignment %s config min.insync.replicas=%d", topic, strings.Join(assignment, ";"), minISR))
	}
	lines = append(lines, `topic back assignment OTHER,VICTIM
		start:
		expect eventually writable back-0
		produce 10 to back-0
		reassign back-0 to VICTIM,OTHER
		expect eventually replicas back-0 VICTIM,OTHER
		wait idle`, fault.actions)

	names := strings.NewReplacer("VICTIM", fmt.Sprint(victim), "OTHER", fmt.Sprint(other))
	return defaultsRound{
		fault:    fault,
		scenario: names.Replace(strings.Join(lines, "\n")),
		victim:   victim,
		toStop:   roles[1+random.IntN(len(roles)-1)],
		elects:   random.IntN(2) == 0 && !fault.stopsElections,
	}
}
