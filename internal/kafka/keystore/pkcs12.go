package keystore

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"

	"software.sslmate.com/src/go-pkcs12"
)

func pkcs12Trusted(data []byte, password string) ([]*x509.Certificate, error) {
	if single, err := x509.ParseCertificate(data); err == nil { // it begins as a store does
		return []*x509.Certificate{single}, nil
	}
	list, err := pkcs12.DecodeTrustStore(data, password)
	switch {
	case err == nil:
		return list, nil
	case errors.Is(err, pkcs12.ErrIncorrectPassword):
		return nil, ErrStorePassword
	}
	if _, first, others, err := pkcs12.DecodeChain(data, password); err == nil { // one store for both purposes
		return append(others, first), nil
	}
	return nil, fmt.Errorf("this PKCS12 store is damaged or not supported (%v). Give its certificates as PEM: openssl pkcs12 -in FILE -nokeys -out NEW.pem", err)
}

func pkcs12Identities(data []byte, password string) ([]tls.Certificate, error) {
	key, first, others, err := pkcs12.DecodeChain(data, password)
	if errors.Is(err, pkcs12.ErrIncorrectPassword) {
		return nil, ErrStorePassword
	}
	if err != nil {
		if _, err := pkcs12.DecodeTrustStore(data, password); err == nil {
			return nil, errNoKey
		}
		return nil, fmt.Errorf("this PKCS12 store is damaged or not supported (%v). It must have one key, with the password of the store. "+
			"Copy that to a new store: keytool -importkeystore -srckeystore FILE -srcalias NAME -destkeystore NEW.p12", err)
	}
	own, err := certificateForKey(key, append([]*x509.Certificate{first}, others...))
	if err != nil {
		return nil, err
	}
	return []tls.Certificate{own}, nil
}
