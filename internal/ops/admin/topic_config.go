package admin

import (
	"maps"
	"slices"
	"strings"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/kafka/security"
	"kstate/internal/util/spell"
	"kstate/model"
)

// checkConfig checks the settings of a new topic. No broker sees them before they are stored, and
// some keep every broker from starting: those are refused unless they are known to be safe. A
// harmless problem that depends on something unknown gets a warning.
func (d *draft) checkConfig(config map[string]string) {
	const what = "the settings are valid"
	if len(config) == 0 {
		return
	}
	release := d.release()
	problems := engine.TopicConfigProblems(config, d.planner.Settings.Broker.Traits(release))
	for _, p := range problems {
		if p.Invalid == engine.Certainly {
			d.check(what, false, "%s%s%s%s", p.Text, describeRestartRisk(p), suggestSetting(p.Setting), security.QuotesHint(p.Setting, config[p.Setting]))
			return
		}
		if p.StopsBrokers == engine.Perhaps {
			d.check(what, false, "%s, and older brokers would fail to restart. Yours run Kafka %s; confirm that they are new enough with "+
				"--properties or --override inter.broker.protocol.version=...", p.Text, release)
			return
		}
	}
	saw := strings.Join(slices.Sorted(maps.Keys(config)), ", ")
	if len(problems) > 0 {
		saw += ", based on what kstate knows about the brokers"
	}
	d.check(what, true, "%s", saw)
	advice := "check them, or pass --properties"
	if d.planner.Settings.Broker.Complete() {
		advice = "check which release it is"
	}
	for _, p := range problems {
		d.warn("%s. Yours run Kafka %s: %s", p.Text, release, advice)
	}
}

// release is the range of releases that the brokers may run.
func (d *draft) release() model.Release {
	if d.planner.queried != nil {
		return d.planner.queried.Release()
	}
	paths := []string{model.ControllerPath, model.FeaturePath}
	for _, id := range model.BrokerIDs(d.brokers()) {
		paths = append(paths, model.BrokerIDPath(id))
	}
	topics := d.children(model.TopicsPath)
	for _, name := range topics[:min(len(topics), topicsSampled)] {
		paths = append(paths, model.TopicPath(name))
	}
	znodes := map[string][]byte{}
	read, _ := model.ReadZnodes(d.planner.Source.Do, "plan", paths...) // what can't be read only leaves the range wider
	for _, z := range read {
		if !z.Missing {
			znodes[z.Path] = z.Data
		}
	}
	return state.Infer(maps.All(znodes)).With(d.planner.Settings.Broker).Release()
}

// suggestSetting suggests a setting for a name that is none.
func suggestSetting(name string) string {
	names := engine.TopicSettingNames()
	if near := spell.Near(name, names); len(near) > 0 && !slices.Contains(names, name) {
		return "; did you mean " + near[0] + "?"
	}
	return ""
}

// describeRestartRisk is the sentence that follows a problem which is more than a setting without effect.
func describeRestartRisk(p engine.TopicConfigProblem) string {
	switch p.StopsBrokers {
	case engine.Certainly:
		return ". No broker would be able to restart"
	case engine.Perhaps:
		return ". Brokers may fail to restart"
	}
	return ""
}
