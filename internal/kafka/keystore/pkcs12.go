package keystore

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"

	"software.sslmate.com/src/go-pkcs12"
)

// pkcs12Trusted returns the certificates of a PKCS12 store.
func pkcs12Trusted(data []byte, password string) ([]*x509.Certificate, error) {
	// A single DER certificate starts like a PKCS12 store, so formatOf can't tell them apart.
	if cert, err := x509.ParseCertificate(data); err == nil {
		return []*x509.Certificate{cert}, nil
	}

	certs, err := pkcs12.DecodeTrustStore(data, password)
	if err == nil {
		return certs, nil
	}
	if errors.Is(err, pkcs12.ErrIncorrectPassword) {
		return nil, ErrStorePassword
	}

	// The file may be a key store that also serves as the trust store.
	if _, first, others, err := pkcs12.DecodeChain(data, password); err == nil {
		return append(others, first), nil
	}
	return nil, fmt.Errorf("this PKCS12 store is damaged or not supported (%v). Give its certificates as PEM: openssl pkcs12 -in FILE -nokeys -out NEW.pem", err)
}

// pkcs12Identities returns the only private key of a PKCS12 store, with its certificate chain.
func pkcs12Identities(data []byte, password string) ([]tls.Certificate, error) {
	key, first, others, err := pkcs12.DecodeChain(data, password)
	if errors.Is(err, pkcs12.ErrIncorrectPassword) {
		return nil, ErrStorePassword
	}
	if err != nil {
		// Recognize a trust store that was given by mistake.
		if _, err := pkcs12.DecodeTrustStore(data, password); err == nil {
			return nil, errNoKey
		}
		return nil, fmt.Errorf("this PKCS12 store is damaged or not supported (%v). It must have one key, with the password of the store. "+
			"Copy that to a new store: keytool -importkeystore -srckeystore FILE -srcalias NAME -destkeystore NEW.p12", err)
	}

	certs := append([]*x509.Certificate{first}, others...)
	identity, err := certificateForKey(key, certs)
	if err != nil {
		return nil, err
	}
	return []tls.Certificate{identity}, nil
}
