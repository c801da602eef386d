package rules

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/engine"
	"kstate/model"
)

const (
	settingStopsBrokers   = "topic-setting-stops-brokers"
	settingMayStopBrokers = "topic-setting-may-stop-brokers"
)

// fatalSettings finds the stored settings of a topic with which brokers do not start. Those that
// run go on, so nobody notices before the next restart.
func (a *audit) fatalSettings(topic string, config map[string]string) {
	problems, certainty := a.worstSettings(config)
	if certainty == engine.CertainlyNot {
		return
	}
	f := model.Finding{Topic: topic, Path: model.TopicConfigPath(topic)}
	rest := maps.Clone(config)
	var names []string
	for _, p := range problems {
		names = append(names, p.Setting)
		delete(rest, p.Setting)
	}
	do := fmt.Sprintf("remove %s from %s", strings.Join(names, " and "), f.Path)
	if certainty == engine.Perhaps {
		do = "if a broker fails on it, " + do
		a.fix[settingMayStopBrokers] = advise(do)
		a.mayStopBrokers(f, "a setting of %s may keep brokers from starting: %s; %s", topic, problems[0].Text, do)
		return
	}
	if slices.Contains(names, "remote.storage.enable") { // records in the remote tier would be out of reach
		do = "switch tiered storage on again or, if the topic has never used it, " + do
	}
	a.fix[settingStopsBrokers] = []advice{a.c.write(do, f.Path, model.EncodeConfig(rest))}
	a.say(settingStopsBrokers, f, "no broker can start, because of a setting of %s: %s", topic, problems[0].Text)
}

// fatalLeftovers is fatalSettings for a topic that does not exist. Brokers read its settings from
// Kafka 3.6 on. Kafka: LogManager.updateTopicConfig.
func (a *audit) fatalLeftovers(z *model.Znode) {
	config, _ := model.DecodeConfig(z.Path, z.Data) // if it fails, another finding says so
	problems, certainty := a.worstSettings(config)
	f := model.Finding{Path: z.Path}
	switch release := a.s.Release(); {
	case certainty == engine.CertainlyNot || release.Lacks(model.IBP_3_6_IV0):
	case certainty == engine.Certainly && release.Has(model.IBP_3_6_IV0):
		a.say(settingStopsBrokers, f, "no broker can start until you delete %s, which belongs to no topic: %s", z.Path, problems[0].Text)
	default:
		a.mayStopBrokers(f, "brokers may fail to start until you delete %s, which belongs to no topic: %s", z.Path, problems[0].Text)
	}
}

// worstSettings returns the problems that stop brokers certainly or, if there are none, perhaps.
func (a *audit) worstSettings(config map[string]string) ([]engine.TopicConfigProblem, engine.Certainty) {
	problems := engine.TopicConfigProblems(config, a.s.Config().Settings.Traits(a.s.Release()))
	worst := engine.CertainlyNot
	for _, p := range problems {
		worst = max(worst, p.StopsBrokers)
	}
	return slices.DeleteFunc(problems, func(p engine.TopicConfigProblem) bool { return p.StopsBrokers < worst }), worst
}

// mayStopBrokers is a warning while a broker is down, because it may be the reason.
func (a *audit) mayStopBrokers(f model.Finding, format string, args ...any) {
	a.say(settingMayStopBrokers, f, format, args...)
	if a.downed(a.v.Assigned()) != "" {
		a.list[len(a.list)-1].Severity = model.SeverityWarning
	}
}
