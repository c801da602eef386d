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
	"kstate/model"
)

func FuzzProperties(f *testing.F) {
	f.Add("# a\nmin.insync.replicas : 2\nlisteners=A://:1,\\\n  B://[::1]:2\ninter.broker.protocol.version=2.8\nb=\\u00e4\\ud83d")
	f.Fuzz(func(_ *testing.T, text string) {
		if values, err := config.ReadProperties(strings.NewReader(text)); err == nil && !strings.Contains(text, "{") && !strings.Contains(text, `\u007`) { // providers would read other files
			config.OfFile("file", values).Security()
		}
	})
}

func FuzzJAAS(f *testing.F) {
	f.Add("/* a */ Client { org.a.PlainLoginModule required // b\n username=\"${user}\\\"\" password='c' debug=true; };", `-Duser=a "-Db=c d"`)
	f.Add(`a.B optional c=d;`, "")
	f.Fuzz(func(_ *testing.T, text, options string) {
		jaas.ParseFile(text, "file", jaas.ParseOptions(options))
		jaas.ParseEntry(text, "setting")
	})
}

func FuzzKerberosConfig(f *testing.F) {
	f.Add("[libdefaults]\n default_realm = A\n udp_preference_limit = 0\n[realms]\n A = {\n kdc = tcp/[::1]\n }\n[domain_realm]\n .a = A*\n")
	f.Fuzz(func(t *testing.T, text string) {
		if clean, _ := userfile.Decode([]byte(text)); !strings.Contains(clean, "include") { // that would read other files
			kerberos.ReadConfig(writeTempFile(t, text))
		}
	})
}

func FuzzKeystores(f *testing.F) {
	f.Add([]byte("\xfe\xed\xfe\xed\x00\x00\x00\x02\x00\x00\x00\x01\x00\x00\x00\x02\x00\x01a\x00\x00\x00\x00\x00\x00\x00\x00\x00\x05X.509\x00\x00\x00\x01a01234567890123456789"))
	f.Add([]byte("-----BEGIN ENCRYPTED PRIVATE KEY-----\nMCgwHAYKKoZIhvcNAQwBAzAOBAgBAgMEBQYHCAICCAAECAECAwQFBgcI\n-----END ENCRYPTED PRIVATE KEY-----\n-----BEGIN CERTIFICATE-----\nMAA=\n-----END CERTIFICATE-----\n"))
	f.Add([]byte("\x30\x03\x02\x01\x03"))
	f.Fuzz(func(_ *testing.T, data []byte) {
		keystore.Trusted(data, "")
		keystore.Identities(data, "secret", "")
		keystore.PEMIdentities(data, data, "secret")
	})
}

func FuzzRules(f *testing.F) {
	f.Add([]byte("--allow-principal User:a --operation Alter --cluster # b\n--deny-principal User:b --topic a --resource-pattern-type prefixed"))
	f.Add([]byte(`[{"principal":"User:a","host":"*","operation":"ALTER","permission":"ALLOW","resourceType":"TOPIC","patternType":"LITERAL","name":"a"}]`))
	f.Fuzz(func(_ *testing.T, data []byte) { security.ReadRules(data) })
}

func FuzzContexts(f *testing.F) {
	for _, text := range readFixture(f, "internal/config/contexts/testdata") {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) { contexts.File(writeTempFile(t, text)).Read() })
}

func FuzzOrder(f *testing.F) {
	f.Add(readFixture(f, "internal/ops/order/testdata")["format-1.json"])
	f.Fuzz(func(_ *testing.T, text string) { order.Read(stream(text)) })
}

func FuzzBreakpoints(f *testing.F) {
	f.Add(string(must(json.Marshal([]model.Breakpoint{{When: "state=OfflinePartition topic~a"}}))))
	f.Fuzz(func(t *testing.T, text string) { new(debugger.Breakpoints).PersistTo(writeTempFile(t, text)) })
}

func FuzzSteps(f *testing.F) {
	f.Add(`{"steps":[{"do":"set","path":"/a","data":"b"}]}`)
	f.Fuzz(func(_ *testing.T, text string) { whatif.ReadSteps(strings.NewReader(text)) })
}
