package journal

import (
	"encoding/json"
	"fmt"

	"kstate/model"
)

// FormatVersion is the version that this program writes, and the newest that it can read. Version 2 adds the
// inputs SettingsLearned and OperatorTakesOver, and the field Leaders of Remarked. Version 3 adds the input
// StepDropped. Version 4 adds its fields for the brokers that have gone and the clients that are refused. Version 5
// adds its field Spare, and a resignation after it removes the markers of abandoned deletions.
const FormatVersion = 5

// A Header is the first line of each file in a recording.
type Header struct {
	Format    int        `json:"kstate_journal"`
	Kstate    string     `json:"kstate"`               // version of the program
	Recording string     `json:"recording"`            // the same in all files of a recording
	Part      int        `json:"part"`                 // number of the file, from 1
	From      uint64     `json:"from"`                 // number of the first record in the file
	Oldest    uint64     `json:"oldest"`               // number of the oldest record that was still there when this file began
	Mode      model.Mode `json:"mode"`                 // kstate's mode
	Source    string     `json:"source"`               // the ZooKeeper address with chroot
	ClusterID string     `json:"cluster_id,omitempty"` // /cluster/id, if known
	Began     int64      `json:"began"`                // when the recording began, ms since 1970
}

// check returns an error if h is not a journal header or its format is too new for this program.
func (h *Header) check(path string) error {
	switch {
	case h.Format == 0:
		return fmt.Errorf("%s is not a kstate journal: its first line has no kstate_journal", path)
	case h.Format > FormatVersion:
		return fmt.Errorf("%s has format %d, written by kstate %s; this program reads up to format %d: use that kstate or a newer one", path, h.Format, h.Kstate, FormatVersion)
	}
	return nil
}

// A Kind identifies the type of a Record.
type Kind uint8

const (
	Input   Kind = iota + 1 // something happened outside
	Taken                   // the controller takes a step
	Result                  // the result of an earlier step
	Command                 // the operator gave a command
	Notice                  // the operator got a message
	Gap                     // records are missing
	Engine                  // a new engine starts and replaces the old one
)

// A Record is one decoded journal record. Its Kind determines which fields are set.
type Record struct {
	Kind  Kind
	N, To uint64 // its number; a run of transitions, and a step with its result, have several
	At    int64  // ms since 1970
	Event uint64 // the current event, or 0
	Aside uint64 // number of the client's request that this step belongs to, or 0
	Text  string // one line

	Input model.Input // of the request that a Responded answers, it has only the kind; see Of
	Of    uint64      // number of the step that a Result belongs to, or of the Send that a Responded answers

	Step     string     // the name of the step
	Moves    int        // number of steps: more than 1 for a run of transitions
	From     string     // of transitions
	Into     string     // of transitions
	Subjects []string   // of transitions: topic-partition or topic-partition@broker; Text is their reason
	Purpose  string     // of a call
	Ops      []model.Op // of a call
	Settled  bool       // Result is set; otherwise a Result record follows
	Inferred bool       // the step was concluded, not seen
	Result   model.Result

	Gap      *Lost
	Settings json.RawMessage // Engine: its configuration, without secrets

	raw *rawLine // its first line
}

// Lost describes a range of records that are missing from a journal, and the reason.
type Lost struct {
	From uint64 `json:"from"`
	To   uint64 `json:"to"`
	Why  string `json:"why"`
}

// maxOpsPerLine is the largest number of ops or results on one line.
const maxOpsPerLine = 1000
