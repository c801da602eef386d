package engine

import (
	"strings"
	"testing"

	"kstate/model"
)

// These tests check how TopicConfigProblems judges a topic's config, given what is known about the
// brokers. Configs are written as "key=value;key=value".

// A configSeverity is the worst finding about a config.
type configSeverity struct {
	invalid      Certainty // whether brokers would reject it for a new topic
	stopsBrokers Certainty // whether brokers would fail to start if it were in ZooKeeper
}

var (
	acceptable      = configSeverity{invalid: CertainlyNot, stopsBrokers: CertainlyNot}
	maybeRejected   = configSeverity{invalid: Perhaps, stopsBrokers: CertainlyNot}
	maybeBoth       = configSeverity{invalid: Perhaps, stopsBrokers: Perhaps}
	onlyRejected    = configSeverity{invalid: Certainly, stopsBrokers: CertainlyNot}
	mayStopBrokers  = configSeverity{invalid: Certainly, stopsBrokers: Perhaps}
	willStopBrokers = configSeverity{invalid: Certainly, stopsBrokers: Certainly}
)

var (
	latestBrokers  = BrokerTraits{Protocol: model.LatestIBP}
	oldBrokers     = BrokerTraits{Release: model.Release{}.Until(model.IBP_1_1_IV0)}
	unknownBrokers = BrokerTraits{}
)

// brokersWithProtocol returns brokers of which only the inter-broker protocol is known. Their release may be newer.
func brokersWithProtocol(ibp model.InterBrokerProtocol) BrokerTraits {
	return BrokerTraits{Protocol: ibp}
}

// latestBrokersWith returns the latest brokers, with these entries in server.properties.
func latestBrokersWith(settings string) BrokerTraits {
	return BrokerTraits{Protocol: model.LatestIBP, Settings: parseSettings(settings)}
}

type topicConfigTest struct {
	config  string
	brokers BrokerTraits
	want    configSeverity
}

func TestTopicConfigProblemsInSingleValues(t *testing.T) {
	checkTopicConfigs(t, []topicConfigTest{
		{"retention.ms=1000;cleanup.policy=compact, delete;min.cleanable.dirty.ratio=0.5d", unknownBrokers, acceptable},
		{"no.such=1", latestBrokers, onlyRejected},
		{"retention.ms=soon", oldBrokers, willStopBrokers},
		{"retention.ms=1000\u00a0", latestBrokers, willStopBrokers},
		{"min.cleanable.dirty.ratio=nan", latestBrokers, willStopBrokers},
		{"compression.gzip.level=00", latestBrokers, willStopBrokers},
		{"compression.gzip.level=00", oldBrokers, onlyRejected},
		{"flush.messages=0", oldBrokers, onlyRejected},
		{"flush.messages=0", unknownBrokers, mayStopBrokers},
	})
}

func TestTopicConfigProblemsDependOnBrokerVersion(t *testing.T) {
	checkTopicConfigs(t, []topicConfigTest{
		{"compression.lz4.level=3", latestBrokers, acceptable},
		{"compression.lz4.level=3", unknownBrokers, maybeRejected},
		{"compression.lz4.level=3", oldBrokers, onlyRejected},

		{"compression.type=zstd", brokersWithProtocol(model.IBP_2_1_IV0), acceptable},
		{"compression.type=zstd", brokersWithProtocol(model.IBP_1_1_IV0), mayStopBrokers},
		{"compression.type=zstd", unknownBrokers, maybeBoth},
		{"compression.type=zstd", oldBrokers, willStopBrokers},

		{"message.format.version=2.8", brokersWithProtocol(model.IBP_2_8_IV0), acceptable},
		{"message.format.version=3.0", brokersWithProtocol(model.IBP_2_8_IV1), mayStopBrokers},
		{"message.format.version=3.0", unknownBrokers, maybeBoth},
		{"message.format.version=3.0", oldBrokers, willStopBrokers},
	})
}

