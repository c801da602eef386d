package security

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
)

// ClientTLS is the TLS configuration of a client: whom it trusts (ssl.truststore.*, by
// default the system's certificates), its own certificate (ssl.keystore.*, optional), the
// versions (ssl.enabled.protocols), and whether the server's name is checked
// (ssl.endpoint.identification.algorithm, by default https).
// Kafka: DefaultSslEngineFactory.
func ClientTLS(settings map[string]string) (*tls.Config, error) {
	config, err := versions(settings)
	if err != nil {
		return nil, err
	}
	if config.RootCAs, err = trustStore(settings); err != nil {
		return nil, err
	}
	pair, err := keyStore(settings)
	if err != nil {
		return nil, err
	}
	if pair != nil {
		config.Certificates = []tls.Certificate{*pair}
	}
	switch algorithm, given := settings["ssl.endpoint.identification.algorithm"]; strings.ToLower(strings.TrimSpace(algorithm)) {
	case "https":
	case "":
		if given {
			withoutNames(config)
		}
	default:
		return nil, bad("ssl.endpoint.identification.algorithm", "%q is neither https nor empty", Excerpt(algorithm))
	}
	return config, nil
}

// serverTLS is the TLS configuration of a listener: its certificate (ssl.keystore.*),
// whether clients need one too (ssl.client.auth), and which are trusted
// (ssl.truststore.*).
// Kafka: DefaultSslEngineFactory.
func serverTLS(settings map[string]string) (*tls.Config, error) {
	config, err := versions(settings)
	if err != nil {
		return nil, err
	}
	pair, err := keyStore(settings)
	switch {
	case err != nil:
		return nil, err
	case pair == nil:
		return nil, bad("ssl.keystore.location", "a listener with TLS needs a certificate: give it (with ssl.keystore.type=PEM), or ssl.keystore.certificate.chain and ssl.keystore.key")
	}
	config.Certificates = []tls.Certificate{*pair}
	if config.ClientCAs, err = trustStore(settings); err != nil {
		return nil, err
	}
	switch how := strings.ToLower(strings.TrimSpace(settings["ssl.client.auth"])); how {
	case "none", "":
	case "requested":
		config.ClientAuth = tls.VerifyClientCertIfGiven
	case "required":
		config.ClientAuth = tls.RequireAndVerifyClientCert
	default:
		return nil, bad("ssl.client.auth", "%q is not none, requested or required", Excerpt(how))
	}
	if rules := strings.TrimSpace(settings["ssl.principal.mapping.rules"]); config.ClientAuth != tls.NoClientCert && rules != "" && !strings.EqualFold(rules, "DEFAULT") {
		return nil, bad("ssl.principal.mapping.rules", "only DEFAULT is supported, the whole distinguished name")
	}
	return config, nil
}

// withoutNames checks the server's certificate, but not whether it belongs to that host.
func withoutNames(config *tls.Config) {
	roots := config.RootCAs
	config.InsecureSkipVerify = true
	config.VerifyConnection = func(s tls.ConnectionState) error {
		between := x509.NewCertPool()
		for _, c := range s.PeerCertificates[1:] {
			between.AddCert(c)
		}
		_, err := s.PeerCertificates[0].Verify(x509.VerifyOptions{Roots: roots, Intermediates: between})
		return err
	}
}

// ExpectNames makes a client accept a server's certificate only for one of these names, whatever
// host it has connected to. Set RootCAs first. Unlike Go, it takes the common name of a
// certificate that has no other names.
// ZooKeeper: ZKHostnameVerifier.
func ExpectNames(config *tls.Config, names []string) {
	withoutNames(config)
	verifyChain := config.VerifyConnection
	config.VerifyConnection = func(s tls.ConnectionState) error {
		if err := verifyChain(s); err != nil {
			return err
		}
		cert := s.PeerCertificates[0]
		has := slices.Clone(cert.DNSNames)
		for _, ip := range cert.IPAddresses {
			has = append(has, ip.String())
		}
		for _, name := range names {
			if cert.VerifyHostname(name) == nil || len(has) == 0 && strings.EqualFold(cert.Subject.CommonName, name) {
				return nil
			}
		}
		if len(has) == 0 {
			has = []string{cert.Subject.CommonName}
		}
		return fmt.Errorf("the certificate is for %s, not for %s", strings.Join(has, ", "), strings.Join(names, " or "))
	}
}

var tlsVersions = map[string]uint16{"TLSv1": tls.VersionTLS10, "TLSv1.1": tls.VersionTLS11, "TLSv1.2": tls.VersionTLS12, "TLSv1.3": tls.VersionTLS13}

