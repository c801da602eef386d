package rules

import (
	"fmt"
	"slices"
	"strings"

	"kstate/model/command"
	"kstate/model/finding"
	"kstate/model/frame"
	"kstate/model/history"
)

// This file has the remedies that undo what the operator did from the dashboard: injecting a fault
// into a simulated broker of kstate's lab, or draining a broker of its leaders.

// repairLab returns the remedy for a lab broker that was killed or has injected faults.
func repairLab(rp *remedyPlanner, shown *frame.Frame, f *finding.Finding) []Plan {
	i := slices.IndexFunc(shown.Brokers, func(b history.BrokerStatus) bool { return b.ID == *f.Broker })
	broker := &shown.Brokers[i]
	if rp.wasKilled(broker) {
		return []Plan{start(broker.ID)}
	}

	var fixes []string
	for _, fault := range broker.BrokenBy {
		if command.Symptom(fault) != "" {
			fixes = append(fixes, describeLabRepair(broker.ID, fault))
		}
	}
	return dashboardOnlyPlan(strings.Join(fixes, ", and "), command.HealBroker{Broker: broker.ID})
}

// describeLabRepair describes how to undo c, a lab command that injected a fault into the given broker.
func describeLabRepair(id int32, c command.Command) string {
	switch c := c.(type) {
	case command.SetBehavior:
		return fmt.Sprintf(labRepairFormats[c.Behavior], id)
	case command.CutBroker:
		if c.From == command.ZooKeeperSide {
			return fmt.Sprintf("reconnect broker %d to ZooKeeper", id)
		}
		return fmt.Sprintf("reconnect broker %d to the controller", id)
	}
	return fmt.Sprintf("free disk space on broker %d", id)
}

// labRepairFormats describes, for each fault of a simulated broker in kstate's lab, what an operator
// would do about a real broker with that fault.
var labRepairFormats = map[command.Behavior]string{
	command.Silent:        "get broker %d responding to the controller again",
	command.Refusing:      "reopen broker %d's port",
	command.Lagging:       "get broker %d replicating again",
	command.Frozen:        "unfreeze broker %d",
	command.Misadvertised: "correct broker %d's advertised.listeners",
	command.Denying:       "restore client ACLs on broker %d",
}

// finishOrRestoreDrain returns the remedy that completes an interrupted drain. For a finished drain,
// it returns the remedy that moves leadership back.
func finishOrRestoreDrain(rp *remedyPlanner, shown *frame.Frame, f *finding.Finding) []Plan {
	id := *f.Broker
	if rp.facts.Drained[id].IsUnfinished() {
		if isRunning := shown.Batches != nil && !shown.Batches.Over; isRunning {
			return nil
		}
		return []Plan{rp.finishDrain()}
	}

	words := fmt.Sprintf("restore broker %d's leaders when you are done", id)
	if laterChange := rp.facts.Drained[id].Later; laterChange != "" {
		words = fmt.Sprintf("undo the later change first (%s); then you can restore broker %d", laterChange, id)
	}
	return dashboardOnlyPlan(words, command.MoveLeaders{Goal: command.RestoreLeaders})
}
