package rules

// A simulation lacks the brokers' processes and logs, and the controller's in-memory state. This file
// adds the steps that those call for. It does so after any simulation, when a plan is about to be shown.

// QueryFirst prepends a step that queries the brokers. Use it when their responses would
// show whether p loses records.
func QueryFirst(p Plan) Plan {
	query := askBrokers("query the brokers to see which logs they have, and follow the advice that you get then")
	return sequence(query, p)
}

// WithRealClusterSteps returns p as the operator should carry it out on the real cluster.
func (rp *remedyPlanner) WithRealClusterSteps(p Plan) Plan {
	// Reading log files changes nothing and identifies the cause, so it stays ahead of the preparations.
	logReading, repair := rp.withQueuedDeletionPrecautions(p).splitAfterLogReading()

	// A zombie is a broker that runs without being registered. It needs a connection instead of a start.
	return sequence(logReading, rp.preparationsFor(p), rp.withZombiesReconnected(repair))
}

// preparationsFor returns the steps that must precede p, because of the brokers that it starts or the
// changes that it makes. Each part is an empty Plan unless p needs it.
func (rp *remedyPlanner) preparationsFor(p Plan) Plan {
	return sequence(
		rp.checkNoneIsRunning(p),    // the brokers to start may merely have lost ZooKeeper
		rp.abandonRequestBefore(p),  // kstate's own controller may be paused before a request
		rp.saveLogsBefore(p),        // p may cause logs to be truncated
		rp.endOldProcesses(p),       // the brokers to start may still have a hung process
		rp.reclaimForeignBrokers(p), // the brokers to start may have joined another cluster
	)
}
