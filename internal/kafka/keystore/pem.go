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

// pemBlockPattern matches a PEM block and captures its kind and its body. Unlike encoding/pem, it
// also accepts a block on a single line, which is what continued lines in a properties file become.
// Kafka: DefaultSslEngineFactory.PemParser.
var pemBlockPattern = regexp.MustCompile(`(?s)-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END`)

// A pemBlock is a PEM block that has not been decoded yet.
type pemBlock struct {
	kind string // such as "CERTIFICATE" or "RSA PRIVATE KEY"
	body string // base64, with white space and possibly headers
}

// findPEMBlocks returns the blocks in data whose kind ends with kindSuffix.
func findPEMBlocks(data []byte, kindSuffix string) ([]pemBlock, error) {
	text, err := userfile.DecodeLatin1(data) // the blocks are ASCII, and comments may be in any encoding
	if err != nil {
		// Without its zeros, text in UTF-16 or UTF-32 is ASCII too.
		if strings.Contains(userfile.Plain(string(data)), "-----BEGIN") {
			return nil, err
		}
		return nil, errors.New("it is not a store in JKS, PKCS12 or PEM")
	}

	var blocks []pemBlock
	for _, match := range pemBlockPattern.FindAllStringSubmatch(text, -1) {
		block := pemBlock{kind: match[1], body: match[2]}
		if strings.HasSuffix(block.kind, kindSuffix) {
			blocks = append(blocks, block)
		}
	}
	return blocks, nil
}

func (b pemBlock) decode() ([]byte, error) {
	withoutSpace := strings.Join(strings.Fields(b.body), "")
	return base64.StdEncoding.DecodeString(withoutSpace)
}

// pemCertificates returns the certificates in data. It skips those that Go can't parse, and fails
// if that leaves none.
func pemCertificates(data []byte) ([]*x509.Certificate, error) {
	blocks, err := findPEMBlocks(data, "CERTIFICATE")
	if err != nil {
		return nil, err
	}
	if len(blocks) == 0 {
		return nil, errors.New("it has no certificate in JKS, PKCS12 or PEM")
	}

	var certs []*x509.Certificate
	var lastErr error
	for _, block := range blocks {
		der, _ := block.decode() // a partly decoded certificate fails to parse
		cert, err := x509.ParseCertificate(der)
		if err != nil {
			lastErr = err
			continue
		}
		certs = append(certs, cert)
	}
	if len(certs) == 0 {
		return nil, fmt.Errorf("its certificate cannot be read: %w", lastErr)
	}
	return certs, nil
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

	identity, err := certificateForKey(private, chain)
	if err != nil {
		return nil, err
	}
	return []tls.Certificate{identity}, nil
}

// pemKey returns the first private key in data. The password is used only if the key is encrypted.
func pemKey(data []byte, password string) (crypto.PrivateKey, error) {
	blocks, err := findPEMBlocks(data, "PRIVATE KEY")
	if err != nil {
		return nil, err
	}
	if len(blocks) == 0 {
		return nil, errNoKey
	}

	block := blocks[0]
	if strings.Contains(block.body, "DEK-Info:") {
		return nil, errors.New("the key is encrypted in OpenSSL's old format, which is not supported. Convert it: openssl pkcs8 -topk8 -in FILE -out NEW.pem")
	}
	der, err := block.decode()
	if err != nil {
		return nil, errKeyType
	}

	var key crypto.PrivateKey
	switch block.kind {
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
