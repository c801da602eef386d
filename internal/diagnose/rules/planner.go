package rules

import (
	"sync"

	"kstate/model"
	"kstate/model/finding"
)

// An actionBuilder builds a Plan for a single operator action, choosing the command that suits the
// cluster. Its methods are in action_*.go.
type actionBuilder struct {
	*knownCluster
	bootstrap func() bootstrapServer // the cached result of findBootstrap
}

// Bootstrap returns a broker address to use in a suggested command, or a placeholder if none is suitable.
func (ab *actionBuilder) Bootstrap() string { return ab.bootstrap().address }

// A remedyPlanner proposes remedies for findings and adds the precautions they need. Its methods are in
// remedy_*.go and planner_*.go.
type remedyPlanner struct {
	*actionBuilder

	// Package audit adds precautions to the plans that it simulates, but it never sees the plans for
	// the causes in an explanation or for findings that only the dashboard has. Their precautions
	// come from guard, which must have the znodes. By default, guard is this remedyPlanner. One that lacks
	// the znodes, such as that of a controller's in-memory state, gets another (see Checker.GuardedBy).
	guard           *remedyPlanner
	to              Target                              // how suggested commands connect to the cluster
	guardedRemedies map[guardedRemedyKey]finding.Remedy // cached results of guarded

	// Several remedies need the following results, so each is computed on first use and cached.
	harmByController     func() *finding.Finding       // the first finding that a controller move would worsen, or nil
	fatalSettingFindings func() []finding.Finding      // the findings about configs that stop brokers
	leaderlessPartitions func() []leaderless           // offline partitions, and the brokers that they wait for
	statelessPartitions  func() []model.TopicPartition // partitions that seem to have logs but no state znode
	startProposals       func() []Proposal             // proposals to start the brokers that are down
	plansByStall         map[*replicationStall][]Plan  // the plans for each cause of follower lag
}

func newRemedyPlanner(c *knownCluster) *remedyPlanner {
	rp := &remedyPlanner{
		actionBuilder: &actionBuilder{knownCluster: c},
		plansByStall:  map[*replicationStall][]Plan{},
	}
	rp.guard = rp

	rp.bootstrap = sync.OnceValue(rp.findBootstrap)
	rp.harmByController = sync.OnceValue(func() *finding.Finding { return c.firstOf(HarmByNextController...) })
	rp.fatalSettingFindings = sync.OnceValue(func() []finding.Finding { return c.FindingsOf(SettingStopsBrokers) })
	rp.leaderlessPartitions = sync.OnceValue(rp.findLeaderless)
	rp.statelessPartitions = sync.OnceValue(rp.findStateless)
	rp.startProposals = sync.OnceValue(rp.proposeStarts)
	return rp
}
