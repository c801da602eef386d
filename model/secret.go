package model

import (
	_ "embed"
	"regexp"
	"slices"
	"strings"
)

// secretWords are parts of the names of secret settings and fields, in lower case.
// Kafka: ConfigDef.Type.PASSWORD, ScramCredentialUtils, DelegationTokenManager.
var secretWords = []string{"password", "secret", "jaas", "scram", "hmac", "salt", "storedkey", "stored_key", "serverkey", "server_key",
	"credential", "token", "keystore.key", "keystore.certificate", "truststore.certificates", "private"}

// IsSecret reports whether a config or field with the given name may hold a secret. When in doubt,
// it returns true. The dashboard, journals, exports and logs all use this rule. For broker configs,
// see IsSecretBrokerSetting.
func IsSecret(name string) bool {
	name = strings.ToLower(name)
	return slices.ContainsFunc(secretWords, func(w string) bool { return strings.Contains(name, w) })
}

// plainBrokerSettings are the settings of brokers that Kafka knows and that are no
// passwords. They are those of KafkaConfig.configDef in Kafka 3.9.2 whose type is not
// PASSWORD, the throttles of DynamicConfig.Broker, and the settings of AclAuthorizer.
var plainBrokerSettings = strings.Fields(plainBrokerText)

//go:embed settings_plain.txt
var plainBrokerText string // one name a line, sorted

// PlainBrokerSettings returns the sorted names of the broker configs that Kafka defines, excluding passwords.
func PlainBrokerSettings() []string { return slices.Clone(plainBrokerSettings) }

// plainQuotas are the settings of users, clients and addresses that are no credentials.
// Kafka: DynamicConfig.
var plainQuotas = []string{"producer_byte_rate", "consumer_byte_rate", "request_percentage", "controller_mutation_rate", "connection_creation_rate"}

// IsSecretBrokerSetting reports whether the named broker config may hold a secret. Like Kafka, it
// treats every unknown config as secret, because plugins choose their own names for their keys.
// Kafka: KafkaConfig.maybeSensitive, configType.
func IsSecretBrokerSetting(name string) bool {
	if rest, ok := strings.CutPrefix(name, "listener.name."); ok {
		_, name, _ = strings.Cut(rest, ".")
	}
	_, plain := slices.BinarySearch(plainBrokerSettings, name)
	return !plain
}

// isSecretSetting tells the same for a setting in the znode of an entity.
func isSecretSetting(entity, name, value string) bool {
	switch entity {
	case ConfigTypeTopics:
		return IsSecret(name) || IsSecret(value)
	case ConfigTypeBrokers:
		return IsSecretBrokerSetting(name)
	}
	return !slices.Contains(plainQuotas, name)
}

// foreignSecretWords suggest that another application's znode has a secret. They match too much for Kafka's settings.
var foreignSecretWords = []string{"pass", "pwd", "secret", "token", "credential", "jaas",
	"privatekey", "private key", "private_key", "private-key", "private.key"}

var (
	// keyInName finds api_key, aes-key-value and accessKeyId, but not keyspace or monkey.
	keyInName = regexp.MustCompile(`(?i:(^|[^a-z]|api)keys?([^a-z]|$))|Keys?([^a-z]|$)`)
	// loginInURL allows for the slashes that JSON may escape.
	loginInURL = regexp.MustCompile(`:\\?/\\?/[^\s"/@:]*(:[^\s"@]*)?@`)
)

func mentionsSecret(text string) bool {
	lower := strings.ToLower(text)
	hasWord := slices.ContainsFunc(foreignSecretWords, func(w string) bool { return strings.Contains(lower, w) })
	return hasWord || keyInName.MatchString(text) || loginInURL.MatchString(text)
}

// SecretSettings decodes a config znode and returns its settings and the sorted names of those that
// may hold secrets. If data can't be decoded but may contain a secret, readable is false.
//
// Kafka's own znodes outside /config are assumed to hold no secrets. An unrecognized znode under
// /config is treated as a broker's config znode. For any other unrecognized znode, readable is
// false if the path or data looks like it contains a secret.
func SecretSettings(path string, data []byte) (config map[string]string, secret []string, readable bool) {
	ref := ParsePath(path)
	switch {
	case len(data) == 0:
		return nil, nil, true
	case ref.Kind == UnknownZnode && strings.HasPrefix(path, ConfigPath+"/"):
		ref.Entity = ConfigTypeBrokers
	case ref.Kind == UnknownZnode, ref.Kind == RootZnode:
		return nil, nil, !mentionsSecret(path) && !mentionsSecret(string(data))
	case ref.Kind != ConfigEntityZnode:
		return nil, nil, true
	}
	root, ok, _ := readLenientJSON(path, data)
	list := root.get("config")
	config, err := DecodeConfig(path, data)
	if err != nil || !ok || list == nil || list.kind != jsonObject {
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

// quotesSecrets tells whether an error about a znode must not quote its data.
func quotesSecrets(path, field string) bool {
	ref := ParsePath(path)
	return ref.Kind == ConfigEntityZnode && (ref.Entity != ConfigTypeTopics || IsSecret(field))
}
