package debugger

import (
	"encoding/json"
	"fmt"

	"kstate/engine"
	"kstate/internal/debug/journal"
	"kstate/model"
)

// This file connects the session to its journal: a file of the controller's settings, inputs and steps, from
// which a run can be replayed.

// recordedConfig is the stored form of the controller's settings. Mend repeats Config.Fix under its former
// name, which other programs may read, and which is the only one in journals of the first release.
type recordedConfig struct {
	engine.Config
	Mend *engine.Fixes
}

// Settings encodes the controller's settings for a journal, without secrets.
func Settings(cfg engine.Config) []byte {
	cfg.BrokerConfig = journal.MaskSettings(cfg.BrokerConfig)
	text, err := json.Marshal(recordedConfig{cfg, &cfg.Fix})
	if err != nil { // a Config always has a JSON form
		return []byte("null")
	}
	return text
}

// engineOf makes an engine with the settings from a journal.
func engineOf(settings []byte) (*engine.Engine, error) {
	var cfg recordedConfig
	if err := json.Unmarshal(settings, &cfg); err != nil {
		return nil, fmt.Errorf("read the controller's configuration in the journal: %w", err)
	}
	if cfg.Mend != nil {
		cfg.Fix = *cfg.Mend
	}
	return engine.New(cfg.Config), nil
}

// journalStatus returns the state of the journal for the screen, or nil if there is no journal. It tells the
// operator when writes begin to fail, and when they work again.
func (s *Session) journalStatus() *model.JournalStatus {
	st, ok := s.opt.Journal.Status()
	if !ok {
		return nil
	}
	changed := s.reported.updateJournal(st.Err != "")
	if changed && st.Err != "" {
		s.notice(model.Error, fmt.Sprintf("the journal %s cannot be written: %s. The controller continues, but records may be missing", st.Path, st.Err))
	} else if changed {
		missing := "no records are missing"
		if st.Lost > 0 {
			missing = "missing: " + model.Plural(int(st.Lost), "record")
		}
		s.notice(model.Warn, fmt.Sprintf("the journal %s can be written again; %s", st.Path, missing))
	}
	return s.opt.Journal.Shown()
}
