package broker

import (
	"maps"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
	"kstate/model/znode"
)

const minISRSetting = "min.insync.replicas"

// kafkaDefaults holds the configs that the brokers report even if nobody has set them.
var kafkaDefaults = map[string]string{
	minISRSetting:                             "1",
	model.UncleanSetting:                      "false",
	"delete.topic.enable":                     "true",
	"auto.leader.rebalance.enable":            "true",
	"leader.imbalance.check.interval.seconds": "300",
	"leader.imbalance.per.broker.percentage":  "10",
	"default.replication.factor":              "1",
	"authorizer.class.name":                   "",
	"num.partitions":                          "1",
}

// SetProperties sets extra server.properties entries for all brokers, replacing any set earlier.
// The entries supplement each broker's Settings. The brokers report them to clients, but only
// min.insync.replicas affects their behaviour.
func (c *Cluster) SetProperties(values map[string]string) {
	c.update(func() { c.properties = maps.Clone(values) })
}

// properties returns the contents of the broker's server.properties.
func (b *Broker) properties() map[string]string {
	all := map[string]string{}
	maps.Copy(all, b.cluster.properties)
	maps.Copy(all, map[string]string{
		"broker.id":                     strconv.Itoa(int(b.id)),
		"log.dirs":                      strings.Join(b.disk.paths(), ","),
		"inter.broker.listener.name":    b.settings.Listener,
		"inter.broker.protocol.version": b.settings.InterBrokerProtocol.String(),
		"replica.lag.time.max.ms":       strconv.FormatInt(b.settings.ReplicaLagTime.Milliseconds(), 10),
		"zookeeper.session.timeout.ms":  strconv.FormatInt(b.settings.SessionTimeout.Milliseconds(), 10),
		"controlled.shutdown.enable":    strconv.FormatBool(!b.settings.NoControlledShutdown),
		"auto.create.topics.enable":     "false",
	})
	return all
}

// A configValue is a config's effective value and its source.
type configValue struct {
	value  string
	source kmsg.ConfigSource
}

// noTopic makes effectiveConfig look up the broker's own value.
const noTopic = ""

// effectiveConfig returns the value of a config that applies to a topic. A dynamic config in
// ZooKeeper takes precedence over server.properties, which takes precedence over Kafka's default.
//
// Kafka: DynamicBrokerConfig, LogConfig.fromProps.
func (b *Broker) effectiveConfig(name, topic string) configValue {
	if value, path := znode.FindSetting(name, topic, b.id, b.cluster.cfg.Znode); path != "" {
		return configValue{value, b.dynamicSource(path)}
	}
	if value, ok := b.properties()[name]; ok {
		return configValue{value, kmsg.ConfigSourceStaticBrokerConfig}
	}
	return configValue{kafkaDefaults[name], kmsg.ConfigSourceDefaultConfig}
}

// dynamicSource returns the source to report for a value from the config znode at path.
func (b *Broker) dynamicSource(path string) kmsg.ConfigSource {
	switch path {
	case znode.BrokerConfigPath(b.id):
		return kmsg.ConfigSourceDynamicBrokerConfig
	case znode.BrokerDefaultConfigPath():
		return kmsg.ConfigSourceDynamicDefaultBrokerConfig
	default:
		return kmsg.ConfigSourceDynamicTopicConfig
	}
}
