package config

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"kstate/internal/kafka/security"
	"kstate/internal/util/text"
)

// This file validates a Broker's settings, either for analyzing a cluster or for acting as its
// controller. An error names the source of the invalid setting.

// A SourceError reports an invalid setting, and where it came from.
type SourceError struct {
	Source string // see Value
	Err    error
}

func (e *SourceError) Error() string { return e.Source + ": " + e.Err.Error() }
func (e *SourceError) Unwrap() error { return e.Err }

// Check validates the main settings that kstate's analysis depends on. It ignores all others, so it
// doesn't guarantee that kstate can act as the controller with these settings.
func (b *Broker) Check() error {
	for _, name := range append([]string{MinISR}, analysisAndControllerSettings...) {
		if _, err := b.Resolved(name); err != nil {
			return err
		}
	}

	if v, given := b.Lookup(MinISR); given {
		if _, valid := b.MinISR(); !valid {
			return &SourceError{Source: v.Source, Err: fmt.Errorf("%s must be a number from 1 up, not %.40s%s",
				MinISR, cmp.Or(text.Printable(v.Text), "empty"), security.QuotesHint(MinISR, v.Text))}
		}
	}

	// Validate the other settings by parsing them as a controller would.
	values := b.Texts()
	maps.DeleteFunc(values, func(name, _ string) bool { return !slices.Contains(analysisAndControllerSettings, name) })
	_, err := b.parseNamingSource(values)
	return err
}

// Controller parses the settings for kstate's own controller. It returns an error if any of them is
// invalid or unsupported.
func (b *Broker) Controller() (*Controller, error) {
	for _, name := range Names() {
		if _, err := b.Resolved(name); err != nil {
			return nil, err
		}
	}

	c, err := b.parseNamingSource(b.Texts())
	if err != nil {
		return nil, err
	}
	c.Given = b
	return c, nil
}

// parseNamingSource is like Read, but its error also names the source of the invalid setting.
func (b *Broker) parseNamingSource(values map[string]string) (*Controller, error) {
	c, err := Read(values)
	if e, ok := errors.AsType[*Error](err); ok {
		return nil, &SourceError{Source: b.values[e.Name].Source, Err: e}
	}
	return c, err
}
