package keystore

import (
	"bytes"
	"crypto"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"slices"
)

// These errors let a caller name the setting that has the wrong password.
var (
	ErrStorePassword = errors.New("the password of the store is wrong or missing")
	ErrKeyPassword   = errors.New("the key is encrypted, and its password is wrong or missing")
)

var (
	errJCEKS   = errors.New("JCEKS stores are not supported. Convert it: keytool -importkeystore -srckeystore FILE -srcstoretype JCEKS -destkeystore NEW.p12")
	errNoKey   = errors.New("it has no private key. Is it a trust store?")
	errKeyType = errors.New("the key is damaged, or of a type that is not supported, such as DSA: use an RSA or EC key")
)

type format int

const (
	pemFormat format = iota
	jksFormat
	jceksFormat
	pkcs12Format
)

// formatOf detects a store's format from its first bytes. Anything unknown is taken for PEM.
func formatOf(data []byte) format {
	const (
		jksMagic   = "\xfe\xed\xfe\xed"
		jceksMagic = "\xce\xce\xce\xce"

		// PKCS12 has no magic number. It is an ASN.1 sequence whose length is in the long form.
		sequenceTag   = 0x30
		longLengthBit = 0x80
	)

	switch {
	case bytes.HasPrefix(data, []byte(jksMagic)):
		return jksFormat
	case bytes.HasPrefix(data, []byte(jceksMagic)):
		return jceksFormat
	case len(data) > 1 && data[0] == sequenceTag && data[1]&longLengthBit != 0:
		return pkcs12Format
	}
	return pemFormat
}

// Trusted parses a trust store and returns its certificates. As in Java, the password may be empty
// for a JKS store.
func Trusted(data []byte, password string) (*x509.CertPool, error) {
	var certs []*x509.Certificate
	var err error
	switch formatOf(data) {
	case jksFormat:
		certs, err = jksTrusted(data, password)
	case jceksFormat:
		err = errJCEKS
	case pkcs12Format:
		certs, err = pkcs12Trusted(data, password)
	case pemFormat:
		certs, err = pemCertificates(data)
	}
	if err != nil {
		return nil, err
	}
	if len(certs) == 0 {
		return nil, errors.New("it has no certificate")
	}

	pool := x509.NewCertPool()
	for _, c := range certs {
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

// certificateForKey pairs a private key with its certificate chain: the key's own certificate,
// followed by those of its issuers. The certs may be in any order and may include unrelated ones.
func certificateForKey(key crypto.PrivateKey, certs []*x509.Certificate) (tls.Certificate, error) {
	signer, ok := key.(crypto.Signer)
	if !ok {
		return tls.Certificate{}, errKeyType
	}
	public, canCompare := signer.Public().(interface{ Equal(crypto.PublicKey) bool })
	next := slices.IndexFunc(certs, func(c *x509.Certificate) bool { return canCompare && public.Equal(c.PublicKey) })
	if next < 0 {
		return tls.Certificate{}, errors.New("no certificate belongs to the private key")
	}

	// Follow the issuers. Each certificate is removed once it is used, so that a self-signed one
	// ends the chain.
	identity := tls.Certificate{PrivateKey: key, Leaf: certs[next]}
	unused := slices.Clone(certs)
	for next >= 0 {
		current := unused[next]
		identity.Certificate = append(identity.Certificate, current.Raw)
		unused = slices.DeleteFunc(unused, current.Equal)
		next = slices.IndexFunc(unused, func(c *x509.Certificate) bool { return bytes.Equal(c.RawSubject, current.RawIssuer) })
	}
	return identity, nil
}
