package rules

import (
	"fmt"
	"slices"
	"strings"

	"kstate/model/finding"
)

// The brokers' responses show only symptoms. If a symptom has several possible causes that need
// different remedies, its plan begins by reading the log file that tells them apart. This file
// builds those steps.

// A logFile is the name of a log file that a broker writes under Kafka's default log4j.properties.
type logFile string

const (
	serverLog      logFile = "server.log"
	controllerLog  logFile = "controller.log"
	stateChangeLog logFile = "state-change.log"
)

// Likely causes of a symptom, worded for the causes argument of findCause.
const (
	// connectionFaults are the reasons why one broker's requests to another can fail. They all look
	// the same from outside.
	connectionFaults = "the network connection, TLS, authentication or a missing ClusterAction ACL"

	// slownessCauses are the most common causes of follower lag. A slow follower may appear stalled
	// between two checks.
	slownessCauses = "a slow link, disk or broker"
)

// findCause returns a plan that tells the operator to check a broker's log files for the given causes:
//
//	find the cause in broker 2's server.log (a slow link, disk or broker)
func findCause(broker int32, causes string, files ...logFile) Plan {
	var names []string
	for _, file := range files {
		names = append(names, string(file))
	}
	description := fmt.Sprintf("find the cause in broker %d's %s (%s)", broker, strings.Join(names, " and "), causes)
	return readLogs(description, files...)
}

// findCauseAtController is like findCause, but is for problems with the controller's requests to the
// broker receiver. It prefers the controller's log files to the receiver's.
func (ab *actionBuilder) findCauseAtController(receiver int32, causes string) Plan {
	// kstate itself can act as the controller, and then writes no log files.
	controller := ab.controllerStatus().ID
	controllerHasLogs := ab.view.IsLive(controller) && !ab.isOwnController(controller)
	if controllerHasLogs {
		return findCause(controller, causes, controllerLog, stateChangeLog)
	}
	return findCause(receiver, causes, serverLog, stateChangeLog)
}

// readLogs returns a plan that runs "kstate replay" to diagnose a problem from a broker's log files.
func readLogs(description string, files ...logFile) Plan {
	// Kafka rolls its logs every hour, so include the rotated copies.
	var globs []string
	for _, file := range files {
		globs = append(globs, string(file)+"*")
	}
	replay := kstate("replay", globs)
	replay.hasGlobs = true

	return planOf(action{
		verb:        finding.ActionLook,
		description: description,
		command:     replay,
		readsLogs:   true,
	})
}

// ReadsLogs reports whether the plan includes reading broker logs to find a symptom's cause. If
// so, even a successful simulation doesn't prove that the plan is a fix.
func (p Plan) ReadsLogs() bool {
	return slices.ContainsFunc(p.actions, func(a action) bool { return a.readsLogs })
}

// splitAfterLogReading splits the plan into its leading log-reading actions and the rest. The rest keeps the
// plan's conditions and caveats.
func (p Plan) splitAfterLogReading() (logReading, rest Plan) {
	n := 0
	for n < len(p.actions) && p.actions[n].readsLogs {
		n++
	}

	rest = p
	rest.actions = p.actions[n:]
	return Plan{actions: p.actions[:n]}, rest
}

// withoutLogReading returns the plan without its log-reading actions. Use it for simulated
// brokers, which write no log files.
func (p Plan) withoutLogReading() Plan {
	p.actions = slices.DeleteFunc(slices.Clone(p.actions), func(a action) bool { return a.readsLogs })
	return p
}
