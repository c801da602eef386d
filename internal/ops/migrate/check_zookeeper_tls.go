package migrate

import (
	"cmp"
	"maps"
	"slices"
	"strings"
)

// During a migration, the KRaft controllers connect to ZooKeeper. This file checks their TLS settings
// for that connection, mostly by comparing them with a broker's. Any of these settings may be a JVM
// system property instead, which kstate can't see. So a setting that the broker's config lacks too
// doesn't count as missing.

const (
	zooKeeperTLSSetting        = "zookeeper.ssl.client.enable"
	zooKeeperTrustStoreSetting = "zookeeper.ssl.truststore.location"
	zooKeeperKeyStoreSetting   = "zookeeper.ssl.keystore.location"
	zooKeeperSocketSetting     = "zookeeper.clientCnxnSocket"

	// With any other socket, ZooKeeper's client ignores the TLS settings and connects in plain text.
	nettySocket = "org.apache.zookeeper.ClientCnxnSocketNetty"
)

// checkZooKeeperTLS checks p's TLS settings for ZooKeeper against those of the cluster's current
// brokers, if p is a controller that takes part in the migration.
func (c *checker) checkZooKeeperTLS(p *Process, brokers []*Process) {
	if !p.isController() || !p.hasMigrationFlag() {
		return
	}

	tlsBroker := brokerWithZooKeeperTLS(brokers)
	if isOn(p.Settings, zooKeeperTLSSetting) {
		c.checkZooKeeperSocketAndStores(p, tlsBroker)
		return
	}

	// If only the brokers use TLS, compareSetting has reported that one setting. The controller needs
	// the others too.
	if f := c.findingFor(p, zooKeeperTLSSetting); f != nil && tlsBroker != nil {
		f.fixByCopyingZooKeeperTLS(tlsBroker)
	}
}

// checkZooKeeperSocketAndStores checks that a controller that has TLS enabled also has the Netty
// socket and the stores. broker is nil if no broker uses TLS. Then only the socket is required.
func (c *checker) checkZooKeeperSocketAndStores(controller, broker *Process) {
	onlyBrokerHas := func(setting string) bool {
		return broker != nil && broker.has(setting) && !controller.has(setting)
	}

	// A container image or a template may add what the file lacks, so nothing is certainly missing.
	if controller.mayBeIncomplete {
		if onlyBrokerHas(zooKeeperSocketSetting) {
			c.add("setting-not-known", controller.Name).because(zooKeeperSocketSetting).about(zooKeeperSocketSetting)
		}
		return
	}

	needsSocket := broker == nil || broker.has(zooKeeperSocketSetting)
	if needsSocket && !controller.has(zooKeeperSocketSetting) {
		f := c.addInvalidSetting(controller, zooKeeperSocketSetting, "missing: %s", zooKeeperSocketSetting)
		f.Effect = "It connects to ZooKeeper without TLS, and exits."
		f.fixBySetting(zooKeeperSocketSetting, nettySocket)
		return
	}

	if onlyBrokerHas(zooKeeperTrustStoreSetting) || onlyBrokerHas(zooKeeperKeyStoreSetting) {
		const why = "it lacks the brokers' trust store or key store for ZooKeeper"
		f := c.add("setting-differs", controller.Name).because(why).about(zooKeeperTLSSetting)
		f.Effect = "Unless its JVM has them, it cannot connect to ZooKeeper, and exits."
		f.fixByCopyingZooKeeperTLS(broker)
	}
}

// fixByCopyingZooKeeperTLS replaces f's fix with the advice to copy broker's TLS settings.
func (f *Finding) fixByCopyingZooKeeperTLS(broker *Process) {
	f.Fix = "Give it these lines:"
	f.Lines = zooKeeperTLSLines(broker)
}

// brokerWithZooKeeperTLS returns a broker that connects to ZooKeeper with TLS, or nil. It prefers a
// broker's config file to the settings that a running broker reports.
func brokerWithZooKeeperTLS(brokers []*Process) *Process {
	var running *Process
	for _, broker := range brokers {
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

// zooKeeperTLSLines returns the name=value lines that a controller needs to connect to ZooKeeper as
// broker does, with secrets masked. They name a socket even if the broker's settings don't.
func zooKeeperTLSLines(broker *Process) []string {
	socket, _ := broker.value(zooKeeperSocketSetting)
	lines := []string{
		zooKeeperTLSSetting + "=true",
		zooKeeperSocketSetting + "=" + cmp.Or(socket, nettySocket),
	}

	for _, name := range slices.Sorted(maps.Keys(broker.Settings)) {
		if !strings.HasPrefix(name, "zookeeper.ssl.") || name == zooKeeperTLSSetting {
			continue
		}
		value, _ := broker.value(name)
		if value == "" && !broker.FromFile {
			continue // a running broker also lists the settings that aren't set
		}

		setting := carriedSetting{name: name}
		if !isNonSecret(name) {
			setting.typ = secretValue // so that configLine masks it
		}
		lines = append(lines, setting.configLine(value))
	}
	return lines
}
