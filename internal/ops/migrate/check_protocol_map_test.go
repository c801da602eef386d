package migrate

import (
	"strings"
	"testing"
)

// Each case starts from one of the valid files in config_helpers_test.go, with its
// listener.security.protocol.map removed.
func TestCheckFindsListenersWithoutSecurityProtocol(t *testing.T) {
	const protocolMap = protocolMapSetting + "="
	tests := []struct {
		name        string
		file        map[string]string
		lines       string // name=value lines to apply, separated by spaces
		wantMissing string // the listeners that are reported to have no protocol
	}{
		{
			name:  "controller listener has a default on a controller",
			file:  controllerFile,
			lines: "listeners=CONTROLLER://:1",
		},
		{
			name:  "controller listener has a default on a KRaft broker",
			file:  kraftFile,
			lines: "listeners=PLAINTEXT://:1",
		},
		{
			name:        "no default in ZooKeeper mode",
			file:        hybridFile,
			wantMissing: "CONTROLLER",
		},
		{
			name:        "no default if there is a TLS listener",
			file:        kraftFile,
			lines:       "listeners=PLAINTEXT://:1,SSL://:2",
			wantMissing: "CONTROLLER",
		},
		{
			name:        "no default if the map is set",
			file:        controllerFile,
			lines:       protocolMap + "PLAINTEXT:PLAINTEXT",
			wantMissing: "CONTROLLER",
		},
		{
			name:        "inter-broker listener",
			file:        controllerFile,
			lines:       "inter.broker.listener.name=INTERNAL",
			wantMissing: "INTERNAL",
		},
		{
			name:  "lower-case names",
			file:  hybridFile,
			lines: protocolMap + "plaintext:PLAINTEXT,controller:SSL",
		},
		{
			name:  "listener named after a protocol, in ZooKeeper mode",
			file:  hybridFile,
			lines: protocolMap + "PLAINTEXT:PLAINTEXT controller.listener.names=SSL,OTHER",
		},
		{
			name:        "listener named after a protocol, in KRaft mode",
			file:        kraftFile,
			lines:       protocolMap + "PLAINTEXT:PLAINTEXT controller.listener.names=SSL,OTHER",
			wantMissing: "OTHER, SSL",
		},
		{
			name:  "map is a placeholder",
			file:  hybridFile,
			lines: protocolMap + "${MAP}",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			settings := with(withoutSetting(tt.file, protocolMapSetting), strings.Fields(tt.lines)...)

			report := reportOn(t, []Process{configFile("F", settings)})

			var missing string
			for _, f := range report.Findings {
				if f.Setting == protocolMapSetting && f.Kind == "migration-settings-wrong" {
					_, missing, _ = strings.Cut(f.Text, "no entry for ")
				}
			}
			if missing != tt.wantMissing {
				t.Errorf("listeners without a protocol = %q, want %q", missing, tt.wantMissing)
			}
		})
	}
}
