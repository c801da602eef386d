package kafkalog

import (
	"slices"
	"strings"

	"kstate/model"
)

// Other programs write into a broker's files. Kafka's script for ZooKeeper uses the same server.log.
// This file recognizes the lines of ZooKeeper servers and of unrelated programs, which are skipped.

// zooKeeperLoggers are the prefixes of logger names that a ZooKeeper server uses but a broker
// doesn't. ZooKeeper embeds Jetty.
var zooKeeperLoggers = []string{
	"org.apache.zookeeper.server.",
	"org.apache.zookeeper.audit.",
	"org.apache.zookeeper.metrics.",
	"org.apache.zookeeper.util.ServiceUtils",
	"o.a.z.s.",
	"o.a.zookeeper.server.",
	"org.eclipse.jetty.",
}

// zooKeeperLayout appears in each line of a ZooKeeper server that uses its own logging settings.
const zooKeeperLayout = "[myid:"

// isFromZooKeeperServer reports whether an entry counts as written by a ZooKeeper server.
func (e *entry) isFromZooKeeperServer() bool {
	// Servers and brokers share these loggers, so their routine lines don't show that a broker runs.
	if strings.HasPrefix(e.logger, "org.apache.zookeeper.common.") {
		return e.level < model.Warn
	}
	return e.inZooKeeperLayout ||
		slices.ContainsFunc(zooKeeperLoggers, func(prefix string) bool { return strings.HasPrefix(e.logger, prefix) })
}

// recordLogger records whether e's logger belongs to Kafka or to another program.
func (o *origin) recordLogger(e *entry) {
	isKafka := strings.HasPrefix(e.logger, "kafka.") || strings.HasPrefix(e.logger, "k.") || strings.HasPrefix(e.logger, "state.")
	if isKafka {
		o.kafkaLogger = true
	}
	if e.inZooKeeperLayout || (!isKafka && strings.Contains(e.logger, ".")) {
		o.otherLogger = true
	}
}

// skipOtherPrograms marks the origins that belong to other programs, such as Kafka Connect or an
// application, whose clients log the same messages as a broker. It does nothing unless some origin
// is clearly a broker.
func (l *Log) skipOtherPrograms() {
	if !l.HasBrokerLines() {
		return
	}

	for _, o := range l.origins {
		mayBeBroker := o.kafkaLogger || o.isClearlyBroker() || brokerLogFile.MatchString(o.log)
		o.skipped = o.otherLogger && !mayBeBroker
		if o.skipped && o.latest != 0 {
			l.skip(o.log, "not of a broker")
			o.earliest = 0
			o.latest = 0
		}
	}
}
