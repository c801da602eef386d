package security

import (
	"crypto/tls"
	"slices"
	"strings"
)

// clientTLS is the TLS configuration of a client: whom it trusts (ssl.truststore.*, by
// default the system's certificates), its own certificate (ssl.keystore.*, optional), the
// versions (ssl.enabled.protocols), and whether the server's name is checked
// (ssl.endpoint.identification.algorithm, by default https). A store that given has is not read.
// identity says whose the certificate in the store is.
// Kafka: DefaultSslEngineFactory.
func clientTLS(s Settings, given *tls.Config) (config *tls.Config, identity string, err error) {
	if config, err = baseTLSConfig(s); err != nil {
		return nil, "", err
	}
	if config.RootCAs = given.RootCAs; config.RootCAs == nil {
		if config.RootCAs, err = trustStore(s); err != nil {
			return nil, "", err
		}
	}
	if config.Certificates = given.Certificates; config.Certificates == nil {
		if config.Certificates, identity, err = keyStore(s); err != nil {
			return nil, "", err
		}
	}
	switch algorithm, set := s.Values[identificationSetting]; {
	case !s.checksNames():
		verifyWith(config, func(tls.ConnectionState) error { return nil })
	case set && !strings.EqualFold(s.get(identificationSetting), "https"):
		return nil, "", s.settingError(identificationSetting, "%q is neither https nor empty", Excerpt(algorithm))
	}
	return config, identity, nil
}

const identificationSetting = "ssl.endpoint.identification.algorithm"

// checksNames tells whether a client with these settings requires a server's certificate to name its host.
func (s Settings) checksNames() bool {
	_, set := s.Values[identificationSetting]
	return !set || s.get(identificationSetting) != ""
}

// serverTLS is the TLS configuration of a listener: its certificate (ssl.keystore.*),
// whether clients need one too (ssl.client.auth), and which are trusted
// (ssl.truststore.*).
// Kafka: DefaultSslEngineFactory.
func serverTLS(s Settings) (*tls.Config, error) {
	config, err := baseTLSConfig(s)
	if err != nil {
		return nil, err
	}
	if config.Certificates, _, err = keyStore(s); err != nil {
		return nil, err
	}
	if config.Certificates == nil {
		return nil, s.settingError("ssl.keystore.location", "a listener with TLS needs a certificate: give this, or ssl.keystore.certificate.chain and ssl.keystore.key")
	}
	if config.ClientCAs, err = trustStore(s); err != nil {
		return nil, err
	}
	switch how := strings.ToLower(s.get("ssl.client.auth")); how {
	case "none", "":
	case "requested":
		config.ClientAuth = tls.VerifyClientCertIfGiven
	case "required":
		config.ClientAuth = tls.RequireAndVerifyClientCert
	default:
		return nil, s.settingError("ssl.client.auth", "%q is not none, requested or required", Excerpt(how))
	}
	return config, nil
}

var tlsVersions = map[string]uint16{"TLSv1": tls.VersionTLS10, "TLSv1.1": tls.VersionTLS11, "TLSv1.2": tls.VersionTLS12, "TLSv1.3": tls.VersionTLS13}

// baseTLSConfig reads ssl.cipher.suites and ssl.enabled.protocols. Of the latter only the
// lowest and the highest matter; the default is TLS 1.2 and 1.3, as in Kafka.
func baseTLSConfig(s Settings) (*tls.Config, error) {
	config := &tls.Config{MinVersion: tls.VersionTLS12, MaxVersion: tls.VersionTLS13}
	if err := setCipherSuites(config, s); err != nil {
		return nil, err
	}
	text := s.get("ssl.enabled.protocols")
	if text == "" {
		return config, nil
	}
	config.MinVersion, config.MaxVersion = 0, 0
	for name := range strings.SplitSeq(text, ",") {
		v, known := tlsVersions[strings.TrimSpace(name)]
		if !known {
			return nil, s.settingError("ssl.enabled.protocols", "%q is not one of TLSv1, TLSv1.1, TLSv1.2, TLSv1.3", Excerpt(name))
		}
		if config.MinVersion == 0 || v < config.MinVersion {
			config.MinVersion = v
		}
		config.MaxVersion = max(config.MaxVersion, v)
	}
	return config, nil
}

// setCipherSuites reads ssl.cipher.suites, which apply up to TLS 1.2. A broker's list often has some that Go
// lacks, such as those with DHE. They are left out.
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
