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

// pattern returns a glob that matches the file and its rotated copies, since Kafka rolls its logs every hour.
func (f logFile) pattern() string { return string(f) + "*" }

// connectionFaults lists the reasons why one broker's requests to another can fail. They all look
// the same from outside.
const connectionFaults = "the network connection, TLS, authentication or a missing ClusterAction ACL"

// slowness is the most common cause of follower lag. A slow follower may appear stalled between two checks.
const slowness = "a slow link, disk or broker"

// readLogs returns a plan that runs kstate replay to diagnose a problem from a broker's log files.
func readLogs(words string, files ...logFile) Plan {
	var patterns []string
	for _, file := range files {
		patterns = append(patterns, file.pattern())
	}
	return planOf(action{
		verb:      finding.ActionLook,
		words:     words,
		command:   kstate("replay", patterns),
		readsLogs: true,
	})
}

// askBrokers returns a plan, described by words, that runs an audit that also queries the brokers.
func askBrokers(words string) Plan {
	return planOf(action{verb: finding.ActionLook, words: words, command: kstate("audit --ask-brokers")})
}

// findCause returns a plan that lists a symptom's possible causes and tells the operator to check
// the broker's log files to see which one applies.
func findCause(id int32, causes string, files ...logFile) Plan {
	where := strings.Join(fileNames(files), " and ")
	return readLogs(fmt.Sprintf("find the cause in broker %d's %s (%s)", id, where, causes), files...)
}

// findCauseAtController is like findCause, but is for problems with the controller's requests to a
// broker (receiver). The plan normally refers to the controller's log files. It refers to the
// receiving broker's files instead if the controller isn't a live broker. The same applies if
// kstate itself is the controller, since it writes no log files.
func (ab *actionBuilder) findCauseAtController(receiver int32, causes string) Plan {
	controller := ab.controllerStatus().ID
	if !ab.view.IsLive(controller) || ab.isOwnController(controller) {
		return findCause(receiver, causes, serverLog, stateChangeLog)
	}
	return findCause(controller, causes, controllerLog, stateChangeLog)
}

// SeeksCause reports whether the plan includes reading broker logs to find a symptom's cause. If
// so, even a successful simulation doesn't prove that the plan is a fix.
func (p Plan) SeeksCause() bool {
	return slices.ContainsFunc(p.actions, func(a action) bool { return a.readsLogs })
}

// splitAfterLogs splits the plan into its leading log-reading actions and the rest.
func (p Plan) splitAfterLogs() (logReading, rest Plan) {
	n := 0
	for n < len(p.actions) && p.actions[n].readsLogs {
		n++
	}

	rest = p
	rest.actions = p.actions[n:]
	return Plan{actions: p.actions[:n]}, rest
}

// withoutLogs returns the plan without its log-reading actions. It is used in the lab, whose
// simulated brokers write no log files.
func (p Plan) withoutLogs() Plan {
	p.actions = slices.DeleteFunc(slices.Clone(p.actions), func(a action) bool { return a.readsLogs })
	return p
}

func fileNames(files []logFile) (names []string) {
	for _, file := range files {
		names = append(names, string(file))
	}
	return names
}
