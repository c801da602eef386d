//go:build unix

package terminal_test

import (
	"strings"
	"testing"

	"kstate/internal/lab"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/zk/server"
	"kstate/model"
)

func TestAContextGuardsItsCluster(t *testing.T) {
	clitest.OwnContexts(t)
	d := labtest.Start(t, lab.Options{Brokers: 3})
	d.Up()
	addr, id := d.Cluster().Addr(), d.Cluster().ClusterID()
	line := func(text string) clitest.Output { return clitest.Kstate(t, strings.Fields(text)...) }
	line("context save prod --read-only --zookeeper "+addr).Check(t, clitest.ExitOK, "has cluster "+id+": 3 brokers", "")
	line("context save rw --offline --zookeeper "+addr).Check(t, clitest.ExitOK, "Saved", "")
	line("topics delete --topic orders --dry-run --context rw").Check(t, clitest.ExitOK, "", "would not notice another cluster")
	line("context test rw").Check(t, clitest.ExitOK, "Saved this cluster's id", "")
	line("context test prod").Check(t, clitest.ExitOK, "has not authenticated", "")
	line("context save rw --replace --read-only --zookeeper "+addr+" --zookeeper-digest @"+clitest.PEMFile(t, "ann:hush")).Check(t, clitest.ExitOK, "authenticated to ZooKeeper as digest:ann", "")
	line("context save rw --replace --read-write --offline --zookeeper "+addr).Check(t, clitest.ExitOK, "Saved", "")
	line("context show rw").Check(t, clitest.ExitOK, id, "")

	const create = "topics create --topic new --replica-assignment 1 --yes "
	line(create+"--context prod").Check(t, clitest.ExitError, "", "context prod is read-only")
	line("admin --headless --context prod").Check(t, clitest.ExitError, "", "context prod is read-only")
	line("control --headless --listener 127.0.0.1:0 --context prod").Check(t, clitest.ExitError, "", "context prod is read-only")
	line(create+"--context prod --dry-run").Check(t, clitest.ExitOK, "on prod: cluster "+id, "")
	line(create+"--context rw --json").Check(t, clitest.ExitOK, `"context": "rw"`, "")
	line("__complete why topic --context rw n").Check(t, clitest.ExitOK, "new\n", "")

	other := labtest.Start(t, lab.Options{Brokers: 3})
	other.Up()
	other.Cluster().Store().Apply(0, server.Set(model.ClusterIDPath, model.EncodeClusterID("other"), -1))
	for _, command := range []string{"state", "watch", "lab --headless", "control --headless --listener 127.0.0.1:0", create} {
		flag := " --zookeeper "
		if strings.HasPrefix(command, "lab") {
			flag = " --fork "
		}
		line(command+" --context rw"+flag+other.Cluster().Addr()).Check(t, clitest.ExitError, "", "has cluster other, not "+id)
	}

	t.Run("KSTATE_READ_ONLY", func(t *testing.T) {
		t.Setenv("KSTATE_READ_ONLY", "true")
		line(create+"--context rw").Check(t, clitest.ExitError, "", "nothing was written: KSTATE_READ_ONLY is set")
	})

	t.Setenv("KSTATE_CONTEXT", "prod")
	line("context list").Check(t, clitest.ExitOK, "*  prod", "")
	line("topics describe gone").Check(t, clitest.ExitError, "", "(with --zookeeper from context prod)")
	line(create+"--zookeeper "+other.Cluster().Addr()).Check(t, clitest.ExitError, "", "add --context none")
	p := clitest.OpenPane(t, 80, 24, "observe")
	p.Await(clitest.Timeout, "the context's name", clitest.Holding("OBSERVE  prod "))
	clitest.OpenPane(t, 120, 24, "lab", "--context", "rw").Await(clitest.Timeout, "the context's name", clitest.Holding("COPY of rw ("))

	d.Cluster().Store().Apply(0, server.Set(model.ClusterIDPath, model.EncodeClusterID("new"), -1))
	line("context test prod").Check(t, clitest.ExitError, "", "(context prod is for another cluster")
	line("context save prod --replace --zookeeper "+addr).Check(t, clitest.ExitOK, "has cluster new", "was for cluster "+id)
	line(create).Check(t, clitest.ExitError, "", "context prod is read-only")
}
