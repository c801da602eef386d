package admin

import (
	"fmt"
	"maps"
	"slices"

	"kstate/internal/diagnose/placement"
	"kstate/model"
)

// The operator may prefer to carry out a repair with Kafka's own tool, which can throttle it. This
// file plans such a repair, and works out how the tool has to be run.

// viaTool is the route of a change that Kafka's tool carries out, as plans show it.
const viaTool = "kafka-reassign-partitions.sh"

// RepairByTool is like Repair, but the plan is meant to be executed by kafka-reassign-partitions.
func (a *Administrator) RepairByTool(goal placement.Goal) (*Operation, error) {
	return a.prepareRequest(func(p *Planner, via string) (*Plan, error) { return p.repairByTool(goal, via) })
}

// repairByTool normally returns the same plan as a dry run, because scripts read its writes or its
// request. That plan may be refused for a reason that doesn't apply to the tool, such as the size of
// its znode. In that case, the moves are checked as the tool would send or write them.
func (p *Planner) repairByTool(goal placement.Goal, via string) (*Plan, error) {
	plan, err := p.Repair(goal, via)
	if err == nil && plan.Refused() != "" {
		plan, err = p.Repair(goal, viaTool)
	}
	if err != nil {
		return nil, err
	}
	plan.reassignment.byTool = true
	return plan, nil
}

// ToolAsksBrokers reports whether kafka-reassign-partitions should be run with --bootstrap-server.
// The tool can work without ZooKeeper as of Kafka 2.6, and requires --bootstrap-server as of 3.0.
func (r *Repair) ToolAsksBrokers() bool {
	releases := r.Cluster.Releases()
	return releases.Has(model.IBP_2_6_IV0) || !releases.Lacks(model.IBP_3_0_IV0)
}

// ToolCanThrottle reports whether the --throttle flag of kafka-reassign-partitions will work. With
// --bootstrap-server, the tool sets the rate on every broker involved in the plan or in a running
// reassignment, and it times out if one of them is down.
// Kafka: ReassignPartitionsCommand.calculateProposedMoveMap, modifyInterBrokerThrottle.
func (r *Repair) ToolCanThrottle() bool {
	if !r.ToolAsksBrokers() {
		return true
	}

	v := r.Cluster.View()
	involved := partitionsOfMoves(r.Moves)
	for _, running := range Moves(v) {
		involved = append(involved, model.TP(running.Topic, running.Partition))
	}
	for _, tp := range involved {
		if down := model.Without(v.Assignment(tp).Replicas, v.Live()); len(down) > 0 {
			return false
		}
	}
	return true
}

// A Throttle holds the replication throttle settings that kafka-reassign-partitions --throttle
// would apply to a repair's topics. The Brokers field omits brokers that are down, but the replica
// lists in Topics still include them.
type Throttle struct {
	Brokers []int32 // the brokers on which to set the throttle rates
	Topics  []TopicThrottle
}

// A TopicThrottle lists a topic's throttled replicas, each in the form PARTITION:BROKER.
type TopicThrottle struct {
	Topic              string
	Leaders, Followers []string
}

// Throttle returns the throttle settings for the topics in the repair. The settings also cover
// reassignments already running in those topics, because setting a throttled replica list
// overwrites the old one. Other topics are left out because kafka-reassign-partitions --verify
// wouldn't clear their throttles.
//
// Kafka: ReassignPartitionsCommand.calculateLeaderThrottles, calculateFollowerThrottles.
func (r *Repair) Throttle() (throttle Throttle) {
	v := r.Cluster.View()
	targets := map[model.TopicPartition][]int32{}
	for _, move := range r.Moves {
		targets[move.TopicPartition] = move.Replicas
	}

	brokers := map[int32]bool{}
	for _, topic := range topicsOf(partitionsOfMoves(r.Moves)) {
		t := TopicThrottle{Topic: topic}
		for n, p := range v.Topic(topic).Partitions() {
			target, planned := targets[model.TP(topic, n)]
			if !planned {
				target = p.Assignment.Target()
			}
			sources := p.Assignment.Origin()
			added := model.Without(target, sources)
			if len(added) == 0 {
				continue
			}

			// Any of the old replicas may be the leader that sends the data.
			t.Leaders = append(t.Leaders, throttledReplicas(n, sources)...)
			t.Followers = append(t.Followers, throttledReplicas(n, added)...)
			for _, id := range slices.Concat(sources, added) {
				brokers[id] = true
			}
		}
		if len(t.Followers) > 0 {
			throttle.Topics = append(throttle.Topics, t)
		}
	}

	involved := slices.Sorted(maps.Keys(brokers))
	throttle.Brokers = slices.DeleteFunc(involved, func(id int32) bool { return !v.IsLive(id) })
	return throttle
}

func throttledReplicas(partition int32, brokers []int32) (entries []string) {
	for _, id := range brokers {
		entries = append(entries, fmt.Sprintf("%d:%d", partition, id))
	}
	return entries
}
