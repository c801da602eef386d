package rules

import (
	"sync"

	"kstate/model"
	"kstate/model/finding"
)

// A remedyPlanner proposes remedies for findings and adds the precautions they need, such as disabling
// unclean election before a broker starts. Its methods are in remedy_*.go and planner_*.go.
type remedyPlanner struct {
	*actionBuilder

	commandTarget Target // the connection options for suggested commands

	// znodePlanner chooses the precautions for the plans that package audit never sees: the hints in
	// "kstate why", and the plans for findings that only the dashboard has.
	//
	// That requires the znodes, so it is usually this planner itself. A planner that knows only a
	// controller's in-memory state is given another by Checker.GuardedBy.
	znodePlanner *remedyPlanner

	// Several remedies need these results, so each is computed on first use.
	worsenedByFailover     func() *finding.Finding       // the first finding that a failover would worsen, or nil
	fatalSettingFindings   func() []finding.Finding      // the findings about configs that stop brokers
	leaderlessPartitions   func() []leaderlessPartition  // offline partitions, and the brokers that they wait for
	partitionsWithoutState func() []model.TopicPartition // partitions that seem to have logs but no state znode
	startProposals         func() []Proposal             // proposals to start the brokers that are down

	// These caches are filled one entry at a time.
	hintCache    map[hintKey]finding.Remedy   // the results of toHint
	plansByStall map[*replicationStall][]Plan // the plans for each group of replicas that lag for one reason
}

func newRemedyPlanner(c *knownCluster) *remedyPlanner {
	rp := &remedyPlanner{
		actionBuilder: &actionBuilder{knownCluster: c},
		hintCache:     map[hintKey]finding.Remedy{},
		plansByStall:  map[*replicationStall][]Plan{},
	}
	rp.znodePlanner = rp

	rp.bootstrap = sync.OnceValue(rp.findBootstrap)
	rp.worsenedByFailover = sync.OnceValue(func() *finding.Finding {
		return c.firstFindingOf(KindsWorsenedByFailover...)
	})
	rp.fatalSettingFindings = sync.OnceValue(func() []finding.Finding { return c.FindingsOf(SettingStopsBrokers) })
	rp.leaderlessPartitions = sync.OnceValue(rp.findLeaderless)
	rp.partitionsWithoutState = sync.OnceValue(rp.findStatelessPartitions)
	rp.startProposals = sync.OnceValue(rp.proposeStarts)
	return rp
}

// An actionBuilder builds a Plan for a single operator action, choosing the command that suits the
// cluster. Its methods are in action_*.go.
type actionBuilder struct {
	*knownCluster
	bootstrap func() bootstrapServer // the cached result of findBootstrap
}

// Bootstrap returns a broker address to use in a suggested command, or a placeholder if none is suitable.
func (ab *actionBuilder) Bootstrap() string { return ab.bootstrap().address }
