package clitest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const (
	DigestModule   = "org.apache.zookeeper.server.auth.DigestLoginModule required"
	KerberosModule = "com.sun.security.auth.module.Krb5LoginModule required"
	SaslProvider   = "org.apache.zookeeper.server.auth.SASLAuthenticationProvider"
	JaasOption     = "-Djava.security.auth.login.config="
)

func ByPassword(module, user, password string) string {
	return fmt.Sprintf(`%s username="%s" password="%s"`, module, user, password)
}

// PEMFile writes a PEM block into a new file.
func PEMFile(t testing.TB, content string) string {
	t.Helper()
	name := filepath.Join(t.TempDir(), "store.pem")
	if err := os.WriteFile(name, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return filepath.ToSlash(name) // in a properties file, a backslash begins an escape
}

const Password = "hunter2"

func KeepsTheSecret(t *testing.T, what, text string) {
	t.Helper()
	if strings.Contains(strings.ToLower(text), Password) {
		t.Errorf("%s: the password is in %q", what, text)
	}
}
