package cli

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/audit"
	"kstate/internal/diagnose/leaders"
	"kstate/internal/kafka/client"
	"kstate/internal/ops/migrate"
	"kstate/model"
	"kstate/model/znode"
)

// This file answers the question of kstate check --if-down and --if-down-rack: whether some brokers
// are safe to stop together. The stop is simulated on an in-memory copy of the cluster.

// simulateOutage returns the effect of stopping the brokers in --if-down and --if-down-rack, or
// nil without these flags.
func simulateOutage(inv *invocation, audited *audit.Result) (*audit.Outage, error) {
	if inv.has(ifDownRackFlag) {
		if err := checkRacksKnown(audited.Cluster); err != nil {
			return nil, err
		}
	}

	view := audited.Cluster.View()
	stopping, err := stoppingBrokers(inv, view)
	if err != nil || len(stopping) == 0 {
		return nil, err
	}
	outage, err := audited.IfDown(inv.ctx, stopping...)
	if err != nil {
		return nil, err
	}

	if caveat := leaders.RackUnknown(view, stopping); caveat != "" && inv.has(ifDownRackFlag) {
		outage.Reason += ". " + caveat
	}
	return outage, nil
}

const msgKRaftRackUnknown = "cannot tell whether broker %d is in the rack: brokers in KRaft mode are not registered in ZooKeeper. Name the brokers with --if-down"

// checkRacksKnown returns an error if a running broker's registration, which has its rack, may be
// unreadable or missing.
func checkRacksKnown(cluster *state.Cluster) error {
	if missing := cluster.Coverage().Unread().CheckFacts(state.Registrations); missing != nil {
		return fmt.Errorf("cannot tell which brokers are in the rack: %w", missing)
	}
	if !cluster.View().KRaft {
		return nil
	}

	for _, id := range cluster.View().Assigned() {
		if !cluster.Lookup(znode.BrokerIDPath(id)).Exists {
			return source.Unknown(fmt.Errorf(msgKRaftRackUnknown, id))
		}
	}
	return nil
}

// stoppingBrokers returns the brokers in --if-down and --if-down-rack, sorted and without duplicates.
func stoppingBrokers(inv *invocation, view *model.View) ([]int32, error) {
	ids := inv.get(ifDownFlag)
	if !inv.has(ifDownRackFlag) {
		return ids, nil
	}

	inRack, err := leaders.InRack(view, inv.get(ifDownRackFlag))
	if err != nil {
		return nil, source.Tag(source.ErrNotFound, err)
	}
	ids = append(ids, inRack...)
	slices.Sort(ids)
	return slices.Compact(ids), nil
}

// confirmStopInDualWrite double-checks a stop that looks safe in ZooKeeper during a migration to
// KRaft. If a flag asks for it, it queries the brokers that are still in ZooKeeper mode, and marks the
// stop as unsafe if their responses speak against it. c.IfDown must be set.
func (c *checkResult) confirmStopInDualWrite(inv *invocation, from source.Source) error {
	cluster := c.audited.Cluster
	live, isLive := from.(source.Live)
	mayQueryBrokers := isLive && queryModeOf(inv) == requestedQueries
	if !c.IfDown.Safe || !mayQueryBrokers || !cluster.View().KRaft {
		return nil
	}

	roll := c.audited.Snapshot.Brokers.RollCall
	c.hasTestedSync = roll.Reached()
	addresses := remainingInZooKeeperMode(cluster, roll, c.IfDown.Brokers)
	if addresses == nil {
		return nil
	}

	brokers, err := client.NewReadOnly(addresses, live.Brokers.Channel)
	if err != nil {
		return err
	}
	defer brokers.Close()

	objection, err := migrate.ObjectionToStopping(inv.ctx, cluster, brokers, c.IfDown.Brokers)
	if objection != "" {
		c.IfDown.Safe = false
		c.IfDown.Reason = objection
	}
	return err
}

// remainingInZooKeeperMode returns the addresses of the registered brokers that respond and aren't stopping.
// The roll call itself keeps a stop from passing if one of the others didn't respond.
func remainingInZooKeeperMode(cluster *state.Cluster, roll state.RollCall, stopping []int32) (addresses []string) {
	answers := state.BrokerAnswers{Brokers: roll}
	for _, id := range model.Without(answers.IDs(), stopping) {
		if answers.HasAnswered(id) && cluster.Lookup(znode.BrokerIDPath(id)).Exists {
			addresses = append(addresses, roll[id].Address)
		}
	}
	return addresses
}
