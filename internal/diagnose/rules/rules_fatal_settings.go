package rules

import (
	"fmt"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// A broker validates the configs of all topics when it starts, so a single invalid setting can keep
// every broker from starting. Such a setting is called fatal. One rule reports the settings that are
// certainly fatal, and another those that may be, depending on how the brokers are set up.
//
// Both rules also check orphaned configs, which are in /config/topics although their topic doesn't exist.

var settingStopsBrokersRule = Rule{
	Kind:     SettingStopsBrokers,
	Severity: finding.SeverityError,
	Needs:    state.Znodes | state.ZooKeeperMode,
	Description: "a topic setting prevents all brokers from starting, even those that don't host the topic. " +
		"Running brokers are not affected",
	Summary:      "%d topics have a setting that keeps brokers from starting",
	CheckTopic:   findSettingStopsBrokers,
	CheckCluster: findOrphanedSettingStopsBrokers,
	DatedBy:      datedByZnode,
	Remedies:     []Proposer{onePlanPerFinding((*remedyPlanner).repairFatalConfigs)},
}

func findSettingStopsBrokers(pass *checkPass, t *model.Topic) {
	fatal := pass.fatalSettingsOf(t.Name)
	if fatal.certainty != engine.Certainly {
		return
	}

	path := znode.TopicConfigPath(t.Name)
	pass.reportf(aboutZnode(path), "no broker can start because of a setting on %s: %s", t.Name, fatal.firstProblem())
}

func findOrphanedSettingStopsBrokers(pass *checkPass) {
	for _, topic := range pass.orphanedSettings() {
		fatal := pass.fatalOrphanedSettings(topic)
		if fatal.certainty != engine.Certainly {
			continue
		}

		path := znode.TopicConfigPath(topic)
		pass.reportf(aboutZnode(path), "no broker can start until you delete %s, which belongs to no topic: %s",
			path, fatal.firstProblem())
	}
}

var settingMayStopBrokersRule = Rule{
	Kind:     SettingMayStopBrokers,
	Severity: finding.SeverityInfo,
	Needs:    state.Znodes | state.LiveBrokers,
	Description: "a topic setting will keep brokers from starting if their release or `server.properties` " +
		"doesn't allow it (pass `--properties` to check). This is a warning while a broker is down",
	Summary:      "%d topics have a setting that may keep brokers from starting",
	CheckTopic:   findSettingMayStopBrokers,
	CheckCluster: findOrphanedSettingMayStopBrokers,
	DatedBy:      datedByZnode,
}

func findSettingMayStopBrokers(pass *checkPass, t *model.Topic) {
	fatal := pass.fatalSettingsOf(t.Name)
	if fatal.certainty != engine.Perhaps {
		return
	}

	// For example, "correct segment.ms in /config/topics/t".
	correction := pass.describeConfigCorrection(t.Name, fatal.configNames())

	f := aboutZnode(znode.TopicConfigPath(t.Name))
	f.Severity = pass.possiblyFatalSeverity()
	f.Text = fmt.Sprintf("a setting on %s may keep brokers from starting: %s; if a broker fails on it, %s",
		t.Name, fatal.firstProblem(), correction)
	pass.report(f)
}

func findOrphanedSettingMayStopBrokers(pass *checkPass) {
	for _, topic := range pass.orphanedSettings() {
		fatal := pass.fatalOrphanedSettings(topic)
		if fatal.certainty != engine.Perhaps {
			continue
		}

		path := znode.TopicConfigPath(topic)
		f := aboutZnode(path)
		f.Severity = pass.possiblyFatalSeverity()
		f.Text = fmt.Sprintf("brokers may fail to start until you delete %s, which belongs to no topic: %s",
			path, fatal.firstProblem())
		pass.report(f)
	}
}

// possiblyFatalSeverity returns the severity of a setting that may be fatal. It is a warning if any
// broker with replicas is down, because the setting may be why.
func (pass *checkPass) possiblyFatalSeverity() finding.Severity {
	anyBrokerDown := pass.firstDownBrokerCauseID(pass.view.Assigned()) != ""
	if anyBrokerDown {
		return finding.SeverityWarning
	}
	return finding.SeverityInfo
}

// fatalOrphanedSettings returns the fatal settings in the config of a topic that doesn't exist.
// Brokers read such configs only in Kafka 3.6 and later. Kafka: LogManager.updateTopicConfig.
func (pass *checkPass) fatalOrphanedSettings(topic string) fatalSettings {
	fatal := pass.fatalSettingsOf(topic)
	releases := pass.releases()

	switch {
	case releases.Lacks(model.IBP_3_6_IV0):
		return fatalSettings{}
	case releases.Has(model.IBP_3_6_IV0):
		return fatal
	default: // the brokers may or may not be that recent, so nothing is certain
		fatal.certainty = min(fatal.certainty, engine.Perhaps)
		return fatal
	}
}

// firstProblem says what is wrong with the first of the settings. There must be at least one.
func (fatal fatalSettings) firstProblem() string { return fatal.problems[0].Text }
