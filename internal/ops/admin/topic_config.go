package admin

import (
	"maps"
	"slices"
	"strings"

	"kstate/engine"
	"kstate/internal/kafka/security"
	"kstate/internal/util/spell"
	"kstate/model"
)

// checkConfig checks the config of a new topic. No broker validates it before it is stored, and some
// settings keep every broker from starting. Those are refused unless they are known to be safe. A
// harmless problem that depends on something unknown only gets a warning.
func (d *draft) checkConfig(config map[string]string) {
	if len(config) == 0 {
		return
	}

	const what = "the settings are valid"
	brokerSettings := d.planner.Settings.Broker
	releases := d.releases()
	traits := brokerSettings.Traits(releases, d.planner.brokerResponses().SettingsOfEach())
	problems := engine.TopicConfigProblems(config, traits)
	for _, problem := range problems {
		if problem.Invalid == engine.Certainly {
			quotesHint := security.QuotesHint(problem.Setting, config[problem.Setting])
			nameHint := hintForName(problem.Setting, traits)
			d.refuse(what, "%s%s%s%s", problem.Text, describeRestartRisk(problem), nameHint, quotesHint)
			return
		}
		if problem.StopsBrokers == engine.Perhaps {
			const reason = "%s, and older brokers would fail to restart. Yours run Kafka %s; " +
				"confirm that they are new enough with --properties or --override inter.broker.protocol.version=..."
			d.refuse(what, reason, problem.Text, releases)
			return
		}
	}

	checked := strings.Join(slices.Sorted(maps.Keys(config)), ", ")
	if len(problems) > 0 {
		checked += ", based on what kstate knows about the brokers"
	}
	d.pass(what, "%s", checked)

	for _, problem := range problems {
		advice := "check them, or pass --properties"
		if brokerSettings.Complete() || problem.Setting == model.DecompressionLimitSetting {
			advice = "check which release it is" // no file would tell more
		}
		d.warn("%s. Yours run Kafka %s: %s", problem.Text, releases, advice)
	}
}

// describeRestartRisk returns a sentence to append to a problem that may keep brokers from starting,
// or "" for any other problem.
func describeRestartRisk(problem engine.TopicConfigProblem) string {
	switch problem.StopsBrokers {
	case engine.Certainly:
		return ". No broker would be able to restart"
	case engine.Perhaps:
		return ". Brokers may fail to restart"
	}
	return ""
}

// hintForName returns a clause such as "; did you mean retention.ms?" for a name that the brokers don't
// know. It returns "" if the name is valid or resembles no setting.
func hintForName(name string, brokers engine.BrokerTraits) string {
	if name == model.DecompressionLimitSetting && brokers.KnowDecompressionLimit != engine.Certainly {
		return "; it needs Kafka 3.9.3 on every broker"
	}

	validNames := append(engine.TopicSettingNames(), model.DecompressionLimitSetting)
	similar := spell.Near(name, validNames)
	if len(similar) == 0 || slices.Contains(validNames, name) {
		return ""
	}
	return "; did you mean " + similar[0] + "?"
}
