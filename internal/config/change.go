package config

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"kstate/engine"
	"kstate/model"
)

// Shown returns the names and values of the controller settings that can be changed from the dashboard.
func Shown(c engine.Config) []model.SettingValue {
	return []model.SettingValue{
		{Name: model.UncleanSetting, Value: strconv.FormatBool(model.IsOn(c.BrokerConfig[model.UncleanSetting]))},
		{Name: "delete.topic.enable", Value: strconv.FormatBool(c.DeleteTopicEnable), AtStart: true},
		{Name: "auto.leader.rebalance.enable", Value: strconv.FormatBool(c.AutoRebalance), AtStart: true},
		{Name: "leader.imbalance.per.broker.percentage", Value: strconv.Itoa(c.ImbalancePercentage), AtStart: true},
		{Name: "leader.imbalance.check.interval.seconds", Value: strconv.FormatInt(c.ImbalanceCheckInterval/1000, 10), AtStart: true},
	}
}

// Change applies the setting change c to cfg. The setting must be one of those returned by Shown.
// The atStart result reports whether Kafka reads the setting only at controller startup.
//
// If c names a topic, Change validates the topic config and leaves cfg unchanged.
func Change(cfg *engine.Config, c model.ChangeSetting) (atStart bool, err error) {
	if c.Topic != "" {
		if c.Unset { // also one that Kafka does not know
			return false, nil
		}
		return false, engine.CheckTopicConfig(c.Name, c.Value)
	}
	all := Shown(engine.DefaultConfig(0))
	i := slices.IndexFunc(all, func(v model.SettingValue) bool { return v.Name == c.Name })
	if i < 0 {
		var names []string
		for _, v := range all {
			names = append(names, v.Name)
		}
		return false, fmt.Errorf("%s is not a setting that can be changed here: choose from %s", c.Name, strings.Join(names, ", "))
	}
	value := c.Value
	if c.Unset {
		value = all[i].Value
	}
	s := Controller{Engine: *cfg}
	if err := s.Set(c.Name, value); err != nil {
		return false, err
	}
	*cfg = s.Engine
	return all[i].AtStart, nil
}

// Restore applies settings previously returned by Shown to cfg.
func Restore(cfg *engine.Config, shown []model.SettingValue) {
	for _, x := range shown {
		_, _ = Change(cfg, model.ChangeSetting{Name: x.Name, Value: x.Value}) // a controller has had them, so they are valid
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
