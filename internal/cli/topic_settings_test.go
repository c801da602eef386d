package cli

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// Whether a topic config is safe depends on the brokers' version, which kstate infers from their znodes.

// A configScenario describes a cluster with the topic orders, which has replicas on brokers 1 and 2.
type configScenario struct {
	oldKafka    bool // the znodes look like those of Kafka 1.1 instead of 3.9
	broker2Down bool
	configTopic string // the topic whose config znode holds config
	config      map[string]string
}

// writeTree writes the scenario's tree file and returns its path.
func (s configScenario) writeTree(t *testing.T) string {
	t.Helper()
	const (
		registration = `{"version":4,"jmx_port":-1,"listener_security_protocol_map":{"PLAINTEXT":"PLAINTEXT"},` +
			`"endpoints":["PLAINTEXT://b%d:9092"]}`
		partitionState = `{"controller_epoch":1,"leader":1,"version":1,"leader_epoch":0,"isr":[%s]}`
	)
	controller := `{"version":2,"brokerid":1,"timestamp":"1","kraftControllerEpoch":-1}`
	if s.oldKafka {
		controller = `{"version":1,"brokerid":1,"timestamp":"1"}`
	}
	live := []int32{1, 2}
	if s.broker2Down {
		live = []int32{1}
	}

	var tree rawTree
	for _, id := range live {
		tree.addEphemeral(znode.BrokerIDPath(id), fmt.Sprintf(registration, id))
	}
	tree.addEphemeral("/controller", controller)
	tree.add("/controller_epoch", "1")
	tree.add("/admin/delete_topics", "")
	tree.add("/brokers/topics/orders", `{"version":1,"partitions":{"0":[1,2]}}`)
	tree.add("/brokers/topics/orders/partitions/0/state", fmt.Sprintf(partitionState, model.JoinIDs(live)))
	tree.add(znode.TopicConfigPath(s.configTopic), string(znode.EncodeConfig(s.config)))
	return writeTempFile(t, "tree.json", tree.encode())
}

func TestTopicsCreateValidatesConfigs(t *testing.T) {
	const (
		tieredOn  = "--override remote.log.storage.system.enable=true"
		tieredOff = "--override remote.log.storage.system.enable=false"
	)
	tests := []struct {
		name       string
		oldKafka   bool
		config     string
		flags      string
		wantExit   int
		wantOutput string
	}{
		{
			name:       "tiered storage is unknown",
			config:     "remote.storage.enable=true",
			wantExit:   exitError,
			wantOutput: "no --properties or --override shows that",
		},
		{
			name:       "tiered storage is off",
			config:     "remote.storage.enable=true",
			flags:      tieredOff,
			wantExit:   exitError,
			wantOutput: "which the brokers do not have",
		},
		{
			name:       "tiered storage is on",
			config:     "remote.storage.enable=true",
			flags:      tieredOn,
			wantExit:   exitOK,
			wantOutput: "nothing was written",
		},
		{
			name:       "tiered storage with compaction",
			config:     "remote.storage.enable=true",
			flags:      "--override log.cleanup.policy=compact " + tieredOn,
			wantExit:   exitError,
			wantOutput: "cleanup.policy=compact",
		},
		{
			name:       "config would stop brokers",
			config:     "remote.log.copy.disable=true",
			flags:      "--override inter.broker.protocol.version=3.9",
			wantExit:   exitError,
			wantOutput: "No broker would be able to restart",
		},
		{
			name:       "compaction lags conflict",
			config:     "min.compaction.lag.ms=5000",
			flags:      "--config max.compaction.lag.ms=1000",
			wantExit:   exitError,
			wantOutput: "goes beyond",
		},
		{
			name:       "new config on unknown version",
			config:     "compression.lz4.level=3",
			wantExit:   exitOK,
			wantOutput: "WARNING: brokers older than Kafka 3.8 do not know compression.lz4.level",
		},
		{
			name:       "new config on old brokers",
			oldKafka:   true,
			config:     "compression.lz4.level=3",
			wantExit:   exitError,
			wantOutput: "do not know compression.lz4.level",
		},
		{
			name:       "zstd on old brokers",
			oldKafka:   true,
			config:     "compression.type=zstd",
			wantExit:   exitError,
			wantOutput: "older brokers would fail to restart",
		},
		{
			name:       "zstd with a new protocol",
			oldKafka:   true,
			config:     "compression.type=zstd",
			flags:      "--override inter.broker.protocol.version=2.1",
			wantExit:   exitOK,
			wantOutput: "nothing was written",
		},
		{
			name:       "zstd with an old protocol",
			oldKafka:   true,
			config:     "compression.type=zstd",
			flags:      "--override inter.broker.protocol.version=1.1",
			wantExit:   exitError,
			wantOutput: "2.1 or newer, not 1.1",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			const create = "topics create --topic x --partitions 1 --replication-factor 1 --dry-run --config "
			tree := configScenario{oldKafka: tt.oldKafka, configTopic: "orders"}.writeTree(t)

			got := runKstate(t, create+tt.config+" "+tt.flags+" --tree", tree)

			got.wantExit(tt.wantExit).wantInOutput(tt.wantOutput)
		})
	}
}

