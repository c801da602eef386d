package rules

import (
	"sync"

	"kstate/model"
	"kstate/model/finding"
)

// A remedyPlanner proposes remedies for findings and adds the precautions they need, such as disabling
// unclean election before a broker starts. It is the outermost of three layers, each of which embeds the next:
//   - remedyPlanner combines actions into plans (remedy_*.go and planner_*.go)
//   - actionBuilder builds single actions (action_*.go)
//   - knownCluster answers questions about the cluster (known_*.go)
type remedyPlanner struct {
	*actionBuilder

	commandTarget Target // the connection options for suggested commands

	// znodePlanner is a planner that has the cluster's znodes, without which precautions can't be chosen.
	// It is this planner itself, unless this one knows only a controller's in-memory state and
	// Checker.GuardedBy has given it another. It is never nil.
	znodePlanner *remedyPlanner

	// Several remedies need these results, so each is computed on first use.
	worsenedByFailover   func() *finding.Finding       // the first finding that a failover would worsen, or nil
	fatalSettingFindings func() []finding.Finding      // the findings about configs that stop brokers
	leaderlessPartitions func() []leaderlessPartition  // offline partitions, and the brokers that they wait for
	statelessPartitions  func() []model.TopicPartition // partitions that seem to have logs but no state znode
	startProposals       func() []Proposal             // proposals to start the brokers that are down

	// These caches are filled one entry at a time.
	hintCache    map[hintKey]finding.Remedy   // the results of cachedHint
	plansByStall map[*replicationStall][]Plan // the plans for each group of replicas that lag for one reason
}

func newRemedyPlanner(c *knownCluster) *remedyPlanner {
	rp := &remedyPlanner{
		actionBuilder: newActionBuilder(c),
		hintCache:     map[hintKey]finding.Remedy{},
		plansByStall:  map[*replicationStall][]Plan{},
	}
	rp.znodePlanner = rp

	rp.worsenedByFailover = sync.OnceValue(func() *finding.Finding {
		return c.firstFindingOf(KindsWorsenedByFailover...)
	})
	rp.fatalSettingFindings = sync.OnceValue(func() []finding.Finding { return c.FindingsOfKinds(SettingStopsBrokers) })
	rp.leaderlessPartitions = sync.OnceValue(rp.findLeaderlessPartitions)
	rp.statelessPartitions = sync.OnceValue(rp.findStatelessPartitions)
	rp.startProposals = sync.OnceValue(rp.findStartProposals)
	return rp
}
