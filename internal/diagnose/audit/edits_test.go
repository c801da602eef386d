package audit

import (
	"fmt"
	"maps"
	"os/exec"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/system"
	"kstate/internal/testkit/texttest"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// These tests check the remedies that edit a znode by hand. They must not discard anything that may
// still be needed, and must leave it to the operator to supply a value that kstate can't know. They
// start from healthyCluster (cluster_test.go): brokers 1 to 3, with topics t and u.

// placeholder marks where the operator must fill in a value, as in:
//
//	set /config/topics/t '{..."retention.ms":"'<NEW_VALUE>'"...}'
//
// Its quotes interrupt those around the JSON. If it is left in, the shell takes <NEW_VALUE> for a
// redirection, and the command fails.
const placeholder = "'<NEW_VALUE>'"

// fillPlaceholder types a value in single quotes over <NEW_VALUE>, as an operator would.
func fillPlaceholder(command, value string) string {
	filled := strings.Replace(placeholder, "<NEW_VALUE>", "'"+value+"'", 1)
	return strings.Replace(command, placeholder, filled, 1)
}

// Removing the config would fall back to the broker's default, which may delete records.
func TestInvalidConfigIsCorrectedRatherThanRemoved(t *testing.T) {
	keys := []string{
		"retention.ms", "retention.bytes", "cleanup.policy", "min.insync.replicas", model.UncleanSetting, "segment.ms",
	}
	for _, key := range keys {
		t.Run(key, func(t *testing.T) {
			c := clusterWith(withTopicConfig("t", key, "much"))
			wantContains(t, auditText(t, c.Snapshot), fmt.Sprintf(`{"%s":"%s"}`, key, placeholder))
		})
	}
}

func TestConfigCorrectionRunsOnlyAfterPlaceholderIsFilledIn(t *testing.T) {
	// This value must survive the shell's quoting, and must not be taken for the placeholder.
	const owner = "it's <NEW_VALUE>s"
	tests := []struct{ key, invalid, intended string }{
		{"max.message.bytes", "5MB", "5242880"},
		{"message.timestamp.type", "logAppendTime", "LogAppendTime"},
		{"cleanup.policy", "compacted", "compact"},
		{"min.compaction.lag.ms", "1h", "3600000"},
	}
	for _, tt := range tests {
		t.Run(tt.key, func(t *testing.T) {
			c := clusterWith(withTopicConfigs("t", map[string]string{tt.key: tt.invalid, "owner": owner}))
			step, remedy := configCorrection(t, c)

			// Neither a script, the dashboard nor a shell can run the command as it is printed.
			wantEqual(t, "step is runnable", step.Kind == finding.ActionRun, false)
			wantEqual(t, "remedy has a dashboard action", remedy.DashboardCommands != nil, false)
			if data, err := dataWrittenBy(t, step.Command.String()); err == nil {
				t.Errorf("%s writes %s, want it to fail", step.Command, data)
			}

			// With the value filled in, it corrects that config and keeps the other.
			command := fillPlaceholder(step.Command.String(), tt.intended)
			data, err := dataWrittenBy(t, command)
			if err != nil {
				t.Fatalf("%s: %v", command, err)
			}
			got, _ := znode.DecodeConfig("", []byte(data))
			if want := map[string]string{tt.key: tt.intended, "owner": owner}; !maps.Equal(got, want) {
				t.Errorf("%s writes %s, want the configs %v", command, data, want)
			}
		})
	}
}

// The invalid config is all that keeps the controller from electing a replica that is not in sync.
func TestConfigCorrectionDisablesUncleanElection(t *testing.T) {
	tests := map[string]map[string]string{
		"another config is invalid":    {"retention.ms": "soon", model.UncleanSetting: "true"},
		"the config itself is invalid": {model.UncleanSetting: "yes"},
	}
	for name, configs := range tests {
		t.Run(name, func(t *testing.T) {
			c := clusterWith(withTopic("t", replicas(9, 1), noLeader, isr(9)), withTopicConfigs("t", configs))

			step, _ := configCorrection(t, c)

			wantContains(t, step.Command.String(), `"`+model.UncleanSetting+`":"false"`)
		})
	}
}

func withTopicConfigs(topic string, configs map[string]string) func(*cluster) {
	return withZnode(znode.TopicConfigPath(topic), string(znode.EncodeConfig(configs)))
}

// configCorrection returns the first step that rewrites the configs of topic "t", and its remedy.
func configCorrection(t *testing.T, c *cluster) (finding.Action, finding.Remedy) {
	t.Helper()
	for _, remedy := range remediesFor(t, c.Snapshot) {
		for _, step := range remedy.Order {
			if strings.Contains(step.Command.String(), " set /config/topics/t ") {
				return step, remedy
			}
		}
	}
	t.Fatalf("no advice corrects the configs:\n%s", auditText(t, c.Snapshot))
	return finding.Action{}, finding.Remedy{}
}

// dataWrittenBy runs "zookeeper-shell.sh HOST set PATH DATA" in bash, with a stub that returns DATA.
func dataWrittenBy(t *testing.T, command string) (string, error) {
	t.Helper()
	system.NeedBash(t)
	const stub = "zookeeper-shell.sh() { printf %s \"$4\"; }\n"
	bash := exec.Command("bash", "-c", stub+command)
	bash.Dir = t.TempDir()
	data, err := bash.Output()
	return string(data), err
}

// t-1 is an orphan: it has a state znode, but t's znode lists only partition 0.
func TestOrphanPartitionIsKeptWhileBrokerHasItsLog(t *testing.T) {
	const deleteOrphan = "delete /brokers/topics/t/partitions/1"
	withOrphan := withState("t-1", leader(2), isr(2))

	t.Run("brokers were not queried", func(t *testing.T) {
		text := auditText(t, clusterWith(withOrphan).Snapshot)

		// The advice covers both cases: delete the state, or add the partition with its ISR as the replicas.
		texttest.CheckInOrder(t, text, "if no broker has a log for t-1", deleteOrphan, "If a broker has", `"1":[2]`)
	})

	t.Run("no broker has a log", func(t *testing.T) {
		text := auditText(t, clusterWith(withOrphan, withBrokersQueried).Snapshot)

		texttest.CheckInOrder(t, text, "follow these steps", deleteOrphan)
	})

	t.Run("broker 3 has a log", func(t *testing.T) {
		c := clusterWith(withOrphan)
		broker3 := c.response(3)
		broker3.Logs["t"] = append(broker3.Logs["t"], state.Log{Partition: 1})
		broker3.Strays = map[string][]int32{"t": {1}}

		text := auditText(t, c.Snapshot)

		texttest.CheckInOrder(t, text, "add t-1 back", `"1":[2,3]`) // with broker 3 as a further replica
		wantAbsent(t, text, deleteOrphan, "stray")
	})
}

// The brokers may have seen a higher epoch than any state znode shows, so the advice adds 50,000.
func TestMissingControllerEpochIsRecreatedWithMargin(t *testing.T) {
	c := healthyCluster() // its states have controller epoch 1
	c.Znodes.Remove(znode.ControllerEpochPath)

	wantContains(t, auditText(t, c.Snapshot), "create /controller_epoch 50001")
}

func TestPlaceholderForZnodeIsUnquotedAndShowsFormat(t *testing.T) {
	c := healthyCluster()
	c.put(znode.TopicPath("t"), `{"version":2,"partitions":{"0":[1,2,3]}}`) // the topic ID is lost

	texttest.CheckInOrder(t, auditText(t, c.Snapshot),
		" /brokers/topics/t <NEW_VALUE>", "full value", `"topic_id":"ID"`)
}

func TestReadOnlyStateZnodeIsSuspectedIfBrokerIdentityIsUnknown(t *testing.T) {
	c := clusterWith(withBroker3Down)
	c.setState("t-0", leader(3), isr(3, 1, 2)) // the controller hasn't replaced the dead leader
	c.SetACL(statePath("t-0"), []state.ACL{alice, worldReadable})

	text := whyText(t, c.Snapshot, "partition t-0")

	texttest.CheckInOrder(t, text,
		"only digest:alice may write",
		"unless the brokers authenticate",
		"<NEW_ACL>",
		"run it as digest:alice or ZooKeeper's super user")
	wantAbsent(t, text, "HASH") // alice's password hash is secret

	// Moving the controller is no remedy by itself. The label "Or:" is followed by two spaces.
	wantAbsent(t, text, ": move the controller", ":  move the controller")
}
