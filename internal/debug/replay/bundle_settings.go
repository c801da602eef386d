package replay

import (
	"maps"
	"regexp"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
)

// maskConfig returns cfg as it should appear in a bundle. Its broker settings are of two kinds: those
// that the operator supplied, and "recorded" ones, which come from kstate's own controller or a saved
// file. If names are masked, the result omits the operator's settings that could contain one.
func (m *masker) maskConfig(cfg state.Config) (state.Config, error) {
	// Pass the operator's settings through their saved form, which has no secrets.
	saved := cfg.Settings.Saved() // nil if there are none
	if saved != nil && m.masksNames() {
		maps.DeleteFunc(saved.Values, settingMayContainName)
	}
	supplied, err := saved.Broker(bundleOrigin)
	if err != nil {
		return state.Config{}, err
	}

	// The operator's settings take precedence.
	merged := supplied.Over(cfg.Settings.Recorded())

	// The inter-broker listener's name has to match its alias in the brokers' registrations.
	listener := m.maskListener(cfg.Listener())
	cfg.Settings = merged.WithRecorded(bundleOrigin, config.ListenerName, listener)
	return cfg, nil
}

// settingMayContainName reports whether a broker setting's value could contain a name or an address.
// The inter-broker protocol version can't.
func settingMayContainName(key, value string) bool {
	return key != config.Protocol && !namelessValue.MatchString(value)
}

// namelessValue matches the values of settings that can't be a name or an address: booleans,
// cleanup policies, numbers, and lists of numbers such as the throttled replicas "0:1,1:2" or "*".
var namelessValue = regexp.MustCompile(`^(?i:true|false|(?:compact|delete|,)+|[-\d:,* ]*|\d\.\d+)$`)
