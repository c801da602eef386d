package config

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestProviders(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "secrets")
	if err := os.WriteFile(file, []byte("store=hush\r\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv("STORE", "hush")
	for text, want := range map[string]string{
		"a ${f:" + file + ":store} ${strimzienv:STORE}": "a hush hush",
		"${dir:" + dir + ":secrets}":                    "store=hush",
		"pa${ss:w}ord":                                  "pa${ss:w}ord",
		"${f:" + file + ":other}":                       "f: x: its value is other in " + file + ", which has no such key",
		"${f:" + file + "2:store}":                      "cannot be read",
		"${strimzienv:NOT_SET}":                         "NOT_SET, which is not set",
		"${vault:a:b}":                                  "the provider com.example.Vault is not supported",
		"${env:STORE}":                                  "needs config.providers=env",
	} {
		b := OfFile("f", map[string]string{"x": text, "config.providers": "f, dir,strimzienv,vault", "config.providers.f.class": "org.apache.kafka.common.config.provider.FileConfigProvider",
			"config.providers.dir.class": "a.DirectoryConfigProvider", "config.providers.strimzienv.class": "io.strimzi.kafka.EnvVarConfigProvider", "config.providers.vault.class": "com.example.Vault"})
		got, err := b.Resolved("x")
		if err == nil && got != want || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %q, %v", text, got, err)
		}
		if _, err := b.Controller(); err != nil || b.Check() != nil {
			t.Errorf("%s fails although nothing needs it: %v", text, err)
		}
	}
}
