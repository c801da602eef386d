package security

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/internal/kafka/kerberos"
	"kstate/model"
	"kstate/zkwatch"
)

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
		return false, true, err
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
// given.RootCAs or given.Certificates is set, it is used instead of the trust store or key store.
// If a client certificate is loaded from the key store, identity describes it. The caller must
// specify the expected server names with ExpectNames or ExpectOwnName.
func ZooKeeperTLS(s Settings, given *tls.Config) (config *tls.Config, identity string, err error) {
	s = s.forZooKeeper()
	for _, setting := range []string{"ssl.crl.enable", "ssl.ocsp.enable"} {
		if model.IsOn(s.get(setting)) {
			return nil, "", s.settingError(setting, "kstate cannot check whether a certificate is revoked. Set it to false, in a copy of the file or with --override")
		}
	}
	return clientTLS(s, given)
}

// ZooKeeperLogin returns the ZooKeeper SASL login from the JAAS file. It returns nil if there is no
// file or the file configures only Kafka logins. ZooKeeper: ZooKeeperSaslClient,
// SecurityUtils.createSaslClient.
func (j Java) ZooKeeperLogin() (zkwatch.SASL, error) {
	configuredSection := j.properties["zookeeper.sasl.clientconfig"]
	section := cmp.Or(configuredSection, "Client")
	e, found, err := j.findEntryInFile(GSSAPI, section)
	switch {
	case err != nil:
		return nil, err
	case !found:
		required := configuredSection != ""
		return nil, j.checkMissingSection(section, required)
	case !e.Is(loginModules[GSSAPI]):
		// Any login module other than Kerberos's means DIGEST-MD5, even Kafka's PlainLoginModule.
		user, password, err := userAndPassword(e)
		if err != nil {
			return nil, errorAt(e.Origin, "%v", err)
		}
		return digestLogin{user: user, password: password, origin: e.Origin}, nil
	}

	login, err := j.kerberosLogin(e)
	if err != nil {
		return nil, errorAt(e.Origin, "%v", err)
	}
	return &zooKeeperGSSAPI{tickets: kerberos.NewClient(login), java: j, origin: e.Origin}, nil
}

// checkMissingSection decides whether it is an error that the JAAS file has no login for ZooKeeper
// in the wanted section. It is not if there is no file, or if the file seems meant for Kafka alone.
func (j Java) checkMissingSection(wanted string, required bool) error {
	file, _ := j.sections() // the caller has already read it without an error
	names := slices.Sorted(maps.Keys(file))
	hasKafkaSection := slices.ContainsFunc(names, func(name string) bool {
		return name == "KafkaClient" || strings.HasSuffix(name, "KafkaServer")
	})
	misspelt := slices.ContainsFunc(names, func(name string) bool { return strings.EqualFold(name, wanted) })
	onlyForKafka := hasKafkaSection && !required && !misspelt

	switch {
	case j.file == "" || onlyForKafka:
		return nil
	case len(names) == 0:
		return fmt.Errorf("the JAAS file %s is empty", j.file)
	}
	return fmt.Errorf("the JAAS file %s has no login module in a section %s, which is for ZooKeeper. It has: %s", j.file, wanted, strings.Join(names, ", "))
}

// A zooKeeperGSSAPI authenticates to ZooKeeper with Kerberos.
type zooKeeperGSSAPI struct {
	tickets *kerberos.Client
	java    Java
	origin  string
}

func (z *zooKeeperGSSAPI) String() string { return fmt.Sprintf("%s (%s)", z.tickets, z.origin) }

func (z *zooKeeperGSSAPI) Begin(ctx context.Context, host string) (zkwatch.SASLExchange, error) {
	initiator, err := z.tickets.Begin(ctx, z.service(host))
	if err != nil {
		return nil, err
	}
	return &zooKeeperGSSAPIExchange{initiator: initiator}, nil
}

// service returns the Kerberos service of the ZooKeeper server on host. It is zookeeper/HOST, unless
// system properties say otherwise. ZooKeeper: SaslServerPrincipal.
func (z *zooKeeperGSSAPI) service(host string) kerberos.Service {
	properties := z.java.properties
	realm := properties["zookeeper.server.realm"]
	principal := kerberos.ParsePrincipal(properties["zookeeper.server.principal"])
	if principal.Name != "" {
		return kerberos.Service{Name: principal.Name, Realm: cmp.Or(principal.Realm, realm)}
	}

	return kerberos.Service{
		Name:    cmp.Or(properties["zookeeper.sasl.client.username"], "zookeeper"),
		Host:    host,
		Realm:   realm,
		Literal: properties.Off("zookeeper.sasl.client.canonicalize.hostname"),
	}
}

// A zooKeeperGSSAPIExchange is the client side of a single GSSAPI authentication. The client sends
// its ticket, and then its choice of security layer. It is done when the server has accepted that.
type zooKeeperGSSAPIExchange struct {
	initiator *kerberos.Initiator
	step      int // the number of calls to Next so far
}

func (x *zooKeeperGSSAPIExchange) Next(challenge []byte) (response []byte, done bool, err error) {
	const sendTicket, chooseLayer = 1, 2
	x.step++
	switch {
	case x.step == sendTicket:
		return x.initiator.First, false, nil
	case x.step > chooseLayer:
		return nil, true, nil
	case bytes.Contains(challenge, []byte(`nonce="`)):
		return nil, false, errors.New("the server wants DIGEST-MD5, not Kerberos: give a JAAS file with a username and a password")
	}

	// The challenge is the server's offer of security layers.
	response, err = x.initiator.Second(challenge)
	return response, false, err
}

// Refused returns the likely reason why the server has rejected the login.
func (x *zooKeeperGSSAPIExchange) Refused() string {
	return fmt.Sprintf("the ticket is for %s, and the server may have another principal or an old key. -Dzookeeper.server.principal in KAFKA_OPTS names another", x.initiator.Service)
}
