package keystore

import (
	"crypto"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"kstate/internal/util/userfile"
)

// pemBlockPattern also matches a block on one line, as a properties file makes it of continued lines.
// encoding/pem doesn't. Kafka: DefaultSslEngineFactory.PemParser.
var pemBlockPattern = regexp.MustCompile(`(?s)-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END`)

type block struct{ kind, body string }

// findPEMBlocks finds those whose kind ends with a suffix.
func findPEMBlocks(data []byte, suffix string) ([]block, error) {
	text, err := userfile.Decode(data)
	if err != nil {
		return nil, errors.New("it is not a store in JKS, PKCS12 or PEM")
	}
	var list []block
	for _, match := range pemBlockPattern.FindAllStringSubmatch(text, -1) {
		if strings.HasSuffix(match[1], suffix) {
			list = append(list, block{match[1], match[2]})
		}
	}
	return list, nil
}

func (b block) decode() ([]byte, error) {
	return base64.StdEncoding.DecodeString(strings.Join(strings.Fields(b.body), ""))
}

// pemCertificates leaves out those that Go can't parse, unless that is all of them.
func pemCertificates(data []byte) (list []*x509.Certificate, err error) {
	found, err := findPEMBlocks(data, "CERTIFICATE")
	if err != nil {
		return nil, err
	}
	err = errors.New("it has no certificate in JKS, PKCS12 or PEM")
	for _, b := range found {
		der, _ := b.decode() // what is cut short does not parse
		if c, failed := x509.ParseCertificate(der); failed == nil {
			list = append(list, c)
		} else {
			err = fmt.Errorf("its certificate cannot be read: %w", failed)
		}
	}
	if len(list) == 0 {
		return nil, err
	}
	return list, nil
}

// PEMIdentities is like Identities, but takes the certificates and the private key as separate PEM data.
func PEMIdentities(certificates, key []byte, password string) ([]tls.Certificate, error) {
	private, err := pemKey(key, password)
	if err != nil {
		return nil, err
	}
	chain, err := pemCertificates(certificates)
	if err != nil {
		return nil, err
	}
	own, err := certificateForKey(private, chain)
	if err != nil {
		return nil, err
	}
	return []tls.Certificate{own}, nil
}

func pemKey(data []byte, password string) (key crypto.PrivateKey, err error) {
	found, err := findPEMBlocks(data, "PRIVATE KEY")
	if err != nil {
		return nil, err
	}
	if len(found) == 0 {
		return nil, errNoKey
	}
	if strings.Contains(found[0].body, "DEK-Info:") {
		return nil, errors.New("the key is encrypted in OpenSSL's old format, which is not supported. Convert it: openssl pkcs8 -topk8 -in FILE -out NEW.pem")
	}
	der, err := found[0].decode()
	if err != nil {
		return nil, errKeyType
	}
	switch found[0].kind {
	case "ENCRYPTED PRIVATE KEY":
		return decryptKey(der, password)
	case "RSA PRIVATE KEY":
		key, err = x509.ParsePKCS1PrivateKey(der)
	case "EC PRIVATE KEY":
		key, err = x509.ParseECPrivateKey(der)
	default:
		key, err = x509.ParsePKCS8PrivateKey(der)
	}
	if err != nil {
		return nil, errKeyType
	}
	return key, nil
}