// Brokers report max.decompressed.message.bytes only since Kafka 3.9.3.
func TestTopicsCreateAsksBrokersAboutDecompressionLimit(t *testing.T) {
	const (
		create = "topics create --topic x --replica-assignment 1 --dry-run " +
			"--config max.decompressed.message.bytes=1000 --tree"
		reported = `"min.insync.replicas":"1"`
		newer    = `"max.decompressed.message.bytes":"2147483639","min.insync.replicas":"1"`
	)
	saved, err := os.ReadFile("testdata/format3/tree.json")
	if err != nil {
		t.Fatal(err)
	}
	treeWithUpgraded := func(brokers int) string {
		start := strings.Index(string(saved), `"broker_answers"`)
		answers := strings.Replace(string(saved[start:]), reported, newer, brokers)
		return writeTempFile(t, "tree.json", string(saved[:start])+answers)
	}
	unqueried := configScenario{configTopic: "orders"}.writeTree(t)

	runKstate(t, create, treeWithUpgraded(0)).wantExit(exitError).wantInOutput("needs Kafka 3.9.3 on every broker")
	runKstate(t, create, treeWithUpgraded(2)).wantExit(exitError).wantInOutput("needs Kafka 3.9.3 on every broker")
	runKstate(t, create, treeWithUpgraded(3)).wantExit(exitOK).wantNotInStdout("3.9.3")
	runKstate(t, create, unqueried).wantExit(exitOK).wantInOutput("WARNING: brokers older than Kafka 3.9.3")
}

func TestAuditFindsSettingsThatStopBrokers(t *testing.T) {
	const (
		stopsBrokers   = "topic-setting-stops-brokers"
		mayStopBrokers = "topic-setting-may-stop-brokers"
	)
	const (
		tieredOn  = "--override inter.broker.protocol.version=3.9 --override remote.log.storage.system.enable=true"
		tieredOff = "--override inter.broker.protocol.version=3.9 --override remote.log.storage.system.enable=false"
	)
	tests := []struct {
		name                  string
		oldKafka, broker2Down bool
		topic, config, flags  string

		wantKind     string // empty for no finding
		wantSeverity finding.Severity
		wantRemedy   string
	}{
		{
			name:         "tiered storage is off",
			broker2Down:  true,
			topic:        "orders",
			config:       "remote.storage.enable=true",
			flags:        tieredOff,
			wantKind:     stopsBrokers,
			wantSeverity: finding.SeverityError,
			wantRemedy:   "correct remote.storage.enable in /config/topics/orders",
		},
		{
			name:         "tiered storage is unknown and a broker is down",
			broker2Down:  true,
			topic:        "orders",
			config:       "remote.storage.enable=true",
			wantKind:     mayStopBrokers,
			wantSeverity: finding.SeverityWarning,
			wantRemedy:   "correct remote.storage.enable in /config/topics/orders",
		},
		{
			name:         "tiered storage is unknown",
			topic:        "orders",
			config:       "remote.storage.enable=true",
			wantKind:     mayStopBrokers,
			wantSeverity: finding.SeverityInfo,
			wantRemedy:   "correct remote.storage.enable",
		},
		{
			name:        "tiered storage is on",
			broker2Down: true,
			topic:       "orders",
			config:      "remote.storage.enable=true",
			flags:       tieredOn,
		},
		{
			name:     "old brokers ignore tiered storage",
			oldKafka: true,
			topic:    "orders",
			config:   "remote.storage.enable=true",
		},
		{
			name:         "zstd on old brokers",
			oldKafka:     true,
			broker2Down:  true,
			topic:        "orders",
			config:       "compression.type=zstd",
			wantKind:     mayStopBrokers,
			wantSeverity: finding.SeverityWarning,
			wantRemedy:   "correct compression.type",
		},
		{name: "zstd on new brokers", topic: "orders", config: "compression.type=zstd"},
		{
			name:         "new message format on old brokers",
			oldKafka:     true,
			topic:        "orders",
			config:       "message.format.version=3.0",
			wantKind:     stopsBrokers,
			wantSeverity: finding.SeverityError,
			wantRemedy:   "correct message.format.version",
		},
		{
			name:         "invalid config of a deleted topic",
			topic:        "gone",
			config:       "retention.ms=soon",
			flags:        tieredOn,
			wantKind:     stopsBrokers,
			wantSeverity: finding.SeverityError,
			wantRemedy:   "delete /config/topics/gone",
		},
		{name: "old brokers ignore a deleted topic", oldKafka: true, topic: "gone", config: "retention.ms=soon"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			key, value, _ := strings.Cut(tt.config, "=")
			tree := configScenario{
				oldKafka: tt.oldKafka, broker2Down: tt.broker2Down,
				configTopic: tt.topic, config: map[string]string{key: value},
			}.writeTree(t)

			var report struct{ Problems []finding.Finding }
			runKstate(t, "audit --json "+tt.flags+" --tree", tree).mustDecodeJSON(&report)
			var got finding.Finding
			i := slices.IndexFunc(report.Problems, func(f finding.Finding) bool {
				return f.Kind == stopsBrokers || f.Kind == mayStopBrokers
			})
			if i >= 0 {
				got = report.Problems[i]
			}

			if string(got.Kind) != tt.wantKind || got.Severity != tt.wantSeverity {
				t.Errorf("got finding %q (%s), want %q (%s)", got.Kind, got.Severity, tt.wantKind, tt.wantSeverity)
			}
			runKstate(t, "audit "+tt.flags+" --tree", tree).wantInStdout(tt.wantRemedy)
		})
	}
}
