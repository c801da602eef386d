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

// RepairByTool is Repair for a plan that Kafka's tool will carry out.
func (a *Administrator) RepairByTool(goal placement.Goal) (*Operation, error) {
	return a.requested(func(p *Planner) (*Plan, error) { return p.repairByTool(goal, a.via()) })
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

// ToolAsksBrokers tells whether Kafka's tool is to be run with --bootstrap-server. It works without ZooKeeper from
// Kafka 2.6 on, and only so from 3.0 on.
func (r *Repair) ToolAsksBrokers() bool {
	release := r.Cluster.Release()
	return release.Has(model.IBP_2_6_IV0) || !release.Lacks(model.IBP_3_0_IV0)
}

// ToolCanThrottle tells whether the tool's --throttle works. Through the brokers, it sets the rate on each broker of
// the plan and of every running move, and times out at one that is down.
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

// Throttle has the settings with which the tool's --throttle would limit a repair, but for the brokers that are down.
type Throttle struct {
	Brokers []int32 // need the rates
	Topics  []TopicThrottle
}

// TopicThrottle has the throttled replicas of a topic, each as PARTITION:BROKER.
type TopicThrottle struct {
	Topic              string
	Leaders, Followers []string
}

// Throttle covers the topics of the plan, with their running moves: a new list replaces the one that throttles
// those. It leaves other topics alone, because the tool's --verify would not clear them.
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
