package cli

import (
	"fmt"
	"slices"
	"time"

	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/state"
	"kstate/internal/debug/analysis"
	"kstate/internal/kafka/security"
	"kstate/internal/util/clock"
	"kstate/internal/util/shell"
)

// This file decides how kstate queries the brokers for what ZooKeeper doesn't show, such as the state
// of their logs. A probe.Prober sends the queries. ask_mode.go decides whether to.

var (
	askBrokersFlag = boolFlag("ask-brokers",
		"query the brokers even where that is not the default, and fail if they can't be queried")
	listenerNameFlag = stringFlag("listener-name", "NAME",
		"query the brokers on this listener (default: the first that matches security.protocol in --command-config)")
	askEverythingFlag = boolFlag("ask-everything",
		"query every broker about every topic; on a large cluster, the default is to query recently changed topics and a sample of the rest")
)

// brokerQueryFlags let a command query the brokers.
var brokerQueryFlags = flags{
	askBrokersFlag, listenerNameFlag, askEverythingFlag, bootstrapServerFlag, commandConfigFlag,
}

// The errors for broker queries that are not possible.
const (
	msgQueriesNeedDashboard = "broker responses are shown only on the dashboard. Without it, use kstate check"
	msgQueriesNeedZooKeeper = "querying brokers requires --zookeeper. To save their responses to a file, run kstate export"
	msgBrokerLoginFailed    = "cannot connect to the brokers with their own settings: %w"
)

// optionalProber returns a prober if the command queries the brokers, and otherwise nil.
func optionalProber(inv *invocation) (*probe.Prober, error) {
	if queryModeOf(inv) == noQueries {
		return nil, nil
	}
	return newProber(inv)
}

// brokerPollInterval is the shortest time between two rounds of the dashboard's queries.
const brokerPollInterval = 5 * time.Second

// newPoller returns the poller that queries the brokers for the dashboard, and its prober. The operator
// can turn the poller on and off with a key.
func newPoller(inv *invocation) (*analysis.Poller, *probe.Prober, error) {
	if inv.has(headlessFlag) && slices.ContainsFunc(queryOnlyFlags, inv.onCommandLine) {
		return nil, nil, inv.usageErrorf(msgQueriesNeedDashboard)
	}
	prober, err := newProber(inv)
	return analysis.NewPoller(prober, brokerPollInterval, queryModeOf(inv) != noQueries), prober, err
}

// newProber returns a prober for the brokers, whether or not the flags say to query them.
func newProber(inv *invocation) (*probe.Prober, error) {
	p := &probe.Prober{
		Listener:   inv.get(listenerNameFlag),
		Everything: inv.has(askEverythingFlag),
		Optional:   queryModeOf(inv) != requestedQueries,
		Memory:     &probe.Memory{},
		Clock:      clock.New(), // a stall in kstate itself must not count against a broker
	}

	var err error
	if inv.has(bootstrapServerFlag) {
		if p.Bootstrap, err = bootstrapServers(inv); err != nil {
			return nil, err
		}
	}
	p.Channel, err = clientChannel(inv)
	if err != nil || inv.hasAny(commandConfigFlag, bootstrapServerFlag) {
		return p, err
	}

	// There are no client settings, so try the brokers' own.
	if err := useBrokerLogin(inv, p); err != nil {
		p.NoChannel = fmt.Errorf(msgBrokerLoginFailed, err)
	}

	// If no flag asks for the queries, this error is only reported once they are tried.
	if p.NoChannel != nil && !p.Optional {
		return nil, fmt.Errorf("%w. Correct that, or pass a client's settings with --command-config", p.NoChannel)
	}
	return p, nil
}

// useBrokerLogin makes p log in as a broker would, with the settings in --properties. It leaves p
// unchanged if it can use a plaintext listener, or if the settings don't describe its listener.
func useBrokerLogin(inv *invocation, p *probe.Prober) error {
	broker, settings, err := connectionSettings(inv)
	listener, protocol, secured := broker.SecuredListener(p.Listener)
	if err != nil || !secured {
		return err
	}

	channel, err := security.BrokerChannel(settings, listener, protocol)
	if err != nil {
		return err
	}
	p.Listener = listener
	p.Channel = channel
	return nil
}

// borrowsBrokerLogin reports whether p logs in as a broker although no flag has asked for that.
func borrowsBrokerLogin(p *probe.Prober) bool {
	return p.Optional && p.Channel.Protocol != security.Plaintext
}

// rejectBrokerQueries returns an error if the flags say to query the brokers. Call it for a cluster
// that is read from files, whose brokers' addresses may belong to another cluster by now.
func rejectBrokerQueries(inv *invocation) error {
	if !inv.accepts(askBrokersFlag) {
		return nil
	}

	// A dry run may name --bootstrap-server, to show the request that it would send. So may the
	// read-only modes of kstate reassign.
	contactsBootstrap := inv.has(bootstrapServerFlag) && !inv.hasAny(dryRunFlag, listFlag, verifyFlag)
	if inv.hasAny(queryOnlyFlags...) || contactsBootstrap {
		return inv.usageErrorf(msgQueriesNeedZooKeeper)
	}
	return nil
}

// brokerQueryArguments returns the flags with which a suggested command queries the brokers as this
// command did. It omits --bootstrap-server, which would change how some commands write.
func brokerQueryArguments(inv *invocation, answers state.BrokerAnswers) shell.Args {
	if !answers.Asked() || !inv.has(zookeeperFlag) {
		return nil
	}

	var arguments shell.Args
	if ids := answers.IDs(); len(ids) > 0 && inv.hasAny(listenerNameFlag, bootstrapServerFlag) {
		arguments = shell.Option("--listener-name", quoteArgument(answers.Brokers[ids[0]].Listener))
	}
	arguments = append(arguments, repeatedArguments(inv, commandConfigFlag)...)
	if arguments == nil && overrulesZooKeeperOnly(inv) {
		return shell.Literals("--ask-brokers")
	}
	return arguments
}
