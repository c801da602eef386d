package rules

import (
	"fmt"
	"maps"
	"strconv"
	"strings"

	"kstate/internal/config"
	"kstate/model"
)

// A running broker keeps the last valid value of a topic's setting. Once that is removed, the broker takes its default
// at the next start, and may delete records long after the repair. Kafka: LogManager.fetchTopicConfigOverrides.

// aCentury stands for no limit in ms, where a setting has no value for that. Brokers add it to the present time.
const aCentury = "3153600000000"

// safeValues has, for each setting that protects records, what to write in place of an invalid value.
var safeValues = map[string]map[string]string{
	"cleanup.policy":        {"cleanup.policy": "delete", "retention.ms": "-1", "retention.bytes": "-1"},
	"retention.ms":          {"retention.ms": "-1"},
	"retention.bytes":       {"retention.bytes": "-1"},
	"delete.retention.ms":   {"delete.retention.ms": aCentury},
	"min.compaction.lag.ms": {"min.compaction.lag.ms": aCentury},
	model.UncleanSetting:    {model.UncleanSetting: "false"},
}

// correction is a change that makes the settings of a topic valid, and costs no record.
type correction struct {
	path    string
	removed []string
	set     map[string]string
}

func (c *Checker) correctionOf(topic string, broken []string) correction {
	fix := correction{path: model.TopicConfigPath(topic), set: map[string]string{}}
	for _, key := range broken {
		switch {
		case key == config.MinISR:
			fix.set[key] = strconv.Itoa(c.safeMinISR(topic))
		case safeValues[key] != nil:
			maps.Copy(fix.set, safeValues[key])
		default:
			fix.removed = append(fix.removed, key)
		}
	}
	return fix
}

// safeMinISR lets no acknowledged record depend on one disk, if the topic has the replicas for that.
func (c *Checker) safeMinISR(topic string) int {
	if t := c.view.Topic(topic); t != nil {
		for _, p := range t.Partitions() {
			if len(p.Assignment.Replicas) < 2 {
				return 1
			}
		}
	}
	return 2
}

func (fix correction) String() string {
	var pairs []string
	for _, key := range sorted(fix.set) {
		pairs = append(pairs, key+"="+fix.set[key])
	}
	set := "set " + strings.Join(pairs, " and ")
	remove := fmt.Sprintf("remove %s from %s", strings.Join(fix.removed, " and "), fix.path)
	switch {
	case pairs == nil:
		return remove
	case fix.removed == nil:
		return set + " in " + fix.path
	}
	return remove + ", and " + set + " there"
}

// correctSettings edits the znode, because a broker would fail at broken settings. These may be all that has
// prevented an unclean election so far.
func (c *Checker) correctSettings(topic string, broken []string) Plan {
	fix := c.correctionOf(topic, broken)
	caveat := ""
	if len(fix.set) > 0 {
		caveat = "kstate writes values that lose no records, which the brokers' defaults might: " +
			"set those that you meant afterwards, with kafka-configs.sh"
	}
	if t := c.view.Topic(topic); t != nil && t.PartitionCounts[model.OfflinePartition] > 0 && c.mayBeUnclean(topic) {
		fix.set[model.UncleanSetting] = "false"
	}
	return c.write(fix.String(), fix.path, c.changedSettings(topic, fix.removed, fix.set)).noting(caveat)
}
