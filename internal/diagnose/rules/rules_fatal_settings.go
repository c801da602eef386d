package rules

import (
	"fmt"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// A topic's config is a znode below /config/topics, and holds its settings. A broker validates all configs
// when it starts, so a single invalid setting can keep every broker from starting. Such a setting is
// called fatal. One rule reports the settings that are certainly fatal, and another those that may be,
// depending on how the brokers are set up.
//
// Both rules also check orphans, which are configs whose topic doesn't exist.

var settingStopsBrokersRule = Rule{
	Kind:     SettingStopsBrokers,
	Severity: finding.SeverityError,
	Needs:    state.Znodes | state.ZooKeeperMode,
	Description: "a topic setting prevents all brokers from starting, even those that don't host the topic. " +
		"Running brokers are not affected",
	Summary:      "%d topics have a setting that keeps brokers from starting",
	CheckTopic:   findFatalSetting,
	CheckCluster: perOrphanedConfig(findFatalOrphan),
	DatedBy:      datedByZnode,
	Remedies:     []Proposer{onePlanPerFinding((*remedyPlanner).repairFatalConfigs)},
}

func findFatalSetting(pass *checkPass, t *model.Topic) {
	fatal := pass.fatalSettingsOf(t.Name)
	if fatal.certainty != engine.Certainly {
		return
	}

	f := aboutZnode(znode.TopicConfigPath(t.Name))
	f.Text = fmt.Sprintf("no broker can start because of a setting on %s: %s", t.Name, fatal.firstProblem())
	pass.report(f)
}

func findFatalOrphan(pass *checkPass, path string, fatal fatalSettings) {
	if fatal.certainty != engine.Certainly {
		return
	}

	f := aboutZnode(path)
	f.Text = fmt.Sprintf("no broker can start until you delete %s, which belongs to no topic: %s",
		path, fatal.firstProblem())
	pass.report(f)
}

var settingMayStopBrokersRule = Rule{
	Kind:     SettingMayStopBrokers,
	Severity: finding.SeverityInfo,
	Needs:    state.Znodes | state.LiveBrokers,
	Description: "a topic setting will keep brokers from starting if their release or `server.properties` " +
		"doesn't allow it (pass `--properties` to check). This is a warning while a broker is down",
	Summary:      "%d topics have a setting that may keep brokers from starting",
	CheckTopic:   findPossiblyFatalSetting,
	CheckCluster: perOrphanedConfig(findPossiblyFatalOrphan),
	DatedBy:      datedByZnode,
}

func findPossiblyFatalSetting(pass *checkPass, t *model.Topic) {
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

func findPossiblyFatalOrphan(pass *checkPass, path string, fatal fatalSettings) {
	if fatal.certainty != engine.Perhaps {
		return
	}

	f := aboutZnode(path)
	f.Severity = pass.possiblyFatalSeverity()
	f.Text = fmt.Sprintf("brokers may fail to start until you delete %s, which belongs to no topic: %s",
		path, fatal.firstProblem())
	pass.report(f)
}

// possiblyFatalSeverity returns the severity of a setting that may be fatal. It is a warning if any
// broker with replicas is down, because the setting may be why.
func (pass *checkPass) possiblyFatalSeverity() finding.Severity {
	if pass.view.KRaft {
		return finding.SeverityInfo // ZooKeeper doesn't show which brokers are down
	}
	if down := pass.downBrokersAmong(pass.view.Assigned()); len(down) > 0 {
		return finding.SeverityWarning
	}
	return finding.SeverityInfo
}

// perOrphanedConfig returns a Rule.CheckCluster function that calls check with each orphan's path and
// fatal settings.
func perOrphanedConfig(check func(pass *checkPass, path string, fatal fatalSettings)) func(*checkPass) {
	return func(pass *checkPass) {
		for _, topic := range pass.orphanedSettings() {
			check(pass, znode.TopicConfigPath(topic), pass.fatalSettingsOfOrphan(topic))
		}
	}
}

// fatalSettingsOfOrphan returns the fatal settings in the config of a topic that doesn't exist.
// Brokers read such configs only in Kafka 3.6 and later. Kafka: LogManager.updateTopicConfig.
func (pass *checkPass) fatalSettingsOfOrphan(topic string) fatalSettings {
	fatal := pass.fatalSettingsOf(topic)
	releases := pass.releases()
	if releases.Lacks(model.IBP_3_6_IV0) {
		return fatalSettings{}
	}

	// If the release is unknown, the brokers may not read the config at all.
	if fatal.certainty == engine.Certainly && !releases.Has(model.IBP_3_6_IV0) {
		fatal.certainty = engine.Perhaps
	}
	return fatal
}
