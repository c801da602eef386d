package engine

import (
	"strings"
	"testing"

	"kstate/model"
)

// These tests check how TopicConfigProblems judges a topic's config, given what is known about the brokers.
// It answers two questions, each with CertainlyNot, Perhaps or Certainly: whether the config is invalid for a new
// topic, and whether it would keep brokers from starting if it were in ZooKeeper.

// A configSeverity has the worst answers among all problems of a config.
type configSeverity struct {
	invalid      Certainty
	stopsBrokers Certainty
}

var (
	validConfig          = configSeverity{invalid: CertainlyNot, stopsBrokers: CertainlyNot}
	maybeInvalid         = configSeverity{invalid: Perhaps, stopsBrokers: CertainlyNot}
	maybeInvalidAndFatal = configSeverity{invalid: Perhaps, stopsBrokers: Perhaps}
	invalidButHarmless   = configSeverity{invalid: Certainly, stopsBrokers: CertainlyNot}
	invalidAndMaybeFatal = configSeverity{invalid: Certainly, stopsBrokers: Perhaps}
	invalidAndFatal      = configSeverity{invalid: Certainly, stopsBrokers: Certainly}
)

var (
	latestBrokers  = BrokerTraits{Protocol: model.LatestIBP}
	oldBrokers     = BrokerTraits{Releases: model.ReleaseRange{}.Until(model.IBP_1_1_IV0)} // Kafka 1.1 or older
	unknownBrokers = BrokerTraits{}
)

// brokersWithProtocol returns brokers of which only the inter-broker protocol is known. Their release may be newer.
func brokersWithProtocol(ibp model.InterBrokerProtocol) BrokerTraits {
	return BrokerTraits{Protocol: ibp}
}

// latestBrokersWith returns the latest brokers, with these lines in server.properties.
func latestBrokersWith(settings ...string) BrokerTraits {
	return BrokerTraits{Protocol: model.LatestIBP, Settings: parseSettings(settings)}
}

func TestTopicConfigProblemsInSingleValues(t *testing.T) {
	// Kafka allows spaces in lists, and Java's suffix d on a number.
	wantSeverity(t, validConfig, unknownBrokers,
		"retention.ms=1000", "cleanup.policy=compact, delete", "min.cleanable.dirty.ratio=0.5d")

	// Brokers ignore a key that they don't know.
	wantSeverity(t, invalidButHarmless, latestBrokers, "no.such=1")

	// They fail on a value that they can't parse. Java doesn't trim a no-break space, and spells NaN differently.
	wantSeverity(t, invalidAndFatal, oldBrokers, "retention.ms=soon")
	wantSeverity(t, invalidAndFatal, latestBrokers, "retention.ms=1000\u00a0")
	wantSeverity(t, invalidAndFatal, latestBrokers, "min.cleanable.dirty.ratio=nan")

	// There is no gzip level 0, however it is written. Brokers before 3.8 don't know the key.
	wantSeverity(t, invalidAndFatal, latestBrokers, "compression.gzip.level=00")
	wantSeverity(t, invalidButHarmless, oldBrokers, "compression.gzip.level=00")

	// The minimum of 1 came with Kafka 3.3.
	wantSeverity(t, invalidButHarmless, oldBrokers, "flush.messages=0")
	wantSeverity(t, invalidAndMaybeFatal, unknownBrokers, "flush.messages=0")
}

func TestTopicConfigProblemsDependOnBrokerVersion(t *testing.T) {
	// This key came with Kafka 3.8.
	wantSeverity(t, validConfig, latestBrokers, "compression.lz4.level=3")
	wantSeverity(t, maybeInvalid, unknownBrokers, "compression.lz4.level=3")
	wantSeverity(t, invalidButHarmless, oldBrokers, "compression.lz4.level=3")

	// This value came with Kafka 2.1, and needs its protocol too.
	wantSeverity(t, validConfig, brokersWithProtocol(model.IBP_2_1_IV0), "compression.type=zstd")
	wantSeverity(t, invalidAndMaybeFatal, brokersWithProtocol(model.IBP_1_1_IV0), "compression.type=zstd")
	wantSeverity(t, maybeInvalidAndFatal, unknownBrokers, "compression.type=zstd")
	wantSeverity(t, invalidAndFatal, oldBrokers, "compression.type=zstd")

	// The message format must not be newer than the protocol, and brokers fail on one that they don't know.
	wantSeverity(t, validConfig, brokersWithProtocol(model.IBP_2_8_IV0), "message.format.version=2.8")
	wantSeverity(t, invalidAndMaybeFatal, brokersWithProtocol(model.IBP_2_8_IV1), "message.format.version=3.0")
	wantSeverity(t, maybeInvalidAndFatal, unknownBrokers, "message.format.version=3.0")
	wantSeverity(t, invalidAndFatal, oldBrokers, "message.format.version=3.0")
}

// Only the brokers' own reports tell Kafka 3.9.3, which added this key, from 3.9.2.
func TestTopicConfigProblemsInDecompressionLimit(t *testing.T) {
	const key = model.DecompressionLimitSetting
	knowing := BrokerTraits{Protocol: model.LatestIBP, KnowDecompressionLimit: Certainly}
	unqueried := BrokerTraits{Protocol: model.LatestIBP, KnowDecompressionLimit: Perhaps}
	oldAndUnqueried := BrokerTraits{Releases: oldBrokers.Releases, KnowDecompressionLimit: Perhaps}

	wantSeverity(t, validConfig, knowing, key+"=2147483639")
	wantSeverity(t, maybeInvalid, unqueried, key+"=1")
	wantSeverity(t, invalidButHarmless, latestBrokers, key+"=1")
	wantSeverity(t, invalidButHarmless, oldAndUnqueried, key+"=1")

	// Only a broker that knows the key fails on its value.
	wantSeverity(t, invalidAndFatal, knowing, key+"=2147483640")
	wantSeverity(t, invalidAndMaybeFatal, unqueried, key+"=0")
	wantSeverity(t, invalidButHarmless, latestBrokers, key+"=0")
}

