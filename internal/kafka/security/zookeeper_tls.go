package security

import (
	"crypto/tls"
	"maps"
	"strings"

	"kstate/model"
)

// This file builds the TLS configuration for ZooKeeper from the zookeeper.ssl.* settings.

// ZooKeeperTLSSwitch is the setting that turns on TLS to ZooKeeper.
const ZooKeeperTLSSwitch = "zookeeper.ssl.client.enable"

// tlsProperties maps each system property to the setting that it stands in for. Kafka: ZkConfigs.
var tlsProperties = map[string]string{
	"zookeeper.client.secure":           ZooKeeperTLSSwitch,
	"zookeeper.ssl.keyStore.location":   "zookeeper.ssl.keystore.location",
	"zookeeper.ssl.keyStore.password":   "zookeeper.ssl.keystore.password",
	"zookeeper.ssl.trustStore.location": "zookeeper.ssl.truststore.location",
	"zookeeper.ssl.trustStore.password": "zookeeper.ssl.truststore.password",
}

// forZooKeeper returns the zookeeper.* settings without that prefix, so that zookeeper.ssl.* can be
// read like Kafka's own ssl.*. System properties fill in for settings that are missing.
func (s Settings) forZooKeeper() Settings {
	const prefix = "zookeeper."
	values := map[string]string{}
	for property, setting := range tlsProperties {
		if value, ok := s.Java.properties[property]; ok {
			values[setting] = value
		}
	}
	if s.Java.properties.Off("zookeeper.ssl.hostnameVerification") {
		values[prefix+identificationSetting] = ""
	}
	maps.Copy(values, s.Values)

	return Settings{
		Values:        withPrefixRemoved(values, prefix),
		Unresolved:    withPrefixRemoved(s.Unresolved, prefix),
		Origin:        s.Origin,
		removedPrefix: prefix,
	}
}

// WantZooKeeperTLS reports whether zookeeper.ssl.client.enable, or the equivalent system property,
// enables TLS for ZooKeeper. given is false if neither is set.
func (s Settings) WantZooKeeperTLS() (on, given bool, err error) {
	const setting = "ssl.client.enable"
	s = s.forZooKeeper()
	if err := s.checkResolved(setting); err != nil {
		return false, true, err // a value that can't be used still counts as given
	}

	text := strings.ToLower(s.get(setting))
	switch text {
	case "", "true", "false":
		return text == "true", text != "", nil
	default:
		return false, true, s.settingError(setting, "%q is not true or false", Excerpt(text))
	}
}

// ZooKeeperTLS builds a TLS client configuration from the zookeeper.ssl.* settings. If
// preloaded.RootCAs or preloaded.Certificates is set, it is used instead of the trust store or key store.
// If a client certificate is loaded from the key store, identity describes it. The caller must
// specify the expected server names with ExpectNames or ExpectOwnName.
func ZooKeeperTLS(s Settings, preloaded *tls.Config) (config *tls.Config, identity string, err error) {
	s = s.forZooKeeper()
	for _, setting := range []string{"ssl.crl.enable", "ssl.ocsp.enable"} {
		if model.IsOn(s.get(setting)) {
			return nil, "", s.settingError(setting, "kstate cannot check whether a certificate is revoked. Set it to false, in a copy of the file or with --override")
		}
	}
	return clientTLS(s, preloaded)
}
