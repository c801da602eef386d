package migrate

import (
	"cmp"
	"maps"
	"slices"
	"strings"
)

const (
	zooKeeperTLSSetting    = "zookeeper.ssl.client.enable"
	zooKeeperSocketSetting = "zookeeper.clientCnxnSocket"
	nettySocket            = "org.apache.zookeeper.ClientCnxnSocketNetty"
)

// checkZooKeeperTLS checks that a controller with the migration flag can connect to ZooKeeper with
// TLS. Each of the settings for that may also be a system property. So a setting counts as missing
// only if a current broker has it or, for the socket, if no broker uses TLS to compare with.
func (c *checker) checkZooKeeperTLS(p *Process, current []*Process) {
	if !p.isController() || !p.hasMigrationFlag() {
		return
	}
	broker := brokerWithZooKeeperTLS(current)

	// If only the brokers use TLS, compareSetting has reported that. Complete its fix.
	if !isOn(p.Settings, zooKeeperTLSSetting) {
		if f := c.findingFor(p, zooKeeperTLSSetting); f != nil && broker != nil {
			f.fixByZooKeeperTLSOf(broker)
		}
		return
	}

	lacks := func(name string) bool { return !p.has(name) && broker != nil && broker.has(name) }
	switch {
	case p.mayBeIncomplete: // its image may add the rest
		if lacks(zooKeeperSocketSetting) {
			c.add("setting-not-known", p.Name).because(zooKeeperSocketSetting).about(zooKeeperSocketSetting)
		}
	case lacks(zooKeeperSocketSetting), broker == nil && !p.has(zooKeeperSocketSetting):
		f := c.addInvalidSetting(p, zooKeeperSocketSetting, "missing: %s", zooKeeperSocketSetting)
		f.Effect = "It connects to ZooKeeper without TLS, and exits."
		f.fixBySetting(zooKeeperSocketSetting, nettySocket)
	case lacks("zookeeper.ssl.truststore.location"), lacks("zookeeper.ssl.keystore.location"):
		const why = "it lacks the brokers' trust store or key store for ZooKeeper"
		f := c.add("setting-differs", p.Name).because(why).about(zooKeeperTLSSetting)
		f.Effect = "Unless its JVM has them, it cannot connect to ZooKeeper, and exits."
		f.fixByZooKeeperTLSOf(broker)
	}
}

// fixByZooKeeperTLSOf replaces f's fix with the advice to copy a broker's TLS settings for ZooKeeper.
func (f *Finding) fixByZooKeeperTLSOf(broker *Process) {
	f.Fix = "Give it these lines:"
	f.Lines = zooKeeperTLSLines(broker)
}

// brokerWithZooKeeperTLS returns a broker that connects to ZooKeeper with TLS, or nil. It prefers a
// file to a running broker.
func brokerWithZooKeeperTLS(current []*Process) *Process {
	var running *Process
	for _, broker := range current {
		if !isOn(broker.Settings, zooKeeperTLSSetting) {
			continue
		}
		if broker.FromFile {
			return broker
		}
		if running == nil {
			running = broker
		}
	}
	return running
}

// zooKeeperTLSLines returns the lines that a controller needs to connect to ZooKeeper as broker
// does, with secrets masked. They always name a socket, because without Netty's, ZooKeeper's client
// ignores the other settings and connects in plain text.
func zooKeeperTLSLines(broker *Process) []string {
	socket, _ := broker.value(zooKeeperSocketSetting)
	lines := []string{zooKeeperTLSSetting + "=true", zooKeeperSocketSetting + "=" + cmp.Or(socket, nettySocket)}
	for _, name := range slices.Sorted(maps.Keys(broker.Settings)) {
		value, _ := broker.value(name)
		isUnset := value == "" && !broker.FromFile // a running broker lists every setting
		if !strings.HasPrefix(name, "zookeeper.ssl.") || name == zooKeeperTLSSetting || isUnset {
			continue
		}
		s := carriedSetting{name: name}
		if !isNonSecret(name) {
			s.typ = secretValue
		}
		lines = append(lines, s.configLine(value))
	}
	return lines
}
