package replay

import (
	"slices"
	"strconv"

	"kstate/engine"
	"kstate/internal/config"
	"kstate/model"
)

// settingsAfter returns a recorded controller's settings after it has received the given input. It
// doesn't modify the old settings, because snapshots of earlier states share them.
func settingsAfter(settings []model.SettingValue, input model.Input) []model.SettingValue {
	switch input := input.(type) {
	case *model.SettingsLearned:
		var old engine.Config
		config.Restore(&old, settings)
		return config.ChangeableSettings(old.WithSettings(input.Settings))
	case *model.UncleanEnabled:
		if input.Topic == "" { // for the whole cluster
			return withUncleanElection(settings, true)
		}
	case *model.UncleanDisabled:
		return withUncleanElection(settings, false)
	}
	return settings
}

// withUncleanElection returns a copy of settings in which unclean leader election is enabled or
// disabled. If settings doesn't list that setting, it is returned as it is.
func withUncleanElection(settings []model.SettingValue, enabled bool) []model.SettingValue {
	i := slices.IndexFunc(settings, func(s model.SettingValue) bool { return s.Name == model.UncleanSetting })
	if i < 0 {
		return settings
	}

	settings = slices.Clone(settings)
	settings[i].Value = strconv.FormatBool(enabled)
	return settings
}
