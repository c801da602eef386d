package cli

import "testing"

func TestExportRefusesTreeWhoseClusterIsUnderAnotherChroot(t *testing.T) {
	tree := writeTempFile(t, "tree.json", `{"format":1,"znodes":[{"path":"/kafka/brokers/ids"}]}`)

	runKstate(t, "export --out - --tree", tree).wantExit(exitError).wantInStderr("there are Kafka trees under /kafka")
}
