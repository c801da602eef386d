//go:build real

package migration_test

import (
	"maps"
	"regexp"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/wait"
)

// A controller's file has what step 1 of the runbook names, and the lines that kstate prints.
func TestRealMigrationWithTLSToZooKeeper(t *testing.T) {
	s := realtest.NewSecuredSetup(t, "3.9.2")
	s.Certificates("PKCS12", false)
	s.Protocol = "PLAINTEXT"
	c := realkafka.StartSecured(t, s.Jars, s.Security)
	c.StartBroker()
	check := []string{"migrate", "check", "--properties", c.Properties}
	o := clitest.Kstate(t, check...)
	t.Logf("%s%s", o.Out, o.Err)

	address := "127.0.0.1:" + clitest.FreePort(t)
	conf := map[string]string{"process.roles": "controller", "node.id": "3000", "listeners": "CONTROLLER://" + address, "log.dirs": t.TempDir(),
		"zookeeper.metadata.migration.enable": "true", "controller.quorum.voters": "3000@" + address, "controller.listener.names": "CONTROLLER",
		"listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT", "zookeeper.connect": c.Connect, "inter.broker.listener.name": "PLAINTEXT"}
	for _, m := range regexp.MustCompile(`(?m)^ +([\w.]+)=(.*)$`).FindAllStringSubmatch(o.Out, -1) {
		conf[m[1]] = strings.Replace(m[2], "(that of the brokers)", s.Broker[m[1]], 1)
	}
	if strings.Contains(o.Out, realtest.LoginSecret) {
		t.Error("a password is shown")
	}

	withoutNetty := maps.Clone(conf)
	delete(withoutNetty, "zookeeper.clientCnxnSocket")
	file := realkafka.WriteProperties(t, s.Dir, "wrong.properties", withoutNetty)
	clitest.Kstate(t, append(check, "--properties", file)...).Check(t, clitest.ExitFound, "missing: zookeeper.clientCnxnSocket", "")

	file = realkafka.WriteProperties(t, s.Dir, "controller.properties", conf)
	clitest.Kstate(t, append(check, "--properties", file)...).Check(t, clitest.ExitOK, "kafka-storage.sh info --config FILE", "")
	refused := realkafka.WriteProperties(t, s.Dir, "refused.properties", merged(conf, map[string]string{"zookeeper.session.timeout.ms": "18s"}))
	if out, errs, _ := s.Jars.Run(t, "", "kafka.tools.StorageTool", "info", "--config", refused); !strings.Contains(out+errs, "zookeeper.session.timeout.ms") {
		t.Errorf("Kafka's own check does not name the setting:\n%s%s", out, errs)
	}

	c.StartController(conf)
	wait.For(t, "the controller creates /migration", func() bool {
		return strings.Contains(clitest.Kstate(t, "migrate", "status", "--properties", c.Properties).Out, "The new controllers wait")
	})
}
