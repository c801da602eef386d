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

// checkZooKeeperTLS checks the TLS settings of p, if it is a controller that takes part in the migration.
// Call it after compareSetting, which checks only the switch zookeeper.ssl.client.enable.
func (c *checker) checkZooKeeperTLS(p *Process, brokers []*Process) {
	if !p.isController() || !p.hasMigrationFlag() {
		return
	}

	broker := brokerWithZooKeeperTLS(brokers)
	brokersUseTLS := broker != nil
	controllerUsesTLS := isOn(p.Settings, zooKeeperTLSSetting)
	switch {
	case controllerUsesTLS && brokersUseTLS:
		c.compareZooKeeperTLS(p, broker)

	case controllerUsesTLS:
		if !p.has(zooKeeperSocketSetting) && !p.mayBeIncomplete {
			c.addMissingZooKeeperSocket(p)
		}

	case brokersUseTLS:
		// The switch alone wouldn't do, so its finding must suggest the other settings too.
		if f := c.findingFor(p, zooKeeperTLSSetting); f != nil {
			f.fixByCopyingZooKeeperTLS(broker)
		}
	}
}

// compareZooKeeperTLS checks that a controller has the socket and the stores that a broker has. Both
// have TLS enabled.
func (c *checker) compareZooKeeperTLS(controller, broker *Process) {
	lacks := func(setting string) bool { return broker.has(setting) && !controller.has(setting) }

	// A container image or a template may add what the file lacks, so nothing is certainly missing.
	if controller.mayBeIncomplete {
		if lacks(zooKeeperSocketSetting) {
			c.addSettingMayBeMissing(controller, zooKeeperSocketSetting)
		}
		return
	}

	switch {
	case lacks(zooKeeperSocketSetting):
		c.addMissingZooKeeperSocket(controller)

	case lacks(zooKeeperTrustStoreSetting) || lacks(zooKeeperKeyStoreSetting):
		// In a report, the switch stands for all of ZooKeeper's TLS settings.
		c.addSettingDiffers(controller, mustFindCarriedSetting(zooKeeperTLSSetting)).
			because("it lacks the brokers' trust store or key store for ZooKeeper").
			withEffect("Unless its JVM has them, it cannot connect to ZooKeeper, and exits.").
			fixByCopyingZooKeeperTLS(broker)
	}
}

// addSettingMayBeMissing adds a finding that reads "<file> lacks a setting that Kafka needs: <setting>".
func (c *checker) addSettingMayBeMissing(file *Process, setting string) {
	c.add("setting-not-known", file.Name).because(setting).about(setting)
}

func (c *checker) addMissingZooKeeperSocket(controller *Process) {
	c.addInvalidSetting(controller, zooKeeperSocketSetting, "missing: %s", zooKeeperSocketSetting).
		withEffect("It connects to ZooKeeper without TLS, and exits.").
		fixBySetting(zooKeeperSocketSetting, nettySocket)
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
		if value != "" && !isNonSecret(name) {
			value = secretInConfigLine
		}
		lines = append(lines, name+"="+value)
	}
	return lines
}
