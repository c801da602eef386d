package ui

import (
	"slices"

	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/ui/internal/facts"
)

// outageScript is the last guided demo. It runs in a scenario (a prepared situation in the simulated
// cluster) in which a broker has died. The operator finds the cause and starts the broker.
type outageScript struct {
	repaired bool // the operator has started the dead broker
}

// begin makes sure that the controller runs. The scenario does the rest of the set-up.
func (s *outageScript) begin(d *dashboard) { d.sendCommand(command.Continue{}) }

// advance notices the repair. Home then shows the recovery, unless the operator steps through it.
func (s *outageScript) advance(d *dashboard) {
	if s.repaired || !scenarioBrokersAreUp(d.frame) {
		return
	}

	s.repaired = true
	if !d.showsSteps() {
		d.show(&d.home)
	}
}

// scenarioBrokersAreUp reports whether the lab's scenario has been set up and all brokers are running.
func scenarioBrokersAreUp(f *frame.Frame) bool {
	isDown := func(b history.BrokerStatus) bool { return !facts.IsUp(&b) }
	return f.Scenario != nil && f.Scenario.Ready && !slices.ContainsFunc(f.Brokers, isDown)
}

func (s *outageScript) hint(d *dashboard) line {
	scenario := d.frame.Scenario
	switch {
	case scenario == nil || !scenario.Ready:
		return d.demoStatusHint(faint, "setting up …")
	case scenario.Reached:
		return line{{heading, "That was the last demo. "}, {plain, "Try "}, {strong, observeOwnClusterCommand}}
	case s.repaired && d.pace.Held:
		return d.demoKeyHint("→", "to step, or space to run to the end")
	case s.repaired:
		return d.demoStatusHint(strong, "the cluster is recovering …")
	default:
		return d.demoKeyHint("w", "for the cause, f for the fix, 2 for the worst topics")
	}
}
