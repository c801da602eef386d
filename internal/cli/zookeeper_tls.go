package cli

import (
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"slices"

	"kstate/internal/config"
	"kstate/internal/kafka/keystore"
	"kstate/internal/kafka/security"
	"kstate/internal/util/userfile"
	"kstate/zkwatch"
)

// zookeeperTLSFlags say how to encrypt the connection to ZooKeeper.
func zookeeperTLSFlags() flags {
	return slices.Concat(
		fileFlag("zk-tls-config-file", "FILE", "file with zookeeper.ssl.* settings, as used by Kafka's tools (default: the settings in --properties)"),
		boolFlag("zookeeper-tls", "connect with TLS; implied by the --zookeeper-tls-* flags, which override the configuration files"),
		fileFlag("zookeeper-tls-ca", "PEM", "trust the certificates in this file instead of the system's"),
		fileFlag("zookeeper-tls-cert", "PEM", "client certificate"),
		fileFlag("zookeeper-tls-key", "PEM", "private key for the client certificate"),
		repeated(stringFlag("zookeeper-tls-server-name", "NAME", "verify server certificates against this name instead of the host name")))
}

// addTLS sets up TLS to these servers. Each part comes from its flag, or else from the settings.
func addTLS(inv *invocation, opt *zkwatch.Options, servers zkwatch.Address) error {
	given, identity, err := storesInFlags(inv)
	if err != nil {
		return err
	}
	names := inv.flagValues["zookeeper-tls-server-name"]
	asked := inv.has("zookeeper-tls") || given.RootCAs != nil || given.Certificates != nil || len(names) > 0
	settings, on, err := tlsSettings(inv, servers, asked)
	if err != nil || !on {
		return err
	}
	if opt.TLS, opt.TLSIdentity, err = security.ZooKeeperTLS(settings, given); err != nil {
		return err
	}
	opt.TLSIdentity = cmp.Or(identity, opt.TLSIdentity)
	if len(names) > 0 {
		security.ExpectNames(opt.TLS, names)
	} else {
		hosts, _ := hostsAndPorts(servers)
		security.ExpectOwnName(opt.TLS, hosts...)
	}
	return nil
}

// storesInFlags reads the certificates that flags name.
func storesInFlags(inv *invocation) (given *tls.Config, identity string, err error) {
	ca, cert, key := inv.text("zookeeper-tls-ca"), inv.text("zookeeper-tls-cert"), inv.text("zookeeper-tls-key")
	if (cert == "") != (key == "") {
		return nil, "", inv.usageErrorf("pass both --zookeeper-tls-cert and --zookeeper-tls-key, or neither")
	}
	data := map[string][]byte{}
	for _, flag := range []string{"zookeeper-tls-ca", "zookeeper-tls-cert", "zookeeper-tls-key"} {
		if name := inv.text(flag); name != "" && data[name] == nil {
			if data[name], err = userfile.ReadBytes(name); err != nil {
				return nil, "", fmt.Errorf("--%s: cannot read %s: %w", flag, name, err)
			}
		}
	}
	given = &tls.Config{}
	if ca != "" {
		if given.RootCAs, err = keystore.Trusted(data[ca], ""); err != nil {
			return nil, "", fmt.Errorf("--zookeeper-tls-ca %s: %w", ca, explainMissingPassword(err))
		}
	}
	if cert != "" {
		if given.Certificates, err = keystore.PEMIdentities(data[cert], data[key], ""); err != nil {
			return nil, "", fmt.Errorf("--zookeeper-tls-cert %s, --zookeeper-tls-key %s: %w", cert, key, explainMissingPassword(err))
		}
		identity = security.DescribeCertificate(given.Certificates[0], cert)
	}
	return given, identity, nil
}

// explainMissingPassword says where a password can be given, if a file needs one.
func explainMissingPassword(err error) error {
	if errors.Is(err, keystore.ErrKeyPassword) || errors.Is(err, keystore.ErrStorePassword) {
		return errors.New("it needs a password. Name it and its password in a file for --zk-tls-config-file (zookeeper.ssl.keystore.*, zookeeper.ssl.truststore.*)")
	}
	return err
}

// tlsSettings finds the zookeeper.ssl.* settings, and decides whether TLS is on. asked tells that a flag wants it.
func tlsSettings(inv *invocation, servers zkwatch.Address, asked bool) (s security.Settings, on bool, err error) {
	if name := inv.text("zk-tls-config-file"); name != "" {
		if s, err = securitySettings(inv, "zk-tls-config-file"); err != nil {
			return s, false, err
		}
		on, given, err := s.WantZooKeeperTLS()
		if !given && !asked {
			return s, false, fmt.Errorf("--zk-tls-config-file %s does not turn TLS on: add %s=true to it, or pass --zookeeper-tls", name, security.ZooKeeperTLSSwitch)
		}
		return s, on || asked, err
	}
	b, s, err := connectionSettings(inv)
	if err != nil {
		return s, false, err
	}
	if on, _, err = s.WantZooKeeperTLS(); err != nil {
		return s, false, err
	}
	switch connect, _ := b.Resolved(config.ZooKeeperConnect); {
	case !on:
		return security.Settings{}, asked, nil // what else they say is not in use, and may be wrong
	case !asked && sharesNoPort(connect, servers): // ZooKeeper often has one port with TLS, and one without
		inv.notify(fmt.Sprintf("connecting without TLS, because the port is not that of zookeeper.connect in %s. To use its stores here too: --zookeeper-tls", s.Origin))
		return s, false, nil
	}
	return s, true, nil
}

// sharesNoPort tells whether an address is valid, and has no port in common with the servers.
func sharesNoPort(address string, servers zkwatch.Address) bool {
	parsed, err := zkwatch.ParseServers(address)
	_, theirs := hostsAndPorts(parsed)
	_, ours := hostsAndPorts(servers)
	return err == nil && !slices.ContainsFunc(ours, func(port int) bool { return slices.Contains(theirs, port) })
}

func hostsAndPorts(a zkwatch.Address) (hosts []string, ports []int) {
	for _, server := range a.Servers {
		host, port, _ := splitPort(server) // ParseServers has checked it
		hosts, ports = append(hosts, host), append(ports, port)
	}
	return hosts, ports
}
