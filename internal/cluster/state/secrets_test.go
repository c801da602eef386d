package state

import (
	"slices"
	"strings"
	"testing"
)

func TestDropSecrets(t *testing.T) {
	const plain = `{"config":{"retention.ms":"1"},"version":1}` // kstate would write it differently, so this shows that it stays unchanged
	f := &File{Chroot: "/kafka", Znodes: []Znode{
		{Path: "/kafka/config/brokers/1", Data: []byte(`{"version":1,"config":{"listener.name.x.ssl.keystore.password":"hunter2","log.retention.ms":"1","my.passphrase":"hunter2","azure.account.key":"hunter2"}}`)},
		{Path: "/kafka/config/brokers/2", Data: []byte(`{"version":1,"config":{"sasl.jaas.config":"hunter2`)},
		{Path: "/kafka/config/brokers/3", Data: []byte(`{"version":1,"config":{"ssl.keystore.key":"hunter2","x":"password=hunter2"}}`)},
		{Path: "/kafka/config/topics/a", Data: []byte(plain)},
		{Path: "/kafka/config/topics/token", Data: []byte(`{"version":1,"config":{"cleanup.policy":"delete"}}`)},
		{Path: "/kafka/config/users/u", Data: []byte(`{"version":1,"config":{"SCRAM-SHA-256":"salt=hunter2","consumer_byte_rate":"7"}}`)},
		{Path: "/kafka/config/users/v"},
		{Path: "/kafka/delegation_token/token_changes/token_change_0", Data: []byte("hunter2")},
		{Path: "/kafka/delegation_token/tokens"},
		{Path: "/kafka/delegation_token/tokens/t", Data: []byte("hunter2")},
		{Path: "/kafka/brokers/topics/password-resets", Data: []byte(`{"partitions":{}}`)},
	}}
	clean, n := f.Snapshot().WithoutSecrets()
	if n != 6 {
		t.Errorf("%d znodes left out or changed, want 6", n)
	}
	var got []string
	for _, listed := range f.Znodes {
		z := clean.Znodes.Znode(strings.TrimPrefix(listed.Path, "/kafka"))
		if z.Missing {
			continue
		}
		if strings.Contains(string(z.Data), "hunter2") {
			t.Errorf("%s still holds %q", z.Path, z.Data)
		}
		got = append(got, z.Path+" "+string(z.Data))
	}
	want := []string{
		`/config/brokers/1 {"version":1,"config":{"log.retention.ms":"1"}}`,
		`/config/brokers/2 `,
		`/config/brokers/3 {"version":1,"config":{}}`,
		`/config/topics/a ` + plain,
		`/config/topics/token {"version":1,"config":{"cleanup.policy":"delete"}}`,
		`/config/users/u {"version":1,"config":{"consumer_byte_rate":"7"}}`,
		`/config/users/v `, `/delegation_token/tokens `, `/brokers/topics/password-resets {"partitions":{}}`,
	}
	if !slices.Equal(got, want) {
		t.Errorf("left is\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

// A file of a whole ZooKeeper has clusters below other paths than its chroot.
func TestDropSecretsOfEveryCluster(t *testing.T) {
	f := &File{Znodes: []Znode{
		{Path: "/a/brokers/topics/config/partitions/0/state", Data: []byte(`{"leader":1}`)}, // a topic named config
		{Path: "/a/config/users"},
		{Path: "/a/config/users/u", Data: []byte(`{"version":1,"config":{"SCRAM-SHA-256":"salt=hunter2"}}`)},
		{Path: "/a/delegation_token/tokens"},
		{Path: "/a/delegation_token/tokens/t", Data: []byte("hunter2")},
	}}
	for _, f.Chroot = range []string{"", "/a", "/b"} {
		clean, n := f.Snapshot().WithoutSecrets()
		var text strings.Builder
		if err := Write(&text, clean.File()); err != nil {
			t.Fatal(err)
		}
		if n != 2 || !strings.Contains(text.String(), `leader`) || strings.Contains(text.String(), "hunter2") {
			t.Errorf("chroot %q: %d znodes left out or changed: %s", f.Chroot, n, &text)
		}
	}
}

func TestDropSecretsOfOtherApplications(t *testing.T) {
	const assignment = `{"partitions":{"0":[1]}}`
	cases := []struct{ path, data, want string }{
		{"/", "password=hunter2", ""},
		{"/kafka-manager/configs/prod", `{"jmxPass":"hunter2"}`, ""},
		{"/kafka-manager/configs/test", `{"jaasConfig":"hunter2"}`, ""},
		{"/kafka-manager/clusters/prod", `{"name":"prod"}`, `{"name":"prod"}`},
		{"/app/DB_PWD/current", "hunter2", ""},
		{"/app/tls", "-----BEGIN PRIVATE KEY-----hunter2", ""},
		{"/app/db", "postgres://shop:hun/ter2@db1/shop", ""},
		{"/app/cache", `{"url":"redis:\/\/:hunter2@cache1"}`, ""},
		{"/app/site", `{"url":"http://web1:80/a","mail":"ops@example.org"}`, `{"url":"http://web1:80/a","mail":"ops@example.org"}`},
		{"/app/mail", "API_KEY=hunter2", ""},
		{"/app/store", `{"accessKeyId":"hunter2"}`, ""},
		{"/app/aes-key-value", "hunter2", ""},
		{"/app/monkey", "Keyspace=KEYCLOAK", "Keyspace=KEYCLOAK"},
		{"/app/private", "10.0.0.0/8", "10.0.0.0/8"},
		{"/config/cluster-links/a", `{"version":1,"config":{"sasl.jaas.config":"hunter2","num.replica.fetchers":"2"}}`,
			`{"version":1,"config":{"num.replica.fetchers":"2"}}`},
		{"/config/application/key", "hunter2", ""},
		{"/passenger/brokers/topics/tokens", assignment, assignment},
		{"/passenger/brokers/topics/tokens/partitions/0/state", `{"leader":1}`, `{"leader":1}`},
		{"/passenger/config/cluster-links/b", `{"version":1,"config":{"api.key":"hunter2"}}`, `{"version":1,"config":{}}`},
		{"/passenger/owner", "team", "team"},
		{"/passenger/Credentials", "hunter2", ""},
	}
	f := &File{}
	for _, c := range cases {
		f.Znodes = append(f.Znodes, Znode{Path: c.path, Data: []byte(c.data)})
	}
	clean, _ := f.Snapshot().WithoutSecrets()
	for _, c := range cases {
		if z := clean.Znodes.Znode(c.path); z.Missing || string(z.Data) != c.want {
			t.Errorf("%s has %q, want %q; missing: %v", c.path, z.Data, c.want, z.Missing)
		}
	}
}

func TestForeignPaths(t *testing.T) {
	f := &File{Chroot: "/prod/kafka"}
	for _, path := range []string{"/prod/kafka/brokers/ids/1", "/prod/kafka/topic_deletion_flag", "/prod/kafka/kafka-manager/a/b",
		"/prod/hbase/master", "/test/kafka/brokers/ids/1", "/dubbo/providers/a", "/zookeeper/quota"} {
		f.Znodes = append(f.Znodes, Znode{Path: path})
	}
	want := []string{"/dubbo", "/prod/hbase", "/prod/kafka/kafka-manager"}
	if got := f.Snapshot().ForeignPaths(); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
