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
	"kstate/model"
)

// askFlags let a command ask the brokers what ZooKeeper does not show.
func askFlags() flags {
	return askFlagsWith("also query the brokers, using the listener at these addresses")
}

// askFlagsWith is askFlags for a command in which --bootstrap-server means more.
func askFlagsWith(bootstrapUsage string) flags {
	return slices.Concat(
		boolFlag("ask-brokers", "also query each broker's status, leadership and logs, using its registered address (read-only)"),
		stringFlag("listener-name", "NAME", "query the brokers on this listener (default: the first that matches security.protocol in --command-config)"),
		boolFlag("ask-everything", "query every broker about every topic; on a large cluster, the default is to query recently changed "+
			"topics and a sample of the rest"),
		clientFlags(bootstrapUsage))
}

// brokerQueryFlagNames are those that only make sense if the brokers are asked, and so imply it.
var brokerQueryFlagNames = []string{"ask-brokers", "listener-name", "ask-everything"}

// optionalProber is nil unless the flags say to ask the brokers.
func optionalProber(inv *invocation) (*probe.Prober, error) {
	if !queriesBrokers(inv) {
		return nil, nil
	}
	return newProber(inv)
}

func queriesBrokers(inv *invocation) bool {
	return inv.command.Flags().Lookup("ask-brokers") != nil && (slices.ContainsFunc(brokerQueryFlagNames, inv.has) || inv.has("bootstrap-server") || inv.has("command-config"))
}

// brokerPollInterval is the shortest time between two rounds in which the screen asks the brokers.
const brokerPollInterval = 5 * time.Second

// newPoller asks the brokers for the screen: from the start if the flags say so, or else once its key is pressed.
func newPoller(inv *invocation) (*analysis.Poller, error) {
	if inv.has("headless") && slices.ContainsFunc(brokerQueryFlagNames, inv.onCommandLine) {
		return nil, inv.usageErrorf("broker responses are shown only on the dashboard. Without it, use kstate check --ask-brokers")
	}
	p, err := newProber(inv)
	return analysis.NewPoller(p, brokerPollInterval, queriesBrokers(inv)), err
}

// newProber says how to ask the brokers, whether or not the flags say to do so.
func newProber(inv *invocation) (*probe.Prober, error) {
	p := &probe.Prober{Listener: inv.text("listener-name"), Everything: inv.has("ask-everything")}
	p.Clock = clock.New() // a stall of kstate's own must not count against a broker
	var err error
	if inv.has("bootstrap-server") {
		if p.Bootstrap, err = bootstrapServers(inv); err != nil {
			return nil, err
		}
	}
	if p.Channel, err = clientChannel(inv); err != nil || inv.has("command-config") || inv.has("bootstrap-server") {
		return p, err
	}
	if err := useBrokerLogin(inv, p); err != nil {
		p.NoChannel = fmt.Errorf("cannot connect to the brokers with their own settings: %w. Correct that, or pass a client's settings with --command-config", err)
	}
	if p.NoChannel != nil && queriesBrokers(inv) { // or else the screen says so if it is told to ask
		return nil, p.NoChannel
	}
	return p, nil
}

// useBrokerLogin takes the broker's own login from --properties, if there is no listener in plaintext.
func useBrokerLogin(inv *invocation, p *probe.Prober) error {
	b, settings, err := connectionSettings(inv)
	listener, protocol, secured := b.SecuredListener(p.Listener)
	if err != nil || !secured {
		return err
	}
	channel, err := security.BrokerChannel(settings, listener, protocol)
	if err == nil {
		p.Listener, p.Channel = listener, channel
	}
	return err
}

// rejectBrokerQueries refuses to ask the brokers about a saved cluster: they may be another one's by now.
// A plan may still name --bootstrap-server, to show the request that it would send.
func rejectBrokerQueries(inv *invocation) error {
	if inv.command.Flags().Lookup("ask-brokers") == nil {
		return nil
	}
	if slices.ContainsFunc(brokerQueryFlagNames, inv.has) || inv.has("bootstrap-server") && !inv.has("dry-run") && !inv.has("list") && !inv.has("verify") {
		return inv.usageErrorf("querying brokers requires --zookeeper. To save their responses to a file, run kstate export --ask-brokers")
	}
	return nil
}

// brokerQueryArguments let a suggested command ask the brokers as this one does. They leave out --bootstrap-server,
// which would change how some commands write.
func brokerQueryArguments(inv *invocation, answers state.BrokerAnswers) (arguments string) {
	if !answers.Asked() || !inv.has("zookeeper") {
		return ""
	}
	arguments = " --ask-brokers"
	if ids := answers.IDs(); len(ids) > 0 && (inv.has("listener-name") || inv.has("bootstrap-server")) {
		arguments += " --listener-name " + model.QuoteTopic(answers.Brokers[ids[0]].Listener)
	}
	if inv.onCommandLine("command-config") {
		arguments += " --command-config " + model.QuoteTopic(inv.text("command-config"))
	}
	return arguments
}
