package lab_test

import (
	"strings"
	"testing"

	"kstate/internal/app"
	"kstate/internal/cluster/paste"
	"kstate/internal/lab"
	"kstate/internal/testkit/clitest"
)

func TestALabStartsWithAPaste(t *testing.T) {
	read, err := paste.Read(strings.NewReader(clitest.Pasted))
	if err != nil {
		t.Fatal(err)
	}
	snap, _ := paste.Staged(read.Snapshot)
	l, err := app.StartLab(t.Context(), app.LabOptions{Cluster: lab.Options{Brokers: 3, Znodes: app.LabZnodes(snap)}})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	clitest.Kstate(t, "why", "partition", "jobs-1", "--zookeeper", l.Cluster().Addr()).Check(t, clitest.ExitFound, "start broker 3", "")
}
