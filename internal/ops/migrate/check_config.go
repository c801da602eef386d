package migrate

import (
	"strings"

	"kstate/model/znode"
)

// This file checks the znodes below /config for values that the brokers tolerate, but that a
// migration fails to copy to KRaft or to write back to ZooKeeper.

// checkConfig checks the config znode of a topic, broker, user, client or IP address. If the znode
// isn't readable, only its name is checked.
func (c *checker) checkConfig(ref znode.Ref, path string, data []byte, readable bool) {
	switch ref.Entity {
	case znode.ConfigTypeTopics:
		// A topic's config only has to parse, which addUnparsableConfigs checks.

	case znode.ConfigTypeBrokers:
		c.checkBrokerConfigName(path, ref.Name)
		settings, _ := decodeConfig(path, data, readable) // addUnparsableConfigs reports the error
		c.checkDynamicBrokerSettings(path, settings)

	default:
		c.checkQuotaZnode(ref, path, data, readable)
	}
}

// decodeConfig decodes a config znode. It returns no settings if the znode isn't readable.
func decodeConfig(path string, data []byte, readable bool) (map[string]string, error) {
	if !readable {
		return nil, nil
	}
	return znode.DecodeConfig(path, data)
}

// checkBrokerConfigName checks that a child of /config/brokers is named after a broker ID or
// <default>.
func (c *checker) checkBrokerConfigName(path, name string) {
	if _, isID := znode.ParseID(name); !isID && name != znode.DefaultEntity {
		c.add("broker-config-name-invalid", path)
	}
}

// checkDynamicBrokerSettings warns of the settings that may not work in KRaft. A controller needs
// the brokers' secret to decrypt a password, and KRaft has no dynamic advertised.listeners.
func (c *checker) checkDynamicBrokerSettings(path string, settings map[string]string) {
	if hasEncryptedSetting(settings) {
		c.add("encoded-secret", path)
	}
	if _, ok := settings["advertised.listeners"]; ok {
		c.add("dynamic-advertised-listeners", path)
	}
}

// encryptedSuffixes identifies the settings that Kafka encrypts in ZooKeeper.
// Kafka: DynamicBrokerConfig.isPasswordConfig.
var encryptedSuffixes = []string{
	"ssl.keystore.password", "ssl.key.password", "ssl.truststore.password", "ssl.keystore.key",
	"ssl.keystore.certificate.chain", "ssl.truststore.certificates", "sasl.jaas.config",
}

func hasEncryptedSetting(settings map[string]string) bool {
	for name := range settings {
		for _, suffix := range encryptedSuffixes {
			if strings.HasSuffix(name, suffix) {
				return true
			}
		}
	}
	return false
}
