package state

import (
	"strings"
	"testing"
)

// An export may be shared with others, so WithoutSecrets must remove the passwords, keys and tokens.
// In these tests, every secret is "hunter2".

// A secretTest gives a znode's data before and after WithoutSecrets.
type secretTest struct {
	path        string // below the chroot
	data        string
	want        string
	wantRemoved bool // the whole znode must be gone
}

// runSecretTests puts all the znodes in one snapshot and checks what WithoutSecrets leaves of each.
// It returns the number of znodes that WithoutSecrets claims had secrets.
func runSecretTests(t *testing.T, chroot string, tests []secretTest) (dropped int) {
	t.Helper()
	file := &File{Chroot: chroot}
	for _, tt := range tests {
		z := Znode{Path: chroot + tt.path}
		if tt.data != "" {
			z.Data = []byte(tt.data)
		}
		file.Znodes = append(file.Znodes, z)
	}

	clean, dropped := file.Snapshot().WithoutSecrets()

	for _, tt := range tests {
		got := clean.Znodes.Znode(tt.path)
		checkEqual(t, tt.path+" is removed", got.Missing, tt.wantRemoved)
		checkEqual(t, "data of "+tt.path, string(got.Data), tt.want)
	}
	return dropped
}

func TestWithoutSecretsCleansKafkaZnodes(t *testing.T) {
	tests := []secretTest{
		{
			path: "/config/brokers/1",
			data: `{"version":1,"config":{"listener.name.x.ssl.keystore.password":"hunter2","log.retention.ms":"1",` +
				`"my.passphrase":"hunter2","azure.account.key":"hunter2"}}`,
			want: `{"version":1,"config":{"log.retention.ms":"1"}}`,
		},
		{
			// A config that can't be decoded loses all its data.
			path: "/config/brokers/2",
			data: `{"version":1,"config":{"sasl.jaas.config":"hunter2`,
			want: "",
		},
		{
			path: "/config/brokers/3",
			data: `{"version":1,"config":{"ssl.keystore.key":"hunter2","x":"password=hunter2"}}`,
			want: `{"version":1,"config":{}}`,
		},
		{
			// kstate would write these fields in another order, so this shows that the data is untouched.
			path: "/config/topics/a",
			data: `{"config":{"retention.ms":"1"},"version":1}`,
			want: `{"config":{"retention.ms":"1"},"version":1}`,
		},
		{
			path: "/config/topics/token",
			data: `{"version":1,"config":{"cleanup.policy":"delete"}}`,
			want: `{"version":1,"config":{"cleanup.policy":"delete"}}`,
		},
		{
			path: "/config/users/u",
			data: `{"version":1,"config":{"SCRAM-SHA-256":"salt=hunter2","consumer_byte_rate":"7"}}`,
			want: `{"version":1,"config":{"consumer_byte_rate":"7"}}`,
		},
		{path: "/config/users/v"},
		{path: "/delegation_token/token_changes/token_change_0", data: "hunter2", wantRemoved: true},
		{path: "/delegation_token/tokens"},
		{path: "/delegation_token/tokens/t", data: "hunter2", wantRemoved: true},
		{path: "/brokers/topics/password-resets", data: `{"partitions":{}}`, want: `{"partitions":{}}`},
	}

	dropped := runSecretTests(t, "/kafka", tests)

	checkEqual(t, "znodes removed or changed", dropped, 6)
}

// The file of a whole ZooKeeper may have clusters below other paths than its chroot.
func TestWithoutSecretsKeepsOnlyItsOwnCluster(t *testing.T) {
	znodes := []Znode{
		{Path: "/a/brokers/topics/config/partitions/0/state", Data: []byte(`{"leader":1}`)}, // a topic named config
		{Path: "/a/config/users/u", Data: []byte(`{"version":1,"config":{"SCRAM-SHA-256":"salt=hunter2"}}`)},
		{Path: "/a/delegation_token/tokens/hunter2"},
		{Path: "/app/hunter2"},
	}
	for _, chroot := range []string{"", "/a", "/b"} {
		t.Run("chroot="+chroot, func(t *testing.T) {
			file := &File{Chroot: chroot, Znodes: znodes}

			clean, _ := file.Snapshot().WithoutSecrets()

			text := mustWrite(t, clean.File())
			if strings.Contains(text, "hunter2") {
				t.Errorf("the export contains a secret:\n%s", text)
			}
			checkEqual(t, "the export has the partition state", strings.Contains(text, "leader"), chroot == "/a")
		})
	}
}

func TestWithoutSecretsCopiesNoDataOfOtherApplications(t *testing.T) {
	const login = `{"user":"bob","pw":"hunter2"}`
	removed := func(path string) secretTest { return secretTest{path: path, data: login, wantRemoved: true} }
	onlyName := func(path string) secretTest { return secretTest{path: path, data: login} }

	dropped := runSecretTests(t, "", []secretTest{
		removed("/app"),
		removed("/app/db"),
		removed("/cluster/test/delegation_token/tokens/t"),

		onlyName("/"),
		onlyName("/config"),
		onlyName("/config/application/db"),
		onlyName("/brokers/ids/stray"),
		onlyName("/admin/delete_topics/orders/stray"),
		onlyName("/consumers/app/db"),
		{path: "/config/cluster-links/a", data: `{"version":1,"config":{"num.replica.fetchers":"2"}}`},

		// These are Kafka's.
		{path: "/topic_deletion_flag", data: "true", want: "true"},
		{path: "/consumers/g/offsets/orders/0", data: "7", want: "7"},
	})

	checkEqual(t, "Kafka's znodes with secrets", dropped, 0)
}
