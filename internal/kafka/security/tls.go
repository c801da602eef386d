package security

import (
	"crypto/tls"
	"slices"
	"strings"
)

// clientTLS builds a client's TLS configuration. The client trusts the certificates in
// ssl.truststore.*, or by default the system's, and presents the one in ssl.keystore.*, if any. It
// checks the server's name unless ssl.endpoint.identification.algorithm is set to an empty value.
//
// If preloaded has RootCAs or Certificates, they are used and the corresponding store is not read.
// identity describes the certificate that was read from the key store.
// Kafka: DefaultSslEngineFactory.
func clientTLS(s Settings, preloaded *tls.Config) (config *tls.Config, identity string, err error) {
	if config, err = baseTLSConfig(s); err != nil {
		return nil, "", err
	}

	config.RootCAs = preloaded.RootCAs
	if config.RootCAs == nil {
		if config.RootCAs, err = loadTrustStore(s); err != nil {
			return nil, "", err
		}
	}

	config.Certificates = preloaded.Certificates
	if config.Certificates == nil {
		if config.Certificates, identity, err = loadKeyStore(s); err != nil {
			return nil, "", err
		}
	}

	algorithm, isSet := s.Values[identificationSetting]
	switch {
	case !s.verifiesHostNames():
		// Verify the certificate chain, but accept any host name.
		verifyWith(config, func(tls.ConnectionState) error { return nil })
	case isSet && !strings.EqualFold(s.get(identificationSetting), "https"):
		return nil, "", s.settingError(identificationSetting, "%q is neither https nor empty", Excerpt(algorithm))
	}
	return config, identity, nil
}

const identificationSetting = "ssl.endpoint.identification.algorithm"

// verifiesHostNames reports whether a client with these settings requires a server's certificate to
// name its host. The setting defaults to https, and only an explicitly empty value turns the check off.
func (s Settings) verifiesHostNames() bool {
	_, isSet := s.Values[identificationSetting]
	return !isSet || s.get(identificationSetting) != ""
}

// serverTLS builds a listener's TLS configuration. The listener presents a certificate from
// ssl.keystore.*. If ssl.client.auth says so, it asks clients for a certificate and verifies that
// against ssl.truststore.*. Kafka: DefaultSslEngineFactory.
func serverTLS(s Settings) (*tls.Config, error) {
	config, err := baseTLSConfig(s)
	if err != nil {
		return nil, err
	}

	if config.Certificates, _, err = loadKeyStore(s); err != nil {
		return nil, err
	}
	if config.Certificates == nil {
		return nil, s.settingError("ssl.keystore.location", "a listener with TLS needs a certificate: give this, or ssl.keystore.certificate.chain and ssl.keystore.key")
	}

	if config.ClientCAs, err = loadTrustStore(s); err != nil {
		return nil, err
	}
	clientAuth := strings.ToLower(s.get("ssl.client.auth"))
	switch clientAuth {
	case "none", "":
		// By default, crypto/tls doesn't ask for a certificate.
	case "requested":
		config.ClientAuth = tls.VerifyClientCertIfGiven
	case "required":
		config.ClientAuth = tls.RequireAndVerifyClientCert
	default:
		return nil, s.settingError("ssl.client.auth", "%q is not none, requested or required", Excerpt(clientAuth))
	}
	return config, nil
}

var tlsVersions = map[string]uint16{
	"TLSv1":   tls.VersionTLS10,
	"TLSv1.1": tls.VersionTLS11,
	"TLSv1.2": tls.VersionTLS12,
	"TLSv1.3": tls.VersionTLS13,
}

// baseTLSConfig returns a configuration with the cipher suites in ssl.cipher.suites and the versions
// in ssl.enabled.protocols. Only the lowest and highest version matter. As in Kafka, the default is
// TLS 1.2 and 1.3.
func baseTLSConfig(s Settings) (*tls.Config, error) {
	config := &tls.Config{MinVersion: tls.VersionTLS12, MaxVersion: tls.VersionTLS13}
	if err := setCipherSuites(config, s); err != nil {
		return nil, err
	}
	protocols := s.get("ssl.enabled.protocols")
	if protocols == "" {
		return config, nil
	}

	config.MinVersion, config.MaxVersion = 0, 0 // the list replaces the defaults
	for name := range strings.SplitSeq(protocols, ",") {
		version, known := tlsVersions[strings.TrimSpace(name)]
		if !known {
			return nil, s.settingError("ssl.enabled.protocols", "%q is not one of TLSv1, TLSv1.1, TLSv1.2, TLSv1.3", Excerpt(name))
		}
		if config.MinVersion == 0 || version < config.MinVersion {
			config.MinVersion = version
		}
		config.MaxVersion = max(config.MaxVersion, version)
	}
	return config, nil
}

// setCipherSuites applies ssl.cipher.suites, which affects only versions up to TLS 1.2. It skips
// the suites that Go lacks, such as those with DHE, because a broker's list often has some.
func setCipherSuites(config *tls.Config, s Settings) error {
	const setting = "ssl.cipher.suites"
	names := splitList(s.get(setting))
	for _, suite := range tls.CipherSuites() {
		if slices.Contains(names, suite.Name) {
			config.CipherSuites = append(config.CipherSuites, suite.ID)
		}
	}
	if len(names) > 0 && config.CipherSuites == nil {
		return s.settingError(setting, "none of them is supported. Add one that is, such as TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384")
	}
	return nil
}
