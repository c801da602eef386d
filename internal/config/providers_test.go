package config

import (
	"os"
	"path/filepath"
	"testing"
)

// A value may refer to one of Kafka's config providers, as in ${provider:path:key}.
func TestResolvedExpandsConfigProviders(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "secrets")
	if err := os.WriteFile(file, []byte("store=hush\r\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv("STORE", "hush")

	tests := []struct {
		name    string
		value   string // of the setting x
		want    string
		wantErr string
	}{
		{name: "file and environment", value: "a ${f:" + file + ":store} ${strimzienv:STORE}", want: "a hush hush"},
		{name: "directory", value: "${dir:" + dir + ":secrets}", want: "store=hush"},
		{name: "password that resembles a reference", value: "pa${ss:w}ord", want: "pa${ss:w}ord"},
		{
			name:    "missing key",
			value:   "${f:" + file + ":other}",
			wantErr: "f: x: its value is other in " + file + ", which has no such key",
		},
		{name: "missing file", value: "${f:" + file + "2:store}", wantErr: "cannot be read"},
		{name: "missing variable", value: "${strimzienv:NOT_SET}", wantErr: "NOT_SET, which is not set"},
		{name: "unsupported provider", value: "${vault:a:b}", wantErr: "the provider com.example.Vault is not supported"},
		{name: "undeclared provider", value: "${env:STORE}", wantErr: "needs config.providers=env"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			broker := OfFile("f", map[string]string{
				"x":                                 tt.value,
				"config.providers":                  "f, dir,strimzienv,vault",
				"config.providers.f.class":          "org.apache.kafka.common.config.provider.FileConfigProvider",
				"config.providers.dir.class":        "a.DirectoryConfigProvider",
				"config.providers.strimzienv.class": "io.strimzi.kafka.EnvVarConfigProvider",
				"config.providers.vault.class":      "com.example.Vault",
			})

			got, err := broker.Resolved("x")
			if tt.wantErr != "" {
				checkErrorContains(t, err, tt.wantErr)
			} else if err != nil || got != tt.want {
				t.Errorf("Resolved: got %q, %v; want %q", got, err, tt.want)
			}

			// Nothing else needs x, so an unresolved reference in it must do no harm.
			if err := broker.Check(); err != nil {
				t.Errorf("Check: got error %v, want none", err)
			}
			if _, err := broker.Controller(); err != nil {
				t.Errorf("Controller: got error %v, want none", err)
			}
		})
	}
}
