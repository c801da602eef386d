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

// tlsProperties are the system properties that stand in for settings. Kafka: ZkConfigs.
var tlsProperties = map[string]string{
	"zookeeper.client.secure":           ZooKeeperTLSSwitch,
	"zookeeper.ssl.keyStore.location":   "zookeeper.ssl.keystore.location",
	"zookeeper.ssl.keyStore.password":   "zookeeper.ssl.keystore.password",
	"zookeeper.ssl.trustStore.location": "zookeeper.ssl.truststore.location",
	"zookeeper.ssl.trustStore.password": "zookeeper.ssl.truststore.password",
}

// forZooKeeper has the zookeeper.ssl.* settings under the names of Kafka's own.
func (s Settings) forZooKeeper() Settings {
	const prefix = "zookeeper."
	all := map[string]string{}
	for property, setting := range tlsProperties {
		if value, ok := s.Java.properties[property]; ok {
			all[setting] = value
		}
	}
	if s.Java.properties.Off("zookeeper.ssl.hostnameVerification") {
		all[prefix+"ssl.endpoint.identification.algorithm"] = ""
	}
	maps.Copy(all, s.Values)
	return Settings{Values: withPrefixRemoved(all, prefix), Unresolved: withPrefixRemoved(s.Unresolved, prefix), Origin: s.Origin, prefix: prefix}
}

// WantZooKeeperTLS reports whether zookeeper.ssl.client.enable, or the equivalent system property,
// enables TLS for ZooKeeper. given is false if neither is set.
func (s Settings) WantZooKeeperTLS() (on, given bool, err error) {
	const setting = "ssl.client.enable"
	s = s.forZooKeeper()
	if err := s.checkResolved(setting); err != nil {
		return false, true, err
	}
	switch text := strings.ToLower(s.get(setting)); text {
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
	named := j.properties["zookeeper.sasl.clientconfig"]
	section := cmp.Or(named, "Client")
	e, found, err := j.loginEntry(GSSAPI, section)
	switch {
	case err != nil:
		return nil, err
	case !found:
		return nil, j.checkSections(section, named != "")
	case !e.Is(loginModules[GSSAPI]): // any other class will do, also Kafka's PlainLoginModule
		user, password, err := userAndPassword(e)
		if err != nil {
			return nil, errorAt(e.Origin, "%v", err)
		}
		return digestLogin{user, password, e.Origin}, nil
	}
	login, err := j.kerberosLogin(e)
	if err != nil {
		return nil, errorAt(e.Origin, "%v", err)
	}
	return &zooKeeperGSSAPI{kerberos.NewClient(login), j, e.Origin}, nil
}

// checkSections is for a file without a section for ZooKeeper. That is fine if it is for the brokers only.
func (j Java) checkSections(wanted string, required bool) error {
	f, _ := j.sections() // it has been read
	names := slices.Sorted(maps.Keys(f))
	forBrokers := slices.ContainsFunc(names, func(name string) bool { return name == "KafkaClient" || strings.HasSuffix(name, "KafkaServer") })
	misspelt := slices.ContainsFunc(names, func(name string) bool { return strings.EqualFold(name, wanted) })
	switch {
	case j.file == "" || forBrokers && !required && !misspelt:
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
	i, err := z.tickets.Begin(ctx, z.service(host))
	if err != nil {
		return nil, err
	}
	return &zooKeeperGSSAPIExchange{initiator: i}, nil
}

// service is the server's principal. ZooKeeper: SaslServerPrincipal.
func (z *zooKeeperGSSAPI) service(host string) kerberos.Service {
	p := z.java.properties
	realm := p["zookeeper.server.realm"]
	if whole := kerberos.ParsePrincipal(p["zookeeper.server.principal"]); whole.Name != "" {
		return kerberos.Service{Name: whole.Name, Realm: cmp.Or(whole.Realm, realm)}
	}
	return kerberos.Service{Name: cmp.Or(p["zookeeper.sasl.client.username"], "zookeeper"), Host: host, Realm: realm,
		Literal: p.Off("zookeeper.sasl.client.canonicalize.hostname")}
}

type zooKeeperGSSAPIExchange struct {
	initiator *kerberos.Initiator
	step      int
}

func (x *zooKeeperGSSAPIExchange) Next(challenge []byte) (response []byte, done bool, err error) {
	switch x.step++; {
	case x.step == 1:
		return x.initiator.First, false, nil
	case x.step > 2:
		return nil, true, nil
	case bytes.Contains(challenge, []byte(`nonce="`)):
		return nil, false, errors.New("the server wants DIGEST-MD5, not Kerberos: give a JAAS file with a username and a password")
	}
	response, err = x.initiator.Second(challenge)
	return response, false, err
}

func (x *zooKeeperGSSAPIExchange) Refused() string {
	return fmt.Sprintf("the ticket is for %s, and the server may have another principal or an old key. -Dzookeeper.server.principal in KAFKA_OPTS names another", x.initiator.Service)
}
