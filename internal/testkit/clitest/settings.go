package clitest

import (
	"os"
	"path/filepath"
	"testing"
)

// RunWithConfigFlags runs test in two parallel subtests, with the flags that give kstate a broker config:
// once in a --properties file, and once with --override. setting is "name=value".
func RunWithConfigFlags(t *testing.T, setting string, test func(t *testing.T, flags ...string)) {
	file := filepath.Join(t.TempDir(), "server.properties")
	if err := os.WriteFile(file, []byte("broker.id=1000\n"+setting+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}

	for flag, value := range map[string]string{"properties": file, "override": setting} {
		t.Run(flag, func(t *testing.T) {
			t.Parallel()
			test(t, "--"+flag, value)
		})
	}
}

// RefusesProducers is how kstate reports that t-0 has fewer in-sync replicas than min.insync.replicas.
const RefusesProducers = "t-0 is rejecting acks=all writes"
