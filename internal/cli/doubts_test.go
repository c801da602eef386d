package cli

import "testing"

// If --properties has none of the configs that matter, it is probably the wrong file. The exit code
// must show that doubt, whichever source the cluster is read from.
func TestIrrelevantPropertiesMakeResultUnknown(t *testing.T) {
	properties := writeTempFile(t, "server.properties", "colour=blue\n")
	sources := []string{
		"--tree testdata/format5/tree.json",
		"--zookeeper-data ../../internal/debug/replay/testdata/kafka-3.9.2/zookeeper",
	}
	for _, source := range sources {
		got := runKstate(t, "state "+source, "--properties", properties)
		got.wantExit(exitUnknown).wantInStderr("is not a broker's server.properties")
	}
}
