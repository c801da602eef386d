package znode

import (
	_ "embed"
	"slices"
	"strings"
)

// secretWords holds the lowercase substrings that mark the name of a config or field as secret.
// Kafka: ConfigDef.Type.PASSWORD, ScramCredentialUtils, DelegationTokenManager.
var secretWords = []string{
	"password", "secret", "jaas",
	"scram", "hmac", "salt", "storedkey", "stored_key", "serverkey", "server_key",
	"credential", "token",
	"keystore.key", "keystore.certificate", "truststore.certificates", "private",
}

// IsSecret reports whether a config or field with the given name may hold a secret. When in doubt,
// it returns true. The dashboard, journals, exports and logs all use this rule. For broker configs,
// see IsSecretBrokerSetting.
func IsSecret(name string) bool {
	name = strings.ToLower(name)
	return slices.ContainsFunc(secretWords, func(w string) bool { return strings.Contains(name, w) })
}

// plainBrokerSettings holds the sorted names of the broker configs that are safe to show in plain
// text: those in Kafka 3.9.3's KafkaConfig.configDef whose type is not PASSWORD, the throttles in
// DynamicConfig.Broker, and AclAuthorizer's configs.
var plainBrokerSettings = strings.Fields(plainBrokerSettingsFile)

//go:embed settings_plain.txt
var plainBrokerSettingsFile string // one name per line, sorted

// PlainBrokerSettings returns the sorted names of the broker configs that Kafka defines, excluding passwords.
func PlainBrokerSettings() []string { return slices.Clone(plainBrokerSettings) }

// quotaSettings lists the configs of users, clients and IP addresses that are safe to show.
// Kafka: DynamicConfig.
var quotaSettings = []string{
	"producer_byte_rate",
	"consumer_byte_rate",
	"request_percentage",
	"controller_mutation_rate",
	"connection_creation_rate",
}

// IsSecretBrokerSetting reports whether the named broker config may hold a secret. Like Kafka, it
// treats every unknown config as secret, because plugins choose their own names for their keys.
// Kafka: KafkaConfig.maybeSensitive, configType.
func IsSecretBrokerSetting(name string) bool {
	// A per-listener override, "listener.name.LISTENER.CONFIG", is as secret as CONFIG itself.
	if rest, ok := strings.CutPrefix(name, "listener.name."); ok {
		_, name, _ = strings.Cut(rest, ".")
	}

	_, isPlain := slices.BinarySearch(plainBrokerSettings, name)
	return !isPlain
}

// isSecretSetting reports whether a config of the given entity type may hold a secret.
func isSecretSetting(entityType, name, value string) bool {
	switch entityType {
	case ConfigTypeTopics:
		return IsSecret(name) || IsSecret(value)
	case ConfigTypeBrokers:
		return IsSecretBrokerSetting(name)
	}

	// For users, clients and IP addresses, anything but a quota may be a credential.
	return !slices.Contains(quotaSettings, name)
}

// SecretSettings decodes a config znode and returns its settings and the sorted names of those that
// may hold secrets. If data can't be decoded but may contain a secret, readable is false.
//
// Kafka's own znodes outside /config are assumed to hold no secrets. Another application's data is
// never readable.
func SecretSettings(path string, data []byte) (config map[string]string, secret []string, readable bool) {
	// Deal with the znodes that are not an entity's config first.
	ref := ParsePath(path)
	switch {
	case len(data) == 0:
		return nil, nil, true
	case HasForeignData(path):
		return nil, nil, false
	case ref.Kind != ConfigEntityKind:
		return nil, nil, true
	}

	// DecodeConfig treats malformed data as an empty config, so check the JSON's shape as well.
	root, isJSON, _ := readLenientJSON(path, data)
	configNode := root.get("config")
	config, err := DecodeConfig(path, data)
	if err != nil || !isJSON || configNode == nil || configNode.kind != jsonObject {
		// The secrets can't be picked out, so the znode is safe to show only if it belongs to a
		// topic and contains none of secretWords.
		return nil, nil, ref.Entity == ConfigTypeTopics && !IsSecret(string(data))
	}

	for name, value := range config {
		if isSecretSetting(ref.Entity, name, value) {
			secret = append(secret, name)
		}
	}
	slices.Sort(secret)
	return config, secret, true
}

// mustMaskValue reports whether an error message about the given field of a znode must hide the
// field's value, because it may be a secret.
func mustMaskValue(path, field string) bool {
	ref := ParsePath(path)
	return ref.Kind == ConfigEntityKind && (ref.Entity != ConfigTypeTopics || IsSecret(field))
}
