package keystore

import (
	"bytes"
	"crypto/sha1"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"

	jks "github.com/pavlo-v-chernykh/keystore-go/v4"

	"kstate/internal/util/userfile"
)

// openJKS parses a JKS store. The store's password only protects a digest at the end of the file,
// so the content can be read without it. As in Java, an empty password is not checked.
// Java: JavaKeyStore.engineLoad.
func openJKS(data []byte, password string) (jks.KeyStore, error) {
	// Load the store without the password first, to tell a damaged store from a wrong password.
	store := jks.New(jks.WithOrderedAliases(), jks.WithCaseExactAliases())
	if err := store.Load(bytes.NewReader(signedWithoutPassword(data)), nil); err != nil {
		return store, errors.New("the JKS store is damaged or cut off")
	}
	if password == "" {
		return store, nil
	}

	encoded, err := jksPassword(password)
	if err != nil {
		return store, err
	}
	if err := jks.New().Load(bytes.NewReader(data), encoded); err != nil {
		return store, ErrStorePassword
	}
	return store, nil
}

// signedWithoutPassword returns a copy of a store with the digest for the empty password, because
// keystore-go always checks the digest.
func signedWithoutPassword(data []byte) []byte {
	// The digest is the SHA-1 hash of the password, this fixed text and the rest of the file.
	const digestSalt = "Mighty Aphrodite"

	body := data[:max(len(data)-sha1.Size, 0)]
	digest := sha1.Sum(slices.Concat([]byte(digestSalt), body))
	return slices.Concat(body, digest[:])
}

// jksPassword encodes a password with one byte per character, because keystore-go widens each byte
// to one of Java's two-byte chars.
func jksPassword(password string) ([]byte, error) {
	encoded, ok := userfile.Latin1(password)
	if !ok {
		return nil, errors.New("a JKS password with characters outside ISO 8859-1 is not supported. Change it in a copy of the store: keytool -storepasswd, keytool -keypasswd")
	}
	return encoded, nil
}

// jksTrusted returns a store's trusted certificates and, as in Java, the certificate of each private
// key. It skips certificates that Go can't parse, because Java's own cacerts has some.
func jksTrusted(data []byte, password string) ([]*x509.Certificate, error) {
	store, err := openJKS(data, password)
	if err != nil {
		return nil, err
	}

	var certs []*x509.Certificate
	for _, alias := range store.Aliases() {
		var der []byte
		if entry, err := store.GetTrustedCertificateEntry(alias); err == nil {
			der = entry.Certificate.Content
		} else if chain, _ := store.GetPrivateKeyEntryCertificateChain(alias); len(chain) > 0 {
			der = chain[0].Content
		}
		if c, err := x509.ParseCertificate(der); err == nil {
			certs = append(certs, c)
		}
	}
	return certs, nil
}

// jksIdentities returns each of a store's private keys with its certificate chain.
func jksIdentities(data []byte, storePassword, keyPassword string) ([]tls.Certificate, error) {
	store, err := openJKS(data, storePassword)
	if err != nil {
		return nil, err
	}

	var identities []tls.Certificate
	for _, alias := range store.Aliases() {
		if !store.IsPrivateKeyEntry(alias) {
			continue
		}
		identity, err := jksIdentity(store, alias, keyPassword)
		if err != nil {
			return nil, fmt.Errorf("entry %s: %w", alias, err)
		}
		identities = append(identities, identity)
	}
	if len(identities) == 0 {
		return nil, errNoKey
	}
	return identities, nil
}

// jksIdentity decrypts the private key with the given alias, and returns it with its chain.
func jksIdentity(store jks.KeyStore, alias, keyPassword string) (tls.Certificate, error) {
	encoded, err := jksPassword(keyPassword)
	if err != nil {
		return tls.Certificate{}, err
	}
	entry, err := store.GetPrivateKeyEntry(alias, encoded)
	if err != nil {
		return tls.Certificate{}, ErrKeyPassword
	}
	key, err := x509.ParsePKCS8PrivateKey(entry.PrivateKey)
	if err != nil {
		return tls.Certificate{}, errKeyType
	}

	var chain []*x509.Certificate
	for _, raw := range entry.CertificateChain {
		c, err := x509.ParseCertificate(raw.Content)
		if err != nil {
			return tls.Certificate{}, err
		}
		chain = append(chain, c)
	}
	return certificateForKey(key, chain)
}
