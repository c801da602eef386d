package cli

import (
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"

	"kstate/internal/kafka/keystore"
	"kstate/internal/kafka/security"
	"kstate/internal/util/userfile"
	"kstate/zkwatch"
)

// Each part of the TLS setup for ZooKeeper, such as the client certificate, comes from its
// --zookeeper-tls-* flag, or else from the zookeeper.ssl.* settings. Those are read from
// --zk-tls-config-file or, without that flag, from --properties and --override.

var (
	tlsConfigFileFlag = fileFlag("zk-tls-config-file", "FILE",
		"file with zookeeper.ssl.* settings, as used by Kafka's tools (default: the settings in --properties)")
	tlsFlag = boolFlag("zookeeper-tls",
		"connect with TLS; implied by the --zookeeper-tls-* flags, which override the configuration files")
	tlsCAFlag = fileFlag("zookeeper-tls-ca", "PEM",
		"trust the certificates in this file instead of the system's")
	tlsCertFlag       = fileFlag("zookeeper-tls-cert", "PEM", "client certificate")
	tlsKeyFlag        = fileFlag("zookeeper-tls-key", "PEM", "private key for the client certificate")
	tlsServerNameFlag = repeated(stringFlag("zookeeper-tls-server-name", "NAME",
		"verify server certificates against this name instead of the host name"))
)

// zookeeperTLSFlags say how to encrypt the connection to ZooKeeper.
var zookeeperTLSFlags = flags{tlsConfigFileFlag, tlsFlag, tlsCAFlag, tlsCertFlag, tlsKeyFlag, tlsServerNameFlag}

// The messages about incomplete or unsuitable TLS settings.
const (
	msgPEMNeedsPassword  = "it needs a password. Name it and its password in a file for --zk-tls-config-file (zookeeper.ssl.keystore.*, zookeeper.ssl.truststore.*)"
	msgTLSNotTurnedOn    = "--zk-tls-config-file %s does not turn TLS on: add %s=true to it, or pass --zookeeper-tls"
	msgTLSFromProperties = "TLS is turned on in %s. If this port has no TLS, pass %s %s=false"
)

// addTLS sets up TLS to the servers in opt, if the flags or the settings turn it on.
func addTLS(inv *invocation, opt *zkwatch.Options, servers zkwatch.Address) error {
	fromFlags, identity, err := certificatesInFlags(inv)
	if err != nil {
		return err
	}

	serverNames := inv.get(tlsServerNameFlag)
	hasCertificates := fromFlags.RootCAs != nil || fromFlags.Certificates != nil
	requestedByFlag := inv.has(tlsFlag) || hasCertificates || len(serverNames) > 0
	settings, enabled, err := tlsSettings(inv, requestedByFlag)
	if err != nil || !enabled {
		return err
	}

	if opt.TLS, opt.TLSIdentity, err = security.ZooKeeperTLS(settings, fromFlags); err != nil {
		return err
	}
	opt.TLSIdentity = cmp.Or(identity, opt.TLSIdentity)

	// ZooKeeper often has a second port without TLS, which the broker's settings don't suit.
	if !requestedByFlag && !inv.has(tlsConfigFileFlag) {
		opt.NoTLSAdvice = adviseTurningTLSOff(inv, settings.Origin)
	}

	// Choose the names against which the servers' certificates are verified.
	if len(serverNames) > 0 {
		security.ExpectNames(opt.TLS, serverNames)
	} else {
		security.ExpectOwnName(opt.TLS, hostsOf(servers)...)
	}
	return nil
}

// adviseTurningTLSOff says how to connect without the TLS that the broker's settings in origin turn on.
func adviseTurningTLSOff(inv *invocation, origin string) string {
	flag := "--override"
	if !inv.accepts(overrideFlag) { // a context can't store it
		flag = "--zk-tls-config-file with a file that has"
	}
	return fmt.Sprintf(msgTLSFromProperties, origin, flag, security.ZooKeeperTLSSwitch)
}

// certificatesInFlags reads the PEM files that the flags name into a partial TLS configuration.
// identity describes the client certificate, if there is one.
func certificatesInFlags(inv *invocation) (partial *tls.Config, identity string, err error) {
	caFile := inv.get(tlsCAFlag)
	certFile := inv.get(tlsCertFlag)
	keyFile := inv.get(tlsKeyFlag)
	if (certFile == "") != (keyFile == "") {
		return nil, "", inv.usageErrorf("pass both --zookeeper-tls-cert and --zookeeper-tls-key, or neither")
	}

	// Several flags may name the same file. It is read only once, because it may be a pipe.
	contents := map[string][]byte{}
	for _, flag := range []*flagHandle[string]{tlsCAFlag, tlsCertFlag, tlsKeyFlag} {
		if name := inv.get(flag); name != "" && contents[name] == nil {
			if contents[name], err = userfile.ReadBytes(name); err != nil {
				return nil, "", fmt.Errorf("--%s: cannot read %s: %w", flag.Name(), name, err)
			}
		}
	}

	const noPassword = ""
	partial = &tls.Config{}
	if caFile != "" {
		if partial.RootCAs, err = keystore.Trusted(contents[caFile], noPassword); err != nil {
			return nil, "", fmt.Errorf("--zookeeper-tls-ca %s: %w", caFile, explainMissingPassword(err))
		}
	}
	if certFile != "" {
		partial.Certificates, err = keystore.PEMIdentities(contents[certFile], contents[keyFile], noPassword)
		if err != nil {
			return nil, "", fmt.Errorf("--zookeeper-tls-cert %s, --zookeeper-tls-key %s: %w", certFile, keyFile, explainMissingPassword(err))
		}
		identity = security.DescribeCertificate(partial.Certificates[0], certFile)
	}
	return partial, identity, nil
}

// explainMissingPassword replaces the error for an encrypted file with one that says where its
// password can be given. It returns other errors unchanged.
func explainMissingPassword(err error) error {
	if errors.Is(err, keystore.ErrKeyPassword) || errors.Is(err, keystore.ErrStorePassword) {
		return errors.New(msgPEMNeedsPassword)
	}
	return err
}

// tlsSettings returns the zookeeper.ssl.* settings, and whether TLS is enabled. requestedByFlag is
// true if a flag asks for TLS, which enables it whatever the settings say.
func tlsSettings(inv *invocation, requestedByFlag bool) (settings security.Settings, enabled bool, err error) {
	if name := inv.get(tlsConfigFileFlag); name != "" {
		if settings, err = securitySettingsInFile(inv, tlsConfigFileFlag); err != nil {
			return settings, false, err
		}
		enabledInFile, switchIsSet, err := settings.WantZooKeeperTLS()
		if !switchIsSet && !requestedByFlag {
			return settings, false, fmt.Errorf(msgTLSNotTurnedOn, name, security.ZooKeeperTLSSwitch)
		}
		return settings, enabledInFile || requestedByFlag, err
	}

	// Otherwise, connect as the broker in --properties does.
	_, settings, err = connectionSettings(inv)
	if err != nil {
		return settings, false, err
	}
	brokerUsesTLS, _, err := settings.WantZooKeeperTLS()
	if err != nil {
		return settings, false, err
	}
	if !brokerUsesTLS {
		// The broker doesn't use its other zookeeper.ssl.* settings, so they may be wrong.
		return security.Settings{}, requestedByFlag, nil
	}
	return settings, true, nil
}

func hostsOf(address zkwatch.Address) (hosts []string) {
	for _, server := range address.Servers {
		host, _, _ := splitPort(server) // ParseServers has checked it
		hosts = append(hosts, host)
	}
	return hosts
}
