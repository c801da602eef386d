package lab_test

import (
	"strings"
	"testing"

	"kstate/internal/app"
	"kstate/internal/cluster/paste"
	"kstate/internal/lab"
	"kstate/internal/testkit/clitest"
)

// clitest.PastedDescription is output of "kafka-topics --describe" in which jobs-1 is offline, with broker 3 as its
// only ISR member. A lab that is built from that text must have the same problem.
func TestLabStartsFromPastedTopicDescription(t *testing.T) {
	pasted, err := paste.Read(strings.NewReader(clitest.PastedDescription))
	if err != nil {
		t.Fatal(err)
	}
	snap, _ := paste.Staged(pasted.Snapshot)
	running, err := app.StartLab(t.Context(), app.LabOptions{Cluster: lab.Options{Brokers: 3, Znodes: app.LabZnodes(snap)}})
	if err != nil {
		t.Fatal(err)
	}
	defer running.Close()

	out := runKstate(t, "why partition jobs-1 --zookeeper", running.Cluster().Addr())

	checkStdout(t, out, clitest.ExitFound, "start broker 3")
}