// versions reads ssl.cipher.suites and ssl.enabled.protocols. Of the latter only the
// lowest and the highest matter; the default is TLS 1.2 and 1.3, as in Kafka.
func versions(settings map[string]string) (*tls.Config, error) {
	config := &tls.Config{MinVersion: tls.VersionTLS12, MaxVersion: tls.VersionTLS13}
	if err := ciphers(config, settings); err != nil {
		return nil, err
	}
	text := strings.TrimSpace(settings["ssl.enabled.protocols"])
	if text == "" {
		return config, nil
	}
	config.MinVersion, config.MaxVersion = 0, 0
	for name := range strings.SplitSeq(text, ",") {
		v, known := tlsVersions[strings.TrimSpace(name)]
		if !known {
			return nil, bad("ssl.enabled.protocols", "%q is not one of TLSv1, TLSv1.1, TLSv1.2, TLSv1.3", Excerpt(name))
		}
		if config.MinVersion == 0 || v < config.MinVersion {
			config.MinVersion = v
		}
		config.MaxVersion = max(config.MaxVersion, v)
	}
	return config, nil
}

// ciphers reads ssl.cipher.suites, which apply up to TLS 1.2.
func ciphers(config *tls.Config, settings map[string]string) error {
	for _, name := range words(settings["ssl.cipher.suites"]) {
		i := slices.IndexFunc(tls.CipherSuites(), func(c *tls.CipherSuite) bool { return c.Name == name })
		if i < 0 {
			return bad("ssl.cipher.suites", "%q is unknown or not secure", Excerpt(name))
		}
		config.CipherSuites = append(config.CipherSuites, tls.CipherSuites()[i].ID)
	}
	return nil
}

// trustStore reads ssl.truststore.certificates or ssl.truststore.location. nil means that
// neither is set, and stands for the system's certificates.
func trustStore(settings map[string]string) (*x509.CertPool, error) {
	const inline, location = "ssl.truststore.certificates", "ssl.truststore.location"
	text, from, err := store(settings, inline, location, "ssl.truststore.type")
	if err != nil || from == "" {
		return nil, err
	}
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM(text) {
		return nil, bad(from, "it contains no certificate in PEM form")
	}
	return pool, nil
}

// keyStore reads the own certificate and its key: from ssl.keystore.certificate.chain and
// ssl.keystore.key, or both from the file ssl.keystore.location; nil if neither is set.
func keyStore(settings map[string]string) (*tls.Certificate, error) {
	const inline, location = "ssl.keystore.certificate.chain", "ssl.keystore.location"
	chain, from, err := store(settings, inline, location, "ssl.keystore.type")
	if err != nil || from == "" {
		return nil, err
	}
	key, keyFrom := chain, from
	if from == inline {
		if key, keyFrom = []byte(settings["ssl.keystore.key"]), "ssl.keystore.key"; len(key) == 0 {
			return nil, bad(keyFrom, "it is missing, and %s is given", inline)
		}
	}
	if encrypted(key) {
		return nil, bad(keyFrom, "its key is encrypted, which is not supported: decrypt it (openssl pkcs8 -in KEY -out NEW) and keep it readable for its owner only")
	}
	pair, err := tls.X509KeyPair(chain, key)
	if err != nil {
		return nil, bad(keyFrom, "%v", err)
	}
	return &pair, nil
}

func encrypted(text []byte) bool {
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		if block.Type == "ENCRYPTED PRIVATE KEY" || block.Headers["DEK-Info"] != "" {
			return true
		}
	}
	return false
}

// store is the text of a store in PEM, and the setting that it came from; empty if there is
// none.
func store(settings map[string]string, inline, location, kind string) (text []byte, from string, err error) {
	is := strings.ToUpper(strings.TrimSpace(settings[kind]))
	path := settings[location]
	switch {
	case settings[inline] != "" && path != "":
		return nil, "", bad(inline, "set only this or %s, not both", location)
	case settings[inline] != "":
		if is != "PEM" {
			return nil, "", bad(kind, "%s needs the type PEM", inline)
		}
		return []byte(settings[inline]), inline, nil
	case path == "":
		return nil, "", nil
	case is != "PEM":
		if is = Excerpt(is); is == "" {
			is = "JKS (Kafka's default)"
		}
		return nil, "", bad(kind, "%s is not supported: convert the store (keytool -importkeystore -deststoretype pkcs12, then openssl pkcs12 -nodes) and set %s=PEM", is, kind)
	}
	text, err = os.ReadFile(path)
	if err != nil {
		return nil, "", bad(location, "cannot read %s: %v", Excerpt(path), errors.Unwrap(err)) // err has the whole path
	}
	return text, location, nil
}
