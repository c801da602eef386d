package config

import (
	"maps"

	"kstate/engine"
	"kstate/model"
)

// controllerSource is the source of the settings that kstate's own controller has, or had.
const controllerSource = "kstate's controller"

// WithRecorded is like With but marks the setting as one that the operator didn't supply. Such
// settings come from kstate's own controller or from the config stored in a tree file or bundle.
func (b *Broker) WithRecorded(source, name, text string) *Broker {
	out := b.clone()
	out.values[name] = Value{Text: text, Source: source, recorded: true}
	return out
}

// Recorded returns a copy of b that contains only the settings added by WithRecorded.
func (b *Broker) Recorded() *Broker {
	out := b.clone()
	out.wholeFileSource = ""
	maps.DeleteFunc(out.values, func(_ string, v Value) bool { return !v.recorded })
	return out
}

// OfEngine returns a Broker with the settings of kstate's own controller, taken from c.
func OfEngine(c engine.Config) *Broker {
	b := OfSettingValues(ChangeableSettings(c)).WithRecorded(controllerSource, ListenerName, c.InterBrokerListener)
	if c.IBP != model.NoIBP {
		b = b.WithRecorded(controllerSource, Protocol, c.IBP.String())
	}
	return b
}

// OfSettingValues returns a Broker with the controller settings listed in a frame (see ChangeableSettings), or nil if
// shown is empty.
func OfSettingValues(shown []model.SettingValue) (b *Broker) {
	for _, s := range shown {
		b = b.WithRecorded(controllerSource, s.Name, s.Value)
	}
	return b
}
