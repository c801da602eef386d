package config

import (
	"maps"

	"kstate/engine"
	"kstate/model"
)

// controllerSource is the source of the settings that kstate's own controller has, or had.
const controllerSource = "kstate's controller"

// WithRecorded is With for a setting that no operator has given: one of a controller of kstate's, or
// from the config of a tree file.
func (b *Broker) WithRecorded(source, name, text string) *Broker {
	out := b.clone()
	out.values[name] = Value{Text: text, Source: source, recorded: true}
	return out
}

// Recorded returns the settings without those that an operator has given.
func (b *Broker) Recorded() *Broker {
	out := b.clone()
	out.file = ""
	maps.DeleteFunc(out.values, func(_ string, v Value) bool { return !v.recorded })
	return out
}

// OfEngine returns the settings of a controller of kstate's.
func OfEngine(c engine.Config) *Broker {
	b := OfShown(Shown(c)).WithRecorded(controllerSource, ListenerName, c.InterBrokerListener)
	if c.IBP != model.NoIBP {
		b = b.WithRecorded(controllerSource, Protocol, c.IBP.String())
	}
	return b
}

// OfShown returns the settings that a frame shows of a controller of kstate's; nil if it shows none.
func OfShown(shown []model.SettingValue) (b *Broker) {
	for _, s := range shown {
		b = b.WithRecorded(controllerSource, s.Name, s.Value)
	}
	return b
}
