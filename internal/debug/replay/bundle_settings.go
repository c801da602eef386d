package replay

import (
	"maps"
	"regexp"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
)

// maskConfig returns cfg as it should appear in a bundle. Its broker settings are of two kinds: those
// that the operator supplied, which are filtered, and "recorded" ones, which come from kstate's own
// controller or a saved file.
func (m *masker) maskConfig(cfg state.Config) (state.Config, error) {
	supplied, err := m.shareableSuppliedSettings(cfg.Settings)
	if err != nil {
		return state.Config{}, err
	}
	settings := supplied.Over(cfg.Settings.Recorded()) // The supplied ones take precedence.

	// The inter-broker listener's name has to match its alias in the brokers' registrations.
	listener := m.maskListener(cfg.Listener())
	cfg.Settings = settings.WithRecorded(bundleOrigin, config.ListenerName, listener)
	return cfg, nil
}

// shareableSuppliedSettings returns the settings that the operator supplied, or nil if there are none.
// It leaves out secrets and, if names are masked, any setting that could contain a name.
func (m *masker) shareableSuppliedSettings(all *config.Broker) (*config.Broker, error) {
	supplied := all.Saved() // only those that the analysis needs, and so no secrets
	if supplied == nil {
		return nil, nil
	}

	if m.masksNames() {
		maps.DeleteFunc(supplied.Values, settingMayContainName)
	}
	return supplied.Broker(bundleOrigin)
}

// settingMayContainName reports whether a broker setting's value could contain a name or an address.
func settingMayContainName(key, value string) bool {
	isSafe := key == config.Protocol || safeSettingValue.MatchString(value)
	return !isSafe
}

// safeSettingValue matches the values of settings that can't be a name or an address.
var safeSettingValue = regexp.MustCompile(`^(?i:` +
	`true|false` +
	`|(?:compact|delete|,)+` + // cleanup policies
	`|[-\d:,* ]*` + // integers, and lists such as the throttled replicas "0:1,1:2" or "*"
	`|\d\.\d+` + // ratios
	`)$`)
