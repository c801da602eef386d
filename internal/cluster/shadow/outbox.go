package shadow

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"kstate/model"
	"kstate/model/history"
)

// maxDivergences limits how many partitions an outbox remembers as diverged.
const maxDivergences = 1_000

// A Divergence describes a partition state write that Kafka's controller would not have made under
// any circumstances.
type Divergence struct {
	At      int64 // Unix milliseconds
	Topic   string
	Subject string // the partition's name, such as "orders-0"
	Text    string // what was expected, and what the controller did
}

// A Notice is a message for the operator.
type Notice struct {
	At    int64 // Unix milliseconds
	Level model.Level
	Text  string
}

// Output holds the records, notices and divergences produced since the last call to Take. The
// caller is responsible for numbering the records.
type Output struct {
	Records      []history.Record
	Notices      []Notice
	Divergences  []Divergence
	CannotFollow bool // one of the notices says that the controller cannot be followed
}

func (u *Output) isEmpty() bool {
	return len(u.Records) == 0 && len(u.Notices) == 0 && len(u.Divergences) == 0
}

// merge appends later output to u.
func (u *Output) merge(later Output) {
	u.Records = append(u.Records, later.Records...)
	u.Notices = append(u.Notices, later.Notices...)
	u.Divergences = append(u.Divergences, later.Divergences...)
	u.CannotFollow = u.CannotFollow || later.CannotFollow
}

// An outbox buffers the tracker's output until the caller takes it. It also tracks which partitions have
// diverged, because their later transitions are less certain. The zero value is empty and ready to use.
type outbox struct {
	output   Output
	diverged map[string]Divergence // each partition's latest divergence, by Divergence.Subject
}

// take returns the buffered output and clears the buffer.
func (o *outbox) take() Output {
	output := o.output
	o.output = Output{}
	return output
}

func (o *outbox) addRecords(records ...history.Record) {
	o.output.Records = append(o.output.Records, records...)
}

// notify adds a message for the dashboard's status line.
func (o *outbox) notify(now int64, level model.Level, text string) {
	o.output.Notices = append(o.output.Notices, Notice{At: now, Level: level, Text: text})
}

// notifyCannotFollow warns the operator that the shadow can't follow the real controller, for the
// given reason.
func (o *outbox) notifyCannotFollow(now int64, why string) {
	o.output.CannotFollow = true
	o.notify(now, model.Warn, "kstate shows the znodes, but cannot follow the controller: "+why)
}

// log adds a line to the history without notifying the operator.
func (o *outbox) log(now int64, level model.Level, text string) {
	o.addRecords(logRecord(now, level, text))
}

// logRecord returns a record for a line that the shadow itself, not the controller, logs.
func logRecord(now int64, level model.Level, text string) history.Record {
	return inferredRecord(now, &model.Log{Logger: "shadow", Level: level, Text: text})
}

// inferredRecord returns a record for a step that rests on an assumption.
func inferredRecord(now int64, step model.Step) history.Record {
	return history.Record{At: now, Inferred: true, Step: step}
}

// addDivergence reports that the real controller wrote a state for tp that Kafka would not write.
func (o *outbox) addDivergence(now int64, tp model.TopicPartition, text string) {
	d := Divergence{At: now, Topic: tp.Topic, Subject: tp.String(), Text: text}

	if o.diverged == nil {
		o.diverged = map[string]Divergence{}
	}
	if len(o.diverged) < maxDivergences || o.hasDiverged(tp) {
		o.diverged[d.Subject] = d
	}

	o.output.Divergences = append(o.output.Divergences, d)
	o.log(now, model.Warn, fmt.Sprintf("diverged: %s: %s", d.Subject, text))
}

func (o *outbox) hasDiverged(tp model.TopicPartition) bool {
	_, found := o.diverged[tp.String()]
	return found
}

// clearDivergence marks tp as no longer diverged. It is called once the real controller writes the
// partition's state as expected again.
func (o *outbox) clearDivergence(tp model.TopicPartition) { delete(o.diverged, tp.String()) }

// divergences returns the latest divergence of each currently diverged partition, oldest first.
func (o *outbox) divergences() []Divergence {
	return slices.SortedFunc(maps.Values(o.diverged), func(a, b Divergence) int {
		return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Subject, b.Subject))
	})
}
