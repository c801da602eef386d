package cli

import (
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"

	"kstate/internal/config"
	"kstate/internal/debug/env"
	"kstate/internal/kafka/security"
)

// The messages for listeners that kstate control cannot use.
const (
	msgNoInterBrokerListener = "kstate uses %s as the inter-broker listener; pass a --listener with that name, not only %s, or --override inter.broker.listener.name=NAME"
	msgWildcardListener      = "--listener %s: this address is advertised to brokers and clients, so it needs a host they can reach"
	msgListenerNotInMap      = "listener.security.protocol.map has only %s; pass --listener NAME://HOST:PORT for those that the brokers use"
	msgNoProtocolMap         = "which security protocol does each --listener use? Pass a broker's server.properties with " +
		"--properties, or --override listener.security.protocol.map=%s (or other protocols, " +
		"with their ssl.* and sasl.* settings)"
)

// parseListeners returns the listeners in --listener, on which kstate control accepts brokers and
// clients. A malformed flag is an error at once. Problems with the settings are collected into one
// error, so that the operator can fix them all together.
func parseListeners(inv *invocation, settings *config.Controller) ([]env.Listener, error) {
	var listeners []env.Listener
	var names, unmappedNames, problems []string
	for _, text := range inv.get(listenerFlag) {
		listener, err := parseListener(inv, text)
		if err != nil {
			return nil, err
		}
		if slices.Contains(names, listener.Name) {
			return nil, inv.usageErrorf("--listener %s: the name %s is given twice", text, listener.Name)
		}
		names = append(names, listener.Name)

		listener.Protocol, err = listenerProtocol(settings, listener.Name)
		switch {
		case err != nil:
			problems = append(problems, fmt.Sprintf("--listener %s: %v", text, err))
		case listener.Protocol == "":
			unmappedNames = append(unmappedNames, listener.Name)
		default:
			listeners = append(listeners, listener)
		}
	}
	if len(names) == 0 {
		return nil, inv.usageErrorf("where can brokers and clients reach kstate? Pass --listener")
	}

	if len(unmappedNames) > 0 {
		problems = append(problems, unmappedListenersProblem(settings, unmappedNames))
	}
	if interBroker := settings.Engine.InterBrokerListener; !slices.Contains(names, interBroker) {
		problems = append(problems, fmt.Sprintf(msgNoInterBrokerListener, interBroker, strings.Join(names, ", ")))
	}
	problems = append(problems, securityProblems(settings, listeners)...)

	if len(problems) > 0 {
		return nil, inv.usageErrorf("%s", strings.Join(problems, ". Also: "))
	}
	return listeners, nil
}

// parseListener parses one value of --listener. The result has no Protocol yet.
func parseListener(inv *invocation, text string) (env.Listener, error) {
	listener := env.Listener{Name: "PLAINTEXT", Address: text}
	if name, address, named := strings.Cut(text, "://"); named {
		listener = env.Listener{Name: strings.ToUpper(name), Address: address}
	}

	host, port, err := splitPort(listener.Address)
	if err != nil || port < 0 || port > maxPort {
		return listener, inv.usageErrorf("--listener %s: must be NAME://HOST:PORT or HOST:PORT", text)
	}
	if isWildcard := host == "" || net.ParseIP(host).IsUnspecified(); isWildcard {
		return listener, inv.usageErrorf(msgWildcardListener, text)
	}
	return listener, nil
}

// listenerProtocol returns a listener's security protocol, or "" if the settings don't specify one.
// Kafka: listener.security.protocol.map.
func listenerProtocol(settings *config.Controller, name string) (security.Protocol, error) {
	// By default, each protocol's name stands for a listener with that protocol.
	if settings.SecurityProtocols == nil {
		if protocol, err := security.ParseProtocol(name); err == nil {
			return protocol, nil
		}
	}

	mapped, ok := settings.SecurityProtocols[name]
	if !ok {
		return "", nil
	}
	protocol, err := security.ParseProtocol(mapped)
	if err != nil {
		return protocol, fmt.Errorf("listener.security.protocol.map: %w", err)
	}
	return protocol, nil
}

// unmappedListenersProblem explains what to do about listeners that have no security protocol.
func unmappedListenersProblem(settings *config.Controller, names []string) string {
	if settings.SecurityProtocols != nil {
		mappedNames := slices.Sorted(maps.Keys(settings.SecurityProtocols))
		return fmt.Sprintf(msgListenerNotInMap, strings.Join(mappedNames, ", "))
	}

	var sampleMap []string
	for _, name := range names {
		sampleMap = append(sampleMap, name+":PLAINTEXT")
	}
	return fmt.Sprintf(msgNoProtocolMap, strings.Join(sampleMap, ","))
}

// securityProblems checks the TLS and SASL settings of the listeners and of the connections to
// brokers, so that mistakes are found before anything starts.
func securityProblems(settings *config.Controller, listeners []env.Listener) []string {
	// Nobody logs in during this check, so it needs no SCRAM credentials.
	noCredentials := func(string, security.Mechanism) (security.ScramCredential, bool, error) {
		return security.ScramCredential{}, false, nil
	}

	var problems []string
	for _, l := range listeners {
		host, _, _ := splitPort(l.Address) // parseListener has checked the address
		secured, err := security.NewListener(l.Name, l.Protocol, settings.Security, noCredentials)
		if err != nil {
			problems = append(problems, fmt.Sprintf("--listener %s://%s (%s): %v", l.Name, l.Address, l.Protocol, err))
		} else if err := secured.CheckHost(host); err != nil {
			problems = append(problems, fmt.Sprintf("--listener %s://%s: %v", l.Name, l.Address, err))
		}

		if l.Name == settings.Engine.InterBrokerListener {
			if _, err := security.BrokerChannel(settings.Security, l.Name, l.Protocol); err != nil {
				problems = append(problems, fmt.Sprintf("cannot connect to brokers on listener %s (%s): %v", l.Name, l.Protocol, err))
			}
		}
	}
	return problems
}
