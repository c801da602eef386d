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
// user can kill brokers and inject faults. Their checks get the dashboard's current frame, which
// describes the lab's brokers and its controller.

// Kinds of findings about the lab.
const (
	ControllerRival Kind = "controller-rival"
	LabFailure      Kind = "lab-failure"
)

var controllerRivalRule = Rule{
	Kind:        ControllerRival,
	Severity:    finding.SeverityError,
	Description: "dashboard only: in the lab, another process is the controller",
	CheckFrame:  findControllerRival,
	FrameRemedies: func(*remedyPlanner, *frame.Frame, *finding.Finding) []Plan {
		return dashboardOnlyPlan("stop the other controller", command.RivalLeaves{})
	},
}

func findControllerRival(pass *checkPass, current *frame.Frame) {
	kstateIsController := current.Controller.Self
	if current.Mode != frame.LabMode || kstateIsController {
		return
	}

	// The znodes and the frame must agree on who the controller is.
	if id := pass.controllerStatus().ID; id >= 0 && id == current.Controller.ID {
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
func findLabFailure(pass *checkPass, current *frame.Frame) {
	for _, b := range current.Brokers {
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

// labFailureCauseID returns the ID that other findings store in Finding.Because if f is their cause.
func labFailureCauseID(f *finding.Finding) string {
	if isKilledLabBroker(f) {
		// f is shown instead of the broker's ListenerUnreachable finding, so it takes over its effects.
		return brokerProblemCauseID(ListenerUnreachable, *f.Broker)
	}
	return brokerProblemCauseID(LabFailure, *f.Broker)
}

// isKilledLabBroker reports whether f is about a lab broker that was killed but is still registered.
// A killed broker and an injected fault share one kind, but only the remedy for the first starts a broker.
func isKilledLabBroker(f *finding.Finding) bool {
	return f.Is(LabFailure) && len(f.Remedies) > 0 && startsBroker(f.Remedies[0])
}

// mergeIntoLabFailures removes the findings that only restate a fault injected into a lab broker. The
// broker's LabFailure finding takes their place. It modifies list and returns the shortened slice.
func mergeIntoLabFailures(list []finding.Finding) []finding.Finding {
	var faultyBrokers []int32
	for i := range list {
		if f := &list[i]; f.Is(LabFailure) && !isKilledLabBroker(f) {
			takeOverFromRestatements(f, list)
			faultyBrokers = append(faultyBrokers, *f.Broker)
		}
	}
	if len(faultyBrokers) == 0 {
		return list
	}
	return slices.DeleteFunc(list, func(f finding.Finding) bool { return restatesLabFault(&f, faultyBrokers...) })
}

// restatesLabFault reports whether f describes a symptom of the faults injected into one of the brokers.
func restatesLabFault(f *finding.Finding, faultyBrokers ...int32) bool {
	return f.Is(FollowerNotFetching, BrokerSilent) && slices.Contains(faultyBrokers, *f.Broker)
}

// takeOverFromRestatements gives fault the effects of the findings in list that restate it. If any of
// these findings is an error, fault becomes one too.
func takeOverFromRestatements(fault *finding.Finding, list []finding.Finding) {
	for i := range list {
		f := &list[i]
		if !restatesLabFault(f, *fault.Broker) {
			continue
		}

		reattributeEffects(list, causeIDOf(f), labFailureCauseID(fault))
		if f.Severity == finding.SeverityError {
			fault.Severity = finding.SeverityError
		}
	}
}

// reattributeEffects moves the findings in list from one root cause to another.
func reattributeEffects(list []finding.Finding, oldCauseID, newCauseID string) {
	for i := range list {
		if list[i].Because == oldCauseID {
			list[i].Because = newCauseID
		}
	}
}
