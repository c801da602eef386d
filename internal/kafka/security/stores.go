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

// A store holds the contents of a key store or trust store, and the setting and file that they came from.
type store struct {
	data    []byte
	setting string
	path    string // "" if the setting itself has the content
}

// readStore reads the key store or the trust store: from the file in NAME.location, or from the
// setting inline. It is nil if neither is set.
func (s Settings) readStore(name, inline string) (*store, error) {
	location, kind := name+".location", name+".type"
	if is := strings.ToUpper(s.get(kind)); !slices.Contains([]string{"", "JKS", "PKCS12", "PEM", "JCEKS"}, is) {
		return nil, s.settingError(kind, "%q is not supported, only JKS, PKCS12 and PEM. Convert the store with keytool -importkeystore", Excerpt(is))
	}
	switch path := s.get(location); {
	case s.get(inline) != "" && path != "":
		return nil, s.settingError(inline, "set only this or %s, not both", location)
	case s.get(inline) != "":
		return &store{data: []byte(s.get(inline)), setting: inline}, nil
	case path == "":
		return nil, nil
	default:
		data, err := userfile.ReadBytes(path)
		if err != nil {
			return nil, s.settingError(location, "cannot read %s: %v", Excerpt(path), err)
		}
		return &store{data, location, path}, nil
	}
}

// storeError names the setting with the password, if that is what is wrong.
func (s Settings) storeError(from *store, err error, storePassword, keyPassword string) error {
	setting := from.setting
	switch {
	case errors.Is(err, keystore.ErrStorePassword):
		setting = storePassword
	case errors.Is(err, keystore.ErrKeyPassword):
		setting = keyPassword
	}
	if from.path != "" {
		err = fmt.Errorf("%s: %w", from.path, err)
	}
	return s.settingError(setting, "%v", err)
}

// trustStore is nil if none is set, which stands for the system's certificates.
func trustStore(s Settings) (*x509.CertPool, error) {
	const password = "ssl.truststore.password"
	if err := s.checkResolved("ssl.truststore."); err != nil {
		return nil, err
	}
	from, err := s.readStore("ssl.truststore", "ssl.truststore.certificates")
	if from == nil {
		return nil, err
	}
	pool, err := keystore.Trusted(from.data, s.get(password))
	if err != nil {
		return nil, s.storeError(from, err, password, password)
	}
	return pool, nil
}

// keyStore reads the own certificates and their keys, and says whose they are. There are none if no
// store is set.
func keyStore(s Settings) (own []tls.Certificate, identity string, err error) {
	const storePassword, inlineKey = "ssl.keystore.password", "ssl.keystore.key"
	if err := cmp.Or(s.checkResolved("ssl.keystore."), s.checkResolved("ssl.key.")); err != nil {
		return nil, "", err
	}
	from, err := s.readStore("ssl.keystore", "ssl.keystore.certificate.chain")
	if from == nil {
		return nil, "", err
	}
	keyPassword := "ssl.key.password"
	if s.get(keyPassword) == "" && (s.get(storePassword) != "" || s.prefix != "") { // ZooKeeper's client has only that
		keyPassword = storePassword
	}
	switch {
	case from.path != "":
		own, err = keystore.Identities(from.data, s.get(storePassword), s.get(keyPassword))
	case s.get(inlineKey) == "":
		return nil, "", s.settingError(inlineKey, "it is missing, and %s is given", from.setting)
	default:
		own, err = keystore.PEMIdentities(from.data, []byte(s.get(inlineKey)), s.get(keyPassword))
	}
	if err != nil {
		return nil, "", s.storeError(from, err, storePassword, keyPassword)
	}
	return own, DescribeCertificate(own[0], cmp.Or(from.path, s.origin(from.setting))), nil
}

// DescribeCertificate returns a phrase such as "the certificate CN=ann in client.jks" for use in
// messages. The origin argument says where the certificate came from.
func DescribeCertificate(own tls.Certificate, origin string) string {
	return fmt.Sprintf("the certificate %s in %s", SubjectName(own.Leaf), origin)
}
