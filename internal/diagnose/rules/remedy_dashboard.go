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
// into a broker of kstate's simulated cluster (the lab), or draining a broker of its leaders. They are
// planned from a frame.Frame, which is the dashboard's state at one moment.

// undoLabFaults returns the remedy for a lab broker that was killed or has injected faults, such as
// "unfreeze broker 2, and reconnect broker 2 to ZooKeeper".
func undoLabFaults(rp *remedyPlanner, current *frame.Frame, f *finding.Finding) []Plan {
	id := *f.Broker
	i := slices.IndexFunc(current.Brokers, func(b history.BrokerStatus) bool { return b.ID == id })
	broker := &current.Brokers[i]
	if rp.wasKilled(broker) {
		return []Plan{start(id)}
	}

	var repairs []string
	for _, cmd := range broker.BrokenBy {
		// Only SetBehavior, CutBroker and FillDisk commands have a symptom.
		if command.Symptom(cmd) != "" {
			repairs = append(repairs, describeLabRepair(id, cmd))
		}
	}
	return dashboardOnlyPlan(strings.Join(repairs, ", and "), command.HealBroker{Broker: id})
}

// describeLabRepair says what an operator would do about a real broker with the given fault.
func describeLabRepair(id int32, fault command.Command) string {
	switch fault := fault.(type) {
	case command.SetBehavior:
		return fmt.Sprintf(behaviorRepairFormats[fault.Behavior], id)
	case command.CutBroker:
		if fault.From == command.ZooKeeperSide {
			return fmt.Sprintf("reconnect broker %d to ZooKeeper", id)
		}
		return fmt.Sprintf("reconnect broker %d to the controller", id)
	default: // command.FillDisk
		return fmt.Sprintf("free disk space on broker %d", id)
	}
}

// behaviorRepairFormats describes the repair of each faulty behavior. Each format takes the broker's ID.
var behaviorRepairFormats = map[command.Behavior]string{
	command.Silent:        "get broker %d responding to the controller again",
	command.Refusing:      "reopen broker %d's port",
	command.Lagging:       "get broker %d replicating again",
	command.Frozen:        "unfreeze broker %d",
	command.Misadvertised: "correct broker %d's advertised.listeners",
	command.Denying:       "restore client ACLs on broker %d",
}

// finishOrRestoreDrain returns the remedy that completes an interrupted drain. For a finished drain,
// it returns the remedy that moves leadership back.
func finishOrRestoreDrain(rp *remedyPlanner, current *frame.Frame, f *finding.Finding) []Plan {
	id := *f.Broker
	drain := rp.facts.Drained[id]
	if drain.IsUnfinished() {
		if current.Batches != nil && !current.Batches.Over {
			return nil // the dashboard is still carrying out a change in batches
		}
		return []Plan{rp.finishDrain()}
	}

	description := fmt.Sprintf("restore broker %d's leaders when you are done", id)
	if laterChange := drain.Later; laterChange != "" {
		description = fmt.Sprintf("undo the later change first (%s); then you can restore broker %d", laterChange, id)
	}
	return dashboardOnlyPlan(description, command.MoveLeaders{Goal: command.RestoreLeaders})
}

// dashboardOnlyPlan returns a list of one plan, whose action can be performed only from the dashboard.
func dashboardOnlyPlan(description string, cmd command.Command) []Plan {
	return []Plan{planOf(action{
		verb: finding.ActionOther, description: description, dashboardCommands: []command.Command{cmd},
	})}
}
