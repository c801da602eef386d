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

// brokerWithZooKeeperTLS returns a broker that connects to ZooKeeper with TLS, a file rather than a running one; or nil.
func brokerWithZooKeeperTLS(today []*Process) (found *Process) {
	for _, b := range today {
		if isOn(b.Settings, zooKeeperTLSSetting) && (found == nil || (b.FromFile && !found.FromFile)) {
			found = b
		}
	}
	return found
}

// zooKeeperTLSLines are what a controller needs to connect as a broker does. Without Netty, ZooKeeper's client ignores
// the other settings, and connects in plain text.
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
		if !isPlain(name) {
			s.typ = secretValue
		}
		lines = append(lines, s.line(value))
	}
	return lines
}

// checkZooKeeperTLS checks that a controller with the flag can connect to ZooKeeper with TLS. Each of these settings may
// also be a system property, so one is only missed if the brokers have it in their file, or if there is none.
func (c *checker) checkZooKeeperTLS(p *Process, today []*Process) {
	if !p.isController() || !p.hasFlag() {
		return
	}
	broker := brokerWithZooKeeperTLS(today)
	lacks := func(name string) bool { return !p.has(name) && broker != nil && broker.has(name) }
	isOff := !isOn(p.Settings, zooKeeperTLSSetting)
	var f *Finding
	switch {
	case isOff && broker == nil:
		return
	case isOff: // see compare
		i := slices.IndexFunc(c.findings, func(f Finding) bool { return f.Subject == p.Name && f.Setting == zooKeeperTLSSetting })
		if i < 0 {
			return
		}
		f = &c.findings[i]
	case p.partial: // its image may add the rest
		if lacks(zooKeeperSocketSetting) {
			c.add("setting-not-known", p.Name).because(zooKeeperSocketSetting).Setting = zooKeeperSocketSetting
		}
		return
	case lacks(zooKeeperSocketSetting), broker == nil && !p.has(zooKeeperSocketSetting):
		f = c.addInvalidSetting(p, zooKeeperSocketSetting, "missing: %s", zooKeeperSocketSetting).fixBySetting(zooKeeperSocketSetting, nettySocket)
		f.Then = "It connects to ZooKeeper without TLS, and exits."
		return
	case lacks("zookeeper.ssl.truststore.location"), lacks("zookeeper.ssl.keystore.location"):
		f = c.add("setting-differs", p.Name).because("it lacks the brokers' trust store or key store for ZooKeeper")
		f.Setting = zooKeeperTLSSetting
		f.Then = "Unless its JVM has them, it cannot connect to ZooKeeper, and exits."
	default:
		return
	}
	f.First = "Give it these lines:"
	f.Lines = zooKeeperTLSLines(broker)
}
