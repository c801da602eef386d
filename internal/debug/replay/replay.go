package replay

import (
	"context"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/logs/triage"
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
)

// A Source is a recorded cluster history that can be played any number of times.
type Source struct {
	Name string
	Mode frame.Mode          // ReplayMode for a journal that kstate can rerun; otherwise TraceMode
	Play func(*Player) error // sends the whole history to the player, oldest entry first

	ctx context.Context // cancels playback and receives its progress; nil for context.Background
}

// sourceDetails holds what a playback reveals about a Source, apart from its entries. Each kind of
// source sets only the fields that it knows.
type sourceDetails struct {
	settings       []model.SettingValue // the recorded controller's settings
	bundleSettings *config.Broker       // the settings given when a bundle was made
	bundleAnswers  state.BrokerAnswers  // the broker responses stored in a bundle
	operatorNote   string               // a note for the operator that isn't about missing data
	summary        []frame.SummaryEntry // the summary of Kafka's logs, once they have been played
	firstTreeAt    int64                // the time of the first znode tree; 0 if there has been none
}

// An Entry is one record produced by playing a Source. It holds either a step that the controller
// took, such as a state transition, or an input, such as a write to ZooKeeper.
type Entry struct {
	history.Record
	Who string // the record's author, such as "broker 2"; empty if unknown

	// The kind of problem, such as "damaged" or "missing", if the entry is a warning about the
	// recording itself. It is empty for all other entries.
	WarningKind string

	// These are set only for entries from Kafka's logs.
	failure         *triage.Failure     // the warning or error that was logged, if any
	proposalDetails *isrProposalDetails // what the leader logged when it proposed this ISR change, if anything
}

// isRecordingWarning reports whether e warns that a part of the recording is damaged or missing.
func isRecordingWarning(e *Entry) bool { return e.WarningKind != "" }

// A Span is a time range in Unix milliseconds. A zero From or To leaves that end unbounded.
type Span struct{ From, To int64 }

// EndMillis plays s and returns the time of its last record in Unix milliseconds.
func (s *Source) EndMillis() (int64, error) {
	p := &Player{visit: func(*Entry) error { return nil }}
	err := p.run(s)
	return p.now, err
}
