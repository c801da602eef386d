package rules

import (
	"fmt"
	"slices"
	"strings"

	"kstate/model"
)

// This file has the remedies that undo what the operator did from the dashboard: injecting a fault
// into a simulated broker of kstate's lab, or draining a broker of its leaders.

// repairLab returns the remedy for a lab broker that was killed or has injected faults.
func repairLab(adv *adviser, shown *model.Frame, f *model.Finding) []Plan {
	i := slices.IndexFunc(shown.Brokers, func(b model.BrokerStatus) bool { return b.ID == *f.Broker })
	broker := &shown.Brokers[i]
	if adv.wasKilled(broker) {
		return []Plan{start(broker.ID)}
	}

	var fixes []string
	for _, fault := range broker.BrokenBy {
		if model.Symptom(fault) != "" {
			fixes = append(fixes, describeLabRepair(broker.ID, fault))
		}
	}
	return dashboardOnlyPlan(strings.Join(fixes, ", and "), model.HealBroker{Broker: broker.ID})
}

// describeLabRepair describes how to undo c, a lab command that injected a fault into the given broker.
func describeLabRepair(id int32, c model.Command) string {
	switch c := c.(type) {
	case model.SetBehavior:
		return fmt.Sprintf(labRepairFormats[c.Behavior], id)
	case model.CutBroker:
		if c.From == model.ZooKeeperSide {
			return fmt.Sprintf("reconnect broker %d to ZooKeeper", id)
		}
		return fmt.Sprintf("reconnect broker %d to the controller", id)
	}
	return fmt.Sprintf("free disk space on broker %d", id)
}

// labRepairFormats describes, for each fault of a simulated broker in kstate's lab, what an operator
// would do about a real broker with that fault.
var labRepairFormats = map[model.Behavior]string{
	model.Silent:        "get broker %d responding to the controller again",
	model.Refusing:      "reopen broker %d's port",
	model.Lagging:       "get broker %d replicating again",
	model.Frozen:        "unfreeze broker %d",
	model.Misadvertised: "correct broker %d's advertised.listeners",
	model.Denying:       "restore client ACLs on broker %d",
}

// restoreDrained returns the remedy that moves leadership back to a broker that kstate has drained.
func restoreDrained(adv *adviser, _ *model.Frame, f *model.Finding) []Plan {
	id := *f.Broker
	words := fmt.Sprintf("restore broker %d's leaders when you are done", id)
	if laterChange := adv.facts.Drained[id].Later; laterChange != "" {
		words = fmt.Sprintf("undo the later change first (%s); then you can restore broker %d", laterChange, id)
	}
	return dashboardOnlyPlan(words, model.MoveLeaders{Goal: model.RestoreLeaders})
}
