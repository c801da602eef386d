package realkafka

import (
	"path/filepath"
	"testing"
)

// Stores holds the paths of a key store and a trust store. Servers and clients share the one certificate.
type Stores struct{ Keys, Trust string }

// MakeStores uses keytool to create stores for localhost. storeType is JKS or PKCS12. If legacy is set,
// the stores use Java 8's algorithms, and the certificate has the host only in its common name.
func MakeStores(t testing.TB, jars *Jars, storeType, password string, legacy bool) Stores {
	t.Helper()
	dir := t.TempDir()
	stores := Stores{Keys: filepath.Join(dir, "keys"), Trust: filepath.Join(dir, "trust")}
	caStore := filepath.Join(dir, "ca")

	subject := "CN=kafka,O=test"
	extensions := []string{"-ext", "san=dns:localhost,ip:127.0.0.1"}
	if legacy {
		jars = jars.With("-Dkeystore.pkcs12.legacy")
		subject = "CN=localhost,O=test"
		extensions = nil
	}
	keytool := func(store, stdin string, args ...string) (stdout string) {
		t.Helper()
		args = append(args, "-noprompt", "-keystore", store, "-storetype", storeType, "-storepass", password)
		stdout, err := jars.Tool(t, stdin, "sun.security.tools.keytool.Main", args...)
		if err != nil {
			t.Fatal(err)
		}
		return stdout
	}

	// Create a certificate authority.
	keytool(caStore, "", "-genkeypair", "-keypass", password, "-keyalg", "RSA", "-dname", "CN=ca", "-ext", "bc:c")
	caCert := keytool(caStore, "", "-exportcert", "-rfc")

	// Create a key, and have the authority sign it.
	keytool(stores.Keys, "", "-genkeypair", "-keypass", password, "-keyalg", "RSA", "-dname", subject)
	signingRequest := keytool(stores.Keys, "", "-certreq")
	signedCert := keytool(caStore, signingRequest, append([]string{"-gencert", "-rfc"}, extensions...)...)

	keytool(stores.Keys, caCert, "-importcert", "-alias", "ca")
	keytool(stores.Trust, caCert, "-importcert", "-alias", "ca")
	keytool(stores.Keys, signedCert, "-importcert")
	return stores
}
