package admin

import (
	"fmt"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/util/text"
	"kstate/model"
)

// warnOfBalancer warns if the new controller's automatic leader balancer will move leaders soon after
// the failover. The simulation doesn't show that, because it has no timers.
func warnOfBalancer(p *Plan, s decodedSnapshot) {
	isOn, isKnown := s.snap.Config.Settings.Switch(config.AutoRebalance)

	// The balancer is on by default in Kafka, but not in kstate's own controller.
	isAssumedOn := !isKnown && !p.failover.isByEngine()
	if !isOn && !isAssumedOn {
		return
	}
	count := countImbalanced(s.cluster)
	if count == 0 {
		return
	}

	p.failover.hasBalancerWarning = true
	warning := balancerWarning(count)
	switch {
	case p.failover.isByEngine():
		p.warn("%s. To prevent that, pass --override %s=false", warning, config.AutoRebalance)
	case isAssumedOn:
		p.warn("%s, unless %s is false", warning, config.AutoRebalance)
	default:
		p.warn("%s", warning)
	}
}

func balancerWarning(leaders int) string {
	return fmt.Sprintf("5 seconds later, the balancer will move up to %s to the preferred replicas",
		text.Plural(leaders, "leader"))
}

// countImbalanced counts the partitions whose preferred replica could lead, but doesn't.
func countImbalanced(c *state.Cluster) (count int) {
	v := c.View()
	var wholeCluster model.Subject

	// The second result lists the partitions without a state, which can't have an election.
	elections, _ := state.ToElect(v, model.PreferredStrategy, engine.PartitionsOf(v, wholeCluster))
	for _, e := range elections {
		if e.Error == model.ErrNone {
			count++
		}
	}
	return count
}
