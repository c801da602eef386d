package placement

import (
	"slices"

	"kstate/internal/diagnose/leaders"
	"kstate/model"
)

// Goal says which replicas are wanted.
type Goal struct {
	Topic      string  // empty for all topics
	Replace    []int32 // the brokers that give up their replicas
	Factor     int     // the least number of replicas; 0 keeps that of each partition
	AllowFewer bool    // a replica for which no broker is left is dropped
}

// Obstacle is why a partition cannot be reassigned now.
type Obstacle uint8

// The obstacles, in the order in which to remove them.
const (
	none        Obstacle = iota
	Deleting             // the controller refuses to reassign such a topic
	NoLeader             // there is nobody to copy from
	ReplicaDown          // the reassignment would wait for a replica that stays
	TooFewBrokers
)

// Result has each partition that misses the goal, in order, in one of its fields.
type Result struct {
	Moves   []model.PartitionReassignment
	Running []model.PartitionReassignment // these reach the goal when their reassignment ends
	LeftOut map[Obstacle][]model.TopicPartition
}

// vacant stands for a replica that has no broker yet.
const vacant int32 = -1

// Plan places the new replicas on brokers that are up and not unfit. Each goes to a rack with the fewest replicas of
// its partition, and within that rule to the brokers with the fewest replicas.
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

// Anew places partitions that keep none of their replicas. It is for an edit of the topic's znode: no reassignment
// can do that without a leader.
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

// slots keeps the position of each replica, so that the other brokers keep their share of preferred leaders.
func (g Goal) slots(replicas []int32) []int32 {
	slots := slices.Repeat([]int32{vacant}, max(len(replicas), g.Factor))
	for i, id := range replicas {
		if !slices.Contains(g.Replace, id) {
			slots[i] = id
		}
	}
	return slots
}

// awaitsMove tells whether a partition whose target meets the goal does not meet it yet: a replica that is being
// added does not count, and one that is being removed still does.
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

// fill gives each partition one broker in a round, because that choice limits its next one. It drops the slots for
// which no broker is left.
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

// fillable lists the slots of the moves that can get another broker. Neighbours get different brokers, so those
// that lack their preferred leader stand together.
func fillable(moves []model.PartitionReassignment, usable []int32) (open [][]int32) {
	for _, move := range moves {
		if slices.Contains(move.Replicas, vacant) && len(model.Without(usable, move.Replicas)) > 0 {
			open = append(open, move.Replicas)
		}
	}
	slices.SortStableFunc(open, func(a, b []int32) int { return slices.Index(a, vacant) - slices.Index(b, vacant) })
	return open
}

// inEmptiestRacks counts the brokers without a rack as one rack.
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
