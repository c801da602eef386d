package rules

import (
	"fmt"

	"kstate/model/finding"
)

// Starting a broker is pointless while something would make it fail again. The "prerequisites" of a start
// are the steps that remove such causes. Simulated brokers never fail in these ways, so a simulation
// can't show whether the steps are needed, and every plan that starts a broker gets those that apply.

// WithPrerequisites prepends steps to p that deal with crash loops and with topic configs that stop
// brokers. It returns p unchanged if p starts no brokers.
func (rp *remedyPlanner) WithPrerequisites(p Plan) Plan {
	if !p.StartsBrokers() {
		return p
	}
	return sequence(rp.examineCrashLoops(p), rp.fixFatalTopicConfigs(), p)
}

// examineCrashLoops returns a step for each broker that p starts and that has stopped after each of
// its last starts. The step tells the operator to find the cause in the broker's log file.
func (rp *remedyPlanner) examineCrashLoops(p Plan) Plan {
	var steps []Plan
	started := p.Brokers(finding.ActionStart, finding.ActionStartEmpty)
	for _, id := range rp.downBrokersAmong(started) {
		if rp.isInCrashLoop(id) {
			description := fmt.Sprintf(
				"find out from broker %d's %s why it keeps stopping, and fix that", id, serverLog)
			steps = append(steps, readLogs(description, serverLog))
		}
	}
	return sequence(steps...)
}

// fixFatalTopicConfigs returns a step for each topic whose config keeps brokers from starting, or a
// single step if there are many such topics.
func (rp *remedyPlanner) fixFatalTopicConfigs() Plan {
	var steps []Plan
	for _, f := range rp.fatalSettingFindings() {
		steps = append(steps, rp.repairFatalConfigs(&f))
	}
	if len(steps) <= ShortListLen {
		return sequence(steps...)
	}
	summary := fmt.Sprintf("fix the configuration of %d topics, which prevents brokers from starting", len(steps))
	return sequence(steps...).asOneStep(summary)
}

// PrerequisiteTopics returns the topics whose configs WithPrerequisites may change. A simulated
// cluster must include them, or every plan that starts a broker would fail on it.
func (rp *remedyPlanner) PrerequisiteTopics() (topics []string) {
	for _, f := range rp.fatalSettingFindings() {
		topics = append(topics, f.Topic)
	}
	return topics
}