func TestTopicConfigProblemsInThrottledReplicas(t *testing.T) {
	const leader, follower = "leader.replication.throttled.replicas", "follower.replication.throttled.replicas"
	checkTopicConfigs(t, []topicConfigTest{
		{leader + "=0:1,1:2,;" + follower + "=*", latestBrokers, acceptable},
		{leader + "=0:1,,1:2", latestBrokers, willStopBrokers},
		{leader + "=0:1, 1:2", latestBrokers, mayStopBrokers},
	})
}

func TestTopicConfigProblemsInCompactionLag(t *testing.T) {
	checkTopicConfigs(t, []topicConfigTest{
		{"min.compaction.lag.ms=1000;max.compaction.lag.ms=1000", latestBrokers, acceptable},
		{"min.compaction.lag.ms=5000;max.compaction.lag.ms=1000", latestBrokers, onlyRejected},
		{"max.compaction.lag.ms=1000", latestBrokersWith("log.cleaner.min.compaction.lag.ms=5000"), onlyRejected},
	})
}

func TestTopicConfigProblemsInTieredStorage(t *testing.T) {
	const (
		remote    = "remote.storage.enable=true;"
		longLocal = remote + "local.retention.ms=700000000" // about 194 hours
		tiered    = TieredStorageSetting + "=true;"
	)
	checkTopicConfigs(t, []topicConfigTest{
		{"remote.storage.enable=false;remote.log.copy.disable=false;local.retention.ms=-1", latestBrokers, acceptable},
		{"remote.log.copy.disable=true", latestBrokers, willStopBrokers},
		{"remote.log.delete.on.disable=true", unknownBrokers, mayStopBrokers},

		// The brokers must have tiered storage enabled.
		{remote, latestBrokers, mayStopBrokers},
		{remote, latestBrokersWith(TieredStorageSetting + "=false"), willStopBrokers},
		{remote + "local.retention.ms=1000", latestBrokersWith(tiered), acceptable},

		// The topic must not be compacted.
		{remote + "cleanup.policy=delete,compact", latestBrokersWith(tiered), onlyRejected},
		{remote, latestBrokersWith(tiered + "log.cleanup.policy=compact"), onlyRejected},

		// The local retention must not exceed the total retention.
		{remote + "local.retention.bytes=-1;retention.bytes=5", latestBrokersWith(tiered), onlyRejected},
		{longLocal, latestBrokersWith(tiered), maybeRejected},
		{longLocal, latestBrokersWith(tiered + "log.retention.hours=200"), acceptable},
		{longLocal, latestBrokersWith(tiered + "log.retention.hours=200;log.retention.minutes=5"), onlyRejected},
	})
}

// checkTopicConfigs checks the severity of each config, and that each problem blames one of its settings.
func checkTopicConfigs(t *testing.T, tests []topicConfigTest) {
	t.Helper()
	for _, tt := range tests {
		config := parseSettings(tt.config)
		problems := TopicConfigProblems(config, tt.brokers)

		var got configSeverity
		for _, problem := range problems {
			got.invalid = max(got.invalid, problem.Invalid)
			got.stopsBrokers = max(got.stopsBrokers, problem.StopsBrokers)

			if _, isSet := config[problem.Setting]; !isSet {
				t.Errorf("%s: a problem blames %q, which the topic doesn't set", tt.config, problem.Setting)
			}
			if !strings.Contains(problem.Text, problem.Setting) {
				t.Errorf("%s: got the text %q, want it to name %q", tt.config, problem.Text, problem.Setting)
			}
		}
		if got != tt.want {
			t.Errorf("%s on %+v: got %+v, want %+v; the problems are %+v", tt.config, tt.brokers, got, tt.want, problems)
		}
	}
}

func parseSettings(text string) map[string]string {
	settings := map[string]string{}
	for pair := range strings.SplitSeq(text, ";") {
		if key, value, ok := strings.Cut(pair, "="); ok {
			settings[key] = value
		}
	}
	return settings
}
