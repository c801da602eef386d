package migrate

import (
	"maps"
	"path"
	"slices"
	"strings"

	"kstate/internal/config"
)

// A broker has one config file for ZooKeeper mode and another for KRaft mode. This file reduces each
// to a canonical form, so that two files that mean the same compare equal.

const controlPlaneSetting = "control.plane.listener.name"

// canonicalBrokerSettings returns those settings of p that should be the same in a broker's two files,
// in a canonical spelling. It leaves out the endpoints of the given control plane listeners, for which
// KRaft has no use.
func (p *Process) canonicalBrokerSettings(controlPlaneListeners []string) map[string]string {
	settings := maps.Clone(logStorageDefaults)
	for name, value := range p.Settings {
		if isComparedBetweenFiles(name) {
			settings[name] = strings.Join(splitList(value), ",") // drops the spaces around commas
		}
	}
	maps.DeleteFunc(settings, func(name, value string) bool {
		kafkaDefault, listed := commonlyRepeatedDefaults[name]
		return listed && strings.EqualFold(value, kafkaDefault)
	})

	// Either of two settings can name the inter-broker listener.
	delete(settings, config.ListenerProtocol)
	settings[config.ListenerName] = p.interBrokerListener()

	settings[listenersSetting] = endpointsExcept(settings[listenersSetting], controlPlaneListeners)
	settings[advertisedSetting] = endpointsExcept(settings[advertisedSetting], controlPlaneListeners)

	// Kafka falls back on log.dir.
	if dir, set := settings["log.dir"]; set && !p.has("log.dirs") {
		settings["log.dirs"] = dir
	}
	delete(settings, "log.dir")
	settings["log.dirs"] = canonicalDirs(settings["log.dirs"])
	return settings
}

// isComparedBetweenFiles reports whether a setting should be the same in a broker's two files. It
// leaves out those in carriedSettings, which have checks of their own.
func isComparedBetweenFiles(name string) bool {
	looksLikeKafkaSetting := strings.Contains(name, ".") || name == listenersSetting
	isCarried := slices.ContainsFunc(carriedSettings, func(s carriedSetting) bool {
		return s.name == name || strings.HasSuffix(name, "."+s.name) // perhaps with a listener's prefix
	})
	return looksLikeKafkaSetting && !isCarried && !mayChangeInMigration(name)
}

// mayChangeInMigration reports whether a broker's two files must or may differ in a setting.
func mayChangeInMigration(name string) bool {
	if slices.Contains(settingsChangedByMigration, name) {
		return true
	}
	return slices.ContainsFunc(prefixesChangedByMigration, func(prefix string) bool {
		return strings.HasPrefix(name, prefix)
	})
}

// endpointsExcept removes the endpoints of some listeners, whose names are in upper case, from a list
// such as "PLAINTEXT://:9092,CONTROL://:9093".
func endpointsExcept(list string, listeners []string) string {
	endpoints := slices.DeleteFunc(splitList(list), func(endpoint string) bool {
		listener, _, _ := strings.Cut(endpoint, ":")
		return slices.Contains(listeners, strings.ToUpper(listener))
	})
	return strings.Join(endpoints, ",")
}

// canonicalDirs cleans and sorts a list of directories, because neither the spelling nor the order
// of the paths matters. For example, "/b/,/a" becomes "/a,/b".
func canonicalDirs(list string) string {
	dirs := splitList(list)
	for i, dir := range dirs {
		dirs[i] = path.Clean(strings.ReplaceAll(dir, `\`, "/"))
	}
	slices.Sort(dirs)
	return strings.Join(dirs, ",")
}

var settingsChangedByMigration = []string{
	"delegation.token.master.key",
	"inter.broker.protocol.version",
	"listener.security.protocol.map",
	"log.message.format.version",
	"node.id",
	"process.roles",
	"reserved.broker.max.id",
}

var prefixesChangedByMigration = []string{
	"broker.heartbeat",
	"broker.id",
	"broker.session",
	"control.plane.",
	"controlled.shutdown.max",
	"controlled.shutdown.retry",
	"controller.",
	"kraft.",
	"leader.imbalance.",
	"metadata.",
	"password.encoder.",
	"sasl.mechanism.controller.",
	"zookeeper.",
}

// logStorageDefaults holds Kafka's defaults for where and how long a broker keeps its records. They
// are filled in, so that a missing setting can be compared with an explicit one.
var logStorageDefaults = map[string]string{
	"log.dirs":            "/tmp/kafka-logs",
	"log.cleanup.policy":  "delete",
	"log.retention.hours": "168",
	"log.retention.bytes": "-1",
}

// commonlyRepeatedDefaults holds defaults of Kafka's that config files often repeat. They are
// dropped, because it makes no difference whether a file has them.
var commonlyRepeatedDefaults = map[string]string{
	"num.network.threads":                      "3",
	"num.io.threads":                           "8",
	"num.replica.fetchers":                     "1",
	"num.recovery.threads.per.data.dir":        "1",
	"socket.send.buffer.bytes":                 "102400",
	"socket.receive.buffer.bytes":              "102400",
	"socket.request.max.bytes":                 "104857600",
	"log.segment.bytes":                        "1073741824",
	"log.retention.check.interval.ms":          "300000",
	"log.cleaner.enable":                       "true",
	"offsets.topic.replication.factor":         "3",
	"transaction.state.log.replication.factor": "3",
	"transaction.state.log.min.isr":            "2",
	"group.initial.rebalance.delay.ms":         "3000",
	"message.max.bytes":                        "1048588",
	"compression.type":                         "producer",
	"replica.lag.time.max.ms":                  "30000",
	"controlled.shutdown.enable":               "true",
	"sasl.enabled.mechanisms":                  "GSSAPI",
	"sasl.mechanism.inter.broker.protocol":     "GSSAPI",
	clientAuthSetting:                          "none",
}
