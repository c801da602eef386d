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

// openJKS checks the store's password only if there is one. Java: JavaKeyStore.engineLoad.
func openJKS(data []byte, password string) (jks.KeyStore, error) {
	store := jks.New(jks.WithOrderedAliases(), jks.WithCaseExactAliases())
	if store.Load(bytes.NewReader(signedWithoutPassword(data)), nil) != nil {
		return store, errors.New("the JKS store is damaged or cut off")
	}
	if password == "" {
		return store, nil
	}
	encoded, err := jksPassword(password)
	if err == nil && jks.New().Load(bytes.NewReader(data), encoded) != nil {
		err = ErrStorePassword
	}
	return store, err
}

// signedWithoutPassword replaces the digest at the end of a store, because keystore-go always checks it.
func signedWithoutPassword(data []byte) []byte {
	body := data[:max(len(data)-sha1.Size, 0)]
	digest := sha1.Sum(slices.Concat([]byte("Mighty Aphrodite"), body))
	return slices.Concat(body, digest[:])
}

// jksPassword has one byte for each character, of which keystore-go makes Java's two.
func jksPassword(password string) ([]byte, error) {
	encoded, ok := userfile.Latin1(password)
	if !ok {
		return nil, errors.New("a JKS password with characters outside ISO 8859-1 is not supported. Change it in a copy of the store: keytool -storepasswd, keytool -keypasswd")
	}
	return encoded, nil
}

// jksTrusted also takes the certificate of each key, as Java does. It leaves out those that Go
// can't parse: Java's own cacerts has some.
func jksTrusted(data []byte, password string) ([]*x509.Certificate, error) {
	store, err := openJKS(data, password)
	if err != nil {
		return nil, err
	}
	var list []*x509.Certificate
	for _, alias := range store.Aliases() {
		var der []byte
		if entry, err := store.GetTrustedCertificateEntry(alias); err == nil {
			der = entry.Certificate.Content
		} else if chain, _ := store.GetPrivateKeyEntryCertificateChain(alias); len(chain) > 0 {
			der = chain[0].Content
		}
		if c, err := x509.ParseCertificate(der); err == nil {
			list = append(list, c)
		}
	}
	return list, nil
}

func jksIdentities(data []byte, storePassword, keyPassword string) ([]tls.Certificate, error) {
	store, err := openJKS(data, storePassword)
	if err != nil {
		return nil, err
	}
	var list []tls.Certificate
	for _, alias := range store.Aliases() {
		if !store.IsPrivateKeyEntry(alias) {
			continue
		}
		own, err := jksIdentity(store, alias, keyPassword)
		if err != nil {
			return nil, fmt.Errorf("entry %s: %w", alias, err)
		}
		list = append(list, own)
	}
	if len(list) == 0 {
		return nil, errNoKey
	}
	return list, nil
}

var errNoKey = errors.New("it has no private key. Is it a trust store?")

func jksIdentity(store jks.KeyStore, alias, password string) (tls.Certificate, error) {
	encoded, err := jksPassword(password)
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
