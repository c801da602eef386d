package debugger

import (
	"encoding/json"
	"fmt"

	"kstate/engine"
	"kstate/internal/debug/journal"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/frame"
)

// This file connects the session to its journal: a file of the controller's settings, inputs and steps, from
// which a run can be replayed.

// recordedConfig is the controller's config as it is read from a journal.
type recordedConfig struct {
	engine.Config
	Mend *engine.Fixes // the name of Config.Fix in the first release
}

// EncodeSettings encodes cfg as JSON for a journal, with secrets masked.
func EncodeSettings(cfg engine.Config) []byte {
	cfg.BrokerConfig = journal.MaskSettings(cfg.BrokerConfig)
	encoded, err := json.Marshal(cfg)
	if err != nil { // a Config always has a JSON form
		return []byte("null")
	}
	return encoded
}

// engineFromSettings returns a new engine configured with the settings recorded in a journal.
func engineFromSettings(settings []byte) (*engine.Engine, error) {
	var cfg recordedConfig
	if err := json.Unmarshal(settings, &cfg); err != nil {
		return nil, fmt.Errorf("read the controller's configuration in the journal: %w", err)
	}
	if cfg.Mend != nil {
		cfg.Fix = *cfg.Mend
	}
	return engine.New(cfg.Config), nil
}

// checkJournal returns the journal's status for display, or nil if there is no journal. It also
// notifies the operator when writes start failing and when they recover.
func (s *Session) checkJournal() *frame.JournalStatus {
	status, ok := s.opt.Journal.Status()
	if !ok {
		return nil
	}

	failing := status.Err != ""
	changed := s.reported.updateJournal(failing)
	switch {
	case changed && failing:
		s.notify(model.Error, fmt.Sprintf(
			"the journal %s cannot be written: %s. The controller continues, but records may be missing",
			status.Path, status.Err))
	case changed:
		missing := "no records are missing"
		if status.Lost > 0 {
			missing = "missing: " + text.Plural(int(status.Lost), "record")
		}
		s.notify(model.Warn, fmt.Sprintf("the journal %s can be written again; %s", status.Path, missing))
	}
	return s.opt.Journal.DashboardStatus()
}
