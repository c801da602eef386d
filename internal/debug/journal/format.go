package journal

import (
	"encoding/json"
	"fmt"

	"kstate/model"
	"kstate/model/frame"
)

// FormatVersion is the version that this program writes, and the newest that it can read.
//
//   - Version 2 adds the inputs SettingsLearned and OperatorTakesOver, and Remarked.Leaders.
//   - Version 3 adds the input StepDropped.
//   - Version 4 adds StepDropped's fields for brokers that have gone and clients that are refused.
//   - Version 5 adds StepDropped.Spare. Also, a resignation that follows a StepDropped removes the
//     markers of abandoned deletions.
//   - Version 6 adds the fix NonLeaderISR. Also, the controller accepts the topic config
//     max.decompressed.message.bytes if its settings have a default for it.
const FormatVersion = 6

// maxOpsPerLine is the largest number of ZooKeeper operations, or of their results, on one line.
// The rest of a longer list goes on continuation lines.
const maxOpsPerLine = 1000

// A Header is the first line of each file in a recording.
type Header struct {
	Format int    `json:"kstate_journal"`
	Kstate string `json:"kstate"` // version of the program that wrote the file

	Recording string `json:"recording"` // an ID that all files of a recording share
	Part      int    `json:"part"`      // number of this file, starting at 1
	From      uint64 `json:"from"`      // number of the first record in this file
	Oldest    uint64 `json:"oldest"`    // number of the oldest record still on disk when this file began

	Mode      frame.Mode `json:"mode"`                 // kstate's mode
	Source    string     `json:"source"`               // the ZooKeeper address with chroot
	ClusterID string     `json:"cluster_id,omitempty"` // /cluster/id, if known
	Began     int64      `json:"began"`                // when the recording began, in Unix milliseconds
}

// check returns an error if h is not a journal header or its format is too new for this program.
func (h *Header) check(path string) error {
	switch {
	case h.Format == 0:
		return fmt.Errorf("%s is not a kstate journal: its first line has no kstate_journal", path)
	case h.Format > FormatVersion:
		return fmt.Errorf(
			"%s has format %d, written by kstate %s; this program reads up to format %d: use that kstate or a newer one",
			path, h.Format, h.Kstate, FormatVersion)
	}
	return nil
}

// A Kind identifies the type of a Record.
type Kind uint8

const (
	Input   Kind = iota + 1 // the controller was notified of something, such as a znode change
	Taken                   // the controller took a step, such as a ZooKeeper call
	Result                  // the result of an earlier step
	Command                 // the operator gave a command
	Notice                  // the operator got a message
	Gap                     // records are missing
	Engine                  // a new engine (controller) started and replaced the old one
)

// A Record is one decoded journal record. Its Kind determines which fields are set.
type Record struct {
	Kind Kind

	// N and To are the first and last record numbers that the Record covers. They can differ for a
	// run of state transitions, for a step that includes its result, and for a gap.
	N, To uint64

	At             int64  // Unix milliseconds
	Event          uint64 // number of the controller event in progress, or 0
	AdminRequestID uint64 // ID of the admin request that the step belongs to, or 0
	Text           string // a one-line description

	// Input is set for Kind Input. In a Responded, the original request has only its kind.
	Input model.Input
	// Of is the number of the step that a Result belongs to, or of the Send that a Responded answers.
	Of uint64

	// These are set for Kind Taken.
	Step  string // the name of the step
	Moves int    // number of steps, which exceeds 1 only for a run of transitions

	// These describe a run of state transitions. Text holds the reason for the transitions.
	From     string   // the old state
	Into     string   // the new state
	Subjects []string // the partitions, as in "orders-0", or replicas, as in "orders-0@3"

	// These describe a ZooKeeper call.
	Purpose string
	Ops     []model.Op

	Settled  bool         // the step includes its result; otherwise a Result record follows
	Inferred bool         // kstate deduced the step instead of seeing it
	Result   model.Result // set for Kind Result and for a settled step

	Gap      *Lost           // set for Kind Gap
	Settings json.RawMessage // for Kind Engine, the engine's config without secrets

	raw *rawLine // the record's first line, which has the details that StepAt needs
}

// Lost describes a range of records that are missing from a journal, and the reason.
type Lost struct {
	From uint64 `json:"from"`
	To   uint64 `json:"to"`
	Why  string `json:"why"`
}
