package cli

import (
	"os"
	"path/filepath"
	"testing"
)

// --override must win over --properties.
func TestOverrideBeatsPropertiesFile(t *testing.T) {
	file := filepath.Join(t.TempDir(), "server.properties")
	if err := os.WriteFile(file, []byte("num.partitions=4\nbroker.rack=r\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	inv := &invocation{command: controlCommand(), flagValues: map[string][]string{"properties": {file}, "override": {"num.partitions=8", "anything=else"}}}
	s, err := controllerSettings(inv)
	if err != nil {
		t.Fatal(err)
	}
	if s.Engine.NumPartitions != 8 || s.Rack != "r" {
		t.Errorf("%+v", s)
	}
}
