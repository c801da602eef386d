package cli

import (
	"fmt"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"kstate/internal/kafka/client"
	"kstate/internal/kafka/security"
)

// requestFlags are askFlags for a command that can also send its change to the controller. That is for what
// can't be done by writing a znode.
func requestFlags() flags {
	return askFlagsWith("also query the brokers, and send the change to the controller over the Kafka protocol instead of writing to ZooKeeper")
}

// clientFlags say how to reach the brokers.
func clientFlags(bootstrapUsage string) flags {
	return slices.Concat(
		withNormalizer(stringFlag("bootstrap-server", "HOST:PORT[,...]", bootstrapUsage), trimComma),
		fileFlag("command-config", "FILE", "client properties for connecting to the brokers, as used by Kafka's tools "+
			"(security.protocol, sasl.*, ssl.*)"))
}

// listenerPrefix may stand before an address. As for Kafka's clients, it does not choose the protocol.
var listenerPrefix = regexp.MustCompile(`^[\w.-]+://`)

func bootstrapServers(inv *invocation) ([]string, error) {
	var servers []string
	if _, after, login := strings.Cut(inv.text("bootstrap-server"), "@"); login { // don't repeat what may be a password
		return nil, inv.usageErrorf("--bootstrap-server ...@%s: must be HOST:PORT[,...], and credentials belong in the file for --command-config", after[strings.LastIndex(after, "@")+1:])
	}
	for s := range strings.SplitSeq(inv.text("bootstrap-server"), ",") {
		address := listenerPrefix.ReplaceAllString(strings.TrimSpace(s), "")
		host, port, err := splitPort(address)
		isSetting := strings.Contains(host, "=") // such as bootstrap.servers=k1:9092
		if err != nil || host == "" || isSetting || port < 1 || port > 65535 {
			return nil, inv.usageErrorf("--bootstrap-server %s: must be HOST:PORT[,...]", s)
		}
		servers = append(servers, address)
	}
	return servers, nil
}

// clientChannel reads --command-config. Without it, the channel is in plaintext.
func clientChannel(inv *invocation) (security.Channel, error) {
	if !inv.has("command-config") {
		return security.Channel{Protocol: security.Plaintext}, nil
	}
	if inv.fileCache.client != nil {
		return *inv.fileCache.client, nil
	}
	settings, err := securitySettings(inv, "command-config")
	if err != nil {
		return security.Channel{}, err
	}
	how, err := security.ClientChannel(settings)
	if err != nil {
		return how, fmt.Errorf("--command-config: %w", err)
	}
	if _, given := settings.Values["security.protocol"]; !given {
		inv.notify(fmt.Sprintf("--command-config %s has no line security.protocol=..., so kstate connects to brokers in PLAINTEXT and does not authenticate", settings.Origin))
	}
	inv.fileCache.client = &how
	return how, nil
}

// openBrokers reads the settings. It doesn't connect yet.
func openBrokers(inv *invocation) (*client.Client, error) {
	servers, err := bootstrapServers(inv)
	if err != nil {
		return nil, err
	}
	how, err := clientChannel(inv)
	if err != nil {
		return nil, err
	}
	newClient := client.New
	if inv.readOnly() {
		newClient = client.NewReadOnly
	}
	c, err := newClient(servers, how)
	if err != nil {
		return nil, err
	}
	c.Timeout = max(inv.duration("timeout", followTimeout), time.Second)
	return c, nil
}

func splitPort(address string) (host string, port int, err error) {
	host, text, err := net.SplitHostPort(address)
	if err != nil {
		return "", 0, err
	}
	port, err = strconv.Atoi(text)
	return host, port, err
}
