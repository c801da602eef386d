package placement

import (
	"slices"

	"kstate/internal/diagnose/leaders"
	"kstate/model"
)

// A Goal specifies which brokers to replace and the minimum replication factor to reach.
type Goal struct {
	Topic      string  // empty for all topics
	Replace    []int32 // the brokers that give up their replicas
	Factor     int     // the least number of replicas; 0 keeps that of each partition
	AllowFewer bool    // a replica for which no broker is left is dropped
}

// An Obstacle is a reason why a partition can't be reassigned right now.
type Obstacle uint8

// The obstacles, in the order in which to remove them.
const (
	none        Obstacle = iota
	Deleting             // the controller refuses to reassign such a topic
	NoLeader             // there is nobody to copy from
	ReplicaDown          // the reassignment would wait for a replica that stays
	TooFewBrokers
)

// A Result lists the partitions that don't meet a Goal yet. Each appears in exactly one field, and
// the lists are sorted.
type Result struct {
	Moves   []model.PartitionReassignment
	Running []model.PartitionReassignment // these reach the goal when their reassignment ends
	LeftOut map[Obstacle][]model.TopicPartition
}

// vacant stands for a replica that has no broker yet.
const vacant int32 = -1

// Plan returns the reassignments that achieve the goal. It places new replicas on live brokers,
// skipping any that the callback reports as unfit. It first spreads each partition's replicas
// across racks, and then prefers the brokers with the fewest replicas overall.
func Plan(v *model.View, goal Goal, unfit func(id int32) bool) Result {
	usable := goal.usable(v, unfit)
	result := Result{LeftOut: map[Obstacle][]model.TopicPartition{}}
	for t := range v.Topics() {
		if goal.Topic != "" && t.Name != goal.Topic {
			continue
		}
		for n, p := range t.Partitions() {
			tp, slots := model.TP(t.Name, n), goal.slots(p.Assignment.Target())
			if !slices.Contains(slots, vacant) {
				if goal.awaitsMove(*p.Assignment) {
					result.Running = append(result.Running, model.PartitionReassignment{TopicPartition: tp, Replicas: slots})
				}
				continue
			}
			if obstacle := goal.obstacle(v, tp, slots, usable); obstacle != none {
				result.LeftOut[obstacle] = append(result.LeftOut[obstacle], tp)
				continue
			}
			result.Moves = append(result.Moves, model.PartitionReassignment{TopicPartition: tp, Replicas: slots})
		}
	}
	fill(v, result.Moves, usable)
	return result
}

// Anew chooses all-new replicas for the listed partitions. The result is meant to be written
// directly to the topics' znodes, because a partition without a leader can't be reassigned.
func Anew(v *model.View, list []model.TopicPartition, unfit func(id int32) bool) map[model.TopicPartition][]int32 {
	moves := make([]model.PartitionReassignment, len(list))
	for i, tp := range list {
		moves[i].Replicas = slices.Repeat([]int32{vacant}, len(v.Assignment(tp).Target()))
	}
	fill(v, moves, Goal{}.usable(v, unfit))
	placed := map[model.TopicPartition][]int32{}
	for i, tp := range list {
		placed[tp] = moves[i].Replicas
	}
	return placed
}

func (g Goal) usable(v *model.View, unfit func(id int32) bool) []int32 {
	return slices.DeleteFunc(model.Without(v.Live(), g.Replace), unfit)
}

// slots returns a copy of the replica list with a vacant slot for each replica that g replaces or
// adds. The remaining replicas keep their positions, so that their brokers keep their share of
// preferred leaders.
func (g Goal) slots(replicas []int32) []int32 {
	slots := slices.Repeat([]int32{vacant}, max(len(replicas), g.Factor))
	for i, id := range replicas {
		if !slices.Contains(g.Replace, id) {
			slots[i] = id
		}
	}
	return slots
}

// awaitsMove reports whether a partition's ongoing reassignment must finish before the partition
// meets g. The assignment's target replicas must already meet g. Until the reassignment finishes,
// the replicas being removed count as present, and those being added don't.
func (g Goal) awaitsMove(a model.ReplicaAssignment) bool {
	return len(a.Origin()) < g.Factor || slices.ContainsFunc(a.Removing, func(id int32) bool { return slices.Contains(g.Replace, id) })
}

func occupied(slots []int32) []int32 { return model.Without(slots, []int32{vacant}) }

func (g Goal) obstacle(v *model.View, tp model.TopicPartition, slots, usable []int32) Obstacle {
	kept := occupied(slots)
	possible := len(kept) + len(model.Without(usable, kept))
	switch {
	case v.IsQueued(tp.Topic):
		return Deleting
	case !v.Partition(tp).IsOnline():
		return NoLeader
	case slices.ContainsFunc(kept, func(id int32) bool { return !v.IsReplicaOnline(id, tp, false) }):
		return ReplicaDown
	case possible == 0, possible < len(slots) && !g.AllowFewer:
		return TooFewBrokers
	}
	return none
}

// fill assigns usable brokers to the vacant slots in the given reassignments and drops any slots
// that it can't fill. It fills one slot per partition in each round, because each choice limits the
// options for that partition's next slot.
func fill(v *model.View, moves []model.PartitionReassignment, usable []int32) {
	loads := map[int32]int{}
	racks := map[int32]string{}
	for _, b := range v.Brokers() {
		loads[b.ID] = v.Hosts(b.ID)
		racks[b.ID] = b.Rack
	}
	for open := fillable(moves, usable); len(open) > 0; open = fillable(moves, usable) {
		candidates := make([][]int32, len(open))
		for i, slots := range open {
			candidates[i] = inEmptiestRacks(model.Without(usable, slots), occupied(slots), racks)
		}
		for i, id := range leaders.Spread(candidates, loads) {
			open[i][slices.Index(open[i], vacant)] = id
			loads[id]++
		}
	}
	for i := range moves {
		moves[i].Replicas = occupied(moves[i].Replicas)
	}
}

// fillable returns the reassignments' replica lists that have a vacant slot and a usable broker to
// fill it. The lists are sorted by the position of that slot. Because adjacent lists get different
// brokers, this order spreads out the new preferred leaders.
func fillable(moves []model.PartitionReassignment, usable []int32) (open [][]int32) {
	for _, move := range moves {
		if slices.Contains(move.Replicas, vacant) && len(model.Without(usable, move.Replicas)) > 0 {
			open = append(open, move.Replicas)
		}
	}
	slices.SortStableFunc(open, func(a, b []int32) int { return slices.Index(a, vacant) - slices.Index(b, vacant) })
	return open
}

// inEmptiestRacks returns the candidates in the racks that hold the fewest of the given replicas.
// Brokers without a rack count as one rack.
func inEmptiestRacks(candidates, replicas []int32, racks map[int32]string) []int32 {
	used := map[string]int{}
	for _, id := range replicas {
		used[racks[id]]++
	}
	fewest := len(replicas)
	for _, id := range candidates {
		fewest = min(fewest, used[racks[id]])
	}
	return slices.DeleteFunc(candidates, func(id int32) bool { return used[racks[id]] > fewest })
}
