package replay

import (
	"maps"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
)

// bundleSource is the source of the settings that were given when a bundle was made.
const bundleSource = "the bundle"

// config returns what a bundle shows of a config.
func (m *mask) config(c state.Config) (state.Config, error) {
	saved := c.Settings.Saved()
	if saved != nil && m.on() {
		maps.DeleteFunc(saved.Values, mayNameSomething)
	}
	given, err := saved.Broker(bundleSource)
	listener := m.listener(c.Listener())
	c.Settings = given.Over(c.Settings.Recorded()).WithRecorded(bundleSource, config.ListenerName, listener)
	return c, err
}
