package cli

import (
	"slices"

	"kstate/internal/cluster/source"
)

// This file decides whether a command queries the brokers. On a live cluster it does, unless it is told
// not to, because ZooKeeper can't show a hung broker, a full disk or a follower that has stopped.

// A queryMode says whether a command queries the brokers, and on whose decision.
type queryMode uint8

const (
	noQueries queryMode = iota

	// defaultQueries: no flag has decided. Failing to query never ends the command.
	defaultQueries

	// requestedQueries: a flag asks for them, so a failure is also the command's.
	requestedQueries
)

// queryOnlyFlags lists the flags that have no purpose other than querying the brokers.
var queryOnlyFlags = flags{askBrokersFlag, listenerNameFlag, askEverythingFlag}

// queryFlags lists all flags that ask for the queries.
var queryFlags = joinFlags(queryOnlyFlags, bootstrapServerFlag, commandConfigFlag)

var zookeeperOnlyFlag = boolFlag("zookeeper-only",
	"don't query the brokers; a hung broker, a full disk or a stopped follower then goes unnoticed")

func queryModeOf(inv *invocation) queryMode {
	// A listing of znodes has no use for the responses, and a headless dashboard can't show them.
	needsRequest := commandName(inv.command) == "state" || inv.has(headlessFlag)

	switch {
	case !inv.accepts(askBrokersFlag):
		return noQueries
	case inv.hasAny(queryFlags...):
		return requestedQueries
	case needsRequest || forbidsQueries(inv):
		return noQueries
	}
	return defaultQueries
}

// forbidsQueries reports whether the operator has said not to query the brokers.
func forbidsQueries(inv *invocation) bool {
	isSetToFalse := inv.origin(askBrokersFlag) != "" && !inv.hasAny(queryFlags...)
	return inv.has(zookeeperOnlyFlag) || isSetToFalse
}

// checkQueryFlags returns a usage error if the command line both asks for the queries and forbids them.
func (inv *invocation) checkQueryFlags() error {
	if i := slices.IndexFunc(queryFlags, inv.has); i >= 0 && inv.has(zookeeperOnlyFlag) {
		const conflict = "--%s queries the brokers, so it can't be used with --zookeeper-only. Pass only one"
		return inv.usageErrorf(conflict, queryFlags[i].Name())
	}
	return nil
}

// sourceToJudge is like sourceOf, for a command that can give an all-clear. Brokers that can't be queried
// are then a doubt, even if no flag asked for the queries.
func sourceToJudge(inv *invocation) (source.Source, error) {
	from, err := sourceOf(inv)
	live, isLive := from.(source.Live)
	if err != nil || !isLive {
		return from, err
	}

	live.OnUnasked = inv.reportQueryFailure
	live.OmitFruitless = false
	return live, nil
}
