//go:build real

package realtest

import (
	"crypto/x509/pkix"
	"maps"
	"os/exec"
	"strings"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/testcert"
)

// These methods configure a SecuredSetup (see logins.go) for logins with client certificates.

// makeStores creates a key store and a trust store, and returns the Kafka configs that use them.
func (s *SecuredSetup) makeStores(storeType string, legacy bool) map[string]string {
	stores := realkafka.MakeStores(s.T, s.Jars, storeType, LoginSecret, legacy)
	return map[string]string{
		"ssl.keystore.location":   stores.Keys,
		"ssl.keystore.password":   LoginSecret,
		"ssl.keystore.type":       storeType,
		"ssl.truststore.location": stores.Trust,
		"ssl.truststore.password": LoginSecret,
		"ssl.truststore.type":     storeType,
	}
}

// Certificates makes ZooKeeper and the broker require client certificates. For the arguments, see
// realkafka.MakeStores.
func (s *SecuredSetup) Certificates(storeType string, legacy bool) {
	s.Client = s.makeStores(storeType, legacy)
	for name, value := range s.Client {
		s.ZooKeeper[strings.Replace(name, "store.", "Store.", 1)] = value // ZooKeeper writes keyStore
		s.Broker[name] = value
		s.Broker["zookeeper."+name] = value
	}

	s.ZooKeeperTLS = true
	s.ZooKeeper["authProvider.x509"] = "org.apache.zookeeper.server.auth.X509AuthenticationProvider"

	s.Protocol = "SSL"
	maps.Copy(s.Broker, map[string]string{
		"ssl.client.auth":             "required",
		"zookeeper.set.acl":           "true",
		"zookeeper.ssl.client.enable": "true",
		"zookeeper.clientCnxnSocket":  "org.apache.zookeeper.ClientCnxnSocketNetty",
	})
}

// ConfigProviders is like Certificates, but the passwords come from config providers: those of key stores
// from a file, and the others from the environment.
func (s *SecuredSetup) ConfigProviders() {
	s.Certificates("PKCS12", false)
	s.T.Setenv("STORE_PASSWORD", LoginSecret)
	secretsFile := realkafka.WriteFile(s.T, s.Dir, "secrets", "store="+LoginSecret)

	for _, settings := range []map[string]string{s.Broker, s.Client} {
		for name := range settings {
			if strings.HasSuffix(name, "keystore.password") {
				settings[name] = "${file:" + secretsFile + ":store}"
			} else if strings.HasSuffix(name, ".password") {
				settings[name] = "${env:STORE_PASSWORD}"
			}
		}
		maps.Copy(settings, map[string]string{
			"config.providers":            "file,env",
			"config.providers.file.class": "org.apache.kafka.common.config.provider.FileConfigProvider",
			"config.providers.env.class":  "org.apache.kafka.common.config.provider.EnvVarConfigProvider",
		})
	}
}

// EncryptedPEM makes the broker require client certificates, and leaves ZooKeeper open. The stores
// are PEM files, and the private key is encrypted.
func (s *SecuredSetup) EncryptedPEM() {
	ca := testcert.NewAuthority(s.T)
	cert, key := ca.Issue(s.T, pkix.Name{CommonName: "kafka"}, "localhost")
	encrypt := exec.Command("openssl", "pkcs8", "-topk8", "-in", clitest.PEMFile(s.T, key),
		"-v1", "PBE-SHA1-3DES", "-passout", "pass:"+LoginSecret)
	encryptedKey, err := encrypt.Output()
	if err != nil {
		s.T.Fatal("openssl: ", err)
	}

	s.Client = map[string]string{
		"ssl.keystore.type":       "PEM",
		"ssl.keystore.location":   clitest.PEMFile(s.T, string(encryptedKey)+cert),
		"ssl.key.password":        LoginSecret,
		"ssl.truststore.type":     "PEM",
		"ssl.truststore.location": clitest.PEMFile(s.T, ca.PEM),
	}

	s.Protocol = "SSL"
	maps.Copy(s.Broker, s.Client)
	s.Broker["ssl.client.auth"] = "required"
}
