package journal

import "testing"

func TestSecretsInZnodesAreMasked(t *testing.T) {
	tests := []struct{ name, path, data, want string }{
		{
			name: "SCRAM credential",
			path: "/config/users/alice",
			data: `{"version":1,"config":{"SCRAM-SHA-256":"salt=a,stored_key=b","producer_byte_rate":"1"}}`,
			want: `{"version":1,"config":{"SCRAM-SHA-256":"/masked/","producer_byte_rate":"1"}}`,
		},
		{
			name: "broker's password and API key",
			path: "/config/brokers/1",
			data: `{"version":1,"config":{"listener.name.x.ssl.keystore.password":"hunter2","log.cleaner.threads":"2","metrics.datadog.apikey":"hunter2"}}`,
			want: `{"version":1,"config":{"listener.name.x.ssl.keystore.password":"/masked/","log.cleaner.threads":"2","metrics.datadog.apikey":"/masked/"}}`,
		},
		{name: "delegation token", path: "/delegation_token/tokens/", data: "hunter2", want: masked},
		{name: "unknown znode", path: "/somewhere", data: "hunter2", want: masked},
		{
			name: "harmless topic config is kept",
			path: "/config/topics/t",
			data: `{"version":1,"config":{"retention.ms":"5"}}`,
			want: `{"version":1,"config":{"retention.ms":"5"}}`,
		},
		{
			name: "broker registration is kept",
			path: "/brokers/ids/1",
			data: `{"host":"h","secret":"x"}`,
			want: `{"host":"h","secret":"x"}`,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := maskData(tt.path, []byte(tt.data)); string(got) != tt.want {
				t.Errorf("%s:\n got %s\nwant %s", tt.path, got, tt.want)
			}
		})
	}
}

func TestSecretsInEncodedValuesAreMasked(t *testing.T) {
	type credential struct {
		User   string
		Salt   []byte
		Rounds int
	}
	value := map[string]any{
		"Users":   []credential{{User: "u", Salt: []byte("hunter2"), Rounds: 4096}},
		"Entries": []map[string]any{{"Name": "sasl.jaas.config", "Value": "hunter2"}},
	}

	got := encodeMasked(value)

	const want = `{"Entries":[{"Name":"sasl.jaas.config","Value":"/masked/"}],"Users":[{"Rounds":4096,"Salt":"/masked/","User":"u"}]}`
	if string(got) != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestSecretsInSettingsAreMasked(t *testing.T) {
	got := MaskSettings(map[string]string{"zookeeper.ssl.keystore.password": "x", "num.partitions": "1"})

	want := map[string]string{"zookeeper.ssl.keystore.password": masked, "num.partitions": "1"}
	checkEqual(t, "MaskSettings", got, want)
}
