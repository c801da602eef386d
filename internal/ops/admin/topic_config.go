package admin

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/engine"
	"kstate/internal/kafka/security"
	"kstate/internal/util/spell"
	"kstate/model"
)

// checkConfig checks the config of a new topic. kstate writes it straight to ZooKeeper, so no broker
// validates it first, and some bad settings keep every broker from starting.
//
// Whether a setting is valid can depend on the brokers' release or config, which kstate may not know.
// A setting that may be invalid is refused if it could stop the brokers, and otherwise gets a warning.
func (d *draft) checkConfig(config map[string]string) {
	if len(config) == 0 {
		return
	}

	releases := d.releases()
	brokers := d.planner.Settings.Broker.Traits(releases, d.planner.brokerResponses().SettingsOfEach())
	problems := engine.TopicConfigProblems(config, brokers)

	const what = "the settings are valid"
	for _, problem := range problems {
		if problem.Invalid == engine.Certainly {
			d.refuse(what, "%s", describeInvalidSetting(problem, config[problem.Setting], brokers))
			return
		}
		if problem.StopsBrokers == engine.Perhaps {
			d.refuse(what, "%s, and older brokers would fail to restart. Yours run Kafka %s; "+
				"confirm that they are new enough with --properties or --override inter.broker.protocol.version=...",
				problem.Text, releases)
			return
		}
	}

	names := strings.Join(slices.Sorted(maps.Keys(config)), ", ")
	if len(problems) == 0 {
		d.pass(what, "%s", names)
		return
	}
	d.pass(what, "%s, based on what kstate knows about the brokers", names)
	for _, problem := range problems {
		d.warnOfDoubtfulSetting(problem, releases)
	}
}

// warnOfDoubtfulSetting warns of a setting that the brokers may not support, and says how to find out.
func (d *draft) warnOfDoubtfulSetting(problem engine.TopicConfigProblem, releases model.ReleaseRange) {
	// server.properties can't help if kstate has it already. Nor does it show the patch release, on
	// which the decompression limit depends.
	hasProperties := d.planner.Settings.Broker.Complete()
	if hasProperties || problem.Setting == model.DecompressionLimitSetting {
		d.warn("%s. Yours run Kafka %s: check which release it is", problem.Text, releases)
	} else {
		d.warn("%s. Yours run Kafka %s: check them, or pass --properties", problem.Text, releases)
	}
}

// describeInvalidSetting returns the reason for refusing a setting: the problem, what it would do
// to the brokers, and any hints on correcting the setting's name or value.
func describeInvalidSetting(problem engine.TopicConfigProblem, value string, brokers engine.BrokerTraits) string {
	reason := problem.Text
	switch problem.StopsBrokers {
	case engine.Certainly:
		reason = fmt.Sprintf("%s. No broker would be able to restart", problem.Text)
	case engine.Perhaps:
		reason = fmt.Sprintf("%s. Brokers may fail to restart", problem.Text)
	}

	if hint := settingNameHint(problem.Setting, brokers); hint != "" {
		reason = fmt.Sprintf("%s; %s", reason, hint)
	}
	return reason + security.QuotesHint(problem.Setting, value) // "" or ". Remove the quotes, ..."
}

// settingNameHint returns a clause such as "did you mean retention.ms?" for a name that the brokers
// may not know. It returns "" if the name is valid or resembles no setting.
func settingNameHint(name string, brokers engine.BrokerTraits) string {
	if name == model.DecompressionLimitSetting && brokers.KnowDecompressionLimit != engine.Certainly {
		return "it needs Kafka 3.9.3 on every broker"
	}

	validNames := append(engine.TopicSettingNames(), model.DecompressionLimitSetting)
	if slices.Contains(validNames, name) {
		return ""
	}
	if similar := spell.Near(name, validNames); len(similar) > 0 {
		return fmt.Sprintf("did you mean %s?", similar[0])
	}
	return ""
}
