package ui

import (
	"fmt"

	"kstate/model"
	"kstate/ui/internal/canvas"
)

// settingsMenu lists the settings that can be changed in the lab. Those of the selected topic come first.
func settingsMenu(d *dashboard) *menu {
	m := &menu{yes: "change", about: []line{{{faint, "Some take effect only after a controller restart, as in Kafka."}}}}
	ask := func(text, note string, f *form) {
		m.items = append(m.items, menuItem{text: text + " …", note: note, do: outcome{close: 1, open: f}})
	}
	topic := d.row().Topic
	if topic != "" {
		m.head("topic " + canvas.Clean(topic))
		name := model.UncleanSetting
		for _, v := range []string{"true", "false"} {
			m.add(name+": "+v, "for this topic", model.ChangeSetting{Topic: topic, Name: name, Value: v})
		}
		m.add(name+": default", "for this topic", model.ChangeSetting{Topic: topic, Name: name, Unset: true})
		ask("another config for this topic", "", settingForm(topic, "", ""))
	}
	m.head("all brokers and the controller")
	for _, s := range d.frame.Settings {
		note := ""
		if s.AtStart {
			note = "restarts the controller"
		}
		if to := map[string]string{"true": "false", "false": "true"}[s.Value]; to != "" {
			m.add(s.Name+": "+s.Value+" → "+to, note, model.ChangeSetting{Name: s.Name, Value: to})
		} else {
			ask(s.Name+": "+s.Value, note, settingForm("", s.Name, s.Value))
		}
	}
	if topic == "" {
		ask("a topic config", "or select the topic first", settingForm("", "", ""))
	}
	return m
}

func settingForm(topic, name, value string) *form {
	return &form{name: "Change a config", yes: toQuestion,
		fields: []formField{newField("config", name, ""), newField("value", value, "empty: default"), newField("topic", topic, "empty: all brokers").picking(offerTopics)},
		build: func(d *dashboard, v []string) (model.Command, error) {
			if v[0] == "" {
				return nil, fmt.Errorf("enter a config name")
			}
			if v[2] != "" {
				if err := knownTopic(d, v[2]); err != nil {
					return nil, err
				}
			}
			return model.ChangeSetting{Topic: v[2], Name: v[0], Value: v[1], Unset: v[1] == ""}, nil
		}}
}
