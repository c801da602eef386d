package engine

import (
	"strings"
	"testing"

	"kstate/model"
)

// pairs reads KEY=VALUE;KEY=VALUE.
func pairs(text string) map[string]string {
	out := map[string]string{}
	for pair := range strings.SplitSeq(text, ";") {
		if key, value, ok := strings.Cut(pair, "="); ok {
			out[key] = value
		}
	}
	return out
}

func TestTopicConfigProblems(t *testing.T) {
	speaking := func(v model.InterBrokerProtocol, settings string) BrokerTraits {
		return BrokerTraits{Protocol: v, Settings: pairs(settings)}
	}
	const tiered, remote = TieredStorageSetting + "=true;", "remote.storage.enable=true;"
	latest, old, unknown := speaking(model.LatestIBP, ""), BrokerTraits{Release: model.Release{}.Until(model.IBP_1_1_IV0)}, BrokerTraits{}
	for _, x := range []struct {
		config         string
		brokers        BrokerTraits
		invalid, stops Certainty
	}{
		{"retention.ms=1000;cleanup.policy=compact, delete;min.cleanable.dirty.ratio=0.5d", unknown, CertainlyNot, CertainlyNot},
		{"no.such=1", latest, Certainly, CertainlyNot},
		{"retention.ms=soon", old, Certainly, Certainly},
		{"retention.ms=1000\u00a0", latest, Certainly, Certainly},
		{"min.cleanable.dirty.ratio=nan", latest, Certainly, Certainly},
		{"compression.gzip.level=00", latest, Certainly, Certainly},
		{"compression.gzip.level=00", old, Certainly, CertainlyNot},
		{"flush.messages=0", old, Certainly, CertainlyNot},
		{"flush.messages=0", unknown, Certainly, Perhaps},

		{"compression.lz4.level=3", latest, CertainlyNot, CertainlyNot},
		{"compression.lz4.level=3", unknown, Perhaps, CertainlyNot},
		{"compression.lz4.level=3", old, Certainly, CertainlyNot},
		{"compression.type=zstd", speaking(model.IBP_2_1_IV0, ""), CertainlyNot, CertainlyNot},
		{"compression.type=zstd", speaking(model.IBP_1_1_IV0, ""), Certainly, Perhaps},
		{"compression.type=zstd", unknown, Perhaps, Perhaps},
		{"compression.type=zstd", old, Certainly, Certainly},
		{"message.format.version=2.8", speaking(model.IBP_2_8_IV0, ""), CertainlyNot, CertainlyNot},
		{"message.format.version=3.0", speaking(model.IBP_2_8_IV1, ""), Certainly, Perhaps},
		{"message.format.version=3.0", unknown, Perhaps, Perhaps},
		{"message.format.version=3.0", old, Certainly, Certainly},

		{"leader.replication.throttled.replicas=0:1,1:2,;follower.replication.throttled.replicas=*", latest, CertainlyNot, CertainlyNot},
		{"leader.replication.throttled.replicas=0:1,,1:2", latest, Certainly, Certainly},
		{"leader.replication.throttled.replicas=0:1, 1:2", latest, Certainly, Perhaps},

		{"min.compaction.lag.ms=1000;max.compaction.lag.ms=1000", latest, CertainlyNot, CertainlyNot},
		{"min.compaction.lag.ms=5000;max.compaction.lag.ms=1000", latest, Certainly, CertainlyNot},
		{"max.compaction.lag.ms=1000", speaking(model.LatestIBP, "log.cleaner.min.compaction.lag.ms=5000"), Certainly, CertainlyNot},

		{"remote.storage.enable=false;remote.log.copy.disable=false;local.retention.ms=-1", latest, CertainlyNot, CertainlyNot},
		{"remote.log.copy.disable=true", latest, Certainly, Certainly},
		{"remote.log.delete.on.disable=true", unknown, Certainly, Perhaps},
		{remote, latest, Certainly, Perhaps},
		{remote, speaking(model.LatestIBP, TieredStorageSetting+"=false"), Certainly, Certainly},
		{remote + "local.retention.ms=1000", speaking(model.LatestIBP, tiered), CertainlyNot, CertainlyNot},
		{remote + "cleanup.policy=delete,compact", speaking(model.LatestIBP, tiered), Certainly, CertainlyNot},
		{remote, speaking(model.LatestIBP, tiered+"log.cleanup.policy=compact"), Certainly, CertainlyNot},
		{remote + "local.retention.bytes=-1;retention.bytes=5", speaking(model.LatestIBP, tiered), Certainly, CertainlyNot},
		{remote + "local.retention.ms=700000000", speaking(model.LatestIBP, tiered), Perhaps, CertainlyNot},
		{remote + "local.retention.ms=700000000", speaking(model.LatestIBP, tiered+"log.retention.hours=200"), CertainlyNot, CertainlyNot},
		{remote + "local.retention.ms=700000000", speaking(model.LatestIBP, tiered+"log.retention.hours=200;log.retention.minutes=5"), Certainly, CertainlyNot},
	} {
		problems := TopicConfigProblems(pairs(x.config), x.brokers)
		invalid, stops := CertainlyNot, CertainlyNot
		for _, p := range problems {
			invalid, stops = max(invalid, p.Invalid), max(stops, p.StopsBrokers)
			if _, own := pairs(x.config)[p.Setting]; !own || !strings.Contains(p.Text, p.Setting) {
				t.Errorf("%s: %q is blamed for: %s", x.config, p.Setting, p.Text)
			}
		}
		if invalid != x.invalid || stops != x.stops {
			t.Errorf("%s on %+v: want invalid %d, stops %d; have %+v", x.config, x.brokers, x.invalid, x.stops, problems)
		}
	}
}
