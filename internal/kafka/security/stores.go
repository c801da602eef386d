package security

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"strings"

	"kstate/internal/kafka/keystore"
	"kstate/internal/util/userfile"
)

// A rawStore holds the contents of a key store or trust store, and the setting and file that they came from.
type rawStore struct {
	data    []byte
	setting string
	path    string // "" if the content is in the setting itself
}

func (s *rawStore) isFile() bool { return s.path != "" }

// storeTypes lists the accepted values of a store's type setting. The setting has no other effect,
// because package keystore detects the format from the content.
var storeTypes = []string{"", "JKS", "PKCS12", "PEM", "JCEKS"}

// readStore reads a key store or trust store, either from the file named by PREFIX.location or from
// the value of inlineSetting. It returns nil and no error if neither is set.
func (s Settings) readStore(prefix, inlineSetting string) (*rawStore, error) {
	typeSetting := prefix + ".type"
	storeType := strings.ToUpper(s.get(typeSetting))
	if !slices.Contains(storeTypes, storeType) {
		return nil, s.settingError(typeSetting, "%q is not supported, only JKS, PKCS12 and PEM. Convert the store with keytool -importkeystore", Excerpt(storeType))
	}

	locationSetting := prefix + ".location"
	path := s.get(locationSetting)
	inline := s.get(inlineSetting)
	switch {
	case inline != "" && path != "":
		return nil, s.settingError(inlineSetting, "set only this or %s, not both", locationSetting)
	case inline != "":
		return &rawStore{data: []byte(inline), setting: inlineSetting}, nil
	case path == "":
		return nil, nil
	default:
		data, err := userfile.ReadBytes(path)
		if err != nil {
			return nil, s.settingError(locationSetting, "cannot read %s: %v", Excerpt(path), err)
		}
		return &rawStore{data: data, setting: locationSetting, path: path}, nil
	}
}

// storeError attributes an error in parsing a store to a setting. That is the password's setting if
// a password is wrong, and otherwise the store's own.
func (s Settings) storeError(source *rawStore, err error, storePasswordSetting, keyPasswordSetting string) error {
	setting := source.setting
	switch {
	case errors.Is(err, keystore.ErrStorePassword):
		setting = storePasswordSetting
	case errors.Is(err, keystore.ErrKeyPassword):
		setting = keyPasswordSetting
	}

	if source.isFile() {
		err = fmt.Errorf("%s: %w", source.path, err)
	}
	return s.settingError(setting, "%v", err)
}

// loadTrustStore returns the certificates in the trust store. If no store is set, it returns nil, which
// makes crypto/tls use the system's certificates.
func loadTrustStore(s Settings) (*x509.CertPool, error) {
	const passwordSetting = "ssl.truststore.password"
	if err := s.checkResolved("ssl.truststore."); err != nil {
		return nil, err
	}
	source, err := s.readStore("ssl.truststore", "ssl.truststore.certificates")
	if source == nil { // no store is set, or it cannot be read
		return nil, err
	}

	pool, err := keystore.Trusted(source.data, s.get(passwordSetting))
	if err != nil {
		return nil, s.storeError(source, err, passwordSetting, passwordSetting)
	}
	return pool, nil
}

// loadKeyStore returns the key store's certificates with their private keys, and a description of the
// first one. It returns no certificates if no store is set.
func loadKeyStore(s Settings) (certs []tls.Certificate, identity string, err error) {
	const (
		storePasswordSetting = "ssl.keystore.password"
		inlineKeySetting     = "ssl.keystore.key"
	)
	if err := cmp.Or(s.checkResolved("ssl.keystore."), s.checkResolved("ssl.key.")); err != nil {
		return nil, "", err
	}
	source, err := s.readStore("ssl.keystore", "ssl.keystore.certificate.chain")
	if source == nil { // no store is set, or it cannot be read
		return nil, "", err
	}

	// The key's password defaults to the store's. ZooKeeper's client has only the store's, so its
	// errors name that setting even if it is empty.
	keyPasswordSetting := "ssl.key.password"
	forZooKeeper := s.removedPrefix != ""
	if s.get(keyPasswordSetting) == "" && (s.get(storePasswordSetting) != "" || forZooKeeper) {
		keyPasswordSetting = storePasswordSetting
	}

	keyPassword := s.get(keyPasswordSetting)
	inlineKey := s.get(inlineKeySetting)
	switch {
	case source.isFile():
		certs, err = keystore.Identities(source.data, s.get(storePasswordSetting), keyPassword)
	case inlineKey == "":
		return nil, "", s.settingError(inlineKeySetting, "it is missing, and %s is given", source.setting)
	default:
		certs, err = keystore.PEMIdentities(source.data, []byte(inlineKey), keyPassword)
	}
	if err != nil {
		return nil, "", s.storeError(source, err, storePasswordSetting, keyPasswordSetting)
	}

	origin := cmp.Or(source.path, s.describeSetting(source.setting))
	return certs, DescribeCertificate(certs[0], origin), nil
}

// DescribeCertificate returns a phrase such as "the certificate CN=ann in client.jks" for use in
// messages. The origin argument says where the certificate came from.
func DescribeCertificate(own tls.Certificate, origin string) string {
	return fmt.Sprintf("the certificate %s in %s", SubjectName(own.Leaf), origin)
}
