package config

import (
	"fmt"
	"strconv"
	"strings"

	"kstate/engine"
	"kstate/model"
	"kstate/model/command"
)

// ChangeableSettings returns the names and values of the controller settings that can be changed from the dashboard.
func ChangeableSettings(c engine.Config) []model.SettingValue {
	uncleanElection := model.IsOn(c.BrokerConfig[model.UncleanSetting])
	return []model.SettingValue{
		{Name: model.UncleanSetting, Value: strconv.FormatBool(uncleanElection)},
		{Name: DeleteTopicEnable, Value: strconv.FormatBool(c.DeleteTopicEnable), AtStart: true},
		{Name: AutoRebalance, Value: strconv.FormatBool(c.AutoRebalance), AtStart: true},
		{Name: ImbalancePercentage, Value: strconv.Itoa(c.ImbalancePercentage), AtStart: true},
		{Name: ImbalanceInterval, Value: strconv.FormatInt(c.ImbalanceCheckInterval/millisPerSecond, 10), AtStart: true},
	}
}

// Change applies the setting change c to cfg. The setting must be one of those returned by ChangeableSettings.
// The atStart result reports whether Kafka reads the setting only at controller startup.
//
// If c names a topic, Change validates the topic config and leaves cfg unchanged.
func Change(cfg *engine.Config, c command.ChangeSetting) (atStart bool, err error) {
	if c.Topic != "" {
		// Any topic config can be removed, even one that Kafka doesn't know.
		if c.Unset {
			return false, nil
		}
		return false, engine.CheckTopicConfig(c.Name, c.Value)
	}

	defaultSetting, err := findShown(c.Name)
	if err != nil {
		return false, err
	}
	value := c.Value
	if c.Unset {
		value = defaultSetting.Value
	}

	changed := Controller{Engine: *cfg}
	if err := changed.Set(c.Name, value); err != nil {
		return false, err
	}
	*cfg = changed.Engine
	return defaultSetting.AtStart, nil
}

// findShown returns the named setting of those that ChangeableSettings lists, with its default value.
func findShown(name string) (model.SettingValue, error) {
	var names []string
	for _, setting := range ChangeableSettings(engine.DefaultConfig(anyBrokerID)) {
		if setting.Name == name {
			return setting, nil
		}
		names = append(names, setting.Name)
	}
	return model.SettingValue{}, fmt.Errorf("%s is not a setting that can be changed here: choose from %s", name, strings.Join(names, ", "))
}

// Restore applies settings previously returned by ChangeableSettings to cfg.
func Restore(cfg *engine.Config, shown []model.SettingValue) {
	for _, setting := range shown {
		// A controller has run with these values, so they are valid.
		_, _ = Change(cfg, command.ChangeSetting{Name: setting.Name, Value: setting.Value})
	}
}

// Configure copies the known settings that affect a controller's decisions from b to cfg, for use in a lab.
func (b *Broker) Configure(cfg *engine.Config) {
	for _, name := range []string{model.UncleanSetting, DeleteTopicEnable, AutoRebalance, ImbalancePercentage, ImbalanceInterval} {
		if v, known := b.Lookup(name); known {
			Restore(cfg, []model.SettingValue{{Name: name, Value: v.Text}})
		}
	}
}
