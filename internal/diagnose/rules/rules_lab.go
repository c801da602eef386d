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

// This file has the rules about the lab, kstate's built-in cluster of simulated brokers, in which the
// user can kill brokers and inject faults. They are listed in screenRules. Their checks get a
// frame.Frame, which holds everything needed to draw the dashboard once.

var controllerRivalRule = Rule{
	Kind:        ControllerRival,
	Severity:    finding.SeverityError,
	Description: "dashboard only: in the lab, another process is the controller",
	CheckFrame:  findControllerRival,
	FrameRemedies: func(*remedyPlanner, *frame.Frame, *finding.Finding) []Plan {
		return dashboardOnlyPlan("stop the other controller", command.RivalLeaves{})
	},
}

func findControllerRival(pass *checkPass, shown *frame.Frame) {
	labIsOnStandby := shown.Mode == frame.LabMode && !shown.Controller.Self
	if !labIsOnStandby {
		return
	}

	// The znodes and the frame must agree on who the controller is.
	if id := pass.controllerStatus().ID; id >= 0 && id == shown.Controller.ID {
		pass.report(finding.Finding{Text: "another process is the controller, so the lab's own is on standby"})
	}
}

var labFailureRule = Rule{
	Kind:          LabFailure,
	Severity:      finding.SeverityWarning,
	Description:   "dashboard only: you or a scenario have broken something in the lab",
	CheckFrame:    findLabFailure,
	RootCauseID:   labFailureCauseID,
	FrameRemedies: undoLabFaults,
}

// findLabFailure reports each broker that was killed but is still registered, or has injected faults.
func findLabFailure(pass *checkPass, shown *frame.Frame) {
	for _, b := range shown.Brokers {
		if pass.wasKilled(&b) {
			pass.reportKilledLabBroker(b.ID)
		} else {
			pass.reportInjectedFaults(&b)
		}
	}
}

func (pass *checkPass) reportKilledLabBroker(id int32) {
	f := aboutBroker(id)
	f.Headline = fmt.Sprintf("broker %d was killed", id)
	f.Text = f.Headline + "; the controller will notice when its ZooKeeper session expires"
	pass.report(f)
}

// reportInjectedFaults reports the faults injected into b, if there are any, in one finding:
//
//	broker 2 refuses connections and is cut off from ZooKeeper
func (pass *checkPass) reportInjectedFaults(b *history.BrokerStatus) {
	var symptoms []string
	for _, fault := range b.BrokenBy {
		// A stopped broker or a failed disk has no symptom here, because other rules report it.
		if symptom := command.Symptom(fault); symptom != "" {
			symptoms = append(symptoms, symptom)
		}
	}
	if symptoms != nil {
		pass.reportf(aboutBroker(b.ID), "broker %d %s", b.ID, strings.Join(symptoms, " and "))
	}
}

// labFailureCauseID returns the ID that other findings store in Finding.Because if f is their cause. The
// finding about a killed broker replaces its ListenerUnreachable finding, so it takes over that ID.
func labFailureCauseID(f *finding.Finding) string {
	if isKilledLabBroker(f) {
		return brokerProblemCauseID(ListenerUnreachable, *f.Broker)
	}
	return brokerProblemAsRootCause(f)
}

// isKilledLabBroker reports whether f is about a lab broker that was killed but is still registered.
// Such a finding is recognized by its first remedy, which starts the broker.
func isKilledLabBroker(f *finding.Finding) bool {
	if !f.Is(LabFailure) || len(f.Remedies) == 0 {
		return false
	}
	actions := f.Remedies[0].Order
	return slices.ContainsFunc(actions, func(a finding.Action) bool { return a.Kind == finding.ActionStart })
}

// mergeIntoLabFailures removes findings that only restate a fault injected into a lab broker. Any
// effects of a removed finding are attributed to the broker's LabFailure finding instead. If a
// removed finding was an error, the LabFailure finding becomes an error too.
func mergeIntoLabFailures(list []finding.Finding) []finding.Finding {
	faultByBroker := map[int32]*finding.Finding{}
	for i := range list {
		if f := &list[i]; f.Is(LabFailure) && !isKilledLabBroker(f) {
			faultByBroker[*f.Broker] = f
		}
	}
	if len(faultByBroker) == 0 {
		return list
	}

	restatesFault := func(f finding.Finding) bool {
		return f.Is(FollowerNotFetching, BrokerSilent) && faultByBroker[*f.Broker] != nil
	}

	// Let each fault take the place of the findings that restate it.
	newCauseIDs := map[string]string{} // by the ID of a removed finding
	for _, f := range list {
		if !restatesFault(f) {
			continue
		}
		fault := faultByBroker[*f.Broker]
		newCauseIDs[causeIDOf(&f)] = causeIDOf(fault)
		if f.Severity == finding.SeverityError {
			fault.Severity = finding.SeverityError
		}
	}

	for i := range list {
		if id := newCauseIDs[list[i].Because]; id != "" {
			list[i].Because = id
		}
	}
	return slices.DeleteFunc(list, restatesFault)
}
