package migrate

import (
	"strings"
	"testing"
)

func TestEveryListenerNeedsASecurityProtocol(t *testing.T) {
	const mapped = protocolMapSetting + "="
	for _, c := range []struct {
		name    string
		file    map[string]string
		changes string
		missing string
	}{
		{"a controller has a default", controllerFile, "listeners=CONTROLLER://:1", ""},
		{"a KRaft broker has a default", kraftFile, "listeners=PLAINTEXT://:1", ""},
		{"no default in ZooKeeper mode", hybridFile, "", "CONTROLLER"},
		{"no default beside TLS", kraftFile, "listeners=PLAINTEXT://:1,SSL://:2", "CONTROLLER"},
		{"no default beside a map", controllerFile, mapped + "PLAINTEXT:PLAINTEXT", "CONTROLLER"},
		{"the brokers' listener", controllerFile, "inter.broker.listener.name=INTERNAL", "INTERNAL"},
		{"lower case", hybridFile, mapped + "plaintext:PLAINTEXT,controller:SSL", ""},
		{"a protocol's name in ZooKeeper mode", hybridFile, mapped + "PLAINTEXT:PLAINTEXT controller.listener.names=SSL,OTHER", ""},
		{"a protocol's name in KRaft mode", kraftFile, mapped + "PLAINTEXT:PLAINTEXT controller.listener.names=SSL,OTHER", "OTHER, SSL"},
		{"a placeholder", hybridFile, mapped + "${MAP}", ""},
	} {
		file := with(c.file)
		delete(file, protocolMapSetting)
		missing := ""
		for _, f := range compared(t, false, []Process{fileOf("F", with(file, strings.Fields(c.changes)...))}).Findings {
			if f.Setting == protocolMapSetting && f.Kind == "migration-settings-wrong" {
				_, missing, _ = strings.Cut(f.Text, "no entry for ")
			}
		}
		if missing != c.missing {
			t.Errorf("%s: no entry for %q, want %q", c.name, missing, c.missing)
		}
	}
}
