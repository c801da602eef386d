package rules

import (
	"fmt"

	"kstate/model/finding"
)

// The functions in this file put preparatory steps before a plan. A simulation can't show whether these
// steps help, so they are added without the comparison that selects the guards in remedy_guards.go.
//
// sequence(a, b) is the plan "a, and then b". A step that isn't needed is an empty Plan, which adds nothing.

// QueryFirst prepends a step that queries the brokers. Use it when their responses would
// show whether p loses records.
func QueryFirst(p Plan) Plan {
	query := askBrokers("query the brokers to see which logs they have, and follow the advice that you get then")
	return sequence(query, p)
}

// WithPrerequisites prepends steps that deal with what would make a broker fail again: a crash loop,
// or a topic's config. Only real brokers fail in those ways. It returns p unchanged if p starts no brokers.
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

// WithFirstAid adds to p the steps that depend on what a simulation lacks: the brokers' responses, and
// the controller's in-memory state or pending step.
func (rp *remedyPlanner) WithFirstAid(p Plan) Plan {
	// A broker that starts would let the controller finish a deletion that it still has queued. So
	// cancel that deletion first, or warn of it.
	deletionAware := rp.withQueuedDeletionPrecautions(p)

	// If the plan begins by reading log files, that stays first: it changes nothing and identifies the cause.
	logReading, rest := deletionAware.splitAfterLogReading()
	return sequence(
		logReading,
		rp.checkNoneIsRunning(p),         // check that the brokers to start haven't merely lost ZooKeeper
		rp.abandonPendingRequestFirst(p), // if kstate's own controller is paused
		rp.saveLogsBefore(p),             // back up the logs that p may cause to be truncated
		rp.endOldProcesses(p),            // end old processes, such as hung ones, of the brokers to start
		rp.reclaimForeignBrokers(p),      // stop and reconfigure brokers that have joined another cluster
		rp.withZombiesReconnected(rest),  // the plan itself, but running brokers are reconnected instead of started
	)
}
