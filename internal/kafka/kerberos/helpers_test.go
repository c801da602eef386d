package kerberos

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/jcmturner/gokrb5/v8/iana/etypeID"
	"github.com/jcmturner/gokrb5/v8/keytab"
)

// must returns value, or panics if err is not nil.
func must[T any](value T, err error) T {
	mustSucceed(err)
	return value
}

func mustSucceed(err error) {
	if err != nil {
		panic(err)
	}
}

// writeFile creates a file in dir and returns its path.
func writeFile(t *testing.T, dir, name, content string) string {
	t.Helper()
	path := filepath.Join(dir, name)
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// parseConfig reads text as a krb5.conf file.
func parseConfig(t *testing.T, text string) *Config {
	t.Helper()
	return must(ReadConfig(writeFile(t, t.TempDir(), "krb5.conf", text)))
}

// newConfigWithoutKDC returns a config whose default realm is A.TEST. It names no KDC and looks
// none up.
func newConfigWithoutKDC(t *testing.T) *Config {
	t.Helper()
	return parseConfig(t, "[libdefaults]\ndefault_realm = A.TEST\ndns_lookup_kdc = false\n")
}

// keytabKeyVersion is the version number of the key that newKeytab creates.
const keytabKeyVersion = 1

// newKeytab returns a keytab with one key, for name@A.TEST. It is slow, because it derives the key.
func newKeytab(name, password string) *keytab.Keytab {
	keys := keytab.New()
	mustSucceed(keys.AddEntry(name, "A.TEST", password, time.Now(), keytabKeyVersion, etypeID.AES128_CTS_HMAC_SHA1_96))
	return keys
}

// newKeytabLogin writes keys to a file and returns a Login that uses it.
func newKeytabLogin(t *testing.T, config *Config, principal string, keys *keytab.Keytab) Login {
	t.Helper()
	path := writeFile(t, t.TempDir(), "keytab", string(must(keys.Marshal())))
	return Login{Config: config, Principal: principal, UseKeytab: true, Keytab: path}
}
