package keystore

import (
	"bytes"
	"crypto"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"slices"
)

// The errors that a caller can trace to one of its settings.
var (
	ErrStorePassword = errors.New("the password of the store is wrong or missing")
	ErrKeyPassword   = errors.New("the key is encrypted, and its password is wrong or missing")
)

var errJCEKS = errors.New("JCEKS stores are not supported. Convert it: keytool -importkeystore -srckeystore FILE -srcstoretype JCEKS -destkeystore NEW.p12")

type format int

const (
	pemFormat format = iota
	jksFormat
	jceksFormat
	pkcs12Format
)

func formatOf(data []byte) format {
	const sequence, longLength = 0x30, 0x80 // of ASN.1
	switch {
	case bytes.HasPrefix(data, []byte{0xfe, 0xed, 0xfe, 0xed}):
		return jksFormat
	case bytes.HasPrefix(data, []byte{0xce, 0xce, 0xce, 0xce}):
		return jceksFormat
	case len(data) > 1 && data[0] == sequence && data[1]&longLength != 0:
		return pkcs12Format
	}
	return pemFormat
}

// Trusted parses a trust store and returns its certificates. As in Java, the password may be empty
// for a JKS store.
func Trusted(data []byte, password string) (*x509.CertPool, error) {
	var list []*x509.Certificate
	var err error
	switch formatOf(data) {
	case jksFormat:
		list, err = jksTrusted(data, password)
	case jceksFormat:
		err = errJCEKS
	case pkcs12Format:
		list, err = pkcs12Trusted(data, password)
	case pemFormat:
		list, err = pemCertificates(data)
	}
	if err != nil {
		return nil, err
	}
	if len(list) == 0 {
		return nil, errors.New("it has no certificate")
	}
	pool := x509.NewCertPool()
	for _, c := range list {
		pool.AddCert(c)
	}
	return pool, nil
}

// Identities parses a key store and returns its private keys, each with its certificate chain. It
// returns an error if the store has no keys.
func Identities(data []byte, storePassword, keyPassword string) ([]tls.Certificate, error) {
	switch formatOf(data) {
	case jksFormat:
		return jksIdentities(data, storePassword, keyPassword)
	case jceksFormat:
		return nil, errJCEKS
	case pkcs12Format:
		return pkcs12Identities(data, storePassword)
	}
	return PEMIdentities(data, data, keyPassword)
}

// certificateForKey finds the certificate of a key, and after it those of its issuers. A store has them in
// any order, and may have others.
func certificateForKey(key crypto.PrivateKey, all []*x509.Certificate) (tls.Certificate, error) {
	signer, ok := key.(crypto.Signer)
	if !ok {
		return tls.Certificate{}, errKeyType
	}
	public, ok := signer.Public().(interface{ Equal(crypto.PublicKey) bool })
	at := slices.IndexFunc(all, func(c *x509.Certificate) bool { return ok && public.Equal(c.PublicKey) })
	if at < 0 {
		return tls.Certificate{}, errors.New("no certificate belongs to the private key")
	}
	own := tls.Certificate{PrivateKey: key, Leaf: all[at]}
	for at >= 0 {
		last := all[at]
		own.Certificate = append(own.Certificate, last.Raw)
		all = slices.DeleteFunc(slices.Clone(all), last.Equal)
		at = slices.IndexFunc(all, func(c *x509.Certificate) bool { return bytes.Equal(c.RawSubject, last.RawIssuer) })
	}
	return own, nil
}

var errKeyType = errors.New("the key is damaged, or of a type that is not supported, such as DSA: use an RSA or EC key")
