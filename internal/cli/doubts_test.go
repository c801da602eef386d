package cli

import (
	"os"
	"path/filepath"
	"testing"

	"kstate/internal/testkit/clitest"
)

func TestIrrelevantPropertiesMakeResultUnknown(t *testing.T) {
	properties := filepath.Join(t.TempDir(), "server.properties")
	if err := os.WriteFile(properties, []byte("colour=blue\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for flag, place := range map[string]string{
		"--tree":           "testdata/format5/tree.json",
		"--zookeeper-data": "../../internal/debug/replay/testdata/kafka-3.9.2/zookeeper",
	} {
		if o := clitest.Kstate(t, "state", flag, place, "--properties", properties); o.Code != exitUnknown {
			t.Errorf("%s: exit code %d\n%s", flag, o.Code, o.Err)
		}
	}
}
