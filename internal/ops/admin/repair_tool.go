package admin

import (
	"fmt"
	"maps"
	"slices"

	"kstate/internal/diagnose/placement"
	"kstate/model"
)

// viaTool names Kafka's tool in plans.
const viaTool = "kafka-reassign-partitions.sh"

// RepairByTool is like Repair, but the plan is meant to be executed by kafka-reassign-partitions.
func (a *Administrator) RepairByTool(goal placement.Goal) (*Operation, error) {
	return a.prepareRequest(func(p *Planner) (*Plan, error) { return p.repairByTool(goal, a.via()) })
}

// repairByTool returns the plan of a dry run, whose writes or request scripts read. If that plan is refused, as for
// the size of its znode, the moves are judged by what the tool sends or writes instead.
func (p *Planner) repairByTool(goal placement.Goal, via string) (*Plan, error) {
	plan, err := p.Repair(goal, via)
	if err == nil && plan.Refused() != "" {
		plan, err = p.Repair(goal, viaTool)
	}
	if err != nil {
		return nil, err
	}
	plan.byTool = true
	return plan, nil
}

// ToolAsksBrokers reports whether kafka-reassign-partitions should be run with --bootstrap-server.
// The tool can work without ZooKeeper as of Kafka 2.6, and requires --bootstrap-server as of 3.0.
func (r *Repair) ToolAsksBrokers() bool {
	release := r.Cluster.Release()
	return release.Has(model.IBP_2_6_IV0) || !release.Lacks(model.IBP_3_0_IV0)
}

// ToolCanThrottle reports whether the --throttle flag of kafka-reassign-partitions will work. With
// --bootstrap-server, the tool sets the rate on every broker involved in the plan or in a running
// reassignment, and it times out if one of them is down.
// Kafka: ReassignPartitionsCommand.calculateProposedMoveMap, modifyInterBrokerThrottle.
func (r *Repair) ToolCanThrottle() bool {
	v := r.Cluster.View()
	list := partitionsMoved(r.Moves)
	for _, move := range Moves(v) {
		list = append(list, model.TP(move.Topic, move.Partition))
	}
	return !r.ToolAsksBrokers() || !slices.ContainsFunc(list, func(tp model.TopicPartition) bool {
		return len(model.Without(v.Assignment(tp).Replicas, v.Live())) > 0
	})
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
	for _, topic := range topicsOf(partitionsMoved(r.Moves)) {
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
			t.Leaders = append(t.Leaders, throttledReplicas(n, sources)...)
			t.Followers = append(t.Followers, throttledReplicas(n, added)...)
			for _, id := range slices.Concat(sources, added) {
				brokers[id] = true
			}
		}
		if t.Followers != nil {
			throttle.Topics = append(throttle.Topics, t)
		}
	}
	throttle.Brokers = slices.DeleteFunc(slices.Sorted(maps.Keys(brokers)), func(id int32) bool { return !v.IsLive(id) })
	return throttle
}

func throttledReplicas(partition int32, brokers []int32) (entries []string) {
	for _, id := range brokers {
		entries = append(entries, fmt.Sprintf("%d:%d", partition, id))
	}
	return entries
}
