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

// If the brokers use TLS for ZooKeeper, "migrate check" prints the settings that a KRaft controller
// needs in addition to the basic ones. A real controller must be able to start the migration with those.
func TestRealMigrationWithTLSToZooKeeper(t *testing.T) {
	const legacyAlgorithms = false
	setup := realtest.NewSecuredSetup(t, "3.9.2")
	setup.Certificates("PKCS12", legacyAlgorithms)
	setup.Protocol = "PLAINTEXT" // only the connection to ZooKeeper has TLS
	c := realkafka.StartSecured(t, setup.Jars, setup.Security)
	c.StartBroker()

	// Build the controller's config from kstate's output.
	advice := clitest.Kstate(t, "migrate", "check", "--properties", c.Properties)
	t.Logf("%s%s", advice.Out, advice.Err)
	if strings.Contains(advice.Out, realtest.LoginSecret) {
		t.Error("migrate check prints a password")
	}
	conf := basicControllerConf(t, c.Connect)
	maps.Copy(conf, printedSettings(advice.Out, setup.Broker))

	checkControllerFile := func(name string, conf map[string]string) clitest.Output {
		file := realkafka.WriteProperties(t, setup.Dir, name, conf)
		return clitest.Kstate(t, "migrate", "check", "--properties", c.Properties, "--properties", file)
	}

	// kstate notices if one of those settings is missing.
	withoutNetty := maps.Clone(conf)
	delete(withoutNetty, "zookeeper.clientCnxnSocket")
	result := checkControllerFile("wrong.properties", withoutNetty)
	result.Check(t, clitest.ExitFound, "missing: zookeeper.clientCnxnSocket", "")

	// It accepts the complete file, and recommends validating it with Kafka's own tool.
	result = checkControllerFile("controller.properties", conf)
	result.Check(t, clitest.ExitOK, "kafka-storage.sh info --config FILE", "")

	// That tool does find an invalid value.
	const invalidKey = "zookeeper.session.timeout.ms"
	invalidConf := withOverrides(conf, map[string]string{invalidKey: "18s"})
	invalidFile := realkafka.WriteProperties(t, setup.Dir, "refused.properties", invalidConf)
	stdout, stderr, _ := setup.Jars.Run(t, "", "kafka.tools.StorageTool", "info", "--config", invalidFile)
	if !strings.Contains(stdout+stderr, invalidKey) {
		t.Errorf("kafka-storage.sh info does not mention %s:\n%s%s", invalidKey, stdout, stderr)
	}

	c.StartController(conf)
	wait.For(t, "the controller to create /migration", func() bool {
		status := clitest.Kstate(t, "migrate", "status", "--properties", c.Properties)
		return strings.Contains(status.Out, "The new controllers wait")
	})
}

// basicControllerConf returns the settings that step 1 of the runbook names for every KRaft controller.
func basicControllerConf(t *testing.T, zooKeeper string) map[string]string {
	address := "127.0.0.1:" + clitest.FreePort(t)
	return map[string]string{
		"process.roles":                       "controller",
		"node.id":                             "3000",
		"log.dirs":                            t.TempDir(),
		"listeners":                           "CONTROLLER://" + address,
		"listener.security.protocol.map":      "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT",
		"inter.broker.listener.name":          "PLAINTEXT",
		"controller.listener.names":           "CONTROLLER",
		"controller.quorum.voters":            "3000@" + address,
		"zookeeper.connect":                   zooKeeper,
		"zookeeper.metadata.migration.enable": "true",
	}
}

// printedSettings returns the indented KEY=VALUE lines in kstate's output. Where kstate withholds a
// password, it takes the value from brokerConf, as an operator would.
func printedSettings(output string, brokerConf map[string]string) map[string]string {
	settings := map[string]string{}
	for _, match := range regexp.MustCompile(`(?m)^ +([\w.]+)=(.*)$`).FindAllStringSubmatch(output, -1) {
		key, value := match[1], match[2]
		settings[key] = strings.Replace(value, "(that of the brokers)", brokerConf[key], 1)
	}
	return settings
}
