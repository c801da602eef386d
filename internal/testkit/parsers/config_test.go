package parsers

import (
	"encoding/json"
	"strings"
	"testing"

	"kstate/internal/config"
	"kstate/internal/config/contexts"
	"kstate/internal/debug/debugger"
	"kstate/internal/diagnose/whatif"
	"kstate/internal/kafka/jaas"
	"kstate/internal/kafka/kerberos"
	"kstate/internal/kafka/keystore"
	"kstate/internal/kafka/security"
	"kstate/internal/ops/order"
	"kstate/internal/util/userfile"
	"kstate/model/command"
)

// These targets fuzz the parsers of configuration files, credentials and files that kstate saves. A
// parser may reject its input but must not panic or hang, so the targets ignore all results.

// FuzzProperties covers a broker's server.properties.
func FuzzProperties(f *testing.F) {
	f.Add(`# a
min.insync.replicas : 2
listeners=A://:1,\
  B://[::1]:2
inter.broker.protocol.version=2.8
b=\u00e4\ud83d`)

	f.Fuzz(func(_ *testing.T, text string) {
		values, err := config.ReadProperties(strings.NewReader(text))
		if err != nil {
			return
		}
		// A config provider, such as ${file:...}, would read other files. Its brace may be escaped.
		if strings.Contains(text, "{") || strings.Contains(text, `\u007`) {
			return
		}
		config.OfFile("file", values).Security()
	})
}

// FuzzJAAS covers JAAS files, with JVM options that define their variables, and single JAAS entries.
func FuzzJAAS(f *testing.F) {
	const file = `/* a */ Client { org.a.PlainLoginModule required // b
 username="${user}\"" password='c' debug=true; };`
	f.Add(file, `-Duser=a "-Db=c d"`)
	f.Add(`a.B optional c=d;`, "")

	f.Fuzz(func(_ *testing.T, text, jvmOptions string) {
		jaas.ParseFile(text, "file", jaas.ParseOptions(jvmOptions))
		jaas.ParseEntry(text, "setting")
	})
}

// FuzzKerberosConfig covers krb5.conf.
func FuzzKerberosConfig(f *testing.F) {
	f.Add(`[libdefaults]
 default_realm = A
 udp_preference_limit = 0
[realms]
 A = {
 kdc = tcp/[::1]
 }
[domain_realm]
 .a = A*
`)

	f.Fuzz(func(t *testing.T, text string) {
		decoded, _ := userfile.Decode([]byte(text))
		if strings.Contains(decoded, "include") {
			return // it would read other files
		}
		kerberos.ReadConfig(writeTempFile(t, text))
	})
}

func FuzzKeystores(f *testing.F) {
	const (
		jks = "\xfe\xed\xfe\xed\x00\x00\x00\x02\x00\x00\x00\x01" + // the magic number, version 2, one entry
			"\x00\x00\x00\x02\x00\x01a\x00\x00\x00\x00\x00\x00\x00\x00" + // a trusted certificate's alias and date
			"\x00\x05X.509\x00\x00\x00\x01a" + // its type and contents
			"01234567890123456789" // the digest
		pem = `-----BEGIN ENCRYPTED PRIVATE KEY-----
MCgwHAYKKoZIhvcNAQwBAzAOBAgBAgMEBQYHCAICCAAECAECAwQFBgcI
-----END ENCRYPTED PRIVATE KEY-----
-----BEGIN CERTIFICATE-----
MAA=
-----END CERTIFICATE-----
`
		pkcs12 = "\x30\x03\x02\x01\x03" // only the version
	)
	f.Add([]byte(jks))
	f.Add([]byte(pem))
	f.Add([]byte(pkcs12))

	f.Fuzz(func(_ *testing.T, data []byte) {
		keystore.Trusted(data, "")
		keystore.Identities(data, "secret", "")
		keystore.PEMIdentities(data, data, "secret")
	})
}

// FuzzRules covers ACLs, written either as arguments for kafka-acls.sh or as JSON.
func FuzzRules(f *testing.F) {
	f.Add([]byte("--allow-principal User:a --operation Alter --cluster # b\n" +
		"--deny-principal User:b --topic a --resource-pattern-type prefixed"))
	f.Add([]byte(`[{"principal":"User:a","host":"*","operation":"ALTER","permission":"ALLOW",` +
		`"resourceType":"TOPIC","patternType":"LITERAL","name":"a"}]`))

	f.Fuzz(func(_ *testing.T, data []byte) { security.ReadRules(data) })
}

// FuzzContexts covers the file that kstate context save writes.
func FuzzContexts(f *testing.F) {
	for _, text := range readFixture(f, "internal/config/contexts/testdata") {
		f.Add(text)
	}

	f.Fuzz(func(t *testing.T, text string) { contexts.File(writeTempFile(t, text)).Read() })
}

// FuzzOrder covers the replica order that kstate elect drain saves.
func FuzzOrder(f *testing.F) {
	f.Add(readFixture(f, "internal/ops/order/testdata")["format-1.json"])

	f.Fuzz(func(_ *testing.T, text string) { order.Read(stream(text)) })
}

// FuzzBreakpoints covers the debugger's saved breakpoints.
func FuzzBreakpoints(f *testing.F) {
	saved := must(json.Marshal([]command.Breakpoint{{When: "state=OfflinePartition topic~a"}}))
	f.Add(string(saved))

	f.Fuzz(func(t *testing.T, text string) {
		var breakpoints debugger.Breakpoints
		breakpoints.PersistTo(writeTempFile(t, text)) // loads the file first
	})
}

// FuzzSteps covers the hypothetical changes that package whatif simulates.
func FuzzSteps(f *testing.F) {
	f.Add(`{"steps":[{"do":"set","path":"/a","data":"b"}]}`)

	f.Fuzz(func(_ *testing.T, text string) { whatif.ReadSteps(strings.NewReader(text)) })
}