// A throttled replica is written as partition:broker.
func TestTopicConfigProblemsInThrottledReplicas(t *testing.T) {
	// A trailing comma does no harm, and * means all replicas.
	wantSeverity(t, validConfig, latestBrokers,
		"leader.replication.throttled.replicas=0:1,1:2,", "follower.replication.throttled.replicas=*")

	// Every broker fails on an empty entry.
	wantSeverity(t, invalidAndFatal, latestBrokers, "leader.replication.throttled.replicas=0:1,,1:2")

	// Only broker 2, if there is one, parses the partition " 1" and fails on its space.
	wantSeverity(t, invalidAndMaybeFatal, latestBrokers, "leader.replication.throttled.replicas=0:1, 1:2")
}

// The minimum lag must not exceed the maximum, even if it is the brokers' default.
func TestTopicConfigProblemsInCompactionLag(t *testing.T) {
	wantSeverity(t, validConfig, latestBrokers, "min.compaction.lag.ms=1000", "max.compaction.lag.ms=1000")
	wantSeverity(t, invalidButHarmless, latestBrokers, "min.compaction.lag.ms=5000", "max.compaction.lag.ms=1000")

	longDefaultMinimum := latestBrokersWith("log.cleaner.min.compaction.lag.ms=5000")
	wantSeverity(t, invalidButHarmless, longDefaultMinimum, "max.compaction.lag.ms=1000")
}

func TestTopicConfigProblemsInTieredStorage(t *testing.T) {
	const (
		topicIsTiered    = "remote.storage.enable=true"
		brokersAreTiered = "remote.log.storage.system.enable=true"
	)
	tieredBrokers := latestBrokersWith(brokersAreTiered)

	// Without tiered storage, its other settings don't matter.
	wantSeverity(t, validConfig, latestBrokers,
		"remote.storage.enable=false", "remote.log.copy.disable=false", "local.retention.ms=-1")

	// These two are only for clusters with KRaft.
	wantSeverity(t, invalidAndFatal, latestBrokers, "remote.log.copy.disable=true")
	wantSeverity(t, invalidAndMaybeFatal, unknownBrokers, "remote.log.delete.on.disable=true")

	// The brokers must have tiered storage enabled. The settings of latestBrokers are unknown.
	wantSeverity(t, invalidAndMaybeFatal, latestBrokers, topicIsTiered)
	wantSeverity(t, invalidAndFatal, latestBrokersWith("remote.log.storage.system.enable=false"), topicIsTiered)
	wantSeverity(t, validConfig, tieredBrokers, topicIsTiered, "local.retention.ms=1000")

	// The topic must not be compacted.
	wantSeverity(t, invalidButHarmless, tieredBrokers, topicIsTiered, "cleanup.policy=delete,compact")
	wantSeverity(t, invalidButHarmless, latestBrokersWith(brokersAreTiered, "log.cleanup.policy=compact"), topicIsTiered)

	// The local retention must not exceed the total retention. -1 means no limit.
	wantSeverity(t, invalidButHarmless, tieredBrokers, topicIsTiered, "local.retention.bytes=-1", "retention.bytes=5")

	// The total retention may come from the brokers. Kafka's default is 168 hours, and minutes override hours.
	const localFor194Hours = "local.retention.ms=700000000"
	totalOf200Hours := latestBrokersWith(brokersAreTiered, "log.retention.hours=200")
	totalOf5Minutes := latestBrokersWith(brokersAreTiered, "log.retention.hours=200", "log.retention.minutes=5")
	wantSeverity(t, maybeInvalid, tieredBrokers, topicIsTiered, localFor194Hours)
	wantSeverity(t, validConfig, totalOf200Hours, topicIsTiered, localFor194Hours)
	wantSeverity(t, invalidButHarmless, totalOf5Minutes, topicIsTiered, localFor194Hours)
}

// wantSeverity checks the severity of a topic's settings, and that each problem blames one of them.
func wantSeverity(t *testing.T, want configSeverity, brokers BrokerTraits, settings ...string) {
	t.Helper()
	config := parseSettings(settings)
	problems := TopicConfigProblems(config, brokers)

	var got configSeverity
	for _, problem := range problems {
		got.invalid = max(got.invalid, problem.Invalid)
		got.stopsBrokers = max(got.stopsBrokers, problem.StopsBrokers)

		if _, isSet := config[problem.Setting]; !isSet {
			t.Errorf("%q: a problem blames %q, which the topic doesn't set", settings, problem.Setting)
		}
		if !strings.Contains(problem.Text, problem.Setting) {
			t.Errorf("%q: got the text %q, want it to name %q", settings, problem.Text, problem.Setting)
		}
	}
	if got != want {
		t.Errorf("%q on %+v: got %+v, want %+v; the problems are %+v", settings, brokers, got, want, problems)
	}
}

// parseSettings parses lines of the form key=value.
func parseSettings(lines []string) map[string]string {
	settings := map[string]string{}
	for _, line := range lines {
		key, value, _ := strings.Cut(line, "=")
		settings[key] = value
	}
	return settings
}
