package clitest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Building blocks for JAAS files and for the configuration of ZooKeeper.
const (
	DigestModule   = "org.apache.zookeeper.server.auth.DigestLoginModule required"
	KerberosModule = "com.sun.security.auth.module.Krb5LoginModule required"
	SaslProvider   = "org.apache.zookeeper.server.auth.SASLAuthenticationProvider"
	JaasOption     = "-Djava.security.auth.login.config="
)

// PasswordLogin returns a JAAS login module that logs in with a user name and password.
func PasswordLogin(module, user, password string) string {
	return fmt.Sprintf(`%s username="%s" password="%s"`, module, user, password)
}

// PEMFile writes content to a new temporary file, and returns its path with forward slashes.
func PEMFile(t testing.TB, content string) string {
	t.Helper()
	name := filepath.Join(t.TempDir(), "store.pem")
	if err := os.WriteFile(name, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return filepath.ToSlash(name) // in a properties file, a backslash begins an escape
}

// Password is a secret that tests give to kstate, which must never print it.
const Password = "hunter2"

// CheckNoPassword checks that text doesn't contain Password, in any case. what describes the text.
func CheckNoPassword(t *testing.T, what, text string) {
	t.Helper()
	if strings.Contains(strings.ToLower(text), Password) {
		t.Errorf("%s: the password is in %q", what, text)
	}
}
