package placement

import (
	"math/bits"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/leaders"
	"kstate/model"
	"kstate/model/znode"
)

// Placement works in two passes. The first turns each partition's replica list into slots, with a
// vacant slot for each replica to replace or add. The second fills the vacant slots of all
// partitions together, so that the new replicas are spread evenly. For example, to replace broker 2
// and reach a replication factor of 3:
//
//	replicas [2 1]  ->  slots [vacant 1 vacant]  ->  target [4 1 3]

// A Goal specifies which brokers to replace and the minimum replication factor to reach.
type Goal struct {
	Topic      string  // empty for all topics
	Replace    []int32 // the brokers that give up their replicas
	Factor     int     // the minimum number of replicas; 0 keeps each partition's current number
	AllowFewer bool    // drop a replica if no broker is left for it
}

// An Obstacle is a reason why a partition can't be reassigned right now.
type Obstacle uint8

// The obstacles, in the order in which to remove them.
const (
	noObstacle    Obstacle = iota
	Deleting               // the controller refuses to reassign a topic that is being deleted
	NoLeader               // the new replicas would have no leader to fetch from
	ReplicaDown            // the reassignment would wait for a remaining replica that is offline
	TooFewBrokers          // there aren't enough usable brokers for the replicas
)

// A Result lists the partitions that don't meet a Goal yet. Each appears in exactly one field, and
// the lists are sorted.
type Result struct {
	Moves   []znode.PartitionReassignment       // the reassignments to start
	Running []znode.PartitionReassignment       // ongoing reassignments that will reach the goal
	LeftOut map[Obstacle][]model.TopicPartition // the partitions that can't be reassigned yet
}

// vacant marks a slot that has no broker yet.
const vacant int32 = -1

// Plan returns the reassignments that achieve the goal. It places new replicas on live brokers,
// skipping any that the callback reports as unfit. It first spreads each partition's replicas
// across racks, and then prefers the brokers with the fewest replicas overall.
//
// Before all else, it avoids the brokers whose disks are nearly full or too small. It takes the
// sizes from the brokers' responses in queried, which may be nil.
func Plan(queried *state.Cluster, v *model.View, goal Goal, unfit func(id int32) bool) Result {
	usable := usableBrokers(v, goal.Replace, unfit)
	result := Result{LeftOut: map[Obstacle][]model.TopicPartition{}}

	for t := range v.Topics() {
		if goal.Topic != "" && t.Name != goal.Topic {
			continue
		}
		for n, p := range t.Partitions() {
			tp := model.TP(t.Name, n)
			slots := goal.slots(p.Assignment.Target())
			move := znode.PartitionReassignment{TopicPartition: tp, Replicas: slots}

			targetMeetsGoal := !slices.Contains(slots, vacant)
			if targetMeetsGoal {
				if goal.awaitsReassignment(*p.Assignment) {
					result.Running = append(result.Running, move)
				}
				continue
			}

			if obstacle := goal.obstacle(v, tp, slots, usable); obstacle != noObstacle {
				result.LeftOut[obstacle] = append(result.LeftOut[obstacle], tp)
				continue
			}
			result.Moves = append(result.Moves, move)
		}
	}

	fillSlots(v, newSpace(queried), result.Moves, usable)
	return result
}

// PlaceFromScratch chooses all-new replicas for the given partitions. The result is meant to be written
// directly to the topics' znodes, because a partition without a leader can't be reassigned. Like Plan, it
// avoids the disks that queried shows to be nearly full.
func PlaceFromScratch(
	queried *state.Cluster, v *model.View, partitions []model.TopicPartition, unfit func(id int32) bool,
) map[model.TopicPartition][]int32 {
	moves := make([]znode.PartitionReassignment, len(partitions))
	for i, tp := range partitions {
		moves[i].Replicas = vacantSlots(len(v.Assignment(tp).Target()))
	}

	fillSlots(v, newSpace(queried), moves, usableBrokers(v, nil, unfit))

	placed := map[model.TopicPartition][]int32{}
	for i, tp := range partitions {
		placed[tp] = moves[i].Replicas
	}
	return placed
}

// usableBrokers returns the live brokers that are neither being replaced nor unfit.
func usableBrokers(v *model.View, replaced []int32, unfit func(id int32) bool) []int32 {
	return slices.DeleteFunc(model.Without(v.Live(), replaced), unfit)
}

// slots returns a copy of the replica list with a vacant slot for each replica that g replaces or
// adds. The remaining replicas keep their positions, so that their brokers keep their share of
// preferred leaders.
func (g Goal) slots(replicas []int32) []int32 {
	slots := vacantSlots(max(len(replicas), g.Factor))
	for i, id := range replicas {
		if !g.replaces(id) {
			slots[i] = id
		}
	}
	return slots
}

func (g Goal) replaces(broker int32) bool { return slices.Contains(g.Replace, broker) }

func vacantSlots(n int) []int32 { return slices.Repeat([]int32{vacant}, n) }

// occupied returns the brokers in the slots that aren't vacant.
func occupied(slots []int32) []int32 { return model.Without(slots, []int32{vacant}) }

// awaitsReassignment reports whether a partition's ongoing reassignment must finish before the
// partition meets g. The assignment's target replicas must already meet g. Until the reassignment
// finishes, the replicas being removed count as present, and those being added don't.
func (g Goal) awaitsReassignment(a model.ReplicaAssignment) bool {
	return len(a.Origin()) < g.Factor || slices.ContainsFunc(a.Removing, g.replaces)
}

