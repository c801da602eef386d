package ui

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"kstate/model"
)

// sight makes sure that a y answers what the operator has seen.
type sight struct {
	drawn bool
	early time.Time // of the last y that did not count
}

// keyRepeat is longer than the time between the repeats of a key that is held down.
const keyRepeat = 150 * time.Millisecond

// agrees takes a y. It does not count if it was typed ahead, or if it repeats one that was.
func (s *sight) agrees() bool {
	if s.drawn && time.Since(s.early) > keyRepeat {
		return true
	}
	s.early = time.Now()
	return false
}

// newHarm asks for the name of what is harmed, before a command is given.
func newHarm(c model.Command, deed, name, harm string) dialog {
	name = clean(name)
	return &form{name: "Are you sure?", yes: deed, confirms: true, fields: []formField{{label: "name", input: newInput(""), long: true}},
		about: []string{strings.TrimSpace(harm), "To " + deed + ", type " + name + "."},
		build: func(_ *dashboard, v []string) (model.Command, error) {
			if v[0] != name {
				return nil, fmt.Errorf("type %s to %s", name, deed)
			}
			return c, nil
		}}
}

// guard is the dialog that has to come before a command of the lab, from whichever key or menu; nil if none has to.
func guard(f *model.Frame, c model.Command) dialog {
	if deletion, ok := c.(model.DeleteTopic); ok {
		return newHarm(c, "delete it", deletion.Topic, deletionMeans)
	}
	s, ok := c.(model.ChangeSetting)
	if !ok || s.Name != model.UncleanSetting {
		return nil
	}
	byDefault := slices.ContainsFunc(f.Settings, func(x model.SettingValue) bool { return x.Name == s.Name && model.IsOn(x.Value) })
	if s.Unset && (s.Topic == "" || !byDefault) || !s.Unset && !model.IsOn(s.Value) {
		return nil
	}
	name, scope := "all", "all topics"
	if s.Topic != "" {
		name, scope = s.Topic, "topic "+s.Topic
	}
	harm := "This allows unclean elections for " + scope + ". They lose records when all in-sync replicas of a partition are down."
	if lossy := offlineIn(f.Cluster(), topicSubject(s.Topic)).lossy; lossy != nil {
		harm += " That is the case for " + model.FirstOf(lossy, 3, ", ") + "."
	}
	return newHarm(c, "change the config", name, harm)
}
