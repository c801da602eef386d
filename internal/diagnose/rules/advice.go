package rules

import (
	"sync"

	"kstate/model"
)

// A planner builds a Plan for a single operator action, choosing the command that suits the
// cluster. Its methods are in action_*.go.
type planner struct {
	*knownCluster
	bootstrap func() string // see findBootstrap
}

// Bootstrap returns a broker address to use in a suggested command, or a placeholder if none is suitable.
func (pl *planner) Bootstrap() string { return pl.bootstrap() }

// An adviser proposes remedies for findings and adds the precautions they need. Its methods are in
// remedy_*.go and advice_*.go.
type adviser struct {
	*planner

	// Some plans never get to the judge: those of causes, and of findings that only a frame shows. guard adds their
	// precautions, since it has the znodes, which a checker of a controller's memory or of a frame lacks.
	guard           *adviser
	to              Target
	guardedRemedies map[guardedRemedyKey]model.Remedy

	// What several remedies need is worked out once, when the first one asks.
	harmByController     func() *model.Finding
	stoppingBrokers      func() []model.Finding
	leaderlessPartitions func() []leaderless
	stateless            func() []model.TopicPartition
	starts               func() []Proposal
	remedies             map[*replicationStall][]Plan
}

func newAdviser(c *knownCluster) *adviser {
	adv := &adviser{planner: &planner{knownCluster: c}, remedies: map[*replicationStall][]Plan{}}
	adv.guard = adv
	adv.bootstrap = sync.OnceValue(adv.findBootstrap)
	adv.harmByController = sync.OnceValue(func() *model.Finding { return c.firstOf(HarmByNextController...) })
	adv.stoppingBrokers = sync.OnceValue(func() []model.Finding { return c.FindingsOf(SettingStopsBrokers) })
	adv.leaderlessPartitions = sync.OnceValue(adv.findLeaderless)
	adv.stateless = sync.OnceValue(adv.findStateless)
	adv.starts = sync.OnceValue(adv.proposeStarts)
	return adv
}