// obstacle returns the first reason why tp can't be reassigned to the given slots, or noObstacle.
func (g Goal) obstacle(v *model.View, tp model.TopicPartition, slots, usable []int32) Obstacle {
	kept := occupied(slots)
	maxReplicas := len(kept) + len(model.Without(usable, kept))
	hasRoom := maxReplicas >= len(slots) || g.AllowFewer

	const includeShuttingDown = false
	isOffline := func(id int32) bool { return !v.IsReplicaOnline(id, tp, includeShuttingDown) }

	switch {
	case v.IsQueued(tp.Topic):
		return Deleting
	case !v.Partition(tp).IsOnline():
		return NoLeader
	case slices.ContainsFunc(kept, isOffline):
		return ReplicaDown
	case maxReplicas == 0 || !hasRoom:
		return TooFewBrokers
	}
	return noObstacle
}

// fillSlots assigns usable brokers to the vacant slots in the given reassignments and drops any
// slots that it can't fill. It fills one slot per partition in each round, because each choice
// limits the options for that partition's next slot.
func fillSlots(v *model.View, disks *space, moves []znode.PartitionReassignment, usable []int32) {
	f := filler{usable: usable, disks: disks, replicaCounts: map[int32]int{}, racks: map[int32]string{}}
	for _, b := range v.Brokers() {
		f.replicaCounts[b.ID] = v.Hosts(b.ID)
		f.racks[b.ID] = b.Rack
	}

	for {
		vacancies := f.fillable(moves)
		if len(vacancies) == 0 {
			break
		}
		f.fillRound(vacancies)
	}

	for i := range moves {
		moves[i].Replicas = occupied(moves[i].Replicas)
	}
}

// A filler holds what decides which broker gets a vacant slot.
type filler struct {
	usable        []int32
	disks         *space
	replicaCounts map[int32]int
	racks         map[int32]string
}

// A vacancy is the first vacant slot of a reassignment.
type vacancy struct {
	slots  []int32 // shares its array with the reassignment, so filling a slot updates that
	bytes  int64   // the size of the new replica
	broker int32   // set by fillRound
}

// fillRound spreads the vacancies evenly over their candidates. Together they may be too much for a broker that has
// room for each, so it then hands out the space, and moves those that no longer fit.
func (f *filler) fillRound(vacancies []vacancy) {
	candidates := make([][]int32, len(vacancies))
	for i := range vacancies {
		candidates[i] = f.candidatesFor(&vacancies[i])
	}
	for i, chosen := range leaders.Spread(candidates, f.replicaCounts) {
		vacancies[i].broker = chosen
		f.replicaCounts[chosen]++
	}

	// Large replicas have the fewest options, so they go first. Only the magnitude counts, so that growing logs
	// rarely change the plan before it is confirmed.
	magnitude := func(v vacancy) int { return bits.Len64(uint64(v.bytes)) }
	slices.SortStableFunc(vacancies, func(a, b vacancy) int { return magnitude(b) - magnitude(a) })

	for i := range vacancies {
		v := &vacancies[i]
		if f.disks.fit(v.broker, v.bytes) != roomy {
			f.reconsider(v)
		}
		v.slots[firstVacant(v.slots)] = v.broker
		f.disks.take(v.broker, v.bytes)
	}
}

// reconsider gives v to the candidate with the fewest replicas, unless its broker is still a candidate.
func (f *filler) reconsider(v *vacancy) {
	candidates := f.candidatesFor(v)
	if slices.Contains(candidates, v.broker) {
		return
	}

	f.replicaCounts[v.broker]--
	v.broker = slices.MinFunc(candidates, func(a, b int32) int { return f.replicaCounts[a] - f.replicaCounts[b] })
	f.replicaCounts[v.broker]++
}

func (f *filler) candidatesFor(v *vacancy) []int32 {
	unused := model.Without(f.usable, v.slots)
	return inEmptiestRacks(f.disks.bestFitting(unused, v.bytes), occupied(v.slots), f.racks)
}

func firstVacant(slots []int32) int { return slices.Index(slots, vacant) }

// fillable returns the vacancies that a usable broker can fill, sorted by their position in the replica
// list. Because adjacent vacancies get different brokers, this order spreads out the new preferred leaders.
func (f *filler) fillable(moves []znode.PartitionReassignment) (vacancies []vacancy) {
	for _, move := range moves {
		if slices.Contains(move.Replicas, vacant) && len(model.Without(f.usable, move.Replicas)) > 0 {
			vacancies = append(vacancies, vacancy{slots: move.Replicas, bytes: f.disks.sizeOf(move.TopicPartition)})
		}
	}
	slices.SortStableFunc(vacancies, func(a, b vacancy) int { return firstVacant(a.slots) - firstVacant(b.slots) })
	return vacancies
}

// inEmptiestRacks returns the candidates in the racks that hold the fewest of the given replicas.
// Brokers without a rack count as one rack.
func inEmptiestRacks(candidates, replicas []int32, racks map[int32]string) []int32 {
	replicasInRack := map[string]int{}
	for _, id := range replicas {
		replicasInRack[racks[id]]++
	}

	fewest := len(replicas)
	for _, id := range candidates {
		fewest = min(fewest, replicasInRack[racks[id]])
	}
	return slices.DeleteFunc(candidates, func(id int32) bool { return replicasInRack[racks[id]] > fewest })
}
