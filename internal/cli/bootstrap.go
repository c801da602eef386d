package cli

import (
	"fmt"
	"net"
	"regexp"
	"strconv"
	"strings"
	"time"

	"kstate/internal/kafka/client"
	"kstate/internal/kafka/security"
)

// This file builds a Kafka client from --bootstrap-server and --command-config, which work as they
// do in Kafka's own tools.

// The flags that say how to reach the brokers.
var (
	bootstrapServerFlag = stringFlag("bootstrap-server", "HOST:PORT[,...]",
		"query the brokers on the listener at these addresses").
		withNormalizer(trimComma)

	commandConfigFlag = fileFlag("command-config", "FILE",
		"client properties for connecting to the brokers, as used by Kafka's tools (security.protocol, sasl.*, ssl.*)")
)

// controllerRequestFlags are the brokerQueryFlags of a command that can also send its change to
// the controller. Some changes can't be made by writing a znode.
var controllerRequestFlags = brokerQueryFlags.withVariants(
	bootstrapServerFlag.withUsage("query the brokers on this listener, and send the change to the controller over the Kafka protocol instead of writing to ZooKeeper"))

// bootstrapOnlyFlags are for a command that queries the brokers only through --bootstrap-server.
var bootstrapOnlyFlags = flags{
	bootstrapServerFlag.withUsage("also query the brokers for information that is not in ZooKeeper"),
	commandConfigFlag,
}

// listenerPrefix matches a listener's name before an address, such as "SSL://". As in Kafka's
// clients, the name doesn't choose the protocol.
var listenerPrefix = regexp.MustCompile(`^[\w.-]+://`)

const maxPort = 65535

// The messages about credentials that are in the wrong place or missing.
const (
	msgCredentialsInAddress = "--bootstrap-server ...@%s: must be HOST:PORT[,...], and credentials belong in the file for --command-config"
	msgNoSecurityProtocol   = "--command-config %s has no line security.protocol=..., so kstate connects to brokers in PLAINTEXT and does not authenticate"
)

// bootstrapServers returns the addresses in --bootstrap-server, each as HOST:PORT.
func bootstrapServers(inv *invocation) ([]string, error) {
	list := inv.get(bootstrapServerFlag)

	// The text before an "@" may contain a password, so the error must not repeat it.
	if at := strings.LastIndex(list, "@"); at >= 0 {
		return nil, inv.usageErrorf(msgCredentialsInAddress, list[at+1:])
	}

	var servers []string
	for server := range strings.SplitSeq(list, ",") {
		address := listenerPrefix.ReplaceAllString(strings.TrimSpace(server), "")
		host, port, err := splitPort(address)
		isSetting := strings.Contains(host, "=") // such as bootstrap.servers=k1:9092
		if err != nil || host == "" || isSetting || port < 1 || port > maxPort {
			return nil, inv.usageErrorf("--bootstrap-server %s: must be HOST:PORT[,...]", server)
		}
		servers = append(servers, address)
	}
	return servers, nil
}

// clientChannel returns the TLS and SASL settings in --command-config. Without that flag, the
// channel is plaintext.
func clientChannel(inv *invocation) (security.Channel, error) {
	if !inv.has(commandConfigFlag) {
		return security.Channel{Protocol: security.Plaintext}, nil
	}
	if inv.fileCache.client != nil {
		return *inv.fileCache.client, nil
	}

	settings, err := securitySettingsInFile(inv, commandConfigFlag)
	if err != nil {
		return security.Channel{}, err
	}
	channel, err := security.ClientChannel(settings)
	if err != nil {
		return channel, fmt.Errorf("--command-config: %w", err)
	}
	if _, hasProtocol := settings.Values["security.protocol"]; !hasProtocol {
		inv.notify(fmt.Sprintf(msgNoSecurityProtocol, settings.Origin))
	}

	inv.fileCache.client = &channel
	return channel, nil
}

// newBrokerClient returns a client for the brokers in --bootstrap-server. It doesn't connect yet.
func newBrokerClient(inv *invocation) (*client.Client, error) {
	servers, err := bootstrapServers(inv)
	if err != nil {
		return nil, err
	}
	channel, err := clientChannel(inv)
	if err != nil {
		return nil, err
	}

	newClient := client.New
	if inv.readOnly() {
		newClient = client.NewReadOnly
	}
	c, err := newClient(servers, channel)
	if err != nil {
		return nil, err
	}

	// --timeout 0 means not to wait for a change's outcome, but the request itself still needs time.
	c.Timeout = max(inv.get(outcomeTimeoutFlag), time.Second)
	return c, nil
}

// splitPort is like net.SplitHostPort, but returns the port as a number.
func splitPort(address string) (host string, port int, err error) {
	host, text, err := net.SplitHostPort(address)
	if err != nil {
		return "", 0, err
	}
	port, err = strconv.Atoi(text)
	return host, port, err
}

// optionalBrokerClient returns a client for --bootstrap-server, or nil without that flag.
func optionalBrokerClient(inv *invocation) (*client.Client, error) {
	if !inv.has(bootstrapServerFlag) {
		return nil, nil
	}
	return newBrokerClient(inv)
}
